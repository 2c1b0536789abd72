/* SPDX-License-Identifier: BSD-2-Clause */
/* Passes questions from other nodes to programs on this one (core/call.h), and returns the
 * answers. */
#ifndef HF_SYNCD_RELAY_H
#define HF_SYNCD_RELAY_H

#include "syncd/core/request.h"
#include "syncd/host.h"

/* The owner sets `done` and `context`, and leaves the rest zeroed. */
struct hf_relay {
	/* Takes the answer, which is valid until this returns. `length` 0: there is none. */
	void (*done)(void *context, const uint8_t *answer, size_t length);
	void *context;
	struct hf_client *client; /* NULL: it has answered */
	ProtobufCMessage *question;
};

/* Asks the program. Calls done() once, from the loop. False: it can't be asked, and done() is not
 * called. */
bool hf_relay_start(struct hf_relay *relay, struct hf_host *host, const struct hf_request *request);
/* Frees what the relay holds, in any state. done() is not called afterwards. */
void hf_relay_end(struct hf_relay *relay);

#endif
