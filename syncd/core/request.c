// SPDX-License-Identifier: BSD-2-Clause
/* Seals (encrypts) and opens the request that begins each TCP stream between two nodes: a fetch of
 * a snapshot, or a call (RPC). */
#include "syncd/core/request.h"

#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/state.h"

size_t hf_request_length(const uint8_t *bytes)
{
	size_t length = bytes[0] | bytes[1] << 8;

	return length > HF_SEAL_OVERHEAD && length <= HF_SYNC_DATAGRAM_MAX ? length : 0;
}

static const Holdfast__Datagram *open_request(struct hf_sync *s, const uint8_t *bytes,
					      size_t length, struct hf_seal_header *sealed)
{
	struct hf_member *m;
	size_t plain;

	if (length > sizeof(s->plain) ||
	    hf_seal_open(&s->keys, s->settings.cluster, &s->self->identity, bytes, length, sealed,
			 s->plain, &plain) != HF_SEAL_GOOD ||
	    sealed->is_unaddressed)
		return NULL;
	m = hf_members_find(&s->members, sealed->sender.id);
	if (!m || m == s->self || m->identity.boot_id != sealed->sender.boot_id ||
	    !hf_member_accept_counter(m, sealed->counter))
		return NULL;
	return hf_datagram_decode(s, s->plain, plain);
}

bool hf_request_open(struct hf_sync *s, const uint8_t *bytes, size_t length, struct hf_us now,
		     struct hf_request *r)
{
	const Holdfast__Datagram *d;
	const ProtobufCBinaryData *nonce = NULL;
	struct hf_seal_header sealed;

	s->now = now;
	d = open_request(s, bytes, length, &sealed);
	if (d && d->body_case == HOLDFAST__DATAGRAM__BODY_FETCH &&
	    d->fetch->shards.len == sizeof(r->shards)) {
		nonce = &d->fetch->nonce;
		r->kind = HF_REQUEST_SNAPSHOT;
		memcpy(&r->shards, d->fetch->shards.data, sizeof(r->shards));
	} else if (d && d->body_case == HOLDFAST__DATAGRAM__BODY_CALL && d->call->message.len) {
		nonce = &d->call->nonce;
		r->kind = HF_REQUEST_CALL;
		r->program = d->call->program;
		r->message = d->call->message.data;
		r->length = d->call->message.len;
	}
	if (!nonce || nonce->len != HF_FRAME_NONCE) {
		s->counters.requests_refused++;
		return false;
	}
	hf_frames_derive_key(r->key,
			     r->kind == HF_REQUEST_CALL ? HF_FRAMES_CALL : HF_FRAMES_SNAPSHOT,
			     sealed.key, nonce->data, &sealed.sender, &s->self->identity);
	return true;
}

size_t hf_request_seal(struct hf_sync *s, const struct hf_member *to, const ProtobufCMessage *body,
		       ProtobufCBinaryData *nonce, const char purpose[8],
		       uint8_t key[HF_CIPHER_KEY])
{
	uint64_t words[HF_FRAME_NONCE / 8];
	size_t length;

	for (int i = 0; i < HF_FRAME_NONCE / 8; i++)
		words[i] = hf_random_next(&s->random);
	*nonce = (ProtobufCBinaryData){ .len = sizeof(words), .data = (uint8_t *)words };
	hf_frames_derive_key(key, purpose, &s->keys.key[0], nonce->data, &s->self->identity,
			     &to->identity);
	length = hf_seal_message(s, &to->identity, body);
	*nonce = (ProtobufCBinaryData){ 0 };
	memmove(s->sealed + 2, s->sealed, length);
	s->sealed[0] = length;
	s->sealed[1] = length >> 8;
	return 2 + length;
}
