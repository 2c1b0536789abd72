/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The entry of the gossiped key-value (KV) store in which a node publishes its own IP addresses. A
 * service file, which adds services to the configuration, could name a node's address as a VIP.
 * These entries let all nodes refuse such a VIP, even while the node that has the address is down.
 * No I/O.
 *
 * The key is 'n' and the node's id. The body is a list of addresses: each is its family, 4 or 6, in
 * one byte, and then its 4 or 16 bytes.
 */
#ifndef HF_LBNODE_PLAN_ADDRESS_KV_H
#define HF_LBNODE_PLAN_ADDRESS_KV_H

#include "lib/cluster/kv_store.h"
#include "lib/net/address.h"

/* Buffers for building this node's entry. Zero-initialize it. */
struct hf_address_kv {
	uint8_t key[1 + sizeof(uint64_t)], body[HF_KV_BODY_MAX];
	uint16_t length; /* bytes used in `body` */
};

/* Appends an address. Addresses that are not routable, or don't fit, are left out. */
void hf_address_kv_add(struct hf_address_kv *builder, const struct hf_address *address);

/* Fills *entry, except for its author and version; it points into `builder`. Returns whether it
 * must be published, because the store's entry is missing, differs, or is due for renewal. */
bool hf_address_kv_finish(struct hf_address_kv *builder, uint64_t node,
			  const struct hf_kv_store *store, struct hf_stamp now,
			  struct hf_kv_entry *entry);

/* Iterates over the addresses in an entry. Set *cursor to 0 first. Returns false if there are no
 * more, or if the entry is not a list of addresses. */
bool hf_address_kv_next(const struct hf_kv_entry *entry, size_t *cursor,
			struct hf_address *address);

#endif
