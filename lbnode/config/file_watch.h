/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Watches whether the configuration file is what lbnode runs, and keeps a start from loading a file
 * that was rejected.
 *
 * INSTANCE.rejected has the digest of the edit (hf_text_edit_digest()) that leads from the text in
 * force to the rejected one, in hexadecimal.
 */
#ifndef HF_LBNODE_FILE_WATCH_H
#define HF_LBNODE_FILE_WATCH_H

#include <limits.h>
#include <uv.h>

#include "lib/base/time.h"
#include "lib/config/text_digest.h"

struct hf_file_watch {
	const struct hf_lbnode *lbnode;
	struct hf_text_digest file; /* as it was last read; `bytes` 0: it can't be read */
	uint64_t rejected_edit;	    /* as in INSTANCE.rejected; 0: none */
	uint64_t stat_digest;
	struct hf_ms polled_at;
	uv_work_t work;
	struct hf_text_digest read_result; /* by that work */
	bool is_reading, is_read_stale;
};

void hf_file_watch_init(struct hf_file_watch *watch, const struct hf_lbnode *lbnode,
			const struct hf_text_digest *running);
/* Reads the file in another thread, if it has changed. */
void hf_file_watch_tick(struct hf_file_watch *watch, struct hf_ms now);
/* The file has just been loaded, so it is not rejected any more. */
void hf_file_watch_on_loaded(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* No start is to load the file as it is now. */
void hf_file_watch_reject(struct hf_file_watch *watch, const struct hf_text_digest *running);
/* A start is to load it after all. */
void hf_file_watch_accept(struct hf_file_watch *watch);

/* Says for `lbctl status` how the file differs from the text in force; "": no value does. */
const char *hf_file_watch_describe(const struct hf_file_watch *watch,
				   const struct hf_text_digest *running);

/* For a start. The first function replaces `path`, that of the configuration file, by that of the
 * text in force, if the file is rejected. The second one rejects it in favour of `instead`. */
void hf_file_avoid_rejected(const char *instance, char path[PATH_MAX]);
void hf_file_reject_at_start(const char *instance, const char *path, const char *replacement);

#endif
