/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes penalties to the data plane (lbnode/bpf/maps/penalties.h). Passive health checks give a
 * penalty to a backend that fails its clients, which limits its share of new flows. */
#ifndef HF_LBNODE_DATAPLANE_PENALTY_MAP_H
#define HF_LBNODE_DATAPLANE_PENALTY_MAP_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

struct lb_bpf;

struct hf_penalty_entry {
	/* From hf_port_penalty_key() or hf_pool_penalty_key(): a backend, and a service's port or a
	 * pool. */
	uint64_t key;
	struct hf_penalty_value value;
};

/* Replaces the map's contents with `entries`, and sorts that array. Logs errors. */
void hf_penalty_map_write(struct lb_bpf *bpf, struct hf_penalty_entry *entries, uint32_t count);

#endif
