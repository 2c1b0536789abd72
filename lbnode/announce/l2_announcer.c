// SPDX-License-Identifier: BSD-2-Clause
/*
 * Does the I/O for the election (core/l2_election.h) that decides which node holds each VIP and
 * virtual next hop on an L2 segment. To hold an address is to answer ARP and neighbour discovery
 * for it, as a VRRP master does. A virtual next hop is a gateway address in routers' static routes.
 *
 * This file finds each address's interface, and adds held addresses to it with a limited lifetime,
 * so that they expire if lbnode hangs. It passes frames between the packet socket and the election,
 * and adds what gossip knows about their senders. run_election() runs after each event.
 */
#include "lbnode/announce/l2_announcer.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/announce/rx_probes.h"
#include "lbnode/cluster/core/presence.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/direct_monitor.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/kernel/own_addresses.h"
#include "lib/kernel/repairs.h"
#include "lib/kernel/subnet.h"
#include "lib/nic/other_nics.h"

static const struct hf_config *get_config(const struct hf_l2_announcer *l2)
{
	return l2->deps.lbnode->config;
}

/* Returns whether lbnode itself answers ARP and neighbour discovery for the address. Otherwise
 * lbnode adds the address to the interface, and the kernel answers. */
static bool is_answered_by_lbnode(const struct hf_l2_announcer *l2, const struct hf_l2_addr *addr)
{
	return addr->is_vip && get_config(l2)->is_for_kubernetes;
}

/* Returns the MAC address with which lbnode answers a request for `address`, or NULL if it does not
 * answer. */
static const uint8_t *get_reply_mac(void *context, uint32_t ifindex,
				    const struct hf_address *address)
{
	struct hf_l2_announcer *l2 = context;
	const struct hf_l2_addr *addr = hf_l2_election_find(&l2->election, address);
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(l2->deps.forwarding), ifindex);

	return link && addr && addr->is_held && addr->ifindex == ifindex &&
			       is_answered_by_lbnode(l2, addr)
		       ? link->mac
		       : NULL;
}

/* Makes this host answer for the address during the next `lifetime`; 0 releases the address.
 * Returns 0 or a negative errno. */
static int hold_address(void *context, const struct hf_l2_addr *addr, struct hf_ms lifetime)
{
	const struct hf_l2_announcer *l2 = context;
	int err;

	if (is_answered_by_lbnode(l2, addr))
		return hf_l2_socket_set_subscription(&l2->socket, addr->ifindex, &addr->address,
						     lifetime.ms);
	err = hf_netlink_set_address_lifetime(l2->deps.netlink, addr->ifindex, &addr->address,
					      (uint32_t)((lifetime.ms + 999) / 1000));
	if (!err && lifetime.ms && addr->is_vip && !addr->is_held)
		hf_local_address_reroute(&addr->address);
	return err;
}

/* Stops answering for the address. Errors are ignored, because the kernel may have removed the
 * address already. */
static void release_address(void *context, const struct hf_l2_addr *addr)
{
	hold_address(context, addr, HF_MS(0));
}

/* Sends a frame about the address on its segment: a probe, which asks who has the address, or a
 * claim, which says that this host has it. */
static void send_frame(void *context, enum hf_neighbour_kind kind, const struct hf_l2_addr *addr)
{
	const struct hf_l2_announcer *l2 = context;
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(l2->deps.forwarding), addr->ifindex);
	const bool is_unicast = hf_l2_addr_is_query_unicast(addr);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	size_t length;

	if (!link)
		return;
	/* Join the multicast group for duplicate address detection, to receive the probes of other
	 * nodes that want the same address. */
	if (!addr->is_held)
		hf_l2_socket_join_dad_group(&l2->socket, addr->ifindex, &addr->address);
	/* RFC 5227 allows ARP probes only before an address is in use, so routine queries are sent
	 * as ordinary requests. */
	if (kind == HF_NEIGHBOUR_PROBE && addr->own_address.family == 4 &&
	    (addr->is_held || is_unicast))
		length = hf_neighbour_write_request(frame, &addr->address, &addr->own_address,
						    link->mac, NULL);
	else
		length = hf_neighbour_write(frame, kind, &addr->address, link->mac);
	/* The frame starts with its destination MAC address. */
	if (is_unicast)
		memcpy(frame, addr->claimant_mac, sizeof(addr->claimant_mac));
	hf_l2_socket_send(&l2->socket, addr->ifindex, frame, length);
}

