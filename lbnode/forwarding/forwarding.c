// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes the data plane's (BPF program's) backend entries, next hops and MAC addresses. The inputs
 * are the plan (the pools' backends with their current states and weights), and the kernel's routes
 * and neighbours. A change of either ends in hf_forwarding_write().
 *
 * A backend's entry has its tunnel and the id of its next hop. `written_backend` has a copy of each
 * entry, so that it is rewritten only when it changes. Backend ids start at 1.
 */
#include "lbnode/forwarding/forwarding.h"

#include <net/if.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/forwarding/internal.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/homes/core/listed_drains.h"
#include "lbnode/network/core/network.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/kernel/netlink.h"
#include "lib/packet/own_backend.h"

#define LOOPBACK_IFINDEX 1

struct hf_forwarding *hf_forwarding_new(struct hf_dataplane *dataplane, struct hf_netlink *netlink,
					struct hf_backends *backends, struct hf_all_homes *homes)
{
	struct hf_forwarding *f = calloc(1, sizeof(*f));

	if (!f)
		return NULL;
	f->dataplane = f->nexthops.dataplane = dataplane;
	f->netlink = f->nexthops.netlink = netlink;
	f->backends = backends;
	f->nexthops.network = &f->network;
	f->pools = hf_pools_new(dataplane, backends, homes);
	if (!f->pools || hf_netlink_dump(netlink, &f->network)) {
		hf_forwarding_delete(f);
		return NULL;
	}
	f->pools->hints.send = hf_peers_send_hint;
	f->pools->hints.context = f;
	return f;
}

void hf_forwarding_set_interfaces(struct hf_forwarding *f, char *const *names, uint32_t count,
				  bool kernel_sends_all)
{
	f->kernel_sends_all = kernel_sends_all;
	f->interfaces = names;
	f->interface_count = count;
}

void hf_forwarding_delete(struct hf_forwarding *f)
{
	if (!f)
		return;
	hf_pools_delete(f->pools);
	sodium_memzero(&f->cluster, sizeof(f->cluster));
	sodium_memzero(&f->written_cluster, sizeof(f->written_cluster));
	hf_network_clear(&f->network);
	free(f->addresses);
	free(f->detours);
	free(f);
}

/* Returns the source prefix for tunnels: the configured one, or else the route's source address. */
static struct hf_prefix tunnel_source(const struct hf_forwarding *f, uint32_t family,
				      const struct hf_route *route)
{
	const struct hf_config_node *node = &f->plan->config->node;
	const struct hf_prefix *configured = family == 4 ? &node->source_ipv4 : &node->source_ipv6;

	if (configured->address.family)
		return *configured;
	return hf_prefix_of_host(&route->source);
}

/* Returns the ingress interface on which packets for a local address arrive. */
static uint32_t find_ingress_ifindex(const struct hf_forwarding *f, const struct hf_route *route)
{
	const uint32_t device = hf_network_base_device(&f->network, route->ifindex);

	for (uint32_t i = 0; i < f->interface_count; i++)
		if (f->ifindex[i] == device)
			return device;
	return f->ifindex[0];
}

/* Returns the map entry that the backend should have, and claims (marks as in use) the next hop
 * that it refers to. */
static struct hf_backend build_backend_entry(struct hf_forwarding *f, uint16_t id)
{
	const struct hf_backend_info *info = hf_backends_get(f->backends, id);
	struct hf_route route = f->route[id];
	struct hf_prefix source = tunnel_source(f, info->address.family, &route);
	bool has_route = route.ifindex && source.address.family == info->address.family;

	if (hf_forwarding_is_off_link(f, id))
		return hf_backend_entry(info, &source, HF_NO_NEXTHOP);
	/* The backend is this machine itself, the node's "own backend". */
	if (route.is_local) {
		f->own_backend_ifindex = find_ingress_ifindex(f, &route);
		if (route.ifindex == LOOPBACK_IFINDEX)
			route.ifindex = f->own_backend_ifindex;
	}
	/* A measured path MTU (0: none) can only lower the route's MTU. */
	if (f->path[id].mtu && (!route.mtu || f->path[id].mtu < route.mtu))
		route.mtu = f->path[id].mtu;
	return hf_backend_entry(
		info, &source, has_route ? hf_nexthops_claim(&f->nexthops, &route) : HF_NO_NEXTHOP);
}

static int write_entry(struct hf_forwarding *f, uint16_t id, const struct hf_backend *entry)
{
	int err = 0;

	if (memcmp(entry, &f->written_backend[id], sizeof(*entry)) != 0)
		err = hf_dataplane_set_backend(f->dataplane, id, entry);
	if (!err)
		f->written_backend[id] = *entry;
	return err;
}

/* Writes the backend's entry if it has changed, and logs when the backend loses or regains its
 * route. */
static int write_backend(struct hf_forwarding *f, uint16_t id)
{
	const struct hf_backend_info *info = hf_backends_get(f->backends, id);
	struct hf_backend entry = build_backend_entry(f, id), *written = &f->written_backend[id];
	char text[HF_ADDRESS_TEXT];

	entry.is_on_link =
		f->route[id].is_local || hf_route_is_on_link(&f->route[id], &info->address);
	if (memcmp(&entry, written, sizeof(entry)) == 0)
		return 0;
	hf_address_format(&info->address, text);
	/* An entry without an encapsulation has never been written. */
	if (!entry.nexthop && (written->nexthop || !written->encapsulation))
		hf_warning(
			"no route to backend %s%s: its packets are dropped; see `ip route get %s`",
			text, hf_is_direct(entry.encapsulation) ? " on this node's links" : "",
			text);
	else if (entry.nexthop && written->encapsulation && !written->nexthop)
		hf_notice("backend %s can be reached again", text);
	return write_entry(f, id, &entry);
}

/* Copies the backend's current state into its entry, if it has one. The tunnel and the next hop
 * stay. */
int hf_forwarding_update_backend(struct hf_forwarding *f, uint16_t id)
{
	struct hf_backend entry = f->written_backend[id];

	/* The entry has not been written yet. */
	if (entry.encapsulation == HF_ENCAP_NONE)
		return 0;
	hf_backend_entry_update(&entry, hf_backends_get(f->backends, id));
	return write_entry(f, id, &entry);
}

int hf_forwarding_lookup_route(struct hf_forwarding *f, const struct hf_address *to,
			       struct hf_route *route)
{
	int err = hf_netlink_route(f->netlink, to, route);

	if (err)
		hf_error("can't ask the kernel for routes: %s", strerror(-err));
	else
		hf_rerouting_avoid_failed(f, to, route);
	f->are_detours_stale = true;
	return err;
}

/* Queries the kernel for the routes to all other nodes (peers) and to the backends. Unless
 * `refresh_all` is set, backends whose route is known are skipped. */
static int query_routes(struct hf_forwarding *f, bool refresh_all)
{
	for (uint32_t id = 1; id < f->backends->id_end; id++) {
		const struct hf_backend_info *info = hf_backends_get(f->backends, id);
		int err;

		if (!hf_backend_exists(info) || (!refresh_all && f->has_queried_route[id]))
			continue;
		err = hf_forwarding_lookup_route(f, &info->address, &f->route[id]);
		if (err)
			return err;
		f->has_queried_route[id] = true;
	}
	f->is_missing_list_current = false;
	return hf_peers_query_routes(f);
}

static int for_each_backend(struct hf_forwarding *f,
			    int (*visit)(struct hf_forwarding *f, uint16_t id))
{
	int err = 0;

	for (uint32_t id = 1; id < f->backends->id_end && !err; id++)
		if (hf_backend_exists(hf_backends_get(f->backends, id)))
			err = visit(f, id);
	return err;
}

/* Marks the backend's next hop as in use, which is a side effect of building its entry. */
static int claim_nexthop(struct hf_forwarding *f, uint16_t id)
{
	build_backend_entry(f, id);
	return 0;
}

/* Writes the ingress interfaces' MAC addresses into the data plane, without duplicates. */
static void write_macs(struct hf_forwarding *f)
{
	uint64_t *macs = f->macs, link_macs[2];
	uint32_t count = 0;

	memset(f->macs, 0, sizeof(f->macs));
	for (uint32_t i = 0; i < f->interface_count; i++) {
		uint32_t ifindex = if_nametoindex(f->interfaces[i]);

		/* An interface that was renamed is not found, and keeps its last ifindex. */
		if (ifindex)
			f->ifindex[i] = ifindex;
		if (!hf_network_macs(&f->network, f->ifindex[i], link_macs))
			continue;
		/* The two addresses are the device's own, and that of its bridge. */
		for (int j = 0; j < 2; j++) {
			uint32_t at = 0;

			while (at < count && macs[at] != link_macs[j])
				at++;
			if (at == count && count < HF_MACS_MAX)
				macs[count++] = link_macs[j];
		}
	}
	hf_dataplane_set_macs(f->dataplane, macs);
}

/* Tells the data plane to which bond each port (member NIC) belongs. The entry of a NIC that has
 * left its bond can stay, since that NIC also loses the XDP program. */
static int write_bond_ports(struct hf_forwarding *f)
{
	uint32_t ports[HF_MAX_BOND_MEMBERS], count;
	int err = 0;

	for (uint32_t i = 0; i < f->interface_count; i++) {
		count = hf_network_bond_ports(&f->network, f->ifindex[i], ports,
					      HF_MAX_BOND_MEMBERS);
		for (uint32_t j = 0; j < count && !err; j++)
			err = hf_dataplane_add_bond_member(f->dataplane, ports[j], f->ifindex[i]);
	}
	return err;
}

/* Writes all entries that have changed. Next hops are written before the entries that refer to
 * them, and unused next hops are emptied last. So no packet finds an empty next hop. */
int hf_forwarding_write(struct hf_forwarding *f)
{
	int err;

	write_macs(f);
	f->own_backend_ifindex = 0;
	err = for_each_backend(f, claim_nexthop);
	/* The two links are the veth pair by which the node's own backend sends packets back to the
	 * data plane. */
	hf_dataplane_set_own_backend(f->dataplane, f->own_backend_ifindex,
				     hf_netlink_get_ifindex(HF_NODE_LINK),
				     hf_netlink_get_ifindex(HF_HOST_LINK));
	hf_peers_claim_nexthops(f);
	if (!err)
		err = write_bond_ports(f);
	if (!err)
		err = hf_nexthops_write(&f->nexthops, f->kernel_sends_all);
	if (!err)
		err = for_each_backend(f, write_backend);
	if (!err)
		err = hf_peers_write(f);
	return err ? err : hf_nexthops_release_unclaimed(&f->nexthops);
}

/* If the kernel's addresses can't be listed, the former list stays until the next call. */
static void update_host_facts(struct hf_forwarding *f)
{
	struct hf_host_facts *host = &f->pools->host;
	struct hf_interface_address *addresses;
	int count;

	host->is_local = hf_next_hop_is_local;
	host->gossip_address.family = f->cluster.own_family;
	memcpy(host->gossip_address.word, f->cluster.own_address, sizeof(f->cluster.own_address));
	if (f->are_addresses_current)
		return;
	count = hf_netlink_list_addresses(f->netlink, &f->network, &addresses);
	if (count < 0)
		return;
	free(f->addresses);
	host->addresses = f->addresses = addresses;
	host->address_count = count;
	f->are_addresses_current = true;
}

bool hf_forwarding_is_service_table_stale(struct hf_forwarding *f, struct hf_ms now)
{
	const struct hf_pools *p = f->pools;

	update_host_facts(f);
	return hf_service_drains_any_expired(&p->service_drains, now) ||
	       hf_closed_vips_digest(p->services, f->plan->config, &p->host) !=
		       p->closed_vips_digest;
}

static int apply_plan(struct hf_forwarding *f, const struct hf_plan *plan, struct hf_ms now)
{
	int err = hf_backends_apply(f->backends, plan, now);

	if (err) {
		hf_error(
			"no ids left for the backends, %d with those that drain; reload again when "
			"drains have ended",
			HF_MAX_BACKENDS - 1);
		return err;
	}
	f->plan = plan;
	update_host_facts(f);
	err = query_routes(f, false);
	if (!err)
		err = hf_forwarding_write(f);
	if (!err)
		err = hf_pools_apply(f->pools, plan, now);
	return err ? err : hf_member_states_write(f);
}

int hf_forwarding_apply(struct hf_forwarding *f, const struct hf_plan *plan,
			const struct hf_plan *old_plan, struct hf_ms now)
{
	HF_TIMED_STEP("applying pools and services");
	int err = apply_plan(f, plan, now);

	/* Roll back to the plan that was active. */
	if (err && old_plan) {
		f->plan = old_plan;
		apply_plan(f, old_plan, now);
	}
	return err;
}

int hf_forwarding_on_netlink(struct hf_forwarding *f, struct hf_netlink_changes *changes)
{
	int err = hf_netlink_read(f->netlink, &f->network, changes);

	if (err) {
		hf_error("can't read the kernel's network changes: %s", strerror(-err));
		return err;
	}
	if (changes->routes) {
		f->are_addresses_current = false;
		err = query_routes(f, true);
	}
	if (!err && (changes->routes || changes->links_or_neighbours))
		err = hf_forwarding_write(f);
	return err;
}

int hf_forwarding_reroute(struct hf_forwarding *f)
{
	return query_routes(f, true) ?: hf_forwarding_write(f);
}

struct hf_backend hf_forwarding_entry_for_path(const struct hf_forwarding *f, uint16_t id,
					       const struct hf_route *path)
{
	const struct hf_backend_info *info = hf_backends_get(f->backends, id);
	const struct hf_prefix source = tunnel_source(f, info->address.family, path);

	return hf_backend_entry(info, &source, HF_NO_NEXTHOP);
}

/* Returns whether the ICMP "packet too big" error quotes this node's tunnel to the backend. The
 * quoted source may be any address of the tunnel's source prefix. */
static bool is_report_for_backend(const struct hf_forwarding *f, uint16_t id,
				  const struct hf_path_mtu_report *report)
{
	const struct hf_backend_info *info = hf_backends_get(f->backends, id);
	uint16_t port = info->encapsulation == HF_CONFIG_GUE ? info->gue_port : 0;
	struct hf_prefix source;

	if (!hf_backend_exists(info) || port != report->gue_port ||
	    !hf_address_equal(&info->address, &report->destination))
		return false;
	source = tunnel_source(f, info->address.family, &f->route[id]);
	return hf_prefix_contains(&source, &report->source);
}

/* Returns whether an ICMP error claims a smaller MTU than the one in use. Anyone can forge such an
 * error, so the caller only measures the path. */
bool hf_forwarding_should_probe_mtu(const struct hf_forwarding *f,
				    const struct hf_path_mtu_report *report, uint16_t id)
{
	return id != HF_NO_BACKEND && is_report_for_backend(f, id, report) &&
	       report->mtu < hf_forwarding_mtu(f, id);
}

/* Stores a measured path MTU until it expires. An `mtu` of 0 means that the next hop's MTU
 * applies. */
void hf_forwarding_set_path_mtu(struct hf_forwarding *f, uint16_t id, uint16_t mtu,
				bool is_from_icmp, struct hf_ms now)
{
	char text[HF_ADDRESS_TEXT];

	f->path[id].until.ms = now.ms + HF_PATH_MTU_MS;
	if (mtu == f->path[id].mtu)
		return;
	f->path[id].mtu = mtu;
	f->needs_write = true;
	hf_address_format(&hf_backends_get(f->backends, id)->address, text);
	if (mtu && is_from_icmp)
		hf_notice("a router reports that the path to backend %s carries packets of %u "
			  "bytes at most",
			  text, mtu);
	else if (mtu)
		hf_warning(
			"the path to backend %s carries packets of %u bytes at most: larger ones "
			"get lost, and no router says so",
			text, mtu);
	else
		hf_notice("the path to backend %s carries all packets again", text);
}

int hf_forwarding_on_attached(struct hf_forwarding *f)
{
	f->needs_write |= hf_nexthops_check_devices(&f->nexthops);
	return hf_forwarding_flush(f);
}

/* Does deferred work: one step of removing deleted backends from the Maglev tables, and any pending
 * write of the maps. */
int hf_forwarding_flush(struct hf_forwarding *f)
{
	hf_pools_purge_step(f->pools);
	if (!f->needs_write)
		return 0;
	f->needs_write = false;
	return hf_forwarding_write(f);
}

/* Returns the configured addresses of this node that the kernel does not treat as local. The result
 * is cached until routes change. */
const struct hf_missing_address *hf_forwarding_missing_addresses(struct hf_forwarding *f,
								 uint32_t *count)
{
	if (!f->is_missing_list_current)
		f->missing_address_count =
			hf_own_addresses_find_missing(f->plan->config, f->missing_addresses);
	f->is_missing_list_current = true;
	*count = f->missing_address_count;
	return f->missing_addresses;
}

static void remove_drained_backend(void *context, uint16_t id)
{
	struct hf_forwarding *f = context;
	const struct hf_backend none = { 0 };
	char text[HF_ADDRESS_TEXT];

	hf_info("backend %s has drained and was removed",
		hf_address_format(&hf_backends_get(f->backends, id)->address, text));
	f->written_backend[id] = none;
	f->path[id].mtu = 0;
	f->has_queried_route[id] = false;
	hf_pools_purge_backend(f->pools, id);
	hf_dataplane_set_backend(f->dataplane, id, &none);
}

/* Expires drains, path MTUs and flags after each scan (sweep) of the flow table. pin_counts[id] is
 * the number of flow table entries that the scan found for a backend. */
void hf_forwarding_on_sweep_done(struct hf_forwarding *f, const uint32_t *pin_counts,
				 struct hf_ms sweep_start, struct hf_ms now)
{
	while (hf_pools_purge_step(f->pools))
		; /* finish now: the next call frees ids that tables may still refer to */
	if (!f->plan->config->timeouts.drain_limit_ms)
		hf_listed_drains_prolong(&f->pools->homes->agents, f->backends,
					 &f->pools->memberships, &f->pools->service_drains, now);
	hf_backends_on_sweep_done(f->backends, pin_counts, sweep_start, now, remove_drained_backend,
				  f);
	for (uint32_t id = 1; id < f->backends->id_end; id++) {
		if (!f->path[id].mtu || now.ms < f->path[id].until.ms)
			continue;
		f->path[id].mtu = 0;
		f->needs_write = true;
	}
	f->needs_write |= hf_nexthops_check_devices(&f->nexthops);
	hf_pools_expire_change_flags(f->pools, now);
	if (hf_memberships_end_drains(&f->pools->memberships, now))
		hf_member_states_write(f);
}
