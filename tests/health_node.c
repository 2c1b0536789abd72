// SPDX-License-Identifier: BSD-2-Clause
/* A node's health checker together with its shared state. */
#include "tests/health_node.h"

#include <stdio.h>
#include <stdlib.h>

#include "lbnode/health/core/internal.h"
#include "lbnode/migration/core/cause_texts.h"

struct hf_server_view (*observe_server)(void *context, const struct hf_health_target *target);

static struct hf_server_view observe(void *context, const struct hf_health_target *target,
				     struct hf_ms since)
{
	(void)since;
	return observe_server ? observe_server(context, target)
			      : (struct hf_server_view){ HF_SERVER_UNKNOWN, HF_PORT_AWAITED };
}

bool are_probes_delayed;

static bool is_delayed(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return are_probes_delayed;
}

struct hf_health *health_node_new(const struct node_callbacks *callbacks, void *context,
				  uint64_t seed, struct hf_stamp stamp, struct hf_ms now)
{
	const struct hf_shared_callbacks of_shared = { callbacks->publish, callbacks->on_change,
						       context };
	const struct hf_health_callbacks of_health = {
		callbacks->start_probe, callbacks->cancel_probe, is_delayed, context, observe,
		callbacks->on_change
	};
	struct hf_shared_state *shared = hf_shared_new(&of_shared, seed, stamp, now);
	struct hf_health *health =
		shared ? hf_health_new(shared, &of_health, context, seed, now) : NULL;

	if (!health)
		abort();
	return health;
}

void health_node_delete(struct hf_health *health)
{
	struct hf_shared_state *shared = health ? health->shared : NULL;

	hf_health_delete(health);
	hf_shared_delete(shared);
}

struct hf_shared_state *shared_of(const struct hf_health *health)
{
	return health->shared;
}

const struct hf_kv_store *store_of(const struct hf_health *health)
{
	return hf_shared_store(health->shared);
}

const struct hf_cause *cause_of(const char *text)
{
	static struct hf_cause cause;

	if (!text)
		return NULL;
	cause = hf_migration_parse_cause(text);
	return &cause;
}

void health_node_set_nodes(struct hf_health *health, uint64_t self, const uint64_t *nodes,
			   uint32_t count, struct hf_ms now)
{
	hf_shared_set_self_id(health->shared, self);
	hf_health_set_nodes(health, nodes, count, now);
}

struct hf_override override_of(const struct hf_health *health, const char *pool, const char *name)
{
	struct hf_pool_member member = { .weight = 1 };

	snprintf(member.name, sizeof(member.name), "%s", name);
	return hf_health_find_override(health, pool, &member);
}
