/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Watches whether the configuration file still matches what lbnode runs.
 *
 * It also keeps a restart of lbnode from loading a rejected edit. An edit is rejected if it has
 * failed its test on the first node (the canary), or if the operator did not confirm it in time.
 * Such an edit can remain in the file although lbnode has returned to the previous configuration.
 *
 * The state file INSTANCE.rejected holds the digest of the rejected edit (hf_text_edit_digest()) in
 * hexadecimal. In all functions, `running` has the digests of the configuration that lbnode runs.
 */
#ifndef HF_LBNODE_FILE_WATCH_H
#define HF_LBNODE_FILE_WATCH_H

#include <limits.h>
#include <uv.h>

#include "lib/base/time.h"
#include "lib/config/text_digest.h"

struct hf_file_watch {
	const struct hf_lbnode *lbnode;
	/* Digests of the configuration file when it was last read; `file.bytes` is 0 if it is
	 * unreadable. */
	struct hf_text_digest file;
	uint64_t rejected_edit; /* the value in INSTANCE.rejected; 0: none */
	/* Hash of the file's inode number and ctime at the last poll; 0: the next poll reads the
	 * file. */
	uint64_t stat_digest;
	struct hf_ms polled_at;
	uv_work_t work;
	struct hf_text_digest read_result; /* written by the worker thread */
	/* The worker thread is reading. Its result is stale if a reload has happened meanwhile. */
	bool is_reading, is_read_stale;
};

void hf_file_watch_init(struct hf_file_watch *watch, const struct hf_lbnode *lbnode,
			const struct hf_text_digest *running);
/* Polls the file, and reads it in a worker thread if it has changed. */
void hf_file_watch_tick(struct hf_file_watch *watch, struct hf_ms now);
/* Call this when the file has just been loaded. Clears any rejection. */
void hf_file_watch_on_loaded(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* Marks the file's current contents as rejected, so that a restart of lbnode does not load them. */
void hf_file_watch_reject(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* Clears the rejection, so that a restart of lbnode loads the file. */
void hf_file_watch_accept(struct hf_file_watch *watch);

/* Describes for `lbctl status` how the file differs from the running configuration. Returns "" if
 * no value differs. */
const char *hf_file_watch_describe(const struct hf_file_watch *watch,
				   const struct hf_text_digest *running);

/* For lbnode's start. If the configuration file at `path` is rejected, overwrites `path` with the
 * path of the saved copy of the configuration that ran last. */
void hf_file_avoid_rejected(const char *instance, char path[PATH_MAX]);
/* For lbnode's start. Marks the file at `path` as rejected; lbnode loads `replacement` instead. */
void hf_file_reject_at_start(const char *instance, const char *path, const char *replacement);

#endif