static const struct hf_l2_election_ops election_ops = {
	.hold = hold_address,
	.release = release_address,
	.send = send_frame,
};

static void on_election_timer(uv_timer_t *timer);

/* Runs the election's tick, and sets the timer for the next one. Reads the socket first: if the
 * event loop was delayed, an unread reply would otherwise count as missing. */
static void run_election(void *context)
{
	struct hf_l2_announcer *l2 = context;
	struct hf_ms next;

	if (!l2->socket.is_listening)
		return;
	hf_l2_socket_read(&l2->socket);
	next = hf_l2_election_tick(&l2->election, hf_now());
	if (next.ms != HF_NEVER)
		uv_timer_start(&l2->timer, on_election_timer,
			       next.ms > hf_now().ms ? (uint64_t)(next.ms - hf_now().ms) : 0, 0);
}

static void on_election_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("announcing addresses on the segment");

	run_election(timer->data);
}

bool hf_l2_announcer_is_removed_and_foreign(struct hf_l2_announcer *l2,
					    const struct hf_address *vip)
{
	const struct hf_l2_addr *addr = hf_l2_election_find(&l2->election, vip);

	return addr && hf_l2_addr_is_removed_and_foreign(addr);
}

/* Records whether the host with this MAC address, which has claimed to have the address, is a node
 * of this cluster or a foreign host. A host that was once found to be a node stays one, even if
 * gossip loses contact with it. */
static void classify_claimant(const struct hf_l2_announcer *l2, struct hf_l2_addr *addr,
			      const uint8_t mac[6])
{
	const enum hf_claimant kind =
		hf_peers_classify_mac(l2->deps.forwarding, addr->ifindex, mac);

	if (addr->claimant_kind != HF_CLAIMANT_IS_NODE ||
	    memcmp(addr->claimant_mac, mac, sizeof(addr->claimant_mac)) != 0)
		addr->claimant_kind = kind;
}

/* Returns whether the node with this MAC address is alive, suspect, dead or has left, according to
 * gossip. The kernel's neighbour table maps the MAC address to the IP address from which that node
 * gossips. */
static enum hf_presence find_presence_by_mac(const struct hf_l2_announcer *l2, uint32_t ifindex,
					     const uint8_t mac[6])
{
	const struct hf_network *network = hf_forwarding_network(l2->deps.forwarding);
	enum hf_presence presence = HF_PRESENCE_UNKNOWN;

	for (uint32_t i = 0; i < network->neighbour_count && presence == HF_PRESENCE_UNKNOWN; i++) {
		const struct hf_neighbour *n = &network->neighbours[i];

		if (n->ifindex == ifindex && memcmp(n->mac, mac, sizeof(n->mac)) == 0)
			presence = hf_presences_find(l2->deps.peer_presences, &n->address);
	}
	return presence;
}

/* For each VIP that another host holds, updates whether that host is alive. Then elects the holders
 * again. */
void hf_l2_announcer_on_nodes_change(struct hf_l2_announcer *l2)
{
	for (struct hf_l2_addr *addr = l2->election.addrs;
	     addr < l2->election.addrs + l2->election.count; addr++)
		if (addr->is_vip && !addr->is_held && addr->claimed_at.ms)
			hf_l2_election_set_presence(
				addr, find_presence_by_mac(l2, addr->ifindex, addr->claimant_mac),
				hf_now());
	hf_l2_announcer_reassign(l2);
}

/* Handles an ARP or neighbour discovery frame about `address` from the host with the MAC address
 * `mac`. */
static void on_neighbour_frame(void *context, enum hf_neighbour_kind kind, bool is_unicast,
			       uint32_t ifindex, const struct hf_address *address,
			       const uint8_t mac[6])
{
	struct hf_l2_announcer *l2 = context;
	struct hf_l2_addr *addr = hf_l2_election_find(&l2->election, address);
	enum hf_presence presence = HF_PRESENCE_UNKNOWN;

	if (kind == HF_NEIGHBOUR_CLAIM && addr && addr->is_vip && addr->ifindex == ifindex) {
		classify_claimant(l2, addr, mac);
		presence = find_presence_by_mac(l2, ifindex, mac);
		hf_l2_election_set_presence(addr, presence, hf_now());
	}
	/* A reply in the name of a node that is gone may come from a switch's ARP cache. */
	if (is_unicast && (presence == HF_PRESENCE_DEAD || presence == HF_PRESENCE_LEFT))
		hf_l2_election_on_stale_reply(&l2->election, ifindex, address, mac, hf_now());
	else
		hf_l2_election_on_frame(&l2->election, kind, ifindex, address, mac, hf_now());
	if (kind != HF_NEIGHBOUR_CLAIM)
		return;
	hf_direct_monitor_on_frame(l2->deps.direct_monitor, address, mac);
	/* A host that is not a node can later be probed, to test whether this node still receives
	 * frames. */
	if (!addr && hf_presences_find(l2->deps.peer_presences, address) == HF_PRESENCE_UNKNOWN)
		hf_rx_check_on_host_seen(&l2->election.rx_check, ifindex, address, mac, hf_now());
}

