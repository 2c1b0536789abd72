/* SPDX-License-Identifier: BSD-2-Clause */
/* What the daemons of a node say when all is well: node 0, "a", or node 1, "b", of a cluster of
 * two. Tests spoil it. */
#ifndef HF_TESTS_FAKE_NODE_H
#define HF_TESTS_FAKE_NODE_H

#include <stdbool.h>

#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"
#include "proto/node.pb-c.h"

#define FAKE_MEMBERS  3 /* that there is room for */
#define FAKE_BACKENDS 2

struct fake_node {
	Holdfast__Status syncd;
	Holdfast__NodeFacts lbnode;
	Holdfast__BgpState lbbgp;
	Holdfast__Services services;
	Holdfast__Backends backends;
	Holdfast__Overrides overrides;
	Holdfast__History history; /* has no entries */

	/* The entries of their lists. */
	Holdfast__NodeMember member[FAKE_MEMBERS], *members[FAKE_MEMBERS];
	Holdfast__NamedCount syncd_counter, *syncd_counters[1];
	Holdfast__InterfaceState interface, *interfaces[1];
	Holdfast__Counter counter[3], *counters[3];
	Holdfast__Counter sharing_counter, *sharing_counters[1];
	Holdfast__Counter pin_state[2], *pin_states[2];
	Holdfast__SessionState session, *sessions[1];
	char *family, *missing;
	uint32_t exported, announced;
	protobuf_c_boolean told;
	Holdfast__VipState vip, *vips[1];
	Holdfast__BgpCount bgp_counter, *bgp_counters[1];
	Holdfast__ServiceState service, *service_list[1];
	Holdfast__BackendState backend[FAKE_BACKENDS], *backend_list[FAKE_BACKENDS];
	uint8_t key_ids[2], address[FAKE_MEMBERS][4];

	const char *probe_result; /* of each backend; NULL: it sends no probes */
};

/* The messages point into the node itself, so it must not be copied. */
void fake_node_init(struct fake_node *node, int number);

/* One more member, dead: c. */
void fake_node_add_dead(struct fake_node *node);

#endif
