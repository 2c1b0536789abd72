/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Nodes that follow service files tell each other their addresses, so that none of them serves a
 * VIP at another's address, not even while that node is down. No I/O.
 *
 * A notice's key is 'n' and the node's id. Its body has addresses: each is its family, 4 or 6, in
 * one byte, and then its 4 or 16 bytes.
 */
#ifndef HF_LBNODE_PLAN_ADDRESS_KV_H
#define HF_LBNODE_PLAN_ADDRESS_KV_H

#include "lib/cluster/kv_store.h"
#include "lib/net/address.h"

/* All zero at first. */
struct hf_address_kv {
	uint8_t key[1 + sizeof(uint64_t)], body[HF_KV_BODY_MAX];
	uint16_t length; /* of the body */
};

/* Addresses that don't fit are left out. */
void hf_address_kv_add(struct hf_address_kv *builder, const struct hf_address *address);

/* Makes a notice that points into `own`, and still lacks its author and version. Returns whether it
 * must be posted, because the board has another one or an old one. */
bool hf_address_kv_finish(struct hf_address_kv *builder, uint64_t node,
			  const struct hf_kv_store *store, struct hf_stamp now,
			  struct hf_kv_entry *entry);

/* Reads the next address of any notice. *cursor is 0 at first. False: there are no more. */
bool hf_address_kv_next(const struct hf_kv_entry *entry, size_t *cursor,
			struct hf_address *address);

#endif
