/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The last `lbctl drain service` or `lbctl undrain service` that was for all nodes. It is a notice,
 * so it also reaches a node that was away or reinstalled. The lease hands it to lbbgp, which acts
 * on each such decision once (bgp/core/announce.h). No I/O.
 *
 * The key is 'V', the length of the VIP's prefix, and its address of 4 or 16 bytes. The body is one
 * byte: 1 if the VIP is drained.
 */
#ifndef HF_LBNODE_VIP_DRAIN_H
#define HF_LBNODE_VIP_DRAIN_H

#include "lib/cluster/kv_store.h"
#include "lib/net/address.h"

struct hf_vip_drain {
	uint64_t version; /* 0: nothing was decided */
	bool is_drained;
};

/* A notice, and room for the key and body that it points to. */
struct hf_vip_drain_entry {
	struct hf_kv_entry entry;
	uint8_t key[2 + 16];
	uint8_t body[1];
};

/* Writes the notice, which still lacks its author and version. */
void hf_vip_drain_encode(struct hf_vip_drain_entry *out, const struct hf_prefix *vips,
			 bool is_drained);

/* Returns the VIP's notice, or NULL. */
const struct hf_kv_entry *hf_vip_drain_find_entry(const struct hf_kv_store *store,
						  const struct hf_prefix *vips);

struct hf_vip_drain hf_vip_drain_read(const struct hf_kv_store *store,
				      const struct hf_prefix *vips);

#endif
