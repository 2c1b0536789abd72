// SPDX-License-Identifier: BSD-2-Clause
/* Notices about drains: whatever is accepted can be written, and is then read as the same drain. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/drain_kv.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	uint8_t key[HF_DRAIN_KEY_SIZE] = { HF_KV_DRAIN }, again[HF_DRAIN_KEY_SIZE];
	uint8_t body[HF_KV_BODY_MAX];
	struct hf_kv_entry notice = { key, bytes, sizeof(key), .body_length = length };
	struct hf_drain drain;

	if (!hf_drain_decode(&notice, &drain))
		return 0;
	hf_drain_key(&drain, key);
	notice.body = body;
	notice.body_length = hf_drain_encode(&drain, body);
	if (!hf_drain_decode(&notice, &drain))
		abort();
	hf_drain_key(&drain, again);
	if (memcmp(key, again, sizeof(key)) != 0)
		abort();
	return 0;
}
