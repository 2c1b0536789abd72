/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * AES-128 (FIPS 197) of one block, for BPF and C alike: before Linux 6.10 BPF programs can't call
 * the kernel's. It uses lookup tables, so its timing leaks something about key and text to others
 * who share the CPU's cache. That is good enough to hide which backend a connection ID names, but
 * for nothing else.
 *
 * Words are as a little-endian machine reads them. Tables and keys come from
 * lbnode/plan/core/aes.h.
 */
#ifndef HF_PACKET_AES_H
#define HF_PACKET_AES_H

#include "lib/packet/base.h"

#define HF_AES_KEY_WORDS 44

/* Lookup tables for one direction of AES. `mixed` is the S-box combined with MixColumns, for all
 * rounds but the last. `plain` is the S-box alone, for the last round. */
struct hf_aes_box {
	__u32 mixed[256];
	__u8 plain[256];
};

/* The value is how many columns ShiftRows rotates row 1 to the left: 1 to encrypt, and 3 (one to
 * the right) to decrypt. */
enum hf_aes_direction { HF_AES_ENCRYPT = 1, HF_AES_DECRYPT = 3 };

HF_INLINE __u32 hf_aes_mixed(const volatile struct hf_aes_box *box, __u32 word, int row)
{
	__u32 mixed = box->mixed[word >> 8 * row & 255];

	return row ? mixed << 8 * row | mixed >> (32 - 8 * row) : mixed;
}

HF_INLINE __u32 hf_aes_plain(const volatile struct hf_aes_box *box, __u32 word, int row)
{
	return (__u32)box->plain[word >> 8 * row & 255] << 8 * row;
}

HF_INLINE void hf_aes_crypt_block(const volatile struct hf_aes_box *box,
				  const __u32 key[HF_AES_KEY_WORDS],
				  enum hf_aes_direction direction, __u32 block[4])
{
	__u32 s[4], next[4];

	for (int i = 0; i < 4; i++)
		s[i] = block[i] ^ key[i];
	for (int at = 4; at < HF_AES_KEY_WORDS - 4; at += 4) {
		HF_UNROLL
		for (int i = 0; i < 4; i++)
			next[i] = hf_aes_mixed(box, s[i], 0) ^
				  hf_aes_mixed(box, s[(i + direction) % 4], 1) ^
				  hf_aes_mixed(box, s[(i + 2) % 4], 2) ^
				  hf_aes_mixed(box, s[(i + 4 - direction) % 4], 3) ^ key[at + i];
		HF_UNROLL
		for (int i = 0; i < 4; i++)
			s[i] = next[i];
	}
	for (int i = 0; i < 4; i++)
		block[i] =
			(hf_aes_plain(box, s[i], 0) | hf_aes_plain(box, s[(i + direction) % 4], 1) |
			 hf_aes_plain(box, s[(i + 2) % 4], 2) |
			 hf_aes_plain(box, s[(i + 4 - direction) % 4], 3)) ^
			key[HF_AES_KEY_WORDS - 4 + i];
}

#endif
