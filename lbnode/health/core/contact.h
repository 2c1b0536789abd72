/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A node earns its place in a pool by reaching each backend that other nodes reach. Until then it
 * **lacks contact**: the backends may not admit it yet. It leaves the pool's votes and VIPs to the
 * others. If no node has reached a backend, none lacks contact with it.
 *
 * A backend is reached in two ways, which count separately: it has answered a health check, and its
 * lbhost returns probes. No I/O.
 */
#ifndef HF_LBNODE_HEALTH_CONTACT_H
#define HF_LBNODE_HEALTH_CONTACT_H

#include "lbnode/health/core/health.h"

struct hf_contact_inputs {
	const uint64_t *peers; /* the other nodes that live, drained ones too */
	uint32_t peer_count;
	bool has_fetched; /* the other nodes' KV entries have arrived */
	bool is_ready;	  /* this node announces the VIPs that it does not yield */
	/* Whether the member's lbhost returns this node's probes. `is_expected` says that it
	 * returns those of other nodes, so that probes are urgent. */
	bool (*returns_probes)(void *context, const struct hf_pool_member *member,
			       bool is_expected);
	void *context;
};

/* Compares this node's contacts with the other nodes', and publishes them. Call it at least once a
 * second. Returns whether `yields_vips` has changed for a pool. */
bool hf_health_update_contacts(struct hf_health *health, const struct hf_contact_inputs *inputs,
			       struct hf_ms now);
/* The result is valid until the members change. */
struct hf_pool_contact hf_health_pool_contact(const struct hf_health *health,
					      const struct hf_config_pool *pool);

#endif
