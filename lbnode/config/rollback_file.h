/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Guarantees that a configuration change can be rolled back, and restores the previous
 * configuration file (FILE).
 *
 * An operator can request that a change is undone unless it is confirmed in time. Before such a
 * change, the active configuration is written next to FILE, as .FILE.rollback. A rollback is then a
 * rename, and a confirmation is an unlink, so neither needs free disk space.
 *
 * While the change is unconfirmed, the state file INSTANCE.unconfirmed exists, and makes lbnode
 * roll back if it restarts. The file's first line is the confirmation timeout in seconds. If
 * .FILE.rollback was written, a second line follows, with the fixed text "beside the file".
 *
 * If FILE's folder is read-only, there is no .FILE.rollback. lbnode then rolls back by loading a
 * copy of the previous text from its state folder, such as INSTANCE.before.yaml, and leaves FILE
 * unchanged.
 */
#ifndef HF_LBNODE_ROLLBACK_FILE_H
#define HF_LBNODE_ROLLBACK_FILE_H

#include <errno.h>
#include <limits.h>

#include "lib/config/config.h"

/* If FILE has edits that were never loaded, it is saved before it is replaced: as FILE.unloaded,
 * which is copy number 1, or as FILE.unloaded.2 and so on. */
#define HF_UNLOADED_PATH_SIZE (PATH_MAX + 24)
const char *hf_unloaded_path(const char *file, uint32_t number, char path[HF_UNLOADED_PATH_SIZE]);
/* Returns the first number whose copy does not exist, or has the contents of the file `edited`. */
uint32_t hf_unloaded_find_number(const char *file, const char *edited);

/* A job that writes the rollback file. Zero-initialize before use. */
struct hf_rollback_file_job {
	const char *instance, *config_path;
	char *text;
	size_t length;
	/* The confirmation timeout, in seconds. */
	uint32_t confirm_s;
	char error[512]; /* why the files could not be written; "": success */
};

/* Copies the text of `config`, so that a worker thread can write it. */
void hf_rollback_file_prepare(struct hf_rollback_file_job *file, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s);
void hf_rollback_file_free(struct hf_rollback_file_job *file);

/* These two functions block on the disk, so call them in a worker thread. The dry run only tests
 * whether the files can be written, and removes them again. */
void hf_rollback_file_dry_run(struct hf_rollback_file_job *file);
void hf_rollback_file_write(struct hf_rollback_file_job *file);

/* Removes .FILE.rollback and INSTANCE.unconfirmed, if they exist. A restart of lbnode then no
 * longer rolls back. */
void hf_rollback_file_drop(const char *instance, const char *config_path);

/* A request to replace the configuration file by an earlier text. */
struct hf_restore_request {
	const char *config_path;
	const char *text; /* NULL: use .FILE.rollback, if it matches `text_digest` */
	size_t length;
	uint64_t text_digest;	 /* hf_text_digest_bytes() of the text to restore */
	uint64_t running_digest; /* hf_text_digest_bytes() of the active text; 0: unknown */
	/* output: the number of the copy with FILE's unloaded edits; 0: it had none. */
	uint32_t unloaded_copy;
};

/* Replaces the configuration file. Returns 0 or a negative errno. The error is logged, unless
 * hf_is_read_only() is true for it. */
int hf_rollback_file_restore(struct hf_restore_request *restore);

/* Whether the error means that lbnode is not able to replace the file at all, as on a read-only
 * mount. */
static inline bool hf_is_read_only(int err)
{
	return err == -EROFS || err == -EACCES || err == -EPERM || err == -EBUSY;
}

/* Called at lbnode's start. Restores the previous file if the last lbnode ended while a change was
 * unconfirmed. Writes the path of the configuration to load to `path`. */
void hf_rollback_file_restore_at_start(const char *instance, const char *config_path,
				       char path[PATH_MAX]);

#endif
