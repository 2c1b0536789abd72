// SPDX-License-Identifier: BSD-2-Clause
/* Runs each node's agent, and decides when it restarts, drains, crashes or is replaced. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/mix.h"
#include "lib/packet/digest.h"
#include "tests/sim/flows/world.h"

uint32_t host_of_node(const struct node *n)
{
	return BACKENDS + (n - w.nodes);
}

uint16_t backend_of_id(const struct node *n, uint16_t id)
{
	return ntohl(hf_backends_record(n->parts.backends, id)->address.word[0]) & 0xff;
}

uint64_t pin_of(const struct node *n, uint32_t tuple)
{
	return hf_sharing_pin_of(&n->parts.flows->sharing, digest_of(tuple));
}

const struct hf_slot *slot_of(const struct node *n, uint32_t tuple)
{
	return hf_pools_slot(n->pools, 0, hf_chooser(digest_of(tuple)));
}

/* No drain ends within a run. */
static void write_config(int file)
{
	dprintf(file, "node: {name: lb, interfaces: [eth0]}\n"
		      "cluster: {name: sim, key_file: /key}\n"
		      "timeouts: {drain: 86400}\n"
		      "services:\n");
	for (int i = 0; i < SERVICES; i++)
		dprintf(file,
			"- {address: 203.0.113.10, port: %d, protocol: %s, pool: p, stateless: "
			"%s}\n",
			1 + i, is_udp(i) ? "udp" : "tcp", w.way == BY_HASH ? "true" : "false");
	dprintf(file, "pools:\n- name: p\n  table_size: 251\n  encapsulation: ipip\n");
	dprintf(file, "  settle: %s\n  backends:\n", w.way == BY_DEFAULT ? "true" : "false");
	for (int b = 1; b < BACKENDS; b++)
		if (w.serving >> b & 1)
			dprintf(file, "  - {name: be%d, address: 10.0.0.%d, encapsulation: %s}\n",
				b, b, w.backend[b].kind == WITHOUT_AGENT ? "none" : "ipip");
}

static void load_config(struct node *n)
{
	const int file = memfd_create("holdfast.yaml", 0);
	struct hf_config_error error;
	char path[32];

	write_config(file);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
	hf_config_free(n->parts.config);
	must(!hf_config_load(path, &n->parts.config, &error), error.text);
	close(file);
}

static void apply_config(struct node *n)
{
	struct hf_plan *plan = hf_plan_of_config(n->parts.config, NULL, NOW);

	must(plan && !hf_backends_apply(n->parts.backends, plan, NOW) &&
		     !hf_pools_apply(n->pools, plan, NOW),
	     "a plan is put in force");
	hf_plan_delete(plan);
	n->serving[AGO(0)] = w.serving;
	hf_hosts_change(&n->pools->settled.hosts, HF_TABLES_DIFFER, NOW);
	hf_sharing_keep_early(&n->parts.flows->sharing, NOW);
	hf_sharing_tables_changed(&n->parts.flows->sharing);
}

/* Replaces forwarding.c, which also needs routes. */
void hf_forwarding_swept(struct hf_forwarding *f, const uint32_t *pins, struct hf_ms began,
			 struct hf_ms now)
{
	(void)pins;
	(void)began;
	hf_pools_end_freshness(f->pools, now);
}

static void write_backend(struct node *n, uint16_t id)
{
	const struct hf_prefix source = { { .family = 4, .word = { n->maps.address } }, 32 };
	const struct hf_backend_host *h = &n->pools->settled.hosts.host[id];
	struct hf_backend_record *record = &n->parts.backends->record[id];
	const uint16_t b = backend_of_id(n, id);

	record->host = (struct hf_host_facts){ h->visible, h->returns, h->lists,
					       h->hides,   false,      h->has_stopped };
	n->maps.visible_before[id] = hf_hosts_was_visible(h);
	n->maps.backends[id] = hf_backend_entry(record, &source, has_route(n, b) ? b : 0);
	if (w.turn % SECONDS(1) == host_of_node(n) % SECONDS(1)) /* each node decides for itself */
		n->maps.share[id] = w.backend[b].share;
}

static void learn_from_board(struct node *n)
{
	const struct hf_board_access access = access_board(n);

	if (hf_pools_learn_backends(n->pools, n->parts.backends, &access))
		connect_to_syncd(n);
	hf_pools_read_udp_slots(n->pools, &access);
}

static void share_on_board(struct node *n)
{
	const struct hf_board_access access = access_board(n);

	hf_pools_post_udp_slots(n->pools, &access);
	hf_pools_read_udp_slots(n->pools, &access);
	hf_pools_post_drains(n->pools, &access);
	hf_pools_withdraw_drains(n->pools, &access);
	if (w.turn - n->agent_started < SECONDS(15))
		learn_from_board(n);
}

