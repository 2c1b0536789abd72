// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/probe_path.h"

#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lib/hairpin/types.h"

/* Returns the address that a tunnelled probe's socket connects to. The packets are redirected into
 * the tunnel and never reach that address, but it needs a route. It is the backend's own address if
 * `backend` is set and has the VIP's family. Otherwise it is a reserved address that no host has
 * (RFC 7600, RFC 6666). */
static struct hf_address select_connect_address(const struct hf_address *backend,
						const struct hf_address *vip)
{
	struct hf_address unassigned = { .family = vip->family };

	if (backend && backend->family == vip->family)
		return *backend;
	hf_address_parse(vip->family == 4 ? "192.0.0.8" : "100::1", &unassigned);
	return unassigned;
}

/* Whether the backend's lbhost works, or is not needed because it has no TCP service. */
static bool is_lbhost_ready(const struct hf_forwarding *f, uint16_t id)
{
	return !hf_pools_vip_to_probe(hf_forwarding_pools(f), id) ||
	       hf_forwarding_gets_returns(f, id);
}

/* This machine can't send packets through a tunnel to itself, so a tunnelled check of it goes
 * straight to the VIP. While its lbhost is not ready, it goes to an address that no host has. */
bool hf_probe_paths_find(const struct hf_probe_paths *paths, uint32_t probe_id,
			 const struct hf_health_target *t, struct hf_probe_target *to)
{
	static const struct hf_config_check tcp_check = { .type = HF_CONFIG_CHECK_TCP };
	const struct hf_config_check *check = &t->pool->check;
	const uint16_t id = hf_forwarding_backend_id(paths->forwarding, t->member->identity);
	const bool is_own = hf_forwarding_is_own_backend(paths->forwarding, id);

	*to = (struct hf_probe_target){
		.check = check,
		.pool = t->pool->name,
		.backend = t->member->name,
		.address = t->member->address,
		.port = check->port,
	};
	/* Only the target's own machine can run its check. From here, just test that the machine is
	 * up. */
	if (hf_health_probes_host_only(t)) {
		to->check = &tcp_check;
		to->port = check->node_port;
		return true;
	}
	if (check->through == HF_CONFIG_THROUGH_TUNNEL) {
		to->vip = &check->vip;
		to->address = check->vip;
	}
	if (!to->vip || (is_own && is_lbhost_ready(paths->forwarding, id))) {
		if (t->member->port && !check->has_own_port)
			to->port = t->member->port;
		to->mark = to->vip ? HF_OWN_PROBE_MARK : 0;
		return true;
	}
	to->address = select_connect_address(is_own ? NULL : &t->member->address, &check->vip);
	if (paths->tunnel)
		to->mark = hf_probe_tunnel_set_target(paths->tunnel, probe_id, id, &check->vip);
	return to->mark;
}

void hf_probe_paths_update_tunnel(struct hf_probe_paths *paths)
{
	const struct hf_config *config = paths->lbnode->config;
	bool needed = paths->tunnel_users;

	for (uint32_t i = 0; i < config->pool_count; i++)
		needed |= config->pools[i].check.type &&
			  config->pools[i].check.through == HF_CONFIG_THROUGH_TUNNEL;
	if (!needed) {
		hf_probe_tunnel_close(paths->tunnel);
		paths->tunnel = NULL;
	} else if (!paths->tunnel) {
		hf_probe_tunnel_open(&paths->tunnel, paths->lbnode->instance, paths->dataplane);
	}
}

void hf_probe_paths_acquire_tunnel(struct hf_probe_paths *paths)
{
	paths->tunnel_users++;
	hf_probe_paths_update_tunnel(paths);
}

void hf_probe_paths_release_tunnel(struct hf_probe_paths *paths)
{
	paths->tunnel_users--;
	hf_probe_paths_update_tunnel(paths);
}
