/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Watches whether the configuration file still matches what lbnode runs, and prevents a start from
 * loading a rejected file: one with a change that has failed its canary or was not confirmed.
 *
 * The state file INSTANCE.rejected holds, in hexadecimal, the digest of the edit
 * (hf_text_edit_digest()) that leads from the running configuration to the rejected one.
 */
#ifndef HF_LBNODE_FILE_WATCH_H
#define HF_LBNODE_FILE_WATCH_H

#include <limits.h>
#include <uv.h>

#include "lib/base/time.h"
#include "lib/config/text_digest.h"

struct hf_file_watch {
	const struct hf_lbnode *lbnode;
	/* Digest of the file when last read; `bytes` is 0 if it is unreadable. */
	struct hf_text_digest file;
	uint64_t rejected_edit; /* the value in INSTANCE.rejected; 0: none */
	/* Hash of the file's inode number and ctime at the last poll. */
	uint64_t stat_digest;
	struct hf_ms polled_at;
	uv_work_t work;
	struct hf_text_digest read_result; /* written by the worker thread */
	bool is_reading, is_read_stale;
};

void hf_file_watch_init(struct hf_file_watch *watch, const struct hf_lbnode *lbnode,
			const struct hf_text_digest *running);
/* Polls the file, and reads it in a worker thread if it has changed. */
void hf_file_watch_tick(struct hf_file_watch *watch, struct hf_ms now);
/* Call this when the file has just been loaded. Clears any rejection. */
void hf_file_watch_on_loaded(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* Marks the file's current contents as rejected, so that no start loads them. */
void hf_file_watch_reject(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* Clears the rejection, so that a start loads the file. */
void hf_file_watch_accept(struct hf_file_watch *watch);

/* Describes for `lbctl status` how the file differs from the running configuration. Returns "" if
 * no value differs. */
const char *hf_file_watch_describe(const struct hf_file_watch *watch,
				   const struct hf_text_digest *running);

/* These two functions are for lbnode's start. If the configuration file at `path` is rejected, the
 * first replaces `path` by that of the saved copy of the last running configuration. The second
 * marks the file as rejected in favour of the file `replacement`. */
void hf_file_avoid_rejected(const char *instance, char path[PATH_MAX]);
void hf_file_reject_at_start(const char *instance, const char *path, const char *replacement);

#endif
