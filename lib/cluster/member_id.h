/* SPDX-License-Identifier: BSD-2-Clause */
/* A node's id is a hash of its name. */
#ifndef HF_CLUSTER_MEMBER_ID_H
#define HF_CLUSTER_MEMBER_ID_H

#include <stdint.h>
#include <string.h>

#include "lib/packet/siphash.h"

/* Derives a member's id from its name. Never 0. */
static inline uint64_t hf_member_id(const char *name)
{
	/* The key is public, because ids are not secret. The hash only prevents accidental
	 * collisions. */
	const struct hf_sip_key key = { 0x646c6f4674736148ULL, 0x7265626d656d0000ULL };
	size_t length = strlen(name);
	struct hf_sip sip;
	uint64_t word = 0, id;

	hf_sip_init(&sip, key);
	for (size_t i = 0; i < length / 8 * 8; i += 8) {
		memcpy(&word, name + i, 8);
		hf_sip_update(&sip, word);
	}
	word = 0;
	memcpy(&word, name + length / 8 * 8, length % 8);
	hf_sip_update(&sip, word | (uint64_t)length << 56);
	id = hf_sip_final(&sip);
	return id ? id : 1;
}

#endif
