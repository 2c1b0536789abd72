// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/call.h"
#include "syncd/relay.h"

#include <errno.h>

#include "lib/socket/caller.h"
#include "lib/socket/client.h"

static void ask_program(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_relay *r = context;

	(void)hello;
	if (hf_client_send(r->client, r->question) < 0)
		hf_client_hang_up(r->client, -EAGAIN);
}

static void take_answer(void *context, const ProtobufCMessage *answer)
{
	struct hf_relay *r = context;
	size_t length = protobuf_c_message_get_packed_size(answer);
	uint8_t packed[HF_CALL_ANSWER];

	if (length > sizeof(packed))
		length = 0;
	else
		protobuf_c_message_pack(answer, packed);
	hf_client_delete(r->client);
	r->client = NULL;
	r->done(r->context, packed, length);
}

static void on_program_gone(void *context, int err)
{
	struct hf_relay *r = context;

	(void)err;
	r->done(r->context, NULL, 0);
}

bool hf_relay_start(struct hf_relay *r, struct hf_host *host, const struct hf_request *request)
{
	static const struct hf_client_calls calls = {
		.once = true,
		.connected = ask_program,
		.take = take_answer,
		.gone = on_program_gone,
	};

	r->question = hf_caller_unpack(request->program, request->message, request->length);
	/* Only passes questions that operators ask. Other nodes must not send this node's programs
	 * anything else, such as a lease, a hand-over or lbnode's hello. */
	if (r->question && hf_caller_needed(r->question) <= HF_CALLER_SYNCD)
		r->client = hf_client_new(&host->loop, request->program, host->instance, &calls, r);
	return r->client != NULL;
}

void hf_relay_end(struct hf_relay *r)
{
	hf_client_delete(r->client);
	protobuf_c_message_free_unpacked(r->question, NULL);
}
