/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Stores whether an operator has drained a VIP on all nodes (`lbctl drain service`, `lbctl undrain
 * service`). The state is an entry of the key-value (KV) store that nodes share by gossip, so it
 * also reaches a node that was down or reinstalled. lbnode passes it on to lbbgp, the daemon that
 * controls BIRD, which applies each version of the entry once (bgp/core/announce.h). No I/O.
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
