/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds removed VIPs that have no connections, and so need not drain. A mistyped VIP would
 * otherwise stay for timeouts.drain. No I/O.
 *
 * The proof is a list from each backend that can have its connections, taken when no node accepted
 * new ones any more. Lists have only TCP, so a VIP with any other service drains in full.
 */
#ifndef HF_LBNODE_HOMES_REMOVED_VIPS_H
#define HF_LBNODE_HOMES_REMOVED_VIPS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/backend/connection_list.h"
#include "lib/net/address.h"

#define HF_REMOVED_VIPS_MAX 64 /* at a time; each has a bit */

struct hf_backends;
struct hf_all_homes;

/* The VIPs that only removed TCP services have. All zero at first. */
struct hf_removed_vips {
	struct hf_prefix vips[HF_REMOVED_VIPS_MAX];
	uint64_t valid; /* the bits of the valid entries */
	uint64_t by_pool[HF_MAX_POOLS];
	uint32_t service_count; /* how many are removed */
	uint32_t generation;	/* rises when the bits get new meanings */
};

/* What one list says about them. */
struct hf_removed_vips_usage {
	uint32_t generation;
	uint64_t connected, visible;
};

/* Takes the services in force. */
void hf_removed_vips_configure(struct hf_removed_vips *removed,
			       const struct hf_service_table *services);

/* Takes a list's entry for a service or a connection. */
void hf_removed_vips_add_entry(const struct hf_removed_vips *removed,
			       const struct hf_conn_list_entry *entry,
			       struct hf_removed_vips_usage *usage);

/* Takes the evidence of a backend's next list. A VIP stays visible once it has been: the backend's
 * own node may end the drain first, and restart lbhost without it. */
void hf_removed_vips_merge_usage(struct hf_removed_vips_usage *known,
				 const struct hf_removed_vips_usage *next);

/* Returns the bits of the VIPs without connections. `pins`: how many each backend has here. */
uint64_t hf_removed_vips_find_unused(const struct hf_all_homes *homes,
				     const struct hf_backends *backends,
				     const uint32_t *pin_counts);

#endif
