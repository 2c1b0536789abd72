// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/steps.h"

#include <errno.h>
#include <poll.h>
#include <sodium.h>

#include "lbnode/agent/interfaces.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/planner.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/keep/history.h"
#include "lbnode/plan/plan.h"
#include "lbnode/plan/tables.h"
#include "lib/config/config.h"
#include "lib/keys.h"
#include "lib/log.h"
#include "lib/time.h"

#define NEIGHBOURS_WAIT_MS 1000 /* ARP's and ND's own retransmission timer */

static void adopt_backend(void *context, uint16_t id, const struct hf_backend *entry)
{
	const struct hf_parts *p = context;

	hf_backends_adopt(p->backends, id, entry, hf_now(), HF_MS(p->config->timeouts.drain_ms));
}

int hf_filling_load(struct hf_parts *p)
{
	struct hf_dataplane_settings settings = {
		.instance = p->instance,
		.buckets = hf_flow_buckets(p->config->flows),
		.is_in_tc = p->interfaces->wanted == HF_CONFIG_XDP_TC,
		.closes_other_ports = p->config->is_for_kubernetes,
	};
	int err;

	for (uint32_t i = 0; i < p->config->pool_count; i++)
		settings.backends += p->config->pools[i].backend_count;
	hf_key_derive(&p->keys->flow, HF_KEY_FLOW, settings.flow_key, sizeof(settings.flow_key));
	randombytes_buf(settings.limit_key, sizeof(settings.limit_key));
	hf_key_derive(&p->keys->flow, HF_KEY_MARK, settings.secret, sizeof(settings.secret));
	err = hf_dataplane_open(&p->dataplane, &settings, adopt_backend, p);
	/* Cookies need the time of day from the first packet on. */
	if (!err)
		hf_dataplane_tell_time(p->dataplane);
	return err;
}

void hf_filling_unload(struct hf_parts *p)
{
	hf_dataplane_close(p->dataplane);
	p->dataplane = NULL;
}

int hf_filling_learn(struct hf_parts *p)
{
	p->forwarding = hf_forwarding_new(p->dataplane, p->netlink, p->backends);
	if (!p->forwarding) {
		hf_error("can't learn the kernel's links and neighbours; start again");
		return -EIO;
	}
	hf_forwarding_set_interfaces(p->forwarding, p->interfaces->names, p->interfaces->count,
				     hf_interfaces_send_by_kernel(p->interfaces));
	hf_forwarding_set_keys(p->forwarding, p->keys);
	/* Only then do backends' ids, digests' slots and the maps' values mean the same. */
	if (p->dataplane->took_over) {
		hf_peers_take_over(p->forwarding, p->instance);
		hf_pools_take_over(p->forwarding->pools, p->instance, p->config, hf_now());
	}
	return 0;
}

void hf_filling_forget(struct hf_parts *p)
{
	hf_forwarding_delete(p->forwarding);
	p->forwarding = NULL;
}

static int wait_for_neighbours(const struct hf_netlink *netlink, struct hf_forwarding *forwarding)
{
	struct pollfd fd = { .fd = hf_netlink_fd(netlink), .events = POLLIN };
	int64_t deadline = hf_now().ms + NEIGHBOURS_WAIT_MS, left;
	struct hf_netlink_news news;
	int err = 0;

	while (!err && hf_nexthops_unresolved(&forwarding->nexthops) &&
	       (left = deadline - hf_now().ms) > 0)
		if (poll(&fd, 1, (int)left) > 0)
			err = hf_forwarding_follow(forwarding, &news);
	return err;
}

int hf_filling_plan(struct hf_parts *p)
{
	const struct hf_config *former[2] = { NULL, NULL }; /* the older one first */
	struct hf_plan *plan[2] = { NULL, NULL };
	int err;

	if (!p->dataplane->took_over) {
		former[0] =
			hf_history_load_before(p->instance, HF_MS(p->config->timeouts.drain_ms));
		former[1] = hf_history_load(p->instance);
	}
	/* Nothing is attached yet: this only gives the slots of the next tables their previous
	 * backends. */
	for (int i = 0; i < 2; i++) {
		if (former[i])
			plan[i] = hf_plan_of_config(former[i], NULL, hf_now());
		if (plan[i])
			hf_forwarding_apply(p->forwarding, plan[i], NULL, hf_now());
	}
	err = hf_planner_configure(p->planner, p->config);
	for (int i = 0; i < 2; i++) {
		hf_plan_delete(plan[i]);
		hf_config_free(former[i]);
	}
	return err ? err : wait_for_neighbours(p->netlink, p->forwarding);
}