/* Returns the index of the named interface, or 0 if the address can't be held on it. A VIP is held
 * only where the data plane gets its packets. */
static uint32_t ifindex_if_usable(const struct hf_l2_announcer *l2, const struct hf_l2_addr *addr,
				  const char *name)
{
	const struct hf_forwarding *forwarding = l2->deps.forwarding;
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(forwarding), if_nametoindex(name));

	return link && link->up &&
			       (!addr->is_vip || hf_forwarding_accepts_mac(forwarding, link->mac))
		       ? link->ifindex
		       : 0;
}

/* Returns whether this host has none of the interfaces that the configuration names for this range
 * of VIPs. */
static bool lacks_all_interfaces(const struct hf_config_vip_range *range)
{
	for (uint32_t i = 0; i < range->interface_count; i++)
		if (if_nametoindex(range->interfaces[i]))
			return false;
	return true;
}

/* Returns the index of the interface on which to hold the VIP, or 0. That is normally the interface
 * whose subnet contains the VIP. The configured range that contains the VIP can name other
 * interfaces. */
static uint32_t find_vip_interface(const struct hf_l2_announcer *l2, const struct ifaddrs *ifaddrs,
				   const struct hf_l2_addr *addr)
{
	const struct hf_config_vip_range *range =
		hf_config_vip_range_of(get_config(l2), &addr->address);
	const struct hf_prefix prefix = hf_prefix_of_host(&addr->address);
	char interface[IF_NAMESIZE];
	struct hf_address own;
	const int err = hf_subnet_find_in(ifaddrs, &prefix, interface, &own);
	uint32_t found = 0;

	if (!range->by_arp)
		return 0;
	/* The VIP is on no subnet of this host. In Kubernetes, if ARP is the only way to announce
	 * it, use the data plane's first interface. */
	if (err == -ENOENT && !range->interface_count && get_config(l2)->is_for_kubernetes &&
	    hf_config_has_only_arp(get_config(l2)))
		return ifindex_if_usable(l2, addr, l2->deps.interfaces->names[0]);
	/* Without configured interfaces, use the one on the VIP's subnet. -EADDRINUSE means that
	 * the VIP is this host's own address, which stays out of the election. */
	if (!range->interface_count || err == -EADDRINUSE)
		return err ? 0 : ifindex_if_usable(l2, addr, interface);
	/* Of the range's interfaces, prefer the one on the VIP's subnet, and otherwise use the
	 * first usable one. */
	for (uint32_t i = 0; i < range->interface_count && !err; i++)
		if (strcmp(range->interfaces[i], interface) == 0)
			return ifindex_if_usable(l2, addr, interface);
	for (uint32_t i = 0; i < range->interface_count && !found; i++)
		found = ifindex_if_usable(l2, addr, range->interfaces[i]);
	/* The configured names may be those of other nodes' NICs. Then use the data plane's first
	 * interface. */
	if (!found && !get_config(l2)->is_for_kubernetes && lacks_all_interfaces(range))
		return ifindex_if_usable(l2, addr, l2->deps.interfaces->names[0]);
	return found;
}

/* Returns the index of the interface on the address's segment, or 0. The next hops of both families
 * use the same interface. */
static uint32_t find_interface(struct hf_l2_announcer *l2, const struct ifaddrs *ifaddrs,
			       const struct hf_l2_addr *addr)
{
	/* `steady` is the configuration of the virtual next hops. */
	const struct hf_config_steady *config = &get_config(l2)->bgp.steady;
	const struct hf_prefix *prefix =
		config->prefix_ipv4.address.family ? &config->prefix_ipv4 : &config->prefix_ipv6;
	char interface[IF_NAMESIZE], text[HF_ADDRESS_TEXT];
	struct hf_address own;
	int err;

	if (addr->is_vip)
		return find_vip_interface(l2, ifaddrs, addr);
	err = hf_subnet_find_in(ifaddrs, prefix, interface, &own);
	if (err && !l2->is_subnet_missing)
		hf_error("can't hold next hops, because no interface is on the subnet of %s; run "
			 "`lbctl check`",
			 hf_prefix_format(prefix, text));
	l2->is_subnet_missing = err;
	return err ? 0 : ifindex_if_usable(l2, addr, interface);
}

