// SPDX-License-Identifier: BSD-2-Clause
/*
 * Judges the way BY_AFFINITY. There several clients have one address, and are one **visitor** in
 * each pool. The rule: an active visitor's new flows go to its backend, as long as that backend
 * serves.
 */
#include <stdio.h>
#include <string.h>

#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/forwarding/pools_clients.h"
#include "tests/sim/flows/world.h"

#define GROUPED_CLIENTS (CLIENTS / 2) /* the others are a visitor each */
#define GROUP		6
/* Until all nodes have learned that a backend serves again, and where a visitor is. */
#define NEWS_TURNS SECONDS(2)

static struct visitor {
	uint16_t at;
	int64_t placed, last_flow, last_packet; /* turns */
	const struct node *placed_by;
	int64_t shared_by; /* when all nodes must be able to find it */
	uint32_t rivals; /* a bit for each other backend on which it was at the same time; all if a
			    node without its agent has placed it */
} visitors[CLIENTS][POOLS];

static int64_t last_released[POOLS][BACKENDS];
enum move { NOT_EXCUSED, YOUNG, PLACED_TWICE, NO_AGENT, MOVES };

static uint32_t judged, moves[MOVES];

uint32_t visitor_of(uint32_t client_or_tuple)
{
	const uint32_t client = client_or_tuple % CLIENTS;

	return client < GROUPED_CLIENTS ? client - client % GROUP : client;
}

uint32_t affinity_timeout(void)
{
	return w.seed % 5 < 2 ? 20 : 300;
}

uint64_t key_of_visitor(uint32_t tuple, uint16_t pool)
{
	const struct hf_config_pool config = { .name = pool ? "p1" : "p0",
					       .client_ipv4_bits = 32,
					       .affinity_timeout_ms = 1 };

	return hf_client_key(slot_hash_of(tuple), hf_client_tag_of_pool(&config));
}

void start_visitors(void)
{
	memset(visitors, 0, sizeof(visitors));
	memset(last_released, 0, sizeof(last_released));
	memset(moves, 0, sizeof(moves));
	judged = 0;
}

/* A backend that only some nodes have got yet serves. One that any node has removed does not. */
static uint32_t find_serving(uint16_t pool)
{
	uint32_t listed = 0, out = w.down;

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		if (n->state == NODE_OFF)
			continue;
		listed |= n->members[pool];
		out |= n->dropped[pool] | n->down;
		for (uint32_t id = 1; id < n->backends->id_end; id++)
			out |= (uint32_t)!n->maps.penalty[id].share << backend_of_id(n, id);
	}
	return listed & ~out;
}

static bool can_share(const struct node *n)
{
	return has_agent(n) && gossips(n) && !is_cut_off(n);
}

static uint32_t find_rivals(uint32_t client, uint16_t pool)
{
	const uint64_t key = key_of_visitor(client, pool);
	uint32_t rivals = 0;

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		const uint16_t id =
			n->state == NODE_OFF
				? 0
				: hf_pin_backend(hf_sharing_lookup_pin(&n->flows->sharing, key));

		if (id && hf_pools_keeps_clients(n->pools, pool, id))
			rivals |= 1U << backend_of_id(n, id);
	}
	return rivals;
}

static void watch_young_visitor(struct visitor *v, uint32_t client, uint16_t pool)
{
	if (v->shared_by <= v->placed + NEWS_TURNS || !can_share(v->placed_by))
		v->rivals |= find_rivals(client, pool);
	if (v->placed_by->state == NODE_OFF)
		v->at = v->shared_by = 0;
	else if (!can_share(v->placed_by))
		v->shared_by = w.turn + NEWS_TURNS;
}

void watch_visitors(void)
{
	for (uint16_t pool = 0; pool < POOLS; pool++) {
		const uint32_t serving = find_serving(pool);

		for (uint16_t b = 1; b < w.backend_end; b++)
			if (!(serving >> b & 1))
				last_released[pool][b] = w.turn;
		for (uint32_t i = 0; i < CLIENTS; i++)
			if (w.turn < visitors[i][pool].shared_by)
				watch_young_visitor(&visitors[i][pool], i, pool);
	}
}

void note_activity(uint32_t client)
{
	struct visitor *v = &visitors[visitor_of(client)][pool_of(client)];

	if (w.turn - v->last_packet >= SECONDS(affinity_timeout()))
		v->at = 0;
	/* Other nodes are about to forget it, so it must be shared again. */
	if (w.turn - v->last_packet >= SECONDS(affinity_timeout()) / 2) {
		v->placed_by = route_tuple(w.client[client].tuple);
		v->shared_by = w.turn + NEWS_TURNS;
	}
	v->last_packet = w.turn;
}

/* A backend does not serve a flow that begins at a node without a route to it. */
void note_hop(const struct node *n, const struct packet *packet)
{
	struct visitor *v = &visitors[visitor_of(packet->client)][pool_of(packet->client)];

	if (v->at && (packet->tcp_flags & HF_TCP_SYN || is_udp(packet->client)) &&
	    !has_route(n, v->at))
		v->at = 0;
}

static bool is_kept(const struct visitor *v, uint16_t pool)
{
	return v->at && last_released[pool][v->at] + NEWS_TURNS < v->last_flow;
}

/* The cases of docs/internals/connections.md in which a visitor may move all the same. */
static enum move excuse_move(const struct visitor *v, const struct client *c)
{
	if (c->last_without_agent)
		return NO_AGENT;
	if (v->rivals >> c->at & 1)
		return PLACED_TWICE;
	return w.turn < v->shared_by && c->via != v->placed_by ? YOUNG : NOT_EXCUSED;
}

static void judge_flow(const struct visitor *v, const struct client *c)
{
	judged++;
	if (c->at == v->at)
		return;
	moves[excuse_move(v, c)]++;
	if (moves[NOT_EXCUSED])
		printf("HF_AFFINITY=1 HF_FLOW=%u: on backend %u since turn %ld, now on %u\n",
		       c->tuple, v->at, (long)v->placed, c->at);
	must(!moves[NOT_EXCUSED], "an active sticky client keeps its backend");
}

void note_new_flow(uint32_t client, bool follows_open_pin)
{
	const struct client *c = &w.client[client];
	const uint16_t pool = pool_of(client);
	struct visitor *v = &visitors[visitor_of(client)][pool];

	note_activity(client);
	/* To nodes, this is the earlier flow with the same ports. */
	if (follows_open_pin)
		return;
	if (is_kept(v, pool))
		judge_flow(v, c);
	if (c->at != v->at || !is_kept(v, pool))
		*v = (struct visitor){ c->at,
				       w.turn,
				       w.turn,
				       w.turn,
				       c->via,
				       w.turn + NEWS_TURNS,
				       c->last_without_agent ? UINT32_MAX
							     : find_rivals(client, pool) };
	else if (w.turn >= v->shared_by)
		v->rivals = 0;
	v->last_flow = w.turn;
}

void judge_visitors(void)
{
	printf("seed %lu: %u new flows of sticky clients; moved: %u young, %u placed twice, %u "
	       "without lbnode\n",
	       w.seed, judged, moves[YOUNG], moves[PLACED_TWICE], moves[NO_AGENT]);
	must(judged, "sticky clients come back");
}
