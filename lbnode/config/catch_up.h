/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs `lbctl catch-up`, which fetches another node's sections and applies them here. */
#ifndef HF_LBNODE_CATCH_UP_H
#define HF_LBNODE_CATCH_UP_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "lib/config/text_digest.h"

/* All zero at first. */
struct hf_catch_up {
	uv_process_t *lbctl;		/* NULL: it does not run */
	struct hf_shared_digest digest; /* that it fetches */
};

/* Does nothing while it still runs. `is_quiet`: its errors are not logged again. */
void hf_catch_up_run(struct hf_catch_up *catch_up, uv_loop_t *loop, const char *instance,
		     struct hf_shared_digest digest, bool is_quiet);
void hf_catch_up_stop(struct hf_catch_up *catch_up);

#endif
