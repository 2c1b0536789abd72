// SPDX-License-Identifier: BSD-2-Clause
/*
 * Warm start: populates a new data plane before it replaces that of the previous lbnode process, so
 * that a restart keeps existing connections. The three public functions are called in the order in
 * which they appear.
 *
 * If the previous data plane is still loaded and compatible, its flow table and backend ids are
 * reused, and `took_over` is set. Otherwise, as after a reboot, the earlier Maglev tables are
 * rebuilt from the configurations that lbnode has saved on disk.
 */
#include "lbnode/warm_start.h"

#include <errno.h>
#include <poll.h>
#include <sodium.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/plan/core/tables.h"
#include "lbnode/plan/planner.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/cluster/keys.h"
#include "lib/config/config.h"

#define NEIGHBOURS_WAIT_MS 1000 /* the retransmission timer of ARP and ND */

/* Called for each backend of the previous data plane. The backend keeps its id, since the flow
 * table refers to it. */
static void adopt_backend(void *context, uint16_t id, const struct hf_backend *entry)
{
	const struct hf_warm_start_deps *deps = context;

	hf_backends_adopt(deps->backends, id, entry, hf_now(),
			  HF_MS(deps->lbnode->config->timeouts.drain_ms));
}

int hf_warm_start_load_dataplane(const struct hf_warm_start_deps *deps,
				 struct hf_dataplane **dataplane)
{
	const struct hf_lbnode *lbnode = deps->lbnode;
	struct hf_dataplane_settings settings = {
		.instance = lbnode->instance,
		.buckets = hf_flow_buckets(lbnode->config->flows),
		.is_in_tc = deps->interfaces->wanted_mode == HF_CONFIG_XDP_TC,
	};
	int err;

	for (uint32_t i = 0; i < lbnode->config->pool_count; i++)
		settings.backends += lbnode->config->pools[i].backend_count;
	hf_key_derive(&lbnode->keys->flow, HF_KEY_FLOW, settings.flow_key,
		      sizeof(settings.flow_key));
	randombytes_buf(settings.limit_key, sizeof(settings.limit_key));
	hf_key_derive(&lbnode->keys->flow, HF_KEY_MARK, settings.secret, sizeof(settings.secret));
	err = hf_dataplane_open(dataplane, &settings, adopt_backend, (void *)deps);
	/* Set the time of day now: the data plane needs it for its TCP cookies from the first
	 * packet on. */
	if (!err)
		hf_dataplane_update_time(*dataplane);
	return err;
}

int hf_warm_start_init_forwarding(const struct hf_warm_start_deps *deps,
				  struct hf_dataplane *dataplane, struct hf_forwarding **forwarding)
{
	const struct hf_lbnode *lbnode = deps->lbnode;
	struct hf_forwarding *f =
		hf_forwarding_new(dataplane, deps->netlink, deps->backends, deps->homes);

	*forwarding = f;
	if (!f) {
		hf_error("can't learn the kernel's links and neighbours; start again");
		return -EIO;
	}
	hf_forwarding_set_interfaces(f, deps->interfaces->names, deps->interfaces->count,
				     hf_interfaces_uses_kernel_tx(deps->interfaces));
	hf_forwarding_set_keys(f, lbnode->keys);
	/* The previous lbnode's tables of peers and pools refer to its backend ids and its flow
	 * hash. So they can be reused only if its data plane was taken over. */
	if (dataplane->took_over) {
		hf_peers_take_over(f, lbnode->instance);
		hf_pools_take_over(hf_forwarding_pools(f), lbnode->instance, lbnode->config,
				   hf_now());
	}
	return 0;
}

static int wait_for_neighbours(const struct hf_netlink *netlink, struct hf_forwarding *forwarding)
{
	struct pollfd fd = { .fd = hf_netlink_fd(netlink), .events = POLLIN };
	int64_t deadline = hf_now().ms + NEIGHBOURS_WAIT_MS, left_ms;
	struct hf_netlink_changes changes;
	int err = 0;

	while (!err && hf_forwarding_count_unresolved(forwarding) &&
	       (left_ms = deadline - hf_now().ms) > 0)
		if (poll(&fd, 1, (int)left_ms) > 0)
			err = hf_forwarding_on_netlink(forwarding, &changes);
	return err;
}

int hf_warm_start_apply_plan(const struct hf_warm_start_deps *deps,
			     const struct hf_dataplane *dataplane, struct hf_forwarding *forwarding,
			     struct hf_planner *planner)
{
	const struct hf_lbnode *lbnode = deps->lbnode;
	const bool must_replay = !dataplane->took_over;
	struct hf_saved_configs saved = { NULL, NULL };
	int err;

	if (must_replay)
		saved.previous = hf_saved_config_load_previous(
			lbnode->instance, HF_MS(lbnode->config->timeouts.drain_ms));
	saved.last = hf_saved_config_load(lbnode->instance);
	err = hf_planner_configure_first(planner, lbnode->config, &saved, must_replay);
	hf_config_free(saved.previous);
	hf_config_free(saved.last);
	return err ? err : wait_for_neighbours(deps->netlink, forwarding);
}
