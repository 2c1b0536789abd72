/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which addresses are closed: the data plane drops their packets that match no service. All
 * VIPs are, with two corrections. No I/O.
 *
 * - An address that the host has for its own sake is never closed, or the operator would be locked
 *   out. That is any address that another program has given to a NIC. On the loopback device or a
 *   dummy, operators also put VIPs. There it is an address by which the node names itself, or one
 *   that only happens to lie in a prefix of VIPs.
 * - A VIP that has lost its last service stays closed while a route, or lbnode itself, keeps it
 *   local. Routers may still send its packets here.
 */
#ifndef HF_LBNODE_PLAN_CLOSED_VIPS_H
#define HF_LBNODE_PLAN_CLOSED_VIPS_H

#include "lbnode/bpf/maps/types.h"
#include "lib/config/config.h"

struct hf_host_facts {
	/* The interfaces' addresses, without those that lbnode has added. */
	const struct hf_interface_address *addresses;
	uint32_t address_count;
	struct hf_address gossip_address; /* family 0: not known yet */
	bool (*is_local)(const struct hf_address *address);
};

/* Writes the corrections into `table`, as marker cells. `old_table` is the one before it, or NULL.
 * Returns a digest of the corrections. */
uint64_t hf_closed_vips_mark(struct hf_service_table *table,
			     const struct hf_service_table *old_table,
			     const struct hf_config *config, const struct hf_host_facts *host);

/* Returns the digest of the corrections that a marked table needs now. */
uint64_t hf_closed_vips_digest(const struct hf_service_table *table, const struct hf_config *config,
			       const struct hf_host_facts *host);

#endif
