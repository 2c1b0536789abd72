/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Reads connection IDs that carry a server ID (draft-ietf-quic-load-balancers-21), for BPF and C
 * alike.
 *
 *	 7   5 4            0
 *	| rotation | length  | server ID, nonce: in clear, or encrypted together | any bytes |
 *
 * If the encrypted part has 16 bytes, it is one AES block. Otherwise it is the result of a Feistel
 * network with four passes over its halves, which share the middle byte if the length is odd
 * (section 5.4). Lengths become masks and shifts when a format is made
 * (lbnode/plan/core/quic_lb.h), so that this code has no branches on them.
 */
#ifndef HF_PACKET_QUIC_LB_H
#define HF_PACKET_QUIC_LB_H

#include "lib/packet/aes.h"

/* Config rotation values 0 to 6 are usable; 7 marks a connection ID without a server ID. */
#define HF_QUIC_ROTATIONS     7
#define HF_QUIC_ID_MAX	      20
#define HF_QUIC_SERVER_ID_MAX 15

enum { HF_QUIC_RIGHT, HF_QUIC_LEFT };

/* The format of the QUIC connection IDs that have one value in their config rotation bits. */
struct hf_quic_format {
	__u8 length; /* bytes of server ID and nonce together; 0: this rotation is not configured */
	/* AES passes to get the server ID. 0: not encrypted; 1: a single block; 4: the Feistel
	 * network; 3: the same, if the server ID is within the left half. */
	__u8 passes;
	/* Where the Feistel network's right half begins, counted from the ID's second byte. */
	__u8 right_offset;
	__u8 reserved;
	__u32 server_id[4]; /* a mask that selects the server ID from the decrypted bytes */
	__u32 half[2][4];   /* masks that select the Feistel network's right and left half */
	__u32 key[HF_AES_KEY_WORDS];
};

struct hf_quic_reader {
	const volatile struct hf_aes_box *encrypt, *decrypt;
};

/* A connection ID that is being read. */
struct hf_quic_id {
	__u8 byte[HF_QUIC_ID_MAX];
	/* zeros, since the ID is read in blocks of 16 bytes, which may go beyond its end. */
	__u8 padding[16];
	__u32 half[2][4];
	__u32 text[8];	    /* the decrypted bytes */
	__u32 server_id[4]; /* the result: the server ID, padded with zeros */
};

HF_INLINE __u8 hf_quic_rotation(const struct hf_quic_id *id)
{
	return id->byte[0] >> 5;
}

/* One pass of the Feistel network: one half is XORed with the AES encryption of the other. The same
 * pass encrypts and decrypts. */
HF_INLINE void hf_quic_feistel_pass(const struct hf_quic_reader *r, const struct hf_quic_format *f,
				    struct hf_quic_id *id, __u32 pass)
{
	const __u32 *given = id->half[pass & 1], *mask = f->half[~pass & 1];
	__u32 *changed = id->half[~pass & 1];
	__u32 block[4] = { given[0], given[1], given[2],
			   given[3] | (__u32)f->length << 16 | pass << 24 };

	hf_aes_crypt_block(r->encrypt, f->key, HF_AES_ENCRYPT, block);
	for (int i = 0; i < 4; i++)
		changed[i] ^= block[i] & mask[i];
}

HF_INLINE void hf_quic_join_halves(const struct hf_quic_format *f, struct hf_quic_id *id)
{
	__u8 *text = (__u8 *)id->text;

	__builtin_memset(text, 0, sizeof(id->text));
	__builtin_memcpy(text + (f->right_offset & 15), id->half[HF_QUIC_RIGHT], 16);
	for (int i = 0; i < 4; i++)
		id->text[i] |= id->half[HF_QUIC_LEFT][i];
}

/* Extracts the server ID from the connection ID, and decrypts it if needed, into id->server_id. All
 * of id->byte must be initialised. */
HF_INLINE void hf_quic_read_server_id(const struct hf_quic_reader *r,
				      const struct hf_quic_format *f, struct hf_quic_id *id)
{
	const __u8 *text = id->byte + 1;

	__builtin_memcpy(id->text, text, 16);
	if (f->passes == 1)
		hf_aes_crypt_block(r->decrypt, f->key, HF_AES_DECRYPT, id->text);
	if (f->passes > 1) {
		__builtin_memcpy(id->half[HF_QUIC_LEFT], text, 16);
		__builtin_memcpy(id->half[HF_QUIC_RIGHT], text + (f->right_offset & 15), 16);
		for (int i = 0; i < 4; i++) {
			id->half[0][i] &= f->half[0][i];
			id->half[1][i] &= f->half[1][i];
		}
		for (__u32 pass = 4; pass > 0 && pass > 4U - f->passes; pass--)
			hf_quic_feistel_pass(r, f, id, pass);
		hf_quic_join_halves(f, id);
	}
	for (int i = 0; i < 4; i++)
		id->server_id[i] = id->text[i] & f->server_id[i];
}

#endif
