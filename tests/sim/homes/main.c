// SPDX-License-Identifier: BSD-2-Clause
/*
 * Settled slots on many nodes: the real rules for homes, lists and pins (lbnode/settle/, flows/ and
 * bpf/tries.h), around a model of packets, backends and gossip. Tables change at different times on
 * each node, agents restart, nodes are drained and reboot, routers rehash, and ports are used
 * again. Backends hide sockets, restart, keep dead sockets, fail to list, lie, and run former
 * releases.
 *
 * Each packet must reach its connection's backend. In the end all slots must be settled, and no pin
 * of an open connection left.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/tables.h"
#include "lib/mix.h"
#include "lib/packet/digest.h"
#include "tests/sim/homes/world.h"
#include "tests/sim/seeds.h"

#define VIP	    0x0a7100cb
#define PATIENCE_MS 7200000
#define FRESH_MS    30000 /* as in lbnode/forwarding/pools.c */

struct world w;
static struct hf_service_table services;
static struct hf_memberships *memberships;
static uint64_t digests[TUPLES], router_seed;
static uint32_t sources[TUPLES];
static struct hf_list tuples; /* by digest: a tuple's number, in place of the idle time */

uint32_t below(uint32_t n)
{
	return hf_random_below(&w.random, n);
}

bool happens(uint32_t turns)
{
	return !w.is_calm && !below(turns);
}

void must(bool holds, const char *claim)
{
	if (holds)
		return;
	fprintf(stderr, "seed %lu, %u nodes, turn %ld: failed: %s\n", w.seed, w.node_count,
		(long)w.turn, claim);
	exit(1);
}

struct hf_packet packet_of(uint32_t tuple)
{
	return (struct hf_packet){ .source = { tuple < TUPLES ? sources[tuple] : ~tuple },
				   .destination = { VIP },
				   .destination_port = htons(1 + tuple % SERVICES),
				   .protocol = IPPROTO_TCP,
				   .family = 4 };
}

uint64_t digest_of(uint32_t flow)
{
	return digests[w.client[flow].tuple];
}

struct node *owner_of(uint32_t flow, int which)
{
	return &w.nodes[(flow / SERVICES + which) % w.node_count];
}

/* Records reach the owners at once. */

static bool is_exception(void *node, uint64_t digest, uint16_t backend)
{
	return ((struct node *)node)->slots[hf_slot(hf_chooser(digest), SLOTS)].backend != backend;
}

static uint32_t name_backend(void *node, uint16_t backend)
{
	(void)node;
	return backend;
}

static uint16_t find_named(void *node, uint32_t name)
{
	(void)node;
	return name;
}

static bool export_record(void *node, const struct hf_record *record, struct hf_age age)
{
	const int64_t stamp = w.turn - age.tenths * 100 / TURN_MS;
	const struct hf_listed *tuple = hf_list_find(&tuples, record->key >> 8);
	uint32_t flow;

	must(tuple, "an endless list leaves no pin");
	flow = tuple->idle % FLOWS;
	if (tuple->idle != w.client[flow].tuple || stamp < w.client[flow].record.stamp)
		return true;
	w.client[flow].record.stamp = stamp;
	w.client[flow].record.backend = record->backend;
	for (int i = 0; i < 2; i++)
		if (owner_of(flow, i) != node)
			hf_sharing_keep(&owner_of(flow, i)->sharing, record);
	return true;
}

/* Nodes. */

static void take_table(struct node *n)
{
	for (uint32_t i = 0; i < SLOTS; i++) {
		uint16_t best = 0;

		for (uint16_t b = 1; b < BACKENDS; b++)
			if (w.serving >> b & 1 &&
			    (!best || hf_mix(i << 8 | b) > hf_mix(i << 8 | best)))
				best = b;
		if (n->slots[i].backend && n->slots[i].backend != best) {
			n->slots[i].previous = n->slots[i].backend;
			n->slots[i].doubt = HF_DOUBT_FRESH;
		}
		n->slots[i].backend = best;
	}
	n->table_changed = w.turn;
	n->serving[AGO(0)] = w.serving;
	n->settled->pool[0].is_looked = false;
	hf_hosts_change(&n->settled->hosts, HF_TABLES_DIFFER, NOW);
	hf_sharing_tables_changed(&n->sharing);
}

