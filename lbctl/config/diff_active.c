// SPDX-License-Identifier: BSD-2-Clause
/* Reports which server would be active in pools with `active: one`. The rules are those of
 * lbnode/health/core/active.h. */
#include "lbctl/config/diff_active.h"

#include <string.h>

#include "lbctl/config/diff_services.h"
#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

/* Returns the pool's active backend, which gets all new flows. Returns NULL if there is none, or
 * the pool does not have `active: one`. */
static const Holdfast__BackendState *find_active(const struct hf_running_pool *now)
{
	for (uint32_t i = 0; now->config && now->config->has_one_active && i < now->count; i++)
		if (now->list[i]->weight)
			return now->list[i];
	return NULL;
}

/* Returns the backend that would be active with the pool configuration `next`. Returns NULL if none
 * of the backends that it lists would be. */
static const struct hf_config_backend *predict_active(const struct hf_running_pool *now,
						      const struct hf_config_pool *next)
{
	const Holdfast__BackendState *active = find_active(now);

	for (uint32_t i = 0; i < now->count; i++) {
		const Holdfast__BackendState *b = now->list[i];
		const struct hf_config_backend *same;

		if (!b->preferred && (b != active || next->preempts))
			continue;
		same = hf_running_pool_successor(now, next, b);
		if (same ? hf_running_pool_predict(now, next, same) == HF_USABLE_UP
			 : b == active && hf_running_pool_rediscovers(now, next, b))
			return same;
	}
	HF_EACH_IN (backend, next->backends, next->backend_count)
		if (hf_running_pool_predict(now, next, backend) == HF_USABLE_UP)
			return backend;
	return NULL;
}

static uint64_t count_reset_flows(const struct hf_comparison *c, const struct hf_config_pool *next,
				  const Holdfast__BackendState *active)
{
	return next->on_down == HF_CONFIG_ON_DOWN_RESET
		       ? hf_count_flows(c, active->pool, active->name)
		       : 0;
}

static bool is_edited(const struct hf_running_pool *now, const Holdfast__BackendState *active,
		      const struct hf_config_pool *next, const struct hf_config_backend *same)
{
	return strcmp(now->name, next->name) != 0 || strcmp(active->name, same->name) != 0 ||
	       strcmp(active->address, HF_ADDRESS_STR(&same->address)) != 0 ||
	       now->config->encapsulation != next->encapsulation ||
	       now->config->gue_port != next->gue_port;
}

/* Whether the edit is the reason that `chosen` becomes active: the running configuration would
 * select another backend. */
static bool is_new_choice(const struct hf_running_pool *now, const struct hf_config_pool *next,
			  const struct hf_config_backend *chosen)
{
	const struct hf_config_backend *before = predict_active(now, now->config);

	return !before || hf_config_matching_backend(now->config, before, next) != chosen;
}

static void diff_active_server(const struct hf_comparison *c, const struct hf_running_pool *now,
			       const Holdfast__BackendState *active,
			       const struct hf_config_pool *next)
{
	const struct hf_config_backend *same = hf_running_pool_successor(now, next, active);
	const struct hf_config_backend *chosen = predict_active(now, next);

	if (!same && !hf_running_pool_rediscovers(now, next, active))
		hf_change_add(c->changes, "decision", hf_count_flows(c, now->name, active->name),
			      "- %s/%s: it is no longer listed, so another server becomes active%s",
			      now->name, active->name,
			      chosen ? HF_FORMAT(": %s", chosen->name) : "");
	else if (chosen && chosen != same && is_new_choice(now, next, chosen))
		hf_change_add(c->changes, "pool", count_reset_flows(c, next, active),
			      "~ %s: %s becomes active instead of %s, because %s", next->name,
			      chosen->name, active->name,
			      same && same->is_drained ? "that is drained" : "it comes first");
	else if (same && chosen == same && is_edited(now, active, next, same))
		hf_change_add(c->changes, "decision", 0,
			      "~ %s/%s: it stays the active server, as %s/%s at %s", now->name,
			      active->name, next->name, same->name, HF_ADDRESS_STR(&same->address));
}

/* Whether the backends that are in both versions of the pool have changed their order. */
static bool is_reordered(const struct hf_config_pool *old, const struct hf_config_pool *next)
{
	const struct hf_config_backend *previous = NULL;

	HF_EACH_IN (backend, old->backends, old->backend_count) {
		const struct hf_config_backend *same =
			hf_config_matching_backend(old, backend, next);

		if (same && previous && same < previous)
			return true;
		previous = same ?: previous;
	}
	return false;
}

static void add_failover_order(const struct hf_comparison *c, const struct hf_config_pool *next)
{
	HF_SCOPED char *names = NULL;

	HF_EACH_IN (backend, next->backends, next->backend_count)
		hf_append_text(&names, "%s%s", names ? ", " : "", backend->name);
	hf_change_add(c->changes, "pool", 0, "~ %s: its failover order becomes %s", next->name,
		      names);
}

static void diff_active_pool(const struct hf_comparison *c, const struct hf_config_pool *next)
{
	const struct hf_running_pool now = hf_running_pool_for_next(c, next);
	const Holdfast__BackendState *active = find_active(&now);
	const struct hf_config_backend *chosen = predict_active(&now, next);

	if (active)
		diff_active_server(c, &now, active, next);
	else if (now.config && !now.config->has_one_active)
		hf_change_add(c->changes, "pool", HF_FLOWS_UNKNOWN,
			      "~ %s: %s becomes active, and the others get no new flows",
			      next->name, chosen ? chosen->name : "one server");
	if (now.config && now.config->has_one_active && is_reordered(now.config, next))
		add_failover_order(c, next);
	free(now.list);
}

/* Reports a service that moves to another pool, and thereby to another active server: each pool has
 * its own. */
static void diff_moved_service(const struct hf_comparison *c, const struct hf_config_service *s,
			       const struct hf_config_pool *origin)
{
	const struct hf_config_pool *next = &c->next->pools[s->pool];
	const struct hf_running_pool from = hf_running_pool_by_name(c, origin->name);
	const struct hf_running_pool to = hf_running_pool_for_next(c, next);
	const Holdfast__BackendState *active = find_active(&from);
	const struct hf_config_backend *chosen = predict_active(&to, next);
	char text[HF_SERVICE_TEXT];

	if (active && chosen && strcmp(active->address, HF_ADDRESS_STR(&chosen->address)) != 0)
		hf_change_add(c->changes, "pool", HF_FLOWS_UNKNOWN,
			      "~ %s: %s becomes active instead of %s/%s, for %s", next->name,
			      chosen->name, origin->name, active->name, hf_service_text(s, text));
	free(from.list);
	free(to.list);
}

void hf_diff_active(const struct hf_comparison *c)
{
	HF_EACH_IN (pool, c->next->pools, c->next->pool_count)
		if (pool->has_one_active)
			diff_active_pool(c, pool);
	HF_EACH_IN (s, c->next->services, c->next->service_count) {
		const struct hf_config_pool *origin = hf_pool_of_service(c->old, s);

		if (origin && origin != c->edit.old_pool[s->pool] &&
		    c->next->pools[s->pool].has_one_active)
			diff_moved_service(c, s, origin);
	}
}
