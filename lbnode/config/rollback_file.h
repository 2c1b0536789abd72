/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Puts the former text back into the configuration file.
 *
 * Before a trial, the text in force is written beside that file, as .FILE.rollback. So a rollback
 * is a rename, and a confirmation a removal, and neither needs room on a disk. INSTANCE.unconfirmed
 * says that a start must take that way. It has the trial's seconds, and a second line which older
 * releases ignore and do not write: they go back to INSTANCE.before.yaml.
 */
#ifndef HF_LBNODE_ROLLBACK_FILE_H
#define HF_LBNODE_ROLLBACK_FILE_H

#include "lib/config/config.h"

/* All zero at first. */
struct hf_rollback_file {
	const char *instance, *config_path;
	char *text;
	size_t length;
	uint32_t confirm_s;
	char error[512]; /* why there is no way back; "": there is one */
};

/* Copies the text of `config`, for a thread to write. */
void hf_rollback_file_prepare(struct hf_rollback_file *way, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s);
void hf_rollback_file_free(struct hf_rollback_file *way);

/* These two wait for the disk, so they are for a thread. The first one leaves no file behind. */
void hf_rollback_file_try(struct hf_rollback_file *way);
void hf_rollback_file_secure(struct hf_rollback_file *way);

/* Ends a trial. It does nothing if there is none. */
void hf_rollback_file_drop(const char *instance, const char *config_path);

/* Replaces the file by the way back of a trial, or else by the text before the one in force. That
 * must have the digest `expected` (hf_text_digests.bytes), unless it is 0. Returns 0 or a negative
 * errno, logged. */
int hf_rollback_file_take(const char *instance, const char *config_path, bool is_on_trial,
			  uint64_t expected);

/* The same, if lbnode ended during a trial. To be called before the configuration is loaded. */
void hf_rollback_file_take_at_start(const char *instance, const char *config_path);

#endif
