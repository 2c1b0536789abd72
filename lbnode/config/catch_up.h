/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs `lbctl catch-up` when this node has missed a configuration change. That command fetches the
 * shared (cluster-wide) sections from another node, and applies them here. */
#ifndef HF_LBNODE_CATCH_UP_H
#define HF_LBNODE_CATCH_UP_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "lib/config/text_digest.h"

/* Zero-initialize before use. */
struct hf_catch_up {
	uv_process_t *lbctl; /* the child process; NULL: not running */
	/* Digest of the configuration sections that lbctl is fetching. */
	struct hf_shared_digest digest;
};

/* Starts lbctl to fetch the sections with this digest, unless it is still running. `is_quiet`
 * discards its error output; set it for retries, which would log the same errors again. */
void hf_catch_up_run(struct hf_catch_up *catch_up, uv_loop_t *loop, const char *instance,
		     struct hf_shared_digest digest, bool is_quiet);
void hf_catch_up_stop(struct hf_catch_up *catch_up);

#endif
