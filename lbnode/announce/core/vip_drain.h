/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Stores a VIP's last cluster-wide `lbctl drain service` or `lbctl undrain service` as an entry of
 * the gossiped KV store, so that it also reaches a node that was down or reinstalled. The lease
 * (lbnode's message to lbbgp) passes it on, and lbbgp acts on each such decision once
 * (bgp/core/announce.h). No I/O.
 *
 * The key is 'V', the length of the VIP's prefix, and its address of 4 or 16 bytes. The body is one
 * byte: 1 if the VIP is drained.
 */
#ifndef HF_LBNODE_VIP_DRAIN_H
#define HF_LBNODE_VIP_DRAIN_H

#include "lib/cluster/kv_store.h"
#include "lib/net/address.h"

struct hf_vip_drain {
	uint64_t version; /* version of the KV entry; 0: there is none */
	bool is_drained;
};

/* A KV entry, with the buffers for the key and body that it points to. */
struct hf_vip_drain_entry {
	struct hf_kv_entry entry;
	uint8_t key[2 + 16];
	uint8_t body[1];
};

/* Builds the KV entry, except for its author and version. */
void hf_vip_drain_encode(struct hf_vip_drain_entry *out, const struct hf_prefix *vips,
			 bool is_drained);

/* Returns the VIP's KV entry, or NULL. */
const struct hf_kv_entry *hf_vip_drain_find_entry(const struct hf_kv_store *store,
						  const struct hf_prefix *vips);

struct hf_vip_drain hf_vip_drain_read(const struct hf_kv_store *store,
				      const struct hf_prefix *vips);

#endif
