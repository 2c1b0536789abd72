/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Verifies a change of the configuration: each service that worked before it, and that it keeps,
 * must work afterwards. A service works if a listed backend of its pool passes the pool's check.
 * A pool may have no check, or check another port. So a service that loses all servers that
 * answered a probe must answer one again.
 */
#ifndef HF_LBCTL_CHANGES_VERIFICATION_H
#define HF_LBCTL_CHANGES_VERIFICATION_H

#include "lbctl/changes/change.h"
#include "lbctl/changes/edit_risk.h"
#include "lib/base/time.h"

struct hf_change_verification {
	struct hf_cluster *before; /* one node, the observer */
	struct hf_ms began;
	struct hf_edit_risk risk;
	char *edited_text; /* the local node's file, if that differs from what it runs; or NULL */
};

/* Records what works now. Returns false, and prints why, if the change would certainly do harm
 * (edit_guard.h). Free the verification in both cases. */
bool hf_change_verification_begin(struct hf_change_verification *verification,
				  const struct hf_context *context, const struct hf_cluster *all);

/* Returns how many seconds an uncertain change may need to be verified; 0: it is not uncertain. */
uint32_t hf_change_verification_seconds(const struct hf_change_verification *verification);

/* Call it when the nodes have reloaded. Returns what has stopped working, which the caller frees;
 * or NULL. */
char *hf_change_verification_finish(const struct hf_change_verification *verification,
				    const struct hf_context *context);

void hf_change_verification_free(struct hf_change_verification *verification);

#endif
