/* SPDX-License-Identifier: BSD-2-Clause */
/* Computes the lookup tables and round keys for the data plane's AES-128 (lib/packet/aes.h). */
#ifndef HF_LBNODE_AES_H
#define HF_LBNODE_AES_H

#include "lib/packet/aes.h"

void hf_aes_init_tables(struct hf_aes_box *encrypt, struct hf_aes_box *decrypt);

/* Expands a key of 16 bytes into the round keys for encryption or decryption. */
void hf_aes_expand_key(__u32 words[HF_AES_KEY_WORDS], const __u8 key[16],
		       enum hf_aes_direction direction);

#endif
