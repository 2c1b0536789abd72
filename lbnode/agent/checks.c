// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/steps.h"

#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/checking.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/plan/backends.h"
#include "lbnode/sync/sync_client.h"
#include "lib/time.h"

static void post_notice(void *context, const struct hf_notice *notice)
{
	const struct hf_parts *p = context;

	hf_sync_client_post(p->sync, notice);
}

static void on_health_changed(void *context)
{
	const struct hf_parts *p = context;

	/* Notices that were kept are loaded before there is a planner, whose first plan uses
	 * them. */
	if (p->planner)
		hf_planner_plan_soon(p->planner);
}

static uint32_t mark_probe(void *context, uint32_t number, const struct hf_config_pool *pool,
			   const struct hf_pool_member *member)
{
	const struct hf_parts *p = context;
	uint16_t id = hf_backends_id(p->backends, member->identity);

	return p->tunnel ? hf_probe_tunnel_mark(p->tunnel, number, id, &pool->check.vip) : 0;
}

static enum hf_checked_host locate_backend(void *context, const struct hf_pool_member *member)
{
	const struct hf_parts *p = context;
	const uint16_t id = hf_backends_id(p->backends, member->identity);
	const bool is_probed = hf_pools_vip_to_probe(p->forwarding->pools, id);

	if (!hf_forwarding_is_own(p->forwarding, id))
		return HF_HOST_OTHER;
	return is_probed && !hf_backends_record(p->backends, id)->host.returns ? HF_HOST_OWN_UNREADY
									       : HF_HOST_OWN;
}

static void take_kept(void *context, const struct hf_notice *notice)
{
	const struct hf_parts *p = context;

	hf_health_take(p->health, notice, 1, hf_now());
}

int hf_checks_open(struct hf_parts *p)
{
	const struct hf_checking_calls calls = { post_notice, on_health_changed, mark_probe,
						 locate_backend, p };
	int err = hf_checking_open(p->checking, p->loop, &calls);

	if (err)
		return err;
	p->health = p->checking->health;
	hf_notices_load(p->instance, take_kept, p);
	return 0;
}

void hf_checks_close(struct hf_parts *p)
{
	hf_checking_close(p->checking);
	p->health = NULL;
}

void hf_checks_set_tunnel(struct hf_parts *p)
{
	const struct hf_config *config = p->config;
	bool needed = false;

	for (uint32_t i = 0; i < config->pool_count; i++)
		needed |= config->pools[i].check.type &&
			  config->pools[i].check.through == HF_CONFIG_THROUGH_TUNNEL;
	if (needed && !p->tunnel)
		hf_probe_tunnel_open(&p->tunnel, p->instance, p->dataplane);
	if (needed)
		return;
	hf_probe_tunnel_close(p->tunnel);
	p->tunnel = NULL;
}

int hf_checks_start(struct hf_parts *p)
{
	hf_checking_start(p->checking);
	hf_checks_set_tunnel(p);
	return 0;
}

void hf_checks_stop(struct hf_parts *p)
{
	hf_checking_stop(p->checking);
	hf_probe_tunnel_close(p->tunnel);
	p->tunnel = NULL;
}
