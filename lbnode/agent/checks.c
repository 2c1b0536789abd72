// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/steps.h"

#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/agent/readiness.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/checking.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/plan/backends.h"
#include "lbnode/plan/plan.h"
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

static enum hf_lbhost_state find_lbhost(void *context, const struct hf_pool_member *member)
{
	const struct hf_parts *p = context;
	const struct hf_hosts *hosts = &p->forwarding->pools->settled.hosts;
	const uint16_t id = hf_backends_id(p->backends, member->identity);

	if (hosts->host[id].returns)
		return hosts->host[id].lacks_proxy ? HF_LBHOST_LACKS_PROXY : HF_LBHOST_ANSWERS;
	return !id || hf_hosts_is_new(hosts, id, hf_now()) ? HF_LBHOST_UNKNOWN : HF_LBHOST_SILENT;
}

static struct hf_certificate find_certificate(void *context, const struct hf_config_pool *pool)
{
	const struct hf_parts *p = context;

	return hf_planner_keys(p->planner, pool)->certificate;
}

static void take_kept(void *context, const struct hf_notice *notice)
{
	const struct hf_parts *p = context;

	hf_health_restore(p->health, notice, p->config, hf_now());
}

int hf_checks_open(struct hf_parts *p)
{
	const struct hf_checking_calls calls = {
		post_notice, on_health_changed, mark_probe, locate_backend,
		find_lbhost, find_certificate,	p
	};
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

void hf_checks_find_own(const struct hf_parts *p)
{
	for (uint32_t i = 0; i < hf_health_target_count(p->health); i++) {
		const uint64_t identity = hf_health_target(p->health, i)->member->identity;

		hf_health_set_own(
			p->health, i,
			p->forwarding->backend_interface &&
				hf_forwarding_is_own(p->forwarding,
						     hf_backends_id(p->backends, identity)),
			hf_now());
	}
	hf_checking_settle(p->checking);
}

void hf_checks_hear_clients(const struct hf_parts *p)
{
	if (!hf_readiness_has_forwarded(p->readiness))
		return;
	hf_health_hear_clients(p->health, p->forwarding->backend_interface, hf_now());
	hf_checking_settle(p->checking);
}

void hf_checks_keep_successors(const struct hf_parts *p)
{
	const struct hf_plan *plan = hf_planner_plan(p->planner);

	/* A node that has just started may not know the cluster's verdicts yet. */
	if (!p->readiness->synced)
		return;
	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++)
		if (pool->config->has_one_active)
			hf_health_keep_active(p->health, pool->config, pool->backends,
					      pool->backend_count,
					      hf_readiness_has_had_clients(p->readiness), hf_now());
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
