// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/outage_guard.h"

#include <stdio.h>
#include <string.h>

#include "lbnode/health/core/internal.h"
#include "lib/base/format.h"

enum ability {
	UNABLE,
	DOUBTFUL, /* it may be serving, but must not be relied on */
	WORKING,
};

static bool is_on_node(const Holdfast__GuardEvidence *e, const struct hf_pool_member *m)
{
	for (size_t i = 0; e && i < e->n_addresses; i++)
		if (strcmp(e->addresses[i], HF_ADDRESS_STR(&m->address)) == 0)
			return true;
	return false;
}

static bool is_affected(const struct hf_override *o, const Holdfast__GuardEvidence *e,
			const struct hf_config_pool *pool, const struct hf_pool_member *m)
{
	return hf_hold_node_of(o->target) ? is_on_node(e, m)
					  : hf_override_names(o->target, pool->name, m->name);
}

static enum ability classify_by_probes(const Holdfast__GuardEvidence *e, const char *pool,
				       const char *backend)
{
	for (size_t i = 0; e && i < e->n_failures; i++) {
		const Holdfast__ProbeFailure *f = e->failures[i];

		if (strcmp(f->pool, pool) == 0 && strcmp(f->name, backend) == 0)
			return f->is_total ? UNABLE : f->is_partial ? DOUBTFUL : WORKING;
	}
	return WORKING;
}

bool hf_outage_guard_has_failed(const Holdfast__GuardEvidence *e, const char *pool,
				const char *backend)
{
	return classify_by_probes(e, pool, backend) != WORKING;
}

/* Goes by the KV store, since the plan may lack an override that was set a moment ago. */
static enum ability classify_member(const struct hf_health *h, const Holdfast__GuardEvidence *e,
				    const struct hf_config_pool *pool,
				    const struct hf_pool_member *m, struct hf_ms now)
{
	const uint64_t key = hf_health_key(pool->name, m->identity);
	const struct hf_health_target *t = hf_health_lookup_target(h, key);
	const struct hf_override override = hf_health_find_override(h, pool->name, m);
	const struct hf_verdict verdict = hf_verdict_read(h->store, key);
	const enum ability probed = classify_by_probes(e, pool->name, m->name);

	if (hf_backend_is_drained_or_disabled(m, &override) ||
	    (m->is_removed && !(t && t->is_fallback)) || (t && !hf_verdict_is_up(&verdict)))
		return UNABLE;
	if (probed == WORKING && t && (t->pending.reason || !hf_health_is_up_here(h, key, now)))
		return DOUBTFUL;
	return probed;
}

static bool has_service(const struct hf_config *config, uint32_t pool)
{
	for (uint32_t i = 0; i < config->service_count; i++)
		if (config->services[i].pool == pool)
			return true;
	return false;
}

/* Whether the override drains a node that serves, and all that could take over are drained. */
static bool drains_last_node(const struct hf_health *h, const Holdfast__GuardEvidence *e)
{
	for (size_t i = 0; e && i < e->n_successors; i++)
		if (!hf_health_find_node_drain(h, e->successors[i]))
			return false;
	return e && e->needs_successor;
}

static struct hf_outage check_pool(const struct hf_health *h, const struct hf_override *o,
				   const Holdfast__GuardEvidence *e,
				   const struct hf_pool_members *pool, struct hf_ms now)
{
	const struct hf_pool_member *lost = NULL;
	bool keeps_server = false, keeps_backup = false, keeps_partial = false;

	if (o->action == HF_OVERRIDE_DISABLE && pool->config->role == HF_CONFIG_ROLE_PRIMARY)
		return (struct hf_outage){ .pool = NULL };
	for (uint32_t i = 0; i < hf_members_total(pool) && !keeps_server; i++) {
		const struct hf_pool_member *m = &pool->member[i];
		const enum ability ability = classify_member(h, e, pool->config, m, now);

		if (is_affected(o, e, pool->config, m))
			lost = ability != UNABLE ? m : lost;
		else if (m->is_backup)
			keeps_backup |= ability == WORKING;
		else if (ability == WORKING)
			keeps_server = true;
		else
			keeps_partial |=
				classify_by_probes(e, pool->config->name, m->name) == DOUBTFUL;
	}
	/* A backup does not take over a port that a regular server has open, but that fails. */
	if (keeps_server || (keeps_backup && !keeps_partial))
		return (struct hf_outage){ .pool = drains_last_node(h, e) ? pool->config : NULL };
	return (struct hf_outage){ lost ? pool->config : NULL, lost };
}

struct hf_outage hf_outage_guard_check(const struct hf_health *h, const struct hf_override *o,
				       const Holdfast__GuardEvidence *e, struct hf_ms now)
{
	const struct hf_config *config = h->members->config;

	for (uint32_t i = 0; i < config->pool_count && hf_override_is_drain_or_disable(o); i++) {
		const struct hf_outage outage = check_pool(h, o, e, &h->members->pools[i], now);

		if (outage.pool && has_service(config, i))
			return outage;
	}
	return (struct hf_outage){ .pool = NULL };
}

void hf_outage_guard_drain_backends(struct hf_health *h, const char *node,
				    const Holdfast__GuardEvidence *e, struct hf_ms now)
{
	struct hf_override o = { HF_OVERRIDE_DRAIN, .is_automatic = true,
				 .reason = HF_DRAIN_WITH_NODE };

	snprintf(o.author, sizeof(o.author), "%s", node);
	for (uint32_t p = 0; p < h->members->config->pool_count; p++) {
		const struct hf_pool_members *pool = &h->members->pools[p];

		for (uint32_t i = 0; i < pool->count; i++) {
			if (!is_on_node(e, &pool->member[i]))
				continue;
			snprintf(o.target, sizeof(o.target), "%s/%s", pool->config->name,
				 pool->member[i].name);
			hf_health_set_override(h, &o, now);
		}
	}
}
