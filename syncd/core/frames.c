// SPDX-License-Identifier: BSD-2-Clause
/* Writes and reads the encrypted frames of an answer on a TCP stream between two nodes. */
#include "syncd/core/frames.h"

#include <string.h>
#include <sys/param.h>

#define TAG_FINAL crypto_secretstream_xchacha20poly1305_TAG_FINAL

void hf_frames_derive_key(uint8_t out[HF_CIPHER_KEY], const char purpose[8],
			  const struct hf_seal_key *key, const uint8_t nonce[HF_FRAME_NONCE],
			  const struct hf_identity *requester, const struct hf_identity *responder)
{
	uint8_t input[8 + HF_FRAME_NONCE + 2 * sizeof(struct hf_identity)];

	memcpy(input, purpose, 8);
	memcpy(input + 8, nonce, HF_FRAME_NONCE);
	memcpy(input + 8 + HF_FRAME_NONCE, requester, sizeof(*requester));
	memcpy(input + 8 + HF_FRAME_NONCE + sizeof(*requester), responder, sizeof(*responder));
	crypto_generichash(out, HF_CIPHER_KEY, input, sizeof(input), key->bytes, HF_CIPHER_KEY);
}

void hf_frames_init_writer(struct hf_frame_writer *w, const uint8_t key[HF_CIPHER_KEY])
{
	w->has_header = false;
	crypto_secretstream_xchacha20poly1305_init_push(&w->stream, w->header, key);
}

size_t hf_frames_write(struct hf_frame_writer *w, const uint8_t *plain, size_t length, bool last,
		       uint8_t *out)
{
	size_t used = 0;

	if (!w->has_header) {
		w->has_header = true;
		memcpy(out, w->header, HF_CIPHER_STREAM_HEADER);
		used = HF_CIPHER_STREAM_HEADER;
	}
	crypto_secretstream_xchacha20poly1305_push(&w->stream, out + used + 2, NULL, plain, length,
						   NULL, 0, last ? TAG_FINAL : 0);
	length += HF_CIPHER_FRAME;
	out[used] = length;
	out[used + 1] = length >> 8;
	return used + 2 + length;
}

/* Returns how many bytes the buffer must hold before it can be parsed, or 0 if the frame's length
 * is invalid. */
static size_t count_needed(const struct hf_frame_reader *r)
{
	size_t length;

	if (!r->has_header)
		return HF_CIPHER_STREAM_HEADER;
	if (r->filled < 2)
		return 2;
	length = r->buffer[0] | r->buffer[1] << 8;
	return length >= HF_CIPHER_FRAME && length <= HF_FRAME_MAX ? 2 + length : 0;
}

const char *hf_frames_read(struct hf_frame_reader *r, const uint8_t *bytes, size_t length,
			   hf_frame_handler on_frame, void *context)
{
	uint8_t plain[HF_FRAME_PLAIN], tag;

	for (const uint8_t *end = bytes + length; bytes < end;) {
		size_t need = count_needed(r), part = MIN(need - r->filled, (size_t)(end - bytes));

		if (!need)
			return "a frame's length is invalid";
		memcpy(r->buffer + r->filled, bytes, part);
		r->filled += part;
		bytes += part;
		if (r->filled < need || need == 2)
			continue;
		r->filled = 0;
		if (!r->has_header) {
			r->has_header = true;
			if (crypto_secretstream_xchacha20poly1305_init_pull(&r->stream, r->buffer,
									    r->key))
				return "its header is invalid";
			continue;
		}
		if (crypto_secretstream_xchacha20poly1305_pull(&r->stream, plain, NULL, &tag,
							       r->buffer + 2, need - 2, NULL, 0))
			return "a frame was not authentic";
		if (!on_frame(context, plain, need - 2 - HF_CIPHER_FRAME, tag == TAG_FINAL))
			break;
	}
	return NULL;
}