/* Returns whether the kernel lists the held IPv4 address `held` before the host's own address on
 * that interface. Programs that use an interface's first address as the host's would then get the
 * wrong one. That happens if the host's own address was removed and added again. */
static bool precedes_own_address(const struct ifaddrs *ifaddrs, const struct ifaddrs *held)
{
	bool has_seen_held = false;
	struct hf_address own;

	for (const struct ifaddrs *a = ifaddrs; a; a = a->ifa_next) {
		has_seen_held |= a == held;
		if (strcmp(a->ifa_name, held->ifa_name) == 0 &&
		    hf_address_from_sockaddr(a->ifa_addr, &own) && own.family == 4 &&
		    !hf_ifaddr_has_no_subnet(a))
			return has_seen_held;
	}
	return false;
}

/* Returns this host's own address in the subnet of `addr`, on the same interface; family 0 if it
 * has none. */
static struct hf_address find_own_address(const struct ifaddrs *ifaddrs,
					  const struct hf_l2_addr *addr)
{
	const struct hf_prefix prefix = hf_prefix_of_host(&addr->address);
	char interface[IF_NAMESIZE];
	struct hf_address own;

	if (hf_subnet_find_in(ifaddrs, &prefix, interface, &own) == 0 &&
	    if_nametoindex(interface) == addr->ifindex)
		return own;
	return (struct hf_address){ .family = 0 };
}

/* Finds the interface of each address in the election, and compares the kernel's addresses with
 * those that this node should hold. `was_removed`: the kernel has reported that a held address was
 * removed. Call this before held addresses are renewed, because a renewal adds them again and would
 * hide the removal. */
static void assign_interfaces(struct hf_l2_announcer *l2, bool was_removed)
{
	struct ifaddrs *ifaddrs;

	if (!l2->election.count || getifaddrs(&ifaddrs) < 0)
		return;
	for (struct hf_l2_addr *addr = l2->election.addrs;
	     addr < l2->election.addrs + l2->election.count; addr++) {
		const struct ifaddrs *entry = hf_ifaddr_find(ifaddrs, &addr->address);
		const uint32_t old_ifindex = addr->ifindex;
		const struct hf_link *link;

		hf_l2_election_set_interface(&l2->election, addr, find_interface(l2, ifaddrs, addr),
					     hf_now());
		addr->own_address = find_own_address(ifaddrs, addr);
		link = hf_network_link(hf_forwarding_network(l2->deps.forwarding), addr->ifindex);
		if (link)
			hf_l2_election_set_mac(addr, link->mac, hf_now());
		/* Skip copies of the address on other interfaces. */
		while (entry && if_nametoindex(entry->ifa_name) != addr->ifindex)
			entry = hf_ifaddr_find(entry->ifa_next, &addr->address);
		/* Adopt an address that the previous lbnode process held. Held addresses are
		 * recognized by their prefix length of /32 or /128. */
		addr->is_held |= !old_ifindex && entry && hf_ifaddr_has_no_subnet(entry);
		/* A held address that is not on its interface needs repair, unless lbnode answers
		 * for it and so has never added it. */
		l2->was_address_removed |=
			was_removed && addr->is_held && !entry && !is_answered_by_lbnode(l2, addr);
		/* Adding the address again puts it after the host's own. */
		if (addr->is_held && entry && precedes_own_address(ifaddrs, entry)) {
			release_address(l2, addr);
			hold_address(l2, addr, l2->election.lifetime);
		}
	}
	freeifaddrs(ifaddrs);
}

void hf_l2_announcer_on_network_change(struct hf_l2_announcer *l2,
				       const struct hf_netlink_changes *changes)
{
	if (!changes->routes && !changes->expiring_address_gone)
		return;
	l2->is_nic_count_current &= !changes->routes;
	l2->are_routers_current &= !changes->routes;
	assign_interfaces(l2, changes->expiring_address_gone);
	run_election(l2);
}

/* Sends gratuitous ARP for the host's own IPv4 addresses on the election's interfaces. Neighbours
 * may have learnt another NIC's MAC address for them. */