/* It takes over the tables, and forgets all else. */
void start_agent(struct node *n)
{
	struct hf_settled *settled = &n->pools->settled;
	struct hf_flows *flows = calloc(1, sizeof(*flows));

	must(flows, "there is memory");
	free(n->parts.flows);
	n->parts.flows = flows;
	n->agent_started = w.turn;
	load_config(n);
	hf_flows_open(&n->parts);
	hf_expect_pins_everywhere(&n->maps.ranges);
	settled->hosts.patience = HF_MS(n->parts.config->timeouts.tcp_established_ms);
	for (uint16_t id = 1; id < BACKENDS; id++) {
		hf_hosts_reset(&settled->hosts, id, settled->hosts.host[id].returns, NOW);
		n->fetch[id] = (struct fetch){ .listing = { settled, &flows->sharing,
							    .sweeper = &flows->sweeper } };
	}
	apply_config(n);
	learn_from_board(n);
	connect_to_syncd(n);
}

static void set_state(struct node *n, enum node_state state)
{
	n->state = state;
	n->since = w.turn;
}

/* A new machine, which has nothing but the present configuration. */
void boot_node(struct node *n)
{
	memset(n, 0, sizeof(*n));
	n->maps.address = ADDRESS_OF(host_of_node(n));
	for (int id = 0; id < BACKENDS; id++)
		n->maps.share[id] = NO_PENALTY;
	n->maps.rings = &n->dataplane.rings;
	n->dataplane = (struct hf_dataplane){ .flows = n->maps.buckets,
					      .marks = n->marks,
					      .counters = n->counters,
					      .buckets = BUCKETS,
					      .modes = &n->maps.mode,
					      .pin_ranges = &n->maps.ranges,
					      .unlisted = &n->maps.unlisted,
					      .has_failed_over = &n->maps.has_failed_over };
	n->parts = (struct hf_parts){ .backends = hf_backends_new(),
				      .dataplane = &n->dataplane,
				      .forwarding = calloc(1, sizeof(struct hf_forwarding)),
				      .sync = &n->sync };
	n->pools = hf_pools_new(&n->dataplane, n->parts.backends);
	if (!n->parts.backends || !n->parts.forwarding || !n->pools)
		abort();
	n->parts.forwarding->pools = n->pools;
	set_state(n, NODE_UP);
	start_agent(n);
}

void drain_node(struct node *n)
{
	set_state(n, NODE_DRAINING);
}

void power_off(struct node *n)
{
	if (n->state == NODE_OFF)
		return;
	hf_pools_delete(n->pools);
	hf_backends_delete(n->parts.backends);
	hf_config_free(n->parts.config);
	free(n->parts.forwarding);
	free(n->parts.flows);
	n->lost_routes = 0;
	set_state(n, NODE_OFF);
}

static void move_homes(struct node *n)
{
	const uint64_t tables = hf_mix(n->serving[AGO(0)]);
	enum hf_accord accord = HF_TABLES_AGREE;
	uint64_t homes = n->told[AGO(GOSSIP)];

	for (const struct node *other = w.nodes; other < w.nodes + w.node_count; other++) {
		if (other == n || other->state == NODE_OFF)
			continue;
		if (other->serving[AGO(GOSSIP)] != n->serving[AGO(0)])
			accord = HF_TABLES_DIFFER;
		if (other->told[AGO(GOSSIP)] != homes)
			homes = 0;
	}
	if (accord != n->pools->settled.hosts.accord)
		hf_hosts_change(&n->pools->settled.hosts, accord, NOW);
	n->told[AGO(0)] = tables ^ hf_pools_move_homes(n->pools, tables ^ homes);
}

/* One node leaves at a time. */
static bool may_leave(void)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->state != NODE_UP || w.turn - n->since < SECONDS(10))
			return false;
	return w.node_count > 1;
}

static void change_state(struct node *n)
{
	const bool has_waited = w.turn - n->since > SECONDS(5);

	if (n->state == NODE_OFF) {
		if (has_waited && (w.is_calm || !below(SECONDS(10))))
			boot_node(n);
	} else if (n->state == NODE_DRAINING) {
		if (has_waited && (w.is_calm || !below(SECONDS(5))))
			power_off(n);
	} else if (happens(60 * w.node_count) && may_leave()) {
		drain_node(n);
	} else if (happens(60 * w.node_count) && may_leave()) {
		power_off(n);
	} else if (happens(35 * w.node_count)) {
		start_agent(n);
	}
}

void run_node(struct node *n)
{
	n->serving[AGO(0)] = n->serving[AGO(1)];
	change_state(n);
	if (n->state == NODE_OFF)
		return;
	change_routes(n);
	if (n->serving[AGO(0)] != w.serving && !n->keeps_config && !below(15)) {
		load_config(n);
		apply_config(n);
	}
	move_homes(n);
	if (w.way != BY_HASH && hf_flows_turn(n->parts.flows))
		share_on_board(n);
	for (uint32_t id = 1; id < n->parts.backends->end; id++) {
		if (w.way != BY_HASH)
			ask_backend(n, id);
		write_backend(n, id);
	}
}
