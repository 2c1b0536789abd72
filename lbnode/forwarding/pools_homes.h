/* SPDX-License-Identifier: BSD-2-Clause */
/* Puts in force what settle/ decides about the pools' homes. */
#ifndef HF_LBNODE_POOLS_HOMES_H
#define HF_LBNODE_POOLS_HOMES_H

#include "lbnode/forwarding/pools.h"
#include "lbnode/settle/settled.h"

/* As hf_settled_move(), and removes the former service table when it can go. */
uint64_t hf_pools_move_homes(struct hf_pools *pools, uint64_t common);

/* A VIP of one of the backend's pools with TCP services; NULL: there is none. */
const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *pools, uint16_t backend);

/* The home of the flow's slot; HF_NO_BACKEND: it has none. */
uint16_t hf_pools_home_of(const struct hf_pools *pools, const struct hf_packet *flow);

/* Why new TCP flows to the backend get pins; "": in settled slots they don't. */
const char *hf_pools_why_pins(const struct hf_pools *pools, const struct hf_config_pool *pool,
			      uint16_t backend);

#endif
