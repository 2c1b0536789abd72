// SPDX-License-Identifier: BSD-2-Clause
/* Judges the connections that broke. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "tests/sim/flows/world.h"

#define CONNECTIONS_MOST (1 << 22)
#define DESCRIBED_MOST	 5
/* Flows that one fault may break beyond a ceiling, for short runs. */
#define BURST_MOST (w.backend[1].kind == UNRELIABLE ? 40 : 15)

/* The entries of "What can still break" in docs/concepts/promise.md. Floods are not simulated. */
enum excuse { NO_EXCUSE, NOT_SHARED_YET, NOT_LISTED, PORT_REUSED, EXCUSES };

/* Ceilings are of 10,000 flows. The second is for those that a simpler way has kept. */
static const struct {
	const char *row;
	uint32_t ceiling, ceiling_if_worse;
} excuses[EXCUSES] = {
	[NO_EXCUSE] = { "without an excuse", 0, 0 },
	[NOT_SHARED_YET] = { "not shared yet", 25, 8 },
	[NOT_LISTED] = { "not listed", 20, 15 },
	[PORT_REUSED] = { "port reused", 3, 2 },
};

static struct {
	uint8_t ways[CONNECTIONS_MOST]; /* by connection: a bit for each way that broke it */
	uint32_t count[WAYS];
	uint32_t excused[EXCUSES], kept_by_hash[EXCUSES], kept_by_pins[EXCUSES];
} broken;

static bool has_returns(const struct backend *h)
{
	return h->version && h->kind != RETURNS_FILTERED;
}

/* Nodes need some seconds to trust a backend again. */
static bool is_recent(int64_t trouble, int64_t then)
{
	return trouble + SECONDS(10) > then;
}

/* Whether nodes could learn from it, all through the connection's life, what it has and lacks. */
static bool was_reliable(const struct backend *h, const struct client *c)
{
	return has_returns(h) && !h->has_hidden && !is_recent(h->last_trouble, c->began) &&
	       !is_recent(h->last_without_route, w.turn);
}

/* Whether a node has missed the change that added the flow's backend. */
static bool is_backend_unknown(const struct client *c)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		uint16_t id = 1;

		if (n->state == NODE_OFF || n->since > c->began)
			continue;
		while (id < BACKENDS && backend_of_id(n, id) != c->at)
			id++;
		if (id == BACKENDS)
			return true;
	}
	return false;
}

/* A flow that is not established yet is counted here, too. */
static bool is_not_shared_yet(const struct client *c)
{
	return !c->shared_by || c->was_never_shared || c->may_be_guessed || is_backend_unknown(c) ||
	       (is_young(c) && route_tuple(c->tuple) != c->via);
}

static bool is_not_listed(uint32_t client, const struct backend *other)
{
	const struct client *c = &w.client[client];
	const struct backend *own = &w.backend[c->at];
	const struct socket *s = &own->socket[client];

	if (s->is_hidden || is_recent(own->last_without_returns, c->began))
		return true;
	if (s->is_untracked && (!s->was_listed || c->is_reused || !has_returns(other)))
		return true;
	if (w.last_lie >= c->began && client % SERVICES == 0)
		return true;
	if (other->kind != UNRELIABLE)
		return false;
	/* Nodes have not noticed yet that it returns no packets any more. */
	if (!other->version && is_recent(other->started, w.turn))
		return true;
	/* Neither backend could be asked. */
	return other->last_trouble && own->last_without_route >= c->began;
}

static bool is_port_reused(uint32_t client, const struct backend *other)
{
	const struct client *c = &w.client[client];
	const struct backend *own = &w.backend[c->at];

	if (c->follows_unshared && (is_udp(client) || !has_returns(other)))
		return true;
	return c->is_reused && !is_udp(client) && (has_returns(own) || has_returns(other)) &&
	       !(was_reliable(own, c) && was_reliable(other, c));
}

static enum excuse find_excuse(uint32_t client, uint16_t to)
{
	if (is_not_shared_yet(&w.client[client]))
		return NOT_SHARED_YET;
	if (!is_udp(client) && is_not_listed(client, &w.backend[to]))
		return NOT_LISTED;
	return is_port_reused(client, &w.backend[to]) ? PORT_REUSED : NO_EXCUSE;
}

void start_verdict(void)
{
	memset(&broken, 0, sizeof(broken));
}

void note_broken(uint32_t client, uint16_t to)
{
	const uint32_t connection = w.client[client].connection;
	const enum excuse excuse = find_excuse(client, to);

	must(connection < CONNECTIONS_MOST, "the run is not too long");
	broken.ways[connection] |= 1 << w.way;
	broken.count[w.way]++;
	if (w.way != BY_DEFAULT)
		return;
	broken.excused[excuse]++;
	broken.kept_by_hash[excuse] += !(broken.ways[connection] >> BY_HASH & 1);
	broken.kept_by_pins[excuse] += !(broken.ways[connection] >> BY_PINS & 1);
	if (traces_a_flow() || (excuse == NO_EXCUSE && broken.excused[excuse] <= DESCRIBED_MOST))
		describe_break(client, to, excuses[excuse].row);
}

uint32_t count_broken(enum way way)
{
	return broken.count[way];
}

static bool is_within(uint32_t count, uint32_t ceiling)
{
	return count <= BURST_MOST + ceiling * w.connections / 10000;
}

void give_verdict(void)
{
	if (traces_a_flow()) /* the other ways have not run */
		return;
	printf("seed %lu: of %u flows, %u broke by hash alone, %u with pins, %u by default\n",
	       w.seed, w.connections, broken.count[BY_HASH], broken.count[BY_PINS],
	       broken.count[BY_DEFAULT]);
	for (int i = 0; i < EXCUSES; i++)
		if (broken.excused[i])
			printf("  %u %s; hash alone kept %u of them, and pins %u\n",
			       broken.excused[i], excuses[i].row, broken.kept_by_hash[i],
			       broken.kept_by_pins[i]);
	must(!broken.excused[NO_EXCUSE], "each broken flow has an excuse");
	for (int i = 0; i < EXCUSES; i++) {
		must(is_within(broken.excused[i], excuses[i].ceiling),
		     "no excuse exceeds its ceiling");
		must(is_within(MAX(broken.kept_by_hash[i], broken.kept_by_pins[i]),
			       excuses[i].ceiling_if_worse),
		     "few flows break that a simpler way keeps");
	}
}
