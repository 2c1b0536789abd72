/* SPDX-License-Identifier: BSD-2-Clause */
/* Resolves the names of seeds in a thread, at the start, after a reload and every 30 s, and passes
 * the addresses to the core. If a name can't be resolved, it keeps its previous addresses. */
#ifndef HF_SYNCD_SEEDS_H
#define HF_SYNCD_SEEDS_H

#include "syncd/daemon_state.h"

#define HF_SEED_ADDRESSES 4 /* per name */

struct hf_seed_name {
	struct hf_config_seed seed;
	struct hf_gossip_address found[HF_SEED_ADDRESSES];
	uint32_t count;
	bool has_warned;
};

struct hf_seeds {
	struct hf_syncd *syncd;
	uv_timer_t timer;
	uv_getaddrinfo_t request;
	bool busy;
	/* The seeds were reloaded during the running DNS query, so its result is discarded. */
	bool is_outdated;
	struct hf_seed_name names[HF_CONFIG_SEEDS_MAX];
	uint32_t count;
	uint32_t next; /* index of the next name to look up */
};

struct hf_seed_route {
	struct hf_address source;
	uint32_t datagram_size; /* maximum size of a datagram on the route, in bytes */
	/* Seed addresses that turned out to be this node's own, found before the search reached
	 * another node's seed. */
	struct hf_address own[HF_SYNC_SEEDS_MAX];
	uint32_t own_count;
};

/* Finds the route to the first seed that is another node. Blocks while it looks up names. Returns
 * 0, or a negative errno if no seed is another node with a known address and a route. */
int hf_seeds_find_route(const struct hf_config *config, struct hf_seed_route *route);

/* Returns one of this node's own seed addresses that other nodes may contact, although it gossips
 * at `address` instead. Returns NULL if there is none. */
const struct hf_address *hf_seeds_find_unserved(const struct hf_config *config,
						const struct hf_seed_route *route,
						const struct hf_address *address);

/* Starts to resolve the names in syncd->config. */
void hf_seeds_start(struct hf_seeds *seeds, struct hf_syncd *syncd);
/* Call this when syncd->config has changed, to use its names from now on. */
void hf_seeds_reload(struct hf_seeds *seeds);

#endif
