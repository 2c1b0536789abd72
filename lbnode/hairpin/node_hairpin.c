// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/hairpin/node_hairpin.h"

#include <stdlib.h>
#include <string.h>

#include "hairpin.skel.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/hairpin/core/host_roles.h"
#include "lbnode/hairpin/role_sender.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/planner.h"
#include "lib/base/array.h"
#include "lib/base/log.h"
#include "lib/bpf/features.h"
#include "lib/hairpin/hairpin.h"
#include "lib/kernel/netlink.h"
#include "lib/packet/own_backend.h"

struct hf_node_hairpin {
	struct hf_node_hairpin_deps deps;
	struct hairpin_bpf *bpf;
	struct hf_hairpin *hairpin;
	struct hf_role_sender *sender;
	uint64_t generation; /* of the plan that the roles are from; 0: they must be found again */
	uint64_t digest;     /* of these roles */
	bool is_link_checked;
};

int hf_node_hairpin_open(struct hf_node_hairpin **hairpin, const struct hf_node_hairpin_deps *deps)
{
	struct hf_node_hairpin *h = *hairpin = calloc(1, sizeof(*h));
	int err;

	if (!h || !(h->bpf = hairpin_bpf__open()))
		return -ENOMEM;
	h->deps = *deps;
	if (deps->lbnode->config->is_for_kubernetes)
		return 0;
	hf_hairpin_reuse_maps(deps->lbnode->instance, h->bpf->obj);
	if (!hf_kernel_has_feature("cgroups")) {
		bpf_program__set_autoload(h->bpf->progs.holdfast_bind4, false);
		bpf_program__set_autoload(h->bpf->progs.holdfast_bind6, false);
	}
	err = hairpin_bpf__load(h->bpf);
	if (err) {
		hf_error("the kernel refuses the programs for this node's own connections: %s; "
			 "--debug shows the reasons",
			 strerror(-err));
		return err;
	}
	h->hairpin = hf_hairpin_new(deps->lbnode->instance, h->bpf->obj, HF_TC_HANDLE_NODE_HAIRPIN);
	h->sender = hf_role_sender_new(deps->planner, deps->backends, deps->home_updater);
	return h->hairpin && h->sender ? 0 : -ENOMEM;
}

void hf_node_hairpin_stop(struct hf_node_hairpin *h)
{
	hf_role_sender_stop(h->sender);
}

void hf_node_hairpin_delete(struct hf_node_hairpin *h)
{
	if (!h)
		return;
	hf_role_sender_delete(h->sender);
	hf_hairpin_delete(h->hairpin);
	hairpin_bpf__destroy(h->bpf);
	free(h);
}

/* Collects the members that are this machine. Returns their number. */
static uint32_t find_own_members(const struct hf_node_hairpin *h, const struct hf_plan *plan,
				 struct hf_host_member **members)
{
	uint32_t count = 0;

	if (!hf_forwarding_has_own_backend(h->deps.forwarding))
		return 0;
	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		for (uint32_t i = 0; i < plan->pools[p].backend_count; i++) {
			const struct hf_backend_status *b = &plan->pools[p].backends[i];
			const uint16_t id = hf_backends_id(h->deps.backends, b->member.identity);

			if (hf_forwarding_is_own_backend(h->deps.forwarding, id) &&
			    HF_ARRAY_RESERVE(*members, count + 1))
				(*members)[count++] = (struct hf_host_member){
					.backend = id, .pool = p, .role = hf_role_of_backend(b)
				};
		}
	return count;
}

static void update_own_roles(struct hf_node_hairpin *h)
{
	const struct hf_plan *plan = hf_planner_plan(h->deps.planner);
	struct hf_host_member *members = NULL;
	const uint32_t count = find_own_members(h, plan, &members);
	const struct hf_host_members host = { members, count };
	const uint64_t digest = hf_host_roles_digest(plan, host);
	/* A node always reaches its own data plane. */
	struct hf_service_roles *roles =
		digest == h->digest ? NULL : hf_host_roles_new(plan, host, HF_HAIRPIN_FOREVER);

	h->generation = hf_planner_generation(h->deps.planner);
	if (roles) {
		h->digest = digest;
		hf_hairpin_set_roles(h->hairpin, roles);
	}
	free(members);
}

/* The node's own packets reach its data plane through the veth pair. */
static void ensure_node_link(struct hf_node_hairpin *h)
{
	const bool was_missing = !hf_netlink_get_ifindex(HF_HOST_LINK);

	h->is_link_checked = true;
	if (hf_node_link_ensure())
		return;
	hf_node_link_accept_xdp_tx();
	hf_interfaces_add_node_link(h->deps.interfaces);
	hf_interfaces_reattach(h->deps.interfaces);
	if (was_missing)
		hf_hairpin_on_network_change(h->hairpin);
}

void hf_node_hairpin_tick(struct hf_node_hairpin *h)
{
	const struct hf_interfaces *interfaces = h->deps.interfaces;
	const struct hf_nic_names nics = { (const char *const *)interfaces->names,
					   interfaces->nic_count };

	if (!h->hairpin || hf_readiness_is_shadow_mode(h->deps.readiness))
		return;
	if (h->generation != hf_planner_generation(h->deps.planner))
		update_own_roles(h);
	if (hf_hairpin_tick(h->hairpin, nics) && !h->is_link_checked)
		ensure_node_link(h);
	if (h->deps.readiness->is_synced)
		hf_role_sender_tick(h->sender);
}

void hf_node_hairpin_on_route_change(struct hf_node_hairpin *h)
{
	if (!h->hairpin)
		return;
	h->generation = 0; /* a backend's address may have become this machine's */
	h->is_link_checked = false;
	hf_hairpin_on_network_change(h->hairpin);
}