static void stop_agent(struct node *n)
{
	for (uint16_t b = 1; n->settled && b < BACKENDS; b++)
		hf_list_clear(&n->settled->hosts.host[b].list);
	free(n->settled);
	n->settled = NULL;
}

static void start_agent(struct node *n)
{
	static const struct hf_sharing_output output = { is_exception, name_backend, find_named,
							 export_record };
	struct hf_settled *s = calloc(1, sizeof(*s));

	must(s, "there is memory");
	s->memberships = memberships;
	s->modes = &n->mode;
	s->unlisted = &n->unlisted;
	s->may_have_pin = memset(n->may_have_pin, HF_RANGE_SWEEPS, sizeof(n->may_have_pin));
	s->pool_end = 1;
	s->backend_end = BACKENDS;
	s->pool[0] = (struct hf_homes){ n->slots, SLOTS, .exist = n->mode != HF_POOL_PINS };
	s->hosts.patience = HF_MS(PATIENCE_MS);
	for (uint16_t b = 1; b < BACKENDS; b++) {
		hf_hosts_reset(&s->hosts, b, n->settled ? n->settled->hosts.host[b].returns : 0,
			       NOW);
		n->fetch[b] =
			(struct fetch){ .listing = { s, &n->sharing, .sweeper = &n->sweeper } };
	}
	stop_agent(n);
	n->settled = s;
	n->agent_started = w.turn;
	hf_settled_configure(s, &services, (const bool[]){ true });
	n->sharing = (struct hf_sharing){ n->buckets, n->marks, n->counters,
					  BUCKETS,    &output,	.context = n };
	n->sharing.open = true;
	hf_sweeper_init(&n->sweeper, n->buckets, BUCKETS, NOW);
	n->sweeper.timeout[HF_PIN_ADOPTED] = HF_MS(PATIENCE_MS);
	n->sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(PATIENCE_MS);
	n->sweeper.timeout[HF_PIN_CLOSING] = HF_MS(10000);
	n->sweeper.timeout[HF_SWEEP_KEPT] = HF_MS(HF_KEPT_MS);
	take_table(n);
}

/* Where routers send the flow. A node announces when it has had time to fetch the lists. */
struct node *route_flow(uint32_t flow)
{
	uint32_t at = hf_mix(router_seed + flow) % w.node_count;

	for (uint32_t i = 0; i < w.node_count && w.turn - w.nodes[at].started < 60; i++)
		at = (at + 1) % w.node_count;
	return &w.nodes[at];
}

/* As `lbctl drain node` does, it refuses while connections are at risk. */
static bool may_reboot(const struct node *n)
{
	bool may = w.node_count > 2;

	for (uint16_t b = 1; b < BACKENDS; b++)
		may &= !hf_settled_is_at_risk(n->settled, b);
	for (uint32_t i = 0; i < w.node_count; i++)
		may &= w.turn - w.nodes[i].started > 200;
	return may;
}

/* With a pin for each flow, too, those that were this node's must speak before their records
 * end. */
static void reboot_node(struct node *n)
{
	n->started = w.last_reboot = w.turn;
	for (uint32_t flow = 0; flow < FLOWS; flow++)
		if (w.client[flow].at && pin_of(n, flow) &&
		    n->settled->hosts.host[w.client[flow].at].visible != 3)
			send_packet(route_flow(flow), flow, HF_TCP_ACK);
	for (struct client *c = w.client; c < w.client + FLOWS; c++)
		c->has_lost_pin |= w.turn - c->began < 2000 / TURN_MS && !c->record.backend &&
				   pin_of(n, c - w.client);
	stop_agent(n);
	memset(n->buckets, 0, sizeof(n->buckets));
	memset(n->marks, 0, sizeof(n->marks));
	memset(n->slots, 0, sizeof(n->slots));
	n->mode = HF_POOL_PINS;
	start_agent(n);
	for (uint32_t flow = 0; flow < FLOWS; flow++) {
		const struct hf_record record = record_of(flow);

		if (record.backend && (owner_of(flow, 0) == n || owner_of(flow, 1) == n))
			hf_sharing_keep(&n->sharing, &record);
	}
}

