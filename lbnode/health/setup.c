// SPDX-License-Identifier: BSD-2-Clause
/*
 * Connects health checking to the rest of lbnode. It gives the check runner its callbacks into the
 * forwarding state.
 *
 * A probe is a single health check. It can go through the backend's tunnel, as clients' packets do.
 * BPF programs then redirect it by its socket mark; this file attaches them while they are needed.
 * lbhost is the agent on a backend. It shows that it works by **returning** the node's test
 * packets, which are separate from health checks.
 */
#include "lbnode/health/setup.h"

#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/core/agents.h"
#include "lbnode/lbnode.h"
#include "lib/base/time.h"

static void on_health_changed(void *context)
{
	const struct hf_health_setup *setup = context;

	setup->deps.on_change(setup->deps.context);
}

/* Returns the socket mark that sends the probe into the backend's tunnel, or 0 if there is none. */
static uint32_t get_tunnel_mark(void *context, uint32_t probe_id, const struct hf_config_pool *pool,
				const struct hf_pool_member *member)
{
	const struct hf_health_setup *setup = context;
	uint16_t id = hf_forwarding_backend_id(setup->forwarding, member->identity);

	return setup->tunnel
		       ? hf_probe_tunnel_set_target(setup->tunnel, probe_id, id, &pool->check.vip)
		       : 0;
}

/* Returns whether the backend is this machine and, if so, whether its lbhost is ready. */
static enum hf_checked_host locate_backend(void *context, const struct hf_pool_member *member)
{
	const struct hf_health_setup *setup = context;
	const uint16_t id = hf_forwarding_backend_id(setup->forwarding, member->identity);
	/* lbhost gets test packets only if the backend has a TCP service. */
	const bool expects_returns =
		hf_pools_vip_to_probe(hf_forwarding_pools(setup->forwarding), id);

	if (!hf_forwarding_is_own_backend(setup->forwarding, id))
		return HF_HOST_OTHER;
	return expects_returns && !hf_forwarding_gets_returns(setup->forwarding, id)
		       ? HF_HOST_OWN_UNREADY
		       : HF_HOST_OWN;
}

static enum hf_lbhost_state get_lbhost_state(void *context, const struct hf_pool_member *member)
{
	const struct hf_health_setup *setup = context;
	const struct hf_agents *hosts = setup->deps.agents;
	const uint16_t id = hf_forwarding_backend_id(setup->forwarding, member->identity);

	/* The level is 0 unless lbhost returns packets. */
	if (hosts->by_backend[id].return_support)
		return hosts->by_backend[id].is_kube_proxy_down ? HF_LBHOST_PROXY_UNHEALTHY
								: HF_LBHOST_ANSWERS;
	/* ID 0 is a backend that the data plane does not have yet. A new one has had no time to
	 * answer. */
	return !id || hf_agents_is_undetermined(hosts, id, hf_now()) ? HF_LBHOST_UNKNOWN
								     : HF_LBHOST_SILENT;
}

static struct hf_certificate find_certificate(void *context, const struct hf_config_pool *pool)
{
	const struct hf_health_setup *setup = context;

	return setup->deps.find_certificate(setup->deps.context, pool);
}

int hf_health_setup_init(struct hf_health_setup *setup, const struct hf_health_setup_deps *deps)
{
	const struct hf_check_runner_callbacks callbacks = {
		.on_change = on_health_changed,
		.get_tunnel_mark = get_tunnel_mark,
		.locate_backend = locate_backend,
		.get_lbhost_state = get_lbhost_state,
		.find_certificate = find_certificate,
		.context = setup,
	};

	setup->deps = *deps;
	return hf_check_runner_init(&setup->runner, deps->lbnode->loop, deps->shared, &callbacks);
}

void hf_health_setup_free(struct hf_health_setup *setup)
{
	hf_check_runner_free(&setup->runner);
}

/* Attaches or detaches the tunnel's BPF programs. They run for each packet, so they stay attached
 * only while a check or another user needs them. */
void hf_health_setup_update_tunnel(struct hf_health_setup *setup)
{
	const struct hf_config *config = setup->deps.lbnode->config;
	bool needed = setup->tunnel_users;

	for (uint32_t i = 0; i < config->pool_count; i++)
		needed |= config->pools[i].check.type &&
			  config->pools[i].check.through == HF_CONFIG_THROUGH_TUNNEL;
	if (!needed) {
		hf_probe_tunnel_close(setup->tunnel);
		setup->tunnel = NULL;
	} else if (!setup->tunnel) {
		hf_probe_tunnel_open(&setup->tunnel, setup->deps.lbnode->instance,
				     setup->dataplane);
	}
}

void hf_health_setup_acquire_tunnel(struct hf_health_setup *setup)
{
	setup->tunnel_users++;
	hf_health_setup_update_tunnel(setup);
}

void hf_health_setup_release_tunnel(struct hf_health_setup *setup)
{
	setup->tunnel_users--;
	hf_health_setup_update_tunnel(setup);
}

/* Marks the checked backends that run on this machine, since their answers don't show that the
 * network works. `own_backend_ifindex` is 0 unless this machine is a backend. */
void hf_health_setup_mark_own_backends(struct hf_check_runner *runner,
				       const struct hf_forwarding *f)
{
	struct hf_health *health = runner->health;

	for (uint32_t i = 0; i < hf_health_target_count(health); i++) {
		const uint64_t identity = hf_health_target(health, i)->member->identity;
		const bool is_own_host =
			hf_forwarding_has_own_backend(f) &&
			hf_forwarding_is_own_backend(f, hf_forwarding_backend_id(f, identity));

		hf_health_set_own_host(health, i, is_own_host, hf_now());
	}
	hf_check_runner_reschedule(runner);
}

void hf_health_setup_on_client_traffic(struct hf_health_setup *setup)
{
	hf_health_on_client_traffic(setup->runner.health,
				    hf_forwarding_has_own_backend(setup->forwarding), hf_now());
	hf_check_runner_reschedule(&setup->runner);
}

void hf_health_setup_start(struct hf_health_setup *setup, const struct hf_forwarding *forwarding,
			   struct hf_dataplane *dataplane)
{
	setup->dataplane = dataplane;
	setup->forwarding = forwarding;
	hf_check_runner_start(&setup->runner);
	hf_health_setup_update_tunnel(setup);
}

void hf_health_setup_stop(struct hf_health_setup *setup)
{
	hf_check_runner_stop(&setup->runner);
	hf_probe_tunnel_close(setup->tunnel);
	setup->tunnel = NULL;
}
