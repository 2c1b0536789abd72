/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Guarantees that a configuration change can be rolled back, and restores the previous
 * configuration file.
 *
 * Before a change that needs a confirmation, the active configuration is written next to the file,
 * as .FILE.rollback. A rollback is then a rename, and a confirmation is an unlink, so neither needs
 * free disk space.
 *
 * The state file INSTANCE.unconfirmed means that a start must roll back. It holds the confirmation
 * timeout in seconds, and a second line if .FILE.rollback was written. Without that line, the
 * previous text is in INSTANCE.before.yaml. If the configuration file's folder is read-only, lbnode
 * runs the previous text and leaves the file unchanged.
 */
#ifndef HF_LBNODE_ROLLBACK_FILE_H
#define HF_LBNODE_ROLLBACK_FILE_H

#include <errno.h>
#include <limits.h>

#include "lib/config/config.h"

/* Suffix of the copy that is made of a configuration file with unloaded edits, before it is
 * replaced. */
#define HF_UNLOADED_SUFFIX ".unloaded"

/* A job that writes the rollback file. Zero-initialize before use. */
struct hf_rollback_file {
	const char *instance, *config_path;
	char *text;
	size_t length;
	uint32_t confirm_s;
	char error[512]; /* why no rollback can be guaranteed; "": it can */
};

/* Copies the text of `config`, so that a worker thread can write it. */
void hf_rollback_file_prepare(struct hf_rollback_file *file, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s);
void hf_rollback_file_free(struct hf_rollback_file *file);

/* These two functions block on the disk, so call them in a worker thread. The dry run only tests
 * whether the files can be written, and removes them again. */
void hf_rollback_file_dry_run(struct hf_rollback_file *file);
void hf_rollback_file_write(struct hf_rollback_file *file);

/* Removes the rollback file and INSTANCE.unconfirmed, if they exist. A start then no longer rolls
 * back. */
void hf_rollback_file_drop(const char *instance, const char *config_path);

/* A request to replace the configuration file by an earlier text. */
struct hf_restore {
	const char *config_path;
	const char *text; /* the text to restore; NULL: only .FILE.rollback may have it */
	size_t length;
	uint64_t text_digest;	 /* hf_text_digest.bytes of the text to restore */
	uint64_t running_digest; /* hf_text_digest.bytes of the active text; 0: unknown */
	bool has_saved_edits;	 /* output: the file had unloaded edits, and was copied first */
};

/* Replaces the configuration file. Returns 0 or a negative errno, which is logged unless
 * hf_is_read_only(). */
int hf_rollback_file_restore(struct hf_restore *restore);

static inline bool hf_is_read_only(int err)
{
	return err == -EROFS || err == -EACCES || err == -EPERM || err == -EBUSY;
}

/* Called at lbnode's start. Restores the previous file if the last lbnode ended while a change was
 * unconfirmed. Writes the path of the configuration to load to `path`. */
void hf_rollback_file_restore_at_start(const char *instance, const char *config_path,
				       char path[PATH_MAX]);

#endif
