/* SPDX-License-Identifier: BSD-2-Clause */
/* Tables and keys for AES-128 as the data plane does it (lib/packet/aes.h). */
#ifndef HF_LBNODE_AES_H
#define HF_LBNODE_AES_H

#include "lib/packet/aes.h"

void hf_aes_init_tables(struct hf_aes_box *encrypt, struct hf_aes_box *decrypt);

/* Expands a key of 16 bytes for one direction. */
void hf_aes_expand_key(__u32 words[HF_AES_KEY_WORDS], const __u8 key[16],
		       enum hf_aes_direction direction);

#endif