static void announce_own_addresses(struct hf_l2_announcer *l2)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *ifaddrs = NULL;

	if (getifaddrs(&ifaddrs) < 0)
		return;
	for (const struct ifaddrs *a = ifaddrs; a; a = a->ifa_next) {
		struct hf_l2_addr own = { .ifindex = if_nametoindex(a->ifa_name) };
		bool has_l2_addresses = false;

		for (uint32_t i = 0; i < l2->election.count; i++)
			has_l2_addresses |= l2->election.addrs[i].ifindex == own.ifindex;
		if (has_l2_addresses && hf_address_from_sockaddr(a->ifa_addr, &own.address) &&
		    own.address.family == 4)
			send_frame(l2, HF_NEIGHBOUR_CLAIM, &own);
	}
}

/* By default, Linux answers ARP requests for any of its addresses on any NIC. That would attract a
 * VIP's packets to NICs without the data plane, so turn it off there, if `node.sets_up` allows
 * lbnode to change such settings. */
static void suppress_arp_on_unattached_nics(struct hf_l2_announcer *l2)
{
	const struct hf_interfaces *interfaces = l2->deps.interfaces;
	const uint32_t old_count = l2->unattached_nic_count;

	/* The kernel does not report changes of a NIC's ARP settings, so repeat this on every call
	 * as long as any NIC lacks the data plane. */
	if ((l2->is_nic_count_current && !l2->unattached_nic_count) || !l2->election.count ||
	    !get_config(l2)->node.sets_up)
		return;
	l2->is_nic_count_current = true;
	l2->unattached_nic_count = hf_other_nics_suppress_arp(
		l2->deps.lbnode->instance, (const char *const *)interfaces->names,
		interfaces->nic_count);
	if (l2->unattached_nic_count > old_count)
		announce_own_addresses(l2);
}

void hf_l2_announcer_repair(struct hf_l2_announcer *l2)
{
	suppress_arp_on_unattached_nics(l2);
	if (!l2->was_address_removed)
		return;
	l2->was_address_removed = false;
	hf_l2_election_renew_soon(&l2->election, hf_now());
	run_election(l2);
	if (hf_repair_record("the virtual next hops", HF_REPAIR_RESTORED, hf_now()))
		hf_warning("another program had removed virtual next hops or VIPs from their "
			   "interface: this node holds them again");
}

void hf_l2_announcer_set_lacks_backends(struct hf_l2_announcer *l2, bool lacks_backends)
{
	l2->lacks_backends = lacks_backends;
}

/* Returns whether this node should leave its addresses to other nodes: it is draining, it reaches
 * too few backends, or lbbgp (the BGP daemon) reports that its VIP routes are withdrawn. */
bool hf_l2_announcer_should_yield(const struct hf_l2_announcer *l2)
{
	const bool has_next_hops = get_config(l2)->bgp.steady.next_hops;

	return ((has_next_hops || get_config(l2)->by_arp) &&
		(l2->deps.readiness->draining || l2->lacks_backends)) ||
	       (has_next_hops && l2->deps.lease_client->has_reply &&
		l2->deps.lease_client->withdrawn);
}

/*
 * Elects the holders again. The candidates are the speakers: the nodes that can announce VIPs.
 */
void hf_l2_announcer_reassign(struct hf_l2_announcer *l2)
{
	const struct hf_speakers *speakers = &l2->deps.lease_client->speakers, unknown = { 0 };
	const bool should_yield = hf_l2_announcer_should_yield(l2);

	if (!l2->election.count)
		return;
	/* This node is no speaker while its lbnode, syncd, lbbgp or BIRD restarts, but its data
	 * plane still works. So elect as if no other node were known, which keeps the held
	 * addresses here. The other nodes' BGP routes have the same next hops, so packets keep
	 * arriving. */
	if (!hf_speakers_self(speakers) && !should_yield)
		speakers = &unknown;
	hf_l2_election_assign_roles(
		&l2->election, speakers,
		!should_yield && !hf_readiness_not_ready_reason(l2->deps.readiness), hf_now());
	run_election(l2);
}

void hf_l2_announcer_configure(struct hf_l2_announcer *l2)
{
	const struct hf_config *config = get_config(l2);

	if (!config->by_arp)
		l2->vip_count = 0;
	hf_l2_socket_leave_dad_groups(&l2->socket);
	hf_l2_election_configure(&l2->election, &config->bgp.steady, l2->vips, l2->vip_count,
				 HF_MS(config->bgp.lease_time_ms), hf_now());
	if (l2->election.count) {
		hf_rx_probes_find_routers(l2);
		hf_l2_socket_listen(&l2->socket, l2->deps.lbnode->loop);
	}
	assign_interfaces(l2, false);
	suppress_arp_on_unattached_nics(l2);
	hf_l2_announcer_reassign(l2);
}

