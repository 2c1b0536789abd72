// SPDX-License-Identifier: BSD-2-Clause
/* The rules of lbnode/discovery/core/removed.h and lbnode/health/core/fallback.h. */
#include <sys/param.h>

#include "lbnode/discovery/core/removed.h"
#include "tests/health_node.h"
#include "tests/sim/lists/world.h"

#define RECOVERED_MS 30000  /* until all nodes know that a server answers again */
#define MARGIN_MS    100000 /* by which nodes may disagree about what is recent */

static bool is_listed(const struct node *n, uint32_t server)
{
	return n->list.listed >> server & 1;
}

static bool is_usable(const struct node *n, uint32_t server)
{
	return is_listed(n, server) && !(n->list.drained >> server & 1) &&
	       world.server[server].condition == HEALTHY;
}

static bool has_usable(const struct node *n)
{
	for (uint32_t i = 0; i < SERVERS; i++)
		if (is_usable(n, i))
			return true;
	return false;
}

static void require(bool holds, const struct node *n, uint32_t server, const char *otherwise)
{
	if (!holds)
		sim_break(world.sim, "%s: s%u %s", n->gossip->name, server, otherwise);
}

/* A server that answers keeps its flows, at all times. */
void check_always(void)
{
	EACH_NODE (n)
		for (uint32_t i = n->plan->pools->backend_count;
		     i < hf_plan_total_backends(n->plan->pools); i++) {
			const struct hf_backend_status *u = &n->plan->pools->backends[i];
			const uint32_t at = server_of(&u->member);
			const struct server *s = &world.server[at];

			if (s->condition == SILENT ||
			    now_ms().ms - MAX(s->since, u->member.removal.removed_at.ms) <
				    RECOVERED_MS)
				continue;
			require(!u->resets_connections, n, at,
				"is removed and answers, but is reset");
			require(!u->has_stopped || s->condition == REFUSING, n, at,
				"is removed and answers, but loses its UDP flows");
		}
}

static void check_removed(const struct node *n, uint32_t at, const struct hf_backend_status *u)
{
	const struct server *s = &world.server[at];
	bool was_used = false;

	EACH_NODE (other) {
		if (is_listed(other, at))
			return; /* its flows are a matter of forwarding/new_backends.c */
		was_used |= now_ms().ms - other->served[at] < 60000;
	}
	if (!was_used || now_ms().ms >= s->flows_until)
		return;
	require(u, n, at, "has flows, but is unknown");
	if (!u || !has_usable(n))
		return;
	if (s->condition == REFUSING || s->condition == SILENT)
		require(u->has_stopped, n, at, "has stopped, but keeps its UDP flows");
	if (s->condition == SILENT && world.pool.on_down == HF_CONFIG_ON_DOWN_RESET)
		require(u->resets_connections, n, at, "is silent, but is not reset");
}

static void check_fallback(const struct node *n, uint32_t at, bool serves)
{
	const bool is_recent =
		n->dropped[at] && now_ms().ms - n->dropped[at] < HF_FALLBACK_MS - MARGIN_MS;

	if (has_usable(n) && !n->is_empty)
		require(!serves, n, at, "serves, although the list has a usable member");
	else if (world.server[at].condition != HEALTHY)
		require(!serves, n, at, "serves as a fallback, although it fails its check");
	else if (is_recent)
		require(serves, n, at, "was dropped lately and is healthy, but does not serve");
}

static void check_server(const struct node *n, uint32_t at)
{
	const struct hf_backend_status *u = node_backend(n, at);
	const bool serves = u && u->weight;

	if (!is_listed(n, at)) {
		check_removed(n, at, u);
		check_fallback(n, at, serves);
	} else if (is_usable(n, at)) {
		require(serves && u->weight == u->full_weight, n, at,
			"is usable, but lacks its weight");
	} else if (n->list.drained >> at & 1) {
		require(!serves, n, at, "is drained, but serves");
	} else {
		require(u && u->state == HF_USABLE_DOWN, n, at, "fails its check, but is not down");
	}
}

void check_settled(void)
{
	EACH_NODE (n)
		for (uint32_t i = 0; i < SERVERS; i++)
			check_server(n, i);
}

/* Servers without flows cost nothing in the end. */
void check_forgotten(void)
{
	EACH_NODE (n) {
		const struct hf_kv_store *board = store_of(n->health);

		for (uint32_t i = 1; i < SERVERS; i++) {
			const struct hf_backend_status *u = node_backend(n, i);

			require(now_ms().ms - world.server[i].probed > RECOVERED_MS, n, i,
				"has no flows, but is still checked");
			require(!u || !hf_health_needs_removed(n->health, "web", &u->member,
							       now_ms()),
				n, i, "has no flows, but is still shown");
			require(!u || hf_verdict_read(board,
						      hf_health_key("web", u->member.identity))
							.expires.tenths <=
						hf_shared_stamp(shared_of(n->health), now_ms())
								.tenths +
							HF_JOINED_VERDICT_TTL,
				n, i, "has no flows, but its verdict stays for days");
		}
	}
}