static void hear_gossip(struct node *n)
{
	const uint64_t tables = hf_mix(n->serving[AGO(0)]);
	enum hf_accord accord = HF_TABLES_AGREE;
	uint64_t homes = w.nodes[0].told[AGO(GOSSIP)];

	for (struct node *other = w.nodes; other < w.nodes + w.node_count; other++) {
		if (other != n && other->serving[AGO(GOSSIP)] != n->serving[AGO(0)])
			accord = HF_TABLES_DIFFER;
		if (other->told[AGO(GOSSIP)] != homes)
			homes = 0;
	}
	if (accord != n->settled->hosts.accord)
		hf_hosts_change(&n->settled->hosts, accord, NOW);
	n->told[AGO(0)] = tables ^ hf_settled_move(n->settled, tables ^ homes);
}

static bool is_gone(void *node, uint16_t backend)
{
	(void)node;
	return !backend;
}

static bool is_kept(void *node, uint32_t bucket, uint32_t place, uint64_t pin)
{
	return hf_sharing_keeps(&((struct node *)node)->sharing, bucket, place, pin);
}

static void visit_pin(void *node, uint32_t bucket, uint32_t place)
{
	struct node *n = node;

	hf_settled_visit(n->settled, &n->sharing, bucket, place, NOW);
}

static void run_agent(struct node *n)
{
	n->serving[AGO(0)] = n->serving[AGO(1)];
	if (happens(700 * w.node_count))
		start_agent(n);
	if (happens(700 * w.node_count) && may_reboot(n))
		reboot_node(n);
	if (n->serving[AGO(0)] != w.serving && !below(15))
		take_table(n);
	for (uint32_t i = 0; w.turn - n->table_changed == FRESH_MS / TURN_MS && i < SLOTS; i++)
		n->slots[i].doubt = 0;
	hear_gossip(n);
	for (uint16_t b = 1; b < BACKENDS; b++)
		ask_backend(n, b);
	hf_sharing_find_exceptions(&n->sharing, NOW);
	if (hf_sweeper_turn(&n->sweeper, NOW,
			    &(struct hf_sweep_view){ is_gone, NULL, is_kept, visit_pin, n }))
		for (uint32_t flow = 0; flow < FLOWS; flow++)
			n->may_have_pin[hf_pin_range(digest_of(flow))] -=
				n->may_have_pin[hf_pin_range(digest_of(flow))] > 0;
}

static void connect_again(uint32_t flow)
{
	struct client *c = &w.client[flow];
	const uint32_t next = c->connection ? c->tuple + FLOWS : flow;

	c->is_reused = c->connection && (next >= TUPLES || !below(4));
	if (!c->is_reused)
		*c = (struct client){ .connection = c->connection, .tuple = next };
	send_syn(route_flow(flow), flow);
}

/* The lower half of the flows are brief, the others nearly silent and long-lived. */
static void run_clients(void)
{
	if (happens(100))
		router_seed = below(1000000);
	for (int i = 0; i < 10; i++) {
		const uint32_t flow = below(i ? FLOWS / 2 : FLOWS);

		if (!w.client[flow].at)
			connect_again(flow);
		else
			send_packet(route_flow(flow), flow,
				    HF_TCP_ACK | (below(8) ? 0 : HF_TCP_FIN));
	}
}

static void run_turn(void)
{
	const uint32_t b = 1 + below(BACKENDS - 1);

	w.turn++;
	for (uint16_t i = 1; i < BACKENDS; i++)
		run_backend(i);
	if (happens(w.turn / 200 % 4 ? 400 : 15) && w.serving != 1U << b)
		w.serving ^= 1U << b;
	for (uint32_t i = 0; i < w.node_count; i++)
		run_agent(&w.nodes[i]);
}

