/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs a node's XDP program in this process, on maps in memory and a virtual clock. */
#ifndef HF_TESTS_SIM_FLOWS_XDP_H
#define HF_TESTS_SIM_FLOWS_XDP_H

#include "lbnode/bpf/maps/deferral.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/dataplane/rings.h"
#include "lib/base/time.h"

/* Hosts have numbers: backends from 1 on, and then nodes. A host's number is also the index of its
 * next hop, and the first two bytes of its MAC address. */
#define BACKENDS 25
#define BUCKETS	 1280
#define POOLS	 2

#define NO_PENALTY (HF_PENALTY_PARTS + 1)

struct xdp_maps {
	struct hf_bucket buckets[BUCKETS];
	struct hf_backend backends[BACKENDS];
	struct hf_cluster cluster;
	struct hf_service_table *services;
	struct hf_slot *slots[POOLS];
	struct hf_summary *summary[POOLS];
	struct hf_unreconciled_backends unreconciled[POOLS];
	struct hf_returning_backends askable_backends;
	bool has_failed_over[POOLS];
	uint32_t client_tags[POOLS];
	uint32_t member_state[POOLS][BACKENDS]; /* the map `standings` */
	struct hf_rings *rings;			/* NULL: no agent reads them */
	uint32_t address;
	uint32_t visible_before[BACKENDS];
	struct hf_penalty_value penalty[BACKENDS];
	struct hf_ms nodes_changed, agent_seen;
	bool is_backend;
	bool have_peers_other_tables[POOLS];
	bool is_cut_off; /* from the other nodes */
	uint8_t modes[POOLS];
	struct hf_pin_ranges ranges;
	struct hf_deferral deferral_state;
	struct hf_pin_queue pin_queue;
	uint16_t noted[1 << 18];
	uint64_t asked[1 << 14];
	__u64 hints[HF_HINT_BITS];
};

struct xdp_frame {
	uint8_t *data, *data_end; /* in `room` */
	uint32_t ingress_ifindex;
	uint8_t room[512] __attribute__((aligned(8)));
};

/* Returns the host that the frame goes to; 0: none. */
uint16_t run_xdp(struct xdp_maps *maps, struct xdp_frame *frame, struct hf_ms now);

void flush_pins(struct xdp_maps *maps, struct hf_ms now);

#endif
