// SPDX-License-Identifier: BSD-2-Clause
/* Builds the encrypted request and reply of a call (RPC) between two nodes, and reads the reply. */
#include "syncd/core/call.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/state.h"

int hf_call_new(struct hf_sync *s, uint64_t id, uint32_t program, const uint8_t *message,
		size_t length, struct hf_us now, struct hf_call **call,
		struct hf_call_request *request)
{
	Holdfast__Call body = HOLDFAST__CALL__INIT;
	const struct hf_member *m = hf_find_live_peer(s, id);

	s->now = now;
	if (!m)
		return -ENOENT;
	if (!length || length > HF_CALL_MESSAGE_MAX)
		return -EMSGSIZE;
	*call = calloc(1, sizeof(**call));
	if (!*call)
		return -ENOMEM;
	body.program = program;
	body.message.data = (uint8_t *)message;
	body.message.len = length;
	request->length =
		hf_request_seal(s, m, &body.base, &body.nonce, HF_FRAMES_CALL, (*call)->reader.key);
	memcpy(request->bytes, s->sealed, request->length);
	request->to = m->facts.endpoint;
	return 0;
}

void hf_call_free(struct hf_call *call)
{
	free(call->answer);
	free(call);
}

static bool add_to_answer(void *call, const uint8_t *plain, size_t length, bool last)
{
	struct hf_call *c = call;
	const bool fits = c->length + length <= HF_CALL_ANSWER_MAX;
	uint8_t *answer = fits ? realloc(c->answer, c->length + length + 1) : NULL;

	c->result = answer ? last : fits ? -ENOMEM : -EBADMSG;
	if (!answer)
		return false;
	c->answer = answer;
	memcpy(c->answer + c->length, plain, length);
	c->length += length;
	return !last;
}

int hf_call_receive(struct hf_call *c, const uint8_t *bytes, size_t length)
{
	return hf_frames_read(&c->reader, bytes, length, add_to_answer, c) ? -EBADMSG : c->result;
}

uint8_t *hf_call_make_reply(const struct hf_request *r, const uint8_t *answer, size_t length,
			    size_t *reply_length)
{
	uint8_t *reply = malloc((length / HF_FRAME_PLAIN + 1) * HF_FRAMES_CHUNK);
	struct hf_frame_writer writer;

	if (!reply)
		return NULL;
	hf_frames_init_writer(&writer, r->key);
	*reply_length = 0;
	do {
		size_t part = length < HF_FRAME_PLAIN ? length : HF_FRAME_PLAIN;

		*reply_length += hf_frames_write(&writer, answer, part, part == length,
						 reply + *reply_length);
		answer += part;
		length -= part;
	} while (length);
	return reply;
}
