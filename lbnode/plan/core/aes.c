// SPDX-License-Identifier: BSD-2-Clause
/* Computes the lookup tables and round keys for the data plane's AES-128, which decrypts QUIC
 * connection IDs. Section numbers refer to FIPS 197. */
#include "lbnode/plan/core/aes.h"

#include <string.h>

/* Multiplies in the field of FIPS 197 section 4.2: bytes are polynomials, modulo x^8 + x^4 + x^3 +
 * x + 1. */
static __u8 gf_multiply(__u8 a, __u8 b)
{
	__u8 product = 0;

	for (; b; b >>= 1) {
		product ^= b & 1 ? a : 0;
		a = a << 1 ^ (a & 0x80 ? 0x1b : 0);
	}
	return product;
}

/* Returns the multiplicative inverse: x^254 is x^-1, and 0 stays 0. */
static __u8 gf_invert(__u8 x)
{
	__u8 power = 1;

	for (int i = 0; i < 254; i++)
		power = gf_multiply(power, x);
	return power;
}

/* The S-box of section 5.1.1: the inverse, followed by an affine transformation. */
static __u8 sbox(__u8 x)
{
	__u8 inverse = gf_invert(x), sum = inverse ^ 0x63;

	for (int i = 1; i < 5; i++)
		sum ^= inverse << i | inverse >> (8 - i);
	return sum;
}

/* Returns the column that the byte `x` in row 0 contributes to MixColumns or its inverse, whose
 * coefficients are a, b, c and d. Row 0 is the lowest byte. */
static __u32 mix_column(__u8 x, __u8 a, __u8 b, __u8 c, __u8 d)
{
	return gf_multiply(x, a) | gf_multiply(x, b) << 8 | gf_multiply(x, c) << 16 |
	       (__u32)gf_multiply(x, d) << 24;
}

/* `plain` is the S-box alone, for the last round. `mixed` is the S-box followed by MixColumns (a
 * T-table), for the other rounds. */
void hf_aes_init_tables(struct hf_aes_box *encrypt, struct hf_aes_box *decrypt)
{
	for (int x = 0; x < 256; x++) {
		__u8 y = sbox(x);

		encrypt->plain[x] = y;
		encrypt->mixed[x] = mix_column(y, 2, 1, 1, 3);
		decrypt->plain[y] = x;
		decrypt->mixed[y] = mix_column(x, 14, 9, 13, 11);
	}
}

/* Converts encryption round keys into those of the equivalent inverse cipher (section 5.3.5):
 * reverses their order, and applies InvMixColumns to all but the first and the last. A round key
 * has four words. */
static void to_decryption_keys(__u32 words[HF_AES_KEY_WORDS])
{
	__u32 encryption_keys[HF_AES_KEY_WORDS];

	memcpy(encryption_keys, words, sizeof(encryption_keys));
	for (int i = 0; i < HF_AES_KEY_WORDS; i++) {
		/* The same word of the round key that is as far from the end as this one is from
		 * the start. */
		__u32 word = encryption_keys[HF_AES_KEY_WORDS - 4 - i / 4 * 4 + i % 4], unmixed = 0;

		for (int row = 0; row < 4; row++) {
			__u32 part = mix_column(word >> 8 * row, 14, 9, 13, 11);

			/* A byte in a later row contributes the same column, rotated by that many
			 * bytes. */
			unmixed ^= row ? part << 8 * row | part >> (32 - 8 * row) : part;
		}
		words[i] = i < 4 || i >= HF_AES_KEY_WORDS - 4 ? word : unmixed;
	}
}

/* The key expansion of section 5.2. */
void hf_aes_expand_key(__u32 words[HF_AES_KEY_WORDS], const __u8 key[16],
		       enum hf_aes_direction direction)
{
	__u8 round_constant = 1;

	memcpy(words, key, 16);
	for (int i = 4; i < HF_AES_KEY_WORDS; i++) {
		__u32 last = words[i - 1], rotated = last >> 8 | last << 24;

		if (i % 4 == 0) {
			last = round_constant;
			for (int row = 0; row < 4; row++)
				last ^= (__u32)sbox(rotated >> 8 * row) << 8 * row;
			round_constant = gf_multiply(round_constant, 2);
		}
		words[i] = words[i - 4] ^ last;
	}
	if (direction == HF_AES_DECRYPT)
		to_decryption_keys(words);
}