static void calm_down(void)
{
	w.is_calm = true;
	for (uint16_t b = 1; b < BACKENDS; b++) {
		w.backend[b].lists = LISTS_TRUE;
		w.backend[b].hides[1] = false;
		start_lbhost(b, HF_RETURNS_ERRORS_TOO);
	}
	for (uint32_t i = 0; i < w.node_count; i++)
		w.nodes[i].settled->hosts.patience = HF_MS(10000);
	for (int i = 0; i < 60000 / TURN_MS; i++)
		run_turn();
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		must(!hf_homes_why_pins(&n->settled->pool[0], &n->settled->hosts, 1)[0],
		     "all slots settle");
		for (uint32_t flow = 0; flow < FLOWS; flow++) {
			const struct hf_slot *slot =
				&n->slots[hf_slot(hf_chooser(digest_of(flow)), SLOTS)];
			const uint16_t at = w.client[flow].at;

			must(!at || at != slot->home || at != slot->backend ||
				     w.backend[at].socket[AGO(0)][flow].is_hidden ||
				     hf_pin_backend(pin_of(n, flow)) != at,
			     "no listed connection at home keeps a pin");
		}
	}
}

static void run_seed(const struct sim_seeds *options, unsigned long seed)
{
	const size_t size = options->nodes * sizeof(*w.nodes);

	memset(&w, 0, sizeof(w));
	w.seed = seed;
	w.turn = 10000;
	w.serving = 0x3e;
	w.node_count = options->nodes;
	w.nodes = aligned_alloc(_Alignof(struct node), size);
	must(w.nodes, "there is memory");
	memset(w.nodes, 0, size);
	hf_random_seed(&w.random, seed);
	router_seed = 0;
	for (uint16_t b = 1; b < BACKENDS; b++) {
		w.backend[b].hides[1] = !below(4);
		start_lbhost(b, HF_RETURNS_ERRORS_TOO);
	}
	for (uint32_t i = 0; i < w.node_count; i++)
		start_agent(&w.nodes[i]);
	for (int i = 0; i < options->minutes * 60000 / TURN_MS; i++) {
		run_turn();
		run_clients();
	}
	calm_down();
	printf("seed %lu: %lu connections, %lu without a pin, %lu lost by known limits; %lu "
	       "packets, %lu "
	       "detours\n",
	       seed, (unsigned long)w.begun, (unsigned long)w.unpinned, (unsigned long)w.excused,
	       (unsigned long)w.packets, (unsigned long)w.detours);
	for (uint32_t i = 0; i < w.node_count; i++)
		stop_agent(&w.nodes[i]);
	free(w.nodes);
}

static void make_tables(void)
{
	memberships = calloc(1, sizeof(struct hf_memberships));
	must(memberships, "there is memory");
	for (uint16_t b = 1; b < BACKENDS; b++)
		hf_memberships_adopt(memberships, &(struct hf_membership){ .backend = b });
	for (uint16_t id = 0; id < SERVICES; id++) {
		struct hf_service s = { { VIP }, .protocol = IPPROTO_TCP, .family = 4, .id = id };

		s.port = s.last_port = htons(1 + id);
		s.table_size = SLOTS;
		s.vip_bits = 32;
		must(hf_service_table_add(&services, &s), "the table has room for a service");
	}
	/* The tables are smaller than real ones, so only some pins tell their whole digest. */
	for (uint32_t i = 0, source = 1; i < TUPLES; source++) {
		struct hf_packet p;
		uint64_t digest;

		sources[i] = source;
		p = packet_of(i);
		digest = digests[i] = hf_digest(&p, (struct hf_key){ 0, 0 });
		if (hf_pin_digest(hf_pin(digest, 1, HF_PIN_ESTABLISHED),
				  hf_home_bucket(digest, BUCKETS),
				  BUCKETS) == (digest & HF_DIGEST_MASK))
			hf_list_add(&tuples, (struct hf_listed){ digest >> 8, .idle = i++ });
	}
}

int main(int argc, char **argv)
{
	struct sim_seeds options = { 1, 10, 4, 10 };

	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &options);
	make_tables();
	for (unsigned long seed = options.first; seed <= options.last; seed++)
		run_seed(&options, seed);
	free(memberships->all);
	free(memberships);
	hf_list_clear(&tuples);
	return 0;
}
