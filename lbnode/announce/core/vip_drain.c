// SPDX-License-Identifier: BSD-2-Clause
/* Encodes and reads the entry of the gossiped key-value store that says whether an operator has
 * drained a VIP, or a prefix of VIPs, on all nodes. The key is one byte for the kind of entry, one
 * for the prefix length, and then the address. The body is one byte: 1 if the VIP is drained. */
#include "lbnode/announce/core/vip_drain.h"

#include <string.h>

void hf_vip_drain_encode(struct hf_vip_drain_entry *out, const struct hf_prefix *vips,
			 bool is_drained)
{
	const uint32_t length = hf_address_length(vips->address.family);

	*out = (struct hf_vip_drain_entry){ .key = { HF_KV_VIP_DRAIN, vips->length },
					    .body = { is_drained } };
	memcpy(out->key + 2, vips->address.word, length);
	out->entry = (struct hf_kv_entry){ .key = out->key,
					   .key_length = 2 + length,
					   .body = out->body,
					   .body_length = sizeof(out->body) };
}

const struct hf_kv_entry *hf_vip_drain_find_entry(const struct hf_kv_store *store,
						  const struct hf_prefix *vips)
{
	struct hf_vip_drain_entry lookup;

	hf_vip_drain_encode(&lookup, vips, false);
	return hf_kv_find(store, lookup.key, lookup.entry.key_length);
}

struct hf_vip_drain hf_vip_drain_read(const struct hf_kv_store *store, const struct hf_prefix *vips)
{
	const struct hf_kv_entry *found = hf_vip_drain_find_entry(store, vips);

	if (!found || !found->body_length)
		return (struct hf_vip_drain){ .version = 0 };
	return (struct hf_vip_drain){ found->version, found->body[0] };
}
