/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds VIPs that were removed from the configuration and have no connections, and so need not
 * drain. A mistyped VIP would otherwise stay announced for the whole drain timeout. No I/O.
 *
 * Each backend's agent, lbhost, sends a list of its connections. The proof is such a list from each
 * backend that may have connections of the VIP, made after all nodes stopped accepting new ones.
 * The lists have only TCP, so a VIP with any other service drains for the full time.
 */
#ifndef HF_LBNODE_HOMES_REMOVED_VIPS_H
#define HF_LBNODE_HOMES_REMOVED_VIPS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/backend/connection_list.h"
#include "lib/net/address.h"

#define HF_REMOVED_VIPS_MAX 64 /* VIPs tracked at a time; each has a bit in the bitmaps below */

struct hf_backends;
struct hf_all_homes;

/* The VIPs whose only services are removed TCP services. Zero-initialize it. */
struct hf_removed_vips {
	struct hf_prefix vips[HF_REMOVED_VIPS_MAX];
	uint64_t tracked; /* bitmap of the entries of `vips` that are in use */
	/* By pool id: bitmap of the VIPs whose removed services use the pool. */
	uint64_t by_pool[HF_MAX_POOLS];
	uint32_t service_count; /* number of removed TCP services */
	uint32_t generation;	/* increases when the bits are assigned to other VIPs */
};

/* What one backend's connection list shows about the removed VIPs, as bitmaps: which have
 * connections, and which have sockets that lbhost can see. They are valid only while `generation`
 * equals that of struct hf_removed_vips. */
struct hf_removed_vips_usage {
	uint32_t generation;
	uint64_t with_connections, visible;
};

/* Finds the removed VIPs in the installed service table. */
void hf_removed_vips_configure(struct hf_removed_vips *removed,
			       const struct hf_service_table *services);

/* Adds one entry of a connection list, for a service or a connection, to `usage`. */
void hf_removed_vips_add_entry(const struct hf_removed_vips *removed,
			       const struct hf_conn_list_entry *entry,
			       struct hf_removed_vips_usage *usage);

/* Updates `known` from a backend's next list. A VIP that was visible stays so, because a newer list
 * may lack it: if the backend is a node, too, it may end the drain first, and restart lbhost
 * without that VIP. */
void hf_removed_vips_merge_usage(struct hf_removed_vips_usage *known,
				 const struct hf_removed_vips_usage *next);

/* Returns the bitmap of the VIPs without connections. `pin_counts`: how many flow table entries
 * each backend has on this node. */
uint64_t hf_removed_vips_find_unused(const struct hf_all_homes *homes,
				     const struct hf_backends *backends,
				     const uint32_t *pin_counts);

#endif
