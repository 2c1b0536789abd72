/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Calls (RPCs): a command on one node sends a request to a program on another node. The syncd
 * processes of the two nodes encrypt and relay the messages, without interpreting them (request.h,
 * frames.h).
 */
#ifndef HF_SYNC_CALL_H
#define HF_SYNC_CALL_H

#include "syncd/core/output.h"
#include "syncd/core/request.h"
#include "syncd/core/settings.h"

#define HF_CALL_MESSAGE_MAX 4096 /* maximum size of a call's request message, in bytes */
#define HF_CALL_ANSWER_MAX  (15 << 20)

struct hf_call {
	struct hf_frame_reader reader;
	uint8_t *answer;
	size_t length; /* bytes of the answer received so far */
	int result;    /* the last result of hf_call_receive() */
};

/* The request to send over TCP, and its destination. */
struct hf_call_request {
	struct hf_gossip_address to;
	uint8_t bytes[2 + HF_SYNC_DATAGRAM_MAX];
	size_t length;
};

/* Builds a call to a program on another node. Returns 0 and sets *call;
 * -ENOENT if the node is unknown or not alive; -EMSGSIZE if the message is empty or longer than
 * HF_CALL_MESSAGE_MAX; or -ENOMEM. */
int hf_call_new(struct hf_sync *sync, uint64_t node, uint32_t program, const uint8_t *message,
		size_t length, struct hf_us now, struct hf_call **call,
		struct hf_call_request *request);

void hf_call_free(struct hf_call *call);

/* Processes received bytes of the reply. Returns 1 when the answer is complete, 0 if more must
 * follow, -EBADMSG or -ENOMEM. */
int hf_call_receive(struct hf_call *call, const uint8_t *bytes, size_t length);

/* On the answering node: returns the reply to a request, which the caller frees, and sets its
 * length. Returns NULL if out of memory. */
uint8_t *hf_call_make_reply(const struct hf_request *request, const uint8_t *answer, size_t length,
			    size_t *reply_length);

#endif
