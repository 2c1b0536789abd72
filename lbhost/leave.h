/* SPDX-License-Identifier: BSD-2-Clause */
/* `lbhost --leave` has the nodes drain this backend before it stops. A file tells the running
 * lbhost, and its answers to the nodes' probes tell them. */
#ifndef HF_LBHOST_LEAVE_H
#define HF_LBHOST_LEAVE_H

#include <stdbool.h>

/* Asks for the drain, and waits a few seconds for connections to end. Returns 0 or a negative
 * errno, logged. */
int hf_host_leave(const char *instance);

/* Whether that has happened within the last minute. */
bool hf_host_is_leaving(const char *instance);

/* To be called when lbhost starts, or is detached. */
void hf_host_cancel_leave(const char *instance);

#endif
