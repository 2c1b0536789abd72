/* SPDX-License-Identifier: BSD-2-Clause */
/* `lbhost --leave` makes the nodes drain this backend before it stops. It writes a file, which the
 * running lbhost sees and reports in its replies to the nodes' probes. */
#ifndef HF_LBHOST_LEAVE_H
#define HF_LBHOST_LEAVE_H

#include <stdbool.h>

/* Requests the drain, and waits a few seconds for connections to end. Returns 0 or a negative
 * errno, logged. */
int hf_host_leave(const char *instance);

/* Whether a drain was requested within the last minute. */
bool hf_host_is_leaving(const char *instance);

/* Withdraws the request for a drain. Call this when lbhost starts, or is detached. */
void hf_host_cancel_leave(const char *instance);

#endif
