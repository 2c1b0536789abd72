/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The real XDP program with its maps filled from a configuration, for tests and benchmarks that
 * run it by BPF_PROG_TEST_RUN: nothing is attached or pinned.
 */
#ifndef HF_TESTS_XDP_HARNESS_H
#define HF_TESTS_XDP_HARNESS_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/dataplane/program.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/closed_vips.h"
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/plan/core/memberships.h"
#include "lbnode/plan/core/plan.h"
#include "lib/bpf/growing_map.h"
#include "lib/config/config.h"
#include "lib/packet/siphash.h"
#include "lb.skel.h"

#define HARNESS_KEY0 0x0706050403020100ULL
#define HARNESS_KEY1 0x0f0e0d0c0b0a0908ULL
/* The interface that test runs come in by (lo), hence XDP_TX; and another one. */
#define HARNESS_IFINDEX	      1
#define HARNESS_OTHER_IFINDEX 2
/* Next hops: 1 leads back, 2 out of the other interface, 3 and 4 carry one and two VLAN tags. */
#define HARNESS_NEXTHOP_BACK	   1
#define HARNESS_NEXTHOP_OTHER	   2
#define HARNESS_NEXTHOP_VLAN	   3
#define HARNESS_NEXTHOP_VLAN_TWICE 4

struct harness {
	struct lb_bpf *bpf;
	const struct hf_config *config;
	struct hf_plan *plan; /* of its backends; tests may change it */
	struct hf_backends *backends;
	struct hf_host_facts host;		     /* counts from the next harness_apply() on */
	const struct hf_service_table *old_services; /* those that it lacks drain; may be NULL */
	struct hf_memberships *memberships;
	struct hf_growing_map more_counts, fragments;
	struct hf_bucket *flows;
	uint32_t buckets; /* of them */
};

/* Whether the programs are those for tc, as they are with HF_TEST_TC in the environment. */
bool harness_is_in_tc(void);

/* The least length at which the kernel runs a frame with this EtherType. */
size_t harness_shortest_frame(const uint8_t *frame);

/* Loads the YAML text, for a flow table of so many buckets; aborts with a message if anything
 * fails. */
void harness_open(struct harness *h, const char *yaml, uint32_t buckets);
void harness_close(struct harness *h);

/* Takes another configuration, as a reload does. Pools keep their ids by their places. */
void harness_apply(struct harness *h, const char *yaml);
/* The same, but removed services drain. All must use the first pool. */
void harness_apply_and_drain(struct harness *h, const char *yaml);

/* Applies h->plan again, at `now` in ms. */
void harness_plan(struct harness *h, int64_t now);

/* What the agent does after it has written to maps, which the functions here do by themselves. */
void harness_end_turn(struct harness *h);

/* Makes a backend of the first pool be down, or up again. */
void harness_set_down(struct harness *h, uint32_t backend, bool down);

/* Lets every backend be asked, as if each had said that it may. */
void harness_let_answer(struct harness *h);

/* Sends the named backend of a pool by another of the next hops above. */
void harness_set_nexthop(struct harness *h, const char *pool, const char *backend,
			 uint32_t nexthop);

/* Of HARNESS_NEXTHOP_BACK; 1500 to begin with. */
void harness_set_mtu(struct harness *h, uint16_t mtu);

/* Gives all sources, and the node, their full rates of second chances again, and takes the
 * questions that wait for the agent. */
void harness_forgive(struct harness *h);

/* Confirms the pins of adopted flows and of UDP flows, as the sweeper does. */
void harness_establish(struct harness *h);

/* Turns deferred pins on, with no range marked; and writes those that are queued. */
void harness_defer_pins(struct harness *h);
void harness_flush_pins(struct harness *h);

/* Puts other nodes beside this one, all of which are reached by HARNESS_NEXTHOP_BACK. */
struct hf_cluster;
void harness_set_cluster(struct harness *h, struct hf_cluster *cluster);

/* Gives all slots of the first pool this choice and this previous backend, by their ids. */
void harness_set_slots(struct harness *h, uint16_t choice, uint16_t previous);
void harness_fill_slots(struct harness *h, struct hf_slot slot);

/* Settles all slots, as if all backends had listed their connections. */
void harness_settle(struct harness *h);
void harness_set_host(struct harness *h, uint16_t id, bool returns, bool lists);
void harness_set_host_facts(struct harness *h, uint16_t id, struct hf_lbhost_flags facts);
/* With the next hops that the caller gave them. */
void harness_put_cluster(struct harness *h, const struct hf_cluster *cluster);

uint16_t harness_backend_id(const struct harness *h, const char *pool, const char *backend);

/* Runs a packet once; *out_length: room in `out` and then what came. Returns the verdict. */
uint32_t harness_run(struct harness *h, const void *packet, size_t length, void *out,
		     size_t *out_length);

/* The digest of the frame's flow. */
struct frame;
uint64_t harness_digest(const struct frame *f);

uint64_t harness_counter(const struct harness *h, enum hf_counter counter);
struct hf_traffic harness_service_traffic(const struct harness *h, uint32_t id);
struct hf_traffic harness_backend_traffic(const struct harness *h, uint16_t id);

#endif
