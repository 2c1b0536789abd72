/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Puts a former text back into the configuration file.
 *
 * Before a change that needs a confirmation, the text in force is written beside that file, as
 * .FILE.rollback. So a rollback is a rename, and a confirmation a removal, and neither needs room
 * on a disk. INSTANCE.unconfirmed says that a start must roll back. It has the timer's seconds, and
 * a second line if that file was written. Without it, the former text is INSTANCE.before.yaml. If
 * the file's folder is read-only, lbnode runs the former text and leaves the file as it is.
 */
#ifndef HF_LBNODE_ROLLBACK_FILE_H
#define HF_LBNODE_ROLLBACK_FILE_H

#include <errno.h>
#include <limits.h>

#include "lib/config/config.h"

/* After the name of the configuration file: its copy, if it had edits that were never loaded. */
#define HF_UNLOADED_SUFFIX ".unloaded"

/* All zero at first. */
struct hf_rollback_file {
	const char *instance, *config_path;
	char *text;
	size_t length;
	uint32_t confirm_s;
	char error[512]; /* why no rollback can be promised; "": it can */
};

/* Copies the text of `config`, for a thread to write. */
void hf_rollback_file_prepare(struct hf_rollback_file *file, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s);
void hf_rollback_file_free(struct hf_rollback_file *file);

/* These two wait for the disk, so they are for a thread. The first one leaves no file behind. */
void hf_rollback_file_dry_run(struct hf_rollback_file *file);
void hf_rollback_file_write(struct hf_rollback_file *file);

/* Ends the wait for a confirmation. It does nothing if there is none. */
void hf_rollback_file_drop(const char *instance, const char *config_path);

struct hf_restore {
	const char *config_path;
	const char *text; /* NULL: only .FILE.rollback can have it */
	size_t length;
	uint64_t text_digest;	 /* hf_text_digest.bytes of that text */
	uint64_t running_digest; /* the same of the text in force; 0: unknown */
	bool has_saved_edits;	 /* the result: a file that differed from that one was copied */
};

/* Replaces the configuration file. Returns 0 or a negative errno, which is logged unless
 * hf_is_read_only(). */
int hf_rollback_file_restore(struct hf_restore *restore);

static inline bool hf_is_read_only(int err)
{
	return err == -EROFS || err == -EACCES || err == -EPERM || err == -EBUSY;
}

/* Restores the file if lbnode has ended before a confirmation, and writes the path to load. */
void hf_rollback_file_restore_at_start(const char *instance, const char *config_path,
				       char path[PATH_MAX]);

#endif
