// SPDX-License-Identifier: BSD-2-Clause
/* Encodes and decodes the entry of the gossiped key-value store that lists a node's own addresses,
 * so that no node serves one of them as a VIP. The key is one byte for the kind of entry, and the
 * node's id. In the body, each address is its family (4 or 6) in one byte, followed by its 4 or 16
 * bytes. */
#include "lbnode/plan/core/address_kv.h"

#include <endian.h>
#include <string.h>

/* In stamps, the ticks of the cluster's clock. The lifetime protects a broken node's addresses
 * while it is being repaired, but lets the addresses of a node that has left for good be reused. */
#define ENTRY_LIFETIME (24 * 3600 * HF_STAMPS_PER_SECOND)
#define RENEW_AFTER    (3600 * HF_STAMPS_PER_SECOND)

void hf_address_kv_add(struct hf_address_kv *builder, const struct hf_address *address)
{
	const size_t length = hf_address_length(address->family);

	if (!hf_address_is_routable(address) ||
	    builder->length + 1 + length > sizeof(builder->body))
		return;
	builder->body[builder->length] = address->family;
	memcpy(builder->body + builder->length + 1, address->word, length);
	builder->length += 1 + length;
}

/* Fills *entry. Returns whether it must be published, because the store's entry is missing, due for
 * renewal, or different. */
bool hf_address_kv_finish(struct hf_address_kv *builder, uint64_t node,
			  const struct hf_kv_store *store, struct hf_stamp now,
			  struct hf_kv_entry *entry)
{
	const uint64_t id = htobe64(node);
	const struct hf_kv_entry *published;

	builder->key[0] = HF_KV_ADDRESSES;
	memcpy(builder->key + 1, &id, sizeof(id));
	*entry = (struct hf_kv_entry){ .key = builder->key,
				       .key_length = sizeof(builder->key),
				       .body = builder->body,
				       .body_length = builder->length,
				       .expires = HF_STAMP(now.tenths + ENTRY_LIFETIME) };
	published = hf_kv_find(store, builder->key, sizeof(builder->key));
	return !published || published->expires.tenths < entry->expires.tenths - RENEW_AFTER ||
	       published->body_length != builder->length ||
	       memcmp(published->body, builder->body, builder->length) != 0;
}

bool hf_address_kv_next(const struct hf_kv_entry *entry, size_t *cursor, struct hf_address *address)
{
	size_t length;

	if (!entry->key_length || entry->key[0] != HF_KV_ADDRESSES || *cursor >= entry->body_length)
		return false;
	*address = (struct hf_address){ .family = entry->body[*cursor] };
	length = hf_address_length(address->family);
	if ((address->family != 4 && address->family != 6) ||
	    *cursor + 1 + length > entry->body_length)
		return false;
	memcpy(address->word, entry->body + *cursor + 1, length);
	*cursor += 1 + length;
	return true;
}
