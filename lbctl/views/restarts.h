/* SPDX-License-Identifier: BSD-2-Clause */
/* An upgrade restarts the programs of each node, which is only a problem if they stay away. */
#ifndef HF_LBCTL_RESTARTS_H
#define HF_LBCTL_RESTARTS_H

#include "lbctl/views/status.h"

/* Opens the status again while its only problems may come from a program that went away within the
 * last seconds. Returns at once if a program has been stopped for longer, or hangs. */
void hf_status_await_restarts(struct hf_status *status, const struct hf_context *context);

#endif
