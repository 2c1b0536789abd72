/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Questions about unknown flows: gathered into packets, and remembered by their ticket until syncd
 * has answered. No I/O.
 */
#ifndef HF_LBNODE_ASKING_H
#define HF_LBNODE_ASKING_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_ASKED_FLOWS	 128 /* in a packet */
#define HF_ASKED_PACKETS 32  /* that are not answered yet */

/* A packet of questions. */
struct hf_asked {
	uint32_t ticket; /* 0: free */
	struct hf_ms at;
	uint32_t count;
	struct hf_flow_query question[HF_ASKED_FLOWS];
};

/* All zero at first. Its fields are asking.c's own. */
struct hf_asking {
	struct hf_asked next; /* is being gathered */
	struct hf_asked sent[HF_ASKED_PACKETS];
	uint32_t last_ticket;
};

/* Adds a question to the packet. False: it is full, and hf_asking_send() is due first. */
bool hf_asking_add(struct hf_asking *asking, const struct hf_flow_query *question);

/* Returns the gathered questions with a new ticket, and begins an empty packet. NULL: there is
 * nothing to send, or too many packets are unanswered. Then the questions are dropped, and the
 * flows' next packets ask again. */
struct hf_asked *hf_asking_send(struct hf_asking *asking, struct hf_ms now);

/* Returns the questions with that ticket, valid until hf_asking_end(); NULL: they were asked too
 * long ago. */
struct hf_asked *hf_asking_find(struct hf_asking *asking, uint32_t ticket, struct hf_ms now);
void hf_asking_end(struct hf_asked *asked);

/* To be called when the connection has ended, since there will be no answers. */
void hf_asking_clear(struct hf_asking *asking);

#endif
