/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends questions from commands on this node to programs on other nodes, over TCP (core/call.c). */
#ifndef HF_SYNCD_CALLS_H
#define HF_SYNCD_CALLS_H

#include <sys/queue.h>

#include "proto/node.pb-c.h"
#include "syncd/host.h"

/* The calls in progress. Starts zeroed, except for the host. */
struct hf_calls {
	struct hf_host *host;
	LIST_HEAD(, hf_calling) all;
	uint32_t count;
};

/* Takes a call's result: an answer, or `error`, a text that says why there is none. Called from the
 * loop, or from within hf_calls_make(). Returns false if it can't take the answer now: then it is
 * called again soon. */
typedef bool (*hf_calls_done)(void *context, uint32_t ticket, const char *error,
			      const uint8_t *answer, size_t length);

/* Starts a call. All errors go to done(). The caller keeps `ask`, and may free it afterwards. */
void hf_calls_make(struct hf_calls *calls, const Holdfast__CallAsk *ask, hf_calls_done done,
		   void *context);

/* Ends the calls that were made with this context, without calling done(). */
void hf_calls_cancel(struct hf_calls *calls, const void *context);

#endif