/* Copies two facts about each VIP into the election: whether it was removed and only drains, and
 * which node, if any, is itself the VIP's only active backend. Returns whether that node has
 * changed for any VIP. */
static bool update_vip_details(struct hf_l2_announcer *l2, const struct hf_lease_vip *vips,
			       uint32_t count)
{
	bool has_active_node_changed = false;

	for (uint32_t i = 0; i < count; i++) {
		struct hf_l2_addr *addr =
			hf_l2_election_find(&l2->election, &vips[i].prefix.address);

		if (!addr || !hf_prefix_is_host(&vips[i].prefix))
			continue;
		addr->is_removed = vips[i].is_removed;
		has_active_node_changed |= addr->active_node != vips[i].active_node;
		addr->active_node = vips[i].active_node;
	}
	return has_active_node_changed;
}

void hf_l2_announcer_set_vips(struct hf_l2_announcer *l2, const struct hf_lease_vip *vips,
			      uint32_t count)
{
	uint32_t kept_count = 0;
	bool differs = false;

	for (uint32_t i = 0; i < count && get_config(l2)->by_arp; i++) {
		/* Only single addresses can be announced by ARP, not prefixes. */
		if (!hf_prefix_is_host(&vips[i].prefix) || kept_count == HF_CONFIG_ARP_VIPS_MAX)
			continue;
		differs |= !hf_address_equal(&l2->vips[kept_count], &vips[i].prefix.address);
		l2->vips[kept_count++] = vips[i].prefix.address;
	}
	differs |= kept_count != l2->vip_count;
	l2->vip_count = kept_count;
	if (differs)
		hf_l2_announcer_configure(l2);
	if (kept_count && update_vip_details(l2, vips, count))
		hf_l2_announcer_reassign(l2);
}

void hf_l2_announcer_open(struct hf_l2_announcer *l2, const struct hf_config *config)
{
	int err = hf_l2_socket_open(&l2->socket);

	if (err && (config->bgp.steady.next_hops || config->by_arp))
		hf_error("can't open a packet socket: %s; next hops and ARP need one, so grant "
			 "CAP_NET_RAW",
			 strerror(-err));
}

void hf_l2_announcer_close(struct hf_l2_announcer *l2)
{
	hf_l2_socket_close(&l2->socket);
}

void hf_l2_announcer_start(struct hf_l2_announcer *l2, const struct hf_l2_announcer_deps *deps)
{
	l2->deps = *deps;
	l2->socket.on_neighbour = on_neighbour_frame;
	l2->socket.resolve = get_reply_mac;
	l2->socket.on_batch_end = run_election;
	l2->socket.context = l2;
	hf_l2_election_init(&l2->election, &election_ops, l2);
	hf_rx_probes_init(l2);
	uv_timer_init(l2->deps.lbnode->loop, &l2->timer);
	l2->timer.data = l2;
	hf_l2_announcer_configure(l2);
}

void hf_l2_announcer_stop(struct hf_l2_announcer *l2)
{
	hf_l2_socket_stop(&l2->socket);
	uv_close((uv_handle_t *)&l2->timer, NULL);
}

/* Releases all addresses before the data plane is removed, and sleeps until other nodes have had
 * time to take them over. */
void hf_l2_announcer_release_all(const struct hf_config *config)
{
	struct hf_netlink *netlink = NULL;
	int held = hf_netlink_open(&netlink);

	/* A lifetime of 0 releases the addresses. `held` becomes their number, or a negative
	 * errno. */
	if (!held)
		held = hf_netlink_set_all_lifetimes(netlink, 0);
	if (held < 0)
		hf_warning(
			"can't release next hops and VIPs: %s; they expire within bgp.lease_time",
			strerror(-held));
	hf_netlink_close(netlink);
	if (held > 0) {
		hf_notice("released %d next hops and VIPs; other nodes take them over", held);
		sleep(HF_L2_HANDOVER_S);
	} else if (config && config->by_arp) {
		/* Nothing was held, but a VIP may have expired a moment ago, so that its packets
		 * still arrive here. Without the data plane, a node that is also a backend would
		 * pass them to its own kernel, which would reset the connections of all other
		 * backends. */
		sleep(HF_L2_VIP_HANDOVER_S);
	}
}
