/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends calls (RPCs) from commands on this node to programs on other nodes, over TCP
 * (core/call.c). */
#ifndef HF_SYNCD_CALLS_H
#define HF_SYNCD_CALLS_H

#include <sys/queue.h>

#include "lib/socket/server.h"
#include "proto/node.pb-c.h"
#include "syncd/daemon_state.h"

/* The calls in progress. Starts zeroed, except for `syncd`. */
struct hf_calls {
	struct hf_syncd *syncd;
	LIST_HEAD(, hf_pending_call) all;
	uint32_t count;
};

/* Starts a call, and sends its answer or its error to `client`, now or later. `request` still
 * belongs to the caller, who may free it afterwards. */
void hf_calls_start(struct hf_calls *calls, const Holdfast__CallAsk *request,
		    struct hf_connection *client);

/* Sends `client` an error reply with `reason`, for the call whose request ID is `ticket`. */
void hf_calls_refuse(struct hf_connection *client, uint32_t ticket, const char *reason);

/* Ends the client's calls, without an answer. */
void hf_calls_cancel(struct hf_calls *calls, const struct hf_connection *client);

#endif
