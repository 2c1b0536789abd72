// SPDX-License-Identifier: BSD-2-Clause
/* Draws what happens to the pool, to routers and to nodes. */
#include "tests/sim/flows/world.h"

/* Returns its bit. */
static uint32_t draw_backend(void)
{
	return 1U << (1 + below(w.backend_end - 1));
}

/* At times it changes each second. */
static void change_pool(void)
{
	const uint32_t backends = draw_backend() ^ (w.backend_end == BACKENDS ? draw_backend() : 0);

	if (happens(w.turn / SECONDS(10) % 8 ? 20 : 1) && w.serving & ~backends & ~w.canary_change)
		w.serving ^= backends;
}

void change_second_pool(void)
{
	const uint32_t backend = draw_backend();

	if (w.serving_second != backend)
		w.serving_second ^= backend;
}

/* In every other minute it changes each second, also while all else is calm. */
static void draw_second_pool(void)
{
	if (w.turn / SECONDS(60) % 2 ? happens(20) : !below(SECONDS(1)))
		change_second_pool();
	if (w.has_node_without_lbnode ? !below(SECONDS(30)) : happens(200))
		w.has_node_without_lbnode = !w.has_node_without_lbnode;
}

/* One node has a change for a while. Then all get it, or it is rolled back. */
static void change_canary(void)
{
	const uint32_t backend = draw_backend();

	if (!w.canary_change && happens(150) && w.serving != backend) {
		w.canary = &w.nodes[below(w.node_count)];
		w.canary_change = backend;
	} else if (w.canary_change && !below(SECONDS(30))) {
		w.serving ^= below(2) ? w.canary_change : 0;
		w.canary_change = 0;
	}
}

void draw_events(void)
{
	change_pool();
	change_canary();
	if (w.serving_second)
		draw_second_pool();
	if (!below(SECONDS(w.is_calm ? 100 : 5)))
		rehash();
	if (happens(400))
		restart_syncds();
}

/* One node at a time leaves, or loses its agent. */
static bool may_leave(void)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->state != NODE_UP || n->is_agent_stopped || n->alone_until ||
		    w.turn - n->since < SECONDS(10))
			return false;
	return w.node_count > 1;
}

static void power_on(struct node *n)
{
	if (w.is_calm || below(2))
		boot_node(n);
	else
		boot_node_alone(n, SECONDS(5) + below(SECONDS(30)));
}

void change_state(struct node *n)
{
	const bool has_waited = w.turn - n->since > SECONDS(5);

	if (n->state == NODE_OFF) {
		if (has_waited && (w.is_calm || !below(SECONDS(10))))
			power_on(n);
	} else if (n->alone_until) {
		if (w.turn >= n->alone_until)
			join_cluster(n);
	} else if (n->state == NODE_DRAINING) {
		if (has_waited && (w.is_calm || !below(SECONDS(5))))
			power_off(n);
	} else if (n->is_agent_stopped) {
		if (w.turn >= n->agent_returns)
			start_agent(n);
	} else if (happens(60 * w.node_count) && may_leave()) {
		drain_node(n);
	} else if (happens(60 * w.node_count) && may_leave()) {
		power_off(n);
	} else if (happens(100 * w.node_count) && may_leave() && !n->lost_routes) {
		stop_agent(n, below(SECONDS(15)));
	} else if (happens(35 * w.node_count)) {
		start_agent(n);
	}
}

/* A node loses some routes, and still gets packets. It is back before others declare it dead. */
void change_routes(struct node *n)
{
	if (n->lost_routes && w.turn >= n->routes_return) {
		n->lost_routes = 0;
	} else if (happens(100 * w.node_count) && !find_lost_routes()) {
		const uint32_t routes = below(1 << w.backend_end);

		lose_routes(n, routes, below(SECONDS(routes & ROUTES_TO_NODES ? 3 : 10)));
	}
}
