// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tells other nodes that a service is getting a backend that they may lack. Gossip brings them the
 * backend itself (new_backends.c), but a connection can reach them sooner, and they would have it
 * reset. So a **change hint** goes straight to their data planes, before this node uses the
 * backend. For HF_HINT_US after one, a node drops the service's packets that no backend knows.
 *
 * A node that gossip has lost may still get packets. It gets hints until it has caught up.
 */
#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"

#define REPEAT_MS 250
/* Other nodes have learnt of a backend after this long, even if they keep their own table. */
#define LEARNING_MS (HF_CHANGE_PROPAGATION_MS + 1000)
/* A node may have been out of touch for this long when gossip reports it missing. */
#define DETECTION_MS 10000

static void send_hints(struct hf_pools *p, uint32_t services, struct hf_ms now)
{
	struct hf_change_hints *n = &p->hints;

	n->sent_at = now;
	for (uint32_t i = 0; i < n->peer_count; i++) {
		const uint32_t bits = now.ms < n->peer[i].lags_until.ms ? UINT32_MAX : services;

		if (bits)
			n->send(n->context, i + 1, bits);
	}
}

/* Whether the backend is about to get connections that other nodes would not look for there. After
 * a failover, clients wait for their resets, and all nodes change together. */
static bool is_entering(const struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool,
			const struct hf_backend_status *backend)
{
	const struct hf_membership *old = hf_memberships_find(
		&p->memberships, id, hf_backends_id(p->backends, backend->member.identity));

	if (hf_backend_is_out_of_service(backend))
		return false;
	return !old || hf_membership_has_left(old) ||
	       (old->state == HF_IN_POOL_REMOVED && !hf_config_pool_fails_over(pool));
}

static bool gains_backend(const struct hf_pools *p, uint16_t id, const struct hf_plan_pool *pool)
{
	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (is_entering(p, id, pool->config, &pool->backends[i]))
			return true;
	return false;
}

static bool gets_other_pool(const struct hf_pools *p, const struct hf_service *s)
{
	const struct hf_service *old = hf_service_find_by_destination(
		p->services, s->address, s->family, s->port, s->protocol);

	return old && old->pool != s->pool;
}

void hf_pools_announce_plan(struct hf_pools *p, const struct hf_plan *plan, const uint16_t *ids,
			    const struct hf_service_table *next, struct hf_ms now)
{
	bool gains[HF_MAX_POOLS] = { false };
	uint32_t services = 0;

	if (!p->memberships.all || !p->hints.peer_count)
		return;
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		gains[ids[i]] = gains_backend(p, ids[i], &plan->pools[i]);
	for (const struct hf_service *s = next->cell; s < next->cell + HF_SERVICE_CELLS; s++) {
		struct installed_pool *pool = &p->pool[s->pool];

		if (!hf_is_stateful_tcp(s) || !(gains[s->pool] || gets_other_pool(p, s)))
			continue;
		pool->hint_bits |= 1U << hf_hint_index(s);
		pool->hint_until.ms = now.ms + LEARNING_MS;
		services |= pool->hint_bits;
		p->hints.changed_at = now;
	}
	if (services)
		send_hints(p, services, now);
}

/* Returns the services whose changes the other nodes may still lack. */
static uint32_t collect_pending(struct hf_pools *p, bool is_cut_off, struct hf_ms now)
{
	uint32_t services = 0;

	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		struct installed_pool *pool = &p->pool[id];

		if (is_cut_off)
			pool->hint_until.ms = now.ms + LEARNING_MS;
		else if (now.ms >= pool->hint_until.ms || !hf_pools_differ(p, id))
			pool->hint_bits = 0;
		services |= pool->hint_bits;
	}
	return services;
}

void hf_pools_repeat_hints(struct hf_pools *p, bool is_cut_off, struct hf_ms now)
{
	struct hf_change_hints *n = &p->hints;

	if (now.ms - n->sent_at.ms < REPEAT_MS)
		return;
	for (struct hf_notified_peer *peer = n->peer; peer < n->peer + n->peer_count; peer++)
		if (peer->missing_since.ms &&
		    peer->missing_since.ms - DETECTION_MS < n->changed_at.ms)
			peer->lags_until.ms = now.ms + LEARNING_MS;
	send_hints(p, collect_pending(p, is_cut_off, now), now);
	/* While no hint gets through, the next is due as soon as one does. */
	if (is_cut_off)
		n->sent_at.ms = 0;
}

static struct hf_notified_peer find_peer(const struct hf_change_hints *n, uint64_t id)
{
	for (uint32_t i = 0; i < n->peer_count; i++)
		if (n->peer[i].id == id)
			return n->peer[i];
	return (struct hf_notified_peer){ .id = id };
}

void hf_pools_set_nodes(struct hf_pools *p, const struct hf_cluster_report *report,
			struct hf_ms now)
{
	const struct hf_change_hints old = p->hints;

	/* What has changed before this lbnode started is not known. */
	if (!old.peer_count)
		p->hints.changed_at = now;
	p->hints.peer_count = report->node_count;
	for (uint32_t i = 0; i < report->node_count; i++) {
		const struct hf_reported_node *node = &report->node[i];
		struct hf_notified_peer *peer = &p->hints.peer[i];

		*peer = find_peer(&old, node->id);
		if (node->ready && !node->gone)
			peer->missing_since.ms = 0;
		else if (!peer->missing_since.ms)
			peer->missing_since = now;
	}
}
