/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends nodes requests to roll back their configuration. */
#ifndef HF_LBCTL_ROLLBACK_H
#define HF_LBCTL_ROLLBACK_H

#include "lbctl/changes/change.h"

/* Adds the author and reason to the request, sends it, and prints the result. Returns true on
 * success. */
bool hf_rollback_send(const struct hf_context *context, const struct hf_node *node,
		      Holdfast__Rollback request, const char *reason);

#endif
