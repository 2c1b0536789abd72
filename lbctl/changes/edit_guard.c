// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/edit_guard.h"

#include "lbctl/changes/canary_evidence.h"
#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/config/digest.h"

static bool has_port(const struct hf_config *config, const struct hf_config_pool *pool,
		     uint16_t port)
{
	HF_EACH_IN (s, config->services, config->service_count)
		if (&config->pools[s->pool] == pool && s->port == port)
			return true;
	return false;
}

/* A check without a port goes to its pool's first service. */
static bool moves_check(const struct hf_config_check *from, const struct hf_config_check *to)
{
	return to->type == from->type && !to->has_own_port && !from->has_own_port && to->port &&
	       from->port && to->port != from->port;
}

static bool may_have_server(const struct hf_comparison *c, const struct hf_config_pool *old,
			    const struct hf_config_pool *next)
{
	const struct hf_running_pool running = hf_running_pool_by_name(c, old->name);
	const bool has_new_check =
		hf_config_check_digest(&old->check) != hf_config_check_digest(&next->check);
	bool may_serve = hf_config_has_discovery(&next->discover);

	for (uint32_t i = 0; i < next->backend_count && !may_serve; i++) {
		const enum hf_usable_state state =
			hf_running_pool_predict(&running, next, &next->backends[i]);

		may_serve = state == HF_USABLE_UP || (state == HF_USABLE_DOWN && has_new_check);
	}
	free(running.list);
	return may_serve;
}

static bool keeps_service(const struct hf_comparison *c, const struct hf_config_pool *old,
			  uint32_t pool)
{
	HF_EACH_IN (s, c->next->services, c->next->service_count)
		if (s->pool == pool && hf_pool_of_service(c->old, s) == old)
			return true;
	return false;
}

char *hf_edit_guard_check(const struct hf_comparison *c)
{
	char *refusal = NULL;

	for (uint32_t i = 0; i < c->next->pool_count && !refusal; i++) {
		const struct hf_config_pool *old = c->edit.old_pool[i], *next = &c->next->pools[i];

		if (old && moves_check(&old->check, &next->check))
			hf_append_text(&refusal,
				       "the check of pool %s would move from port %u to port %u; "
				       "add `port: %u` to it",
				       next->name, old->check.port, next->check.port,
				       has_port(c->next, next, old->check.port) ? old->check.port
										: next->check.port);
		else if (old && !may_have_server(c, old, next) && keeps_service(c, old, i) &&
			 hf_evidence_pool_works(c->node, old->name))
			hf_append_text(&refusal,
				       "pool %s would lose its last working backend; see `lbctl "
				       "backends`, or add --allow-outage",
				       next->name);
	}
	return refusal;
}
