// SPDX-License-Identifier: BSD-2-Clause
/* Precomputes the masks and AES round keys with which the data plane extracts a server ID from a
 * QUIC-LB connection ID, and runs the same decoder in user space. */
#include "lbnode/plan/core/quic_lb.h"

#include <string.h>

#include "lbnode/plan/core/aes.h"

struct hf_quic_format hf_quic_format(uint8_t server_id_length, uint8_t nonce_length,
				     const uint8_t *key)
{
	const uint8_t length = server_id_length + nonce_length, half = (length + 1) / 2;
	struct hf_quic_format f = { .length = length, .right_offset = length - half };
	uint8_t *left = (uint8_t *)f.half[HF_QUIC_LEFT], *right = (uint8_t *)f.half[HF_QUIC_RIGHT];

	memset(f.server_id, 0xff, server_id_length);
	if (!key)
		return f;
	/* Server ID and nonce of exactly 16 bytes are one AES block. Other lengths use a Feistel
	 * network of four passes, of which three suffice if the server ID lies within the left
	 * half. */
	f.passes = length == 16 ? 1 : server_id_length <= length / 2 ? 3 : 4;
	/* A Feistel network uses AES encryption even to decrypt. */
	hf_aes_expand_key(f.key, key, f.passes == 1 ? HF_AES_DECRYPT : HF_AES_ENCRYPT);
	memset(left, 0xff, half);
	memset(right, 0xff, half);
	/* With an odd length, the two halves share the middle byte. */
	if (length % 2) {
		left[half - 1] = 0xf0;
		right[0] = 0x0f;
	}
	return f;
}

void hf_quic_lb_decode(const struct hf_quic_format *format, struct hf_quic_id *id)
{
	static struct hf_aes_box encrypt, decrypt;
	const struct hf_quic_reader reader = { &encrypt, &decrypt };

	/* Fill the tables on first use; this element is not 0 afterwards. */
	if (!encrypt.mixed[0])
		hf_aes_init_tables(&encrypt, &decrypt);
	hf_quic_read_server_id(&reader, format, id);
}
