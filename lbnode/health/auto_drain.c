// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/auto_drain.h"

#include <stdio.h>
#include <string.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/checking.h"
#include "lib/base/log.h"

static struct hf_override find_override(const struct hf_drainer *by,
					const struct hf_plan_pool *pool, const struct hf_usable *u)
{
	return hf_override_find(hf_health_board(by->checking->health), pool->config->name,
				u->member.name);
}

static void post_drain(const struct hf_drainer *by, const struct hf_plan_pool *pool,
		       const struct hf_usable *u, struct hf_override o, uint32_t life)
{
	if (life)
		o.expires.tenths = hf_health_stamp(by->checking->health, hf_now()).tenths + life;
	snprintf(o.target, sizeof(o.target), "%s/%s", pool->config->name, u->member.name);
	snprintf(o.author, sizeof(o.author), "%s", by->node);
	if (hf_health_override(by->checking->health, &o, hf_now()) < 0)
		hf_error("can't drain or undrain backend %s; see `lbctl overrides`", o.target);
	hf_checking_settle(by->checking);
}

void hf_auto_drain_begin(const struct hf_drainer *by, const struct hf_plan_pool *pool,
			 const struct hf_usable *u, const char *reason, uint32_t life)
{
	struct hf_override o = { .action = HF_OVERRIDE_DRAIN, .is_automatic = true };
	const struct hf_override present = find_override(by, pool, u);

	snprintf(o.reason, sizeof(o.reason), "%s", reason);
	/* A hold does not count, because it may end before this drain. */
	if (!hf_backend_is_taken_out(&u->member, &present))
		post_drain(by, pool, u, o, life);
}

void hf_auto_drain_end(const struct hf_drainer *by, const struct hf_plan_pool *pool,
		       const struct hf_usable *u, const char *reason)
{
	struct hf_override o = find_override(by, pool, u);

	if (o.action != HF_OVERRIDE_DRAIN || !o.is_automatic || strcmp(o.reason, reason) != 0)
		return;
	o.action = HF_OVERRIDE_NONE;
	post_drain(by, pool, u, o, 0);
}

/* The last backend serves for as long as it can. */
static bool has_other_backend(const struct hf_plan_pool *pool, const struct hf_usable *leaving)
{
	for (const struct hf_usable *u = pool->backends; u < pool->backends + pool->backend_count;
	     u++)
		if (u != leaving && hf_usable_is_up(u))
			return true;
	return false;
}

static void follow_backend(const struct hf_drainer *by, const struct hf_plan_pool *pool,
			   const struct hf_usable *u, const struct hf_backend_host *host)
{
	if (!host->leaves)
		hf_auto_drain_end(by, pool, u, HF_DRAIN_SHUTTING_DOWN);
	else if (has_other_backend(pool, u))
		hf_auto_drain_begin(by, pool, u, HF_DRAIN_SHUTTING_DOWN, HF_LEAVING_LIFE);
}

void hf_auto_drain_turn(const struct hf_drainer *by, const struct hf_plan *plan,
			struct hf_forwarding *f)
{
	struct hf_hosts *hosts = &f->pools->settled.hosts;

	if (!hosts->has_turned)
		return;
	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++)
		for (uint32_t i = 0; i < pool->backend_count; i++) {
			const struct hf_usable *u = &pool->backends[i];
			const uint16_t id = hf_backends_id(f->backends, u->member.identity);

			if (hosts->host[id].has_turned)
				follow_backend(by, pool, u, &hosts->host[id]);
		}
	hf_hosts_clear_turns(hosts, f->backends->end);
}
