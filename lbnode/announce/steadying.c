// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/steadying.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/neighbours.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/direct.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/plan/core/presence.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/cards/other_cards.h"
#include "lib/kernel/repairs.h"
#include "lib/kernel/subnet.h"

static const struct hf_config *config_of(const struct hf_steadying *s)
{
	return s->needs.lbnode->config;
}

/* Whether this lbnode answers requests for the hop, which then is not an address of the host. */
static bool is_answered_by_lbnode(const struct hf_steadying *s, const struct hf_hop *hop)
{
	return hop->is_vip && config_of(s)->is_for_kubernetes;
}

static const uint8_t *resolve_hop(void *context, uint32_t ifindex, const struct hf_address *address)
{
	struct hf_steadying *s = context;
	const struct hf_hop *hop = hf_steady_find(&s->steady, address);
	const struct hf_link *link = hf_network_link(&s->needs.forwarding->network, ifindex);

	return link && hop && hop->is_held && hop->ifindex == ifindex &&
			       is_answered_by_lbnode(s, hop)
		       ? link->mac
		       : NULL;
}

static int hold_address(void *context, const struct hf_hop *hop, struct hf_ms life)
{
	const struct hf_steadying *s = context;

	if (is_answered_by_lbnode(s, hop))
		return hf_segment_subscribe(&s->segment, hop->ifindex, &hop->address, life.ms);
	return hf_netlink_hold(s->needs.forwarding->netlink, hop->ifindex, &hop->address,
			       (uint32_t)((life.ms + 999) / 1000));
}

/* An error does not matter: the kernel may have removed the address already. */
static void let_address_go(void *context, const struct hf_hop *hop)
{
	hold_address(context, hop, HF_MS(0));
}

static void say_on_segment(void *context, enum hf_neighbour_kind kind, const struct hf_hop *hop)
{
	const struct hf_steadying *s = context;
	const struct hf_link *link = hf_network_link(&s->needs.forwarding->network, hop->ifindex);
	const bool is_for_holder = hf_hop_asks_holder_alone(hop);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	size_t length;

	if (!link)
		return;
	if (!hop->is_held)
		hf_segment_overhear(&s->segment, hop->ifindex, &hop->address);
	/* RFC 5227 allows probes only before an address is taken, so routine questions are ordinary
	 * requests. */
	if (kind == HF_NEIGHBOUR_QUESTION && hop->own.family == 4 &&
	    (hop->is_held || is_for_holder))
		length = hf_neighbour_write_request(frame, &hop->address, &hop->own, link->mac,
						    NULL);
	else
		length = hf_neighbour_write(frame, kind, &hop->address, link->mac);
	if (is_for_holder)
		memcpy(frame, hop->rival, sizeof(hop->rival));
	hf_segment_send(&s->segment, hop->ifindex, frame, length);
}

static const struct hf_steady_output output = {
	.hold = hold_address,
	.let_go = let_address_go,
	.say = say_on_segment,
};

static void on_steady_timer(uv_timer_t *timer);

/* Reads the socket first: if lbnode was late, an answer may be waiting there. */
static void turn(void *context)
{
	struct hf_steadying *s = context;
	struct hf_ms next;

	if (!s->segment.listens)
		return;
	hf_segment_read(&s->segment);
	next = hf_steady_turn(&s->steady, hf_now());
	if (next.ms != HF_NEVER)
		uv_timer_start(&s->timer, on_steady_timer,
			       next.ms > hf_now().ms ? (uint64_t)(next.ms - hf_now().ms) : 0, 0);
}

static void on_steady_timer(uv_timer_t *timer)
{
	HF_STEP("announcing addresses on the segment");

	turn(timer->data);
}

bool hf_steadying_has_given_up(struct hf_steadying *s, const struct hf_address *vip)
{
	const struct hf_hop *hop = hf_steady_find(&s->steady, vip);

	return hop && hf_hop_is_given_up(hop);
}

/* A node stays one even if gossip loses it, so a host is judged only until it is found to be one.
 */
static void judge_claimant(const struct hf_steadying *s, struct hf_hop *hop, const uint8_t mac[6])
{
	const enum hf_claimant kind = hf_peers_identify(s->needs.forwarding, hop->ifindex, mac);

	if (hop->rival_kind != HF_CLAIMANT_IS_NODE ||
	    memcmp(hop->rival, mac, sizeof(hop->rival)) != 0)
		hop->rival_kind = kind;
}

/* What gossip says about the node that uses this MAC address for it. */
static enum hf_presence find_presence_at(const struct hf_steadying *s, uint32_t ifindex,
					 const uint8_t mac[6])
{
	const struct hf_network *network = &s->needs.forwarding->network;
	enum hf_presence presence = HF_PRESENCE_UNKNOWN;

	for (uint32_t i = 0; i < network->neighbour_count && presence == HF_PRESENCE_UNKNOWN; i++) {
		const struct hf_neighbour *n = &network->neighbours[i];

		if (n->ifindex == ifindex && memcmp(n->mac, mac, sizeof(n->mac)) == 0)
			presence = hf_presences_at(s->needs.presences, &n->address);
	}
	return presence;
}

void hf_steadying_follow_nodes(struct hf_steadying *s)
{
	for (struct hf_hop *hop = s->steady.hop; hop < s->steady.hop + s->steady.count; hop++)
		if (hop->is_vip && !hop->is_held && hop->rival_at.ms)
			hf_steady_set_presence(hop, find_presence_at(s, hop->ifindex, hop->rival),
					       hf_now());
	hf_steadying_share(s);
}

static void hear_neighbour(void *context, enum hf_neighbour_kind kind, bool is_unicast,
			   uint32_t ifindex, const struct hf_address *address, const uint8_t mac[6])
{
	struct hf_steadying *s = context;
	struct hf_hop *hop = hf_steady_find(&s->steady, address);
	enum hf_presence presence = HF_PRESENCE_UNKNOWN;

	if (kind == HF_NEIGHBOUR_CLAIM && hop && hop->is_vip && hop->ifindex == ifindex) {
		judge_claimant(s, hop, mac);
		presence = find_presence_at(s, ifindex, mac);
		hf_steady_set_presence(hop, presence, hf_now());
	}
	if (is_unicast && (presence == HF_PRESENCE_DEAD || presence == HF_PRESENCE_LEFT))
		hf_steady_hear_lost(&s->steady, ifindex, address, mac, hf_now());
	else
		hf_steady_hear(&s->steady, kind, ifindex, address, mac, hf_now());
	if (kind != HF_NEIGHBOUR_CLAIM)
		return;
	hf_direct_hear(s->needs.direct, address, mac);
	if (!hop && hf_presences_at(s->needs.presences, address) == HF_PRESENCE_UNKNOWN)
		hf_hearing_take_host(&s->steady.hearing, ifindex, address, mac, hf_now());
}

/* Returns the interface's index, or 0 if it can't have the hop. A VIP is held only where the data
 * plane gets its packets. */
static uint32_t try_interface(const struct hf_steadying *s, const struct hf_hop *hop,
			      const char *name)
{
	const struct hf_forwarding *forwarding = s->needs.forwarding;
	const struct hf_link *link = hf_network_link(&forwarding->network, if_nametoindex(name));

	return link && link->up && (!hop->is_vip || hf_forwarding_accepts(forwarding, link->mac))
		       ? link->ifindex
		       : 0;
}

/* All nodes have the same ranges, but their cards may have other names. */
static bool lacks_all_interfaces(const struct hf_config_vip_range *range)
{
	for (uint32_t i = 0; i < range->interface_count; i++)
		if (if_nametoindex(range->interfaces[i]))
			return false;
	return true;
}

static uint32_t find_segment_of_vip(const struct hf_steadying *s, const struct ifaddrs *all,
				    const struct hf_hop *hop)
{
	const struct hf_config_vip_range *range = hf_config_range_of(config_of(s), &hop->address);
	const struct hf_prefix prefix = hf_prefix_of_host(&hop->address);
	char interface[IF_NAMESIZE];
	struct hf_address own;
	const int err = hf_subnet_search(all, &prefix, interface, &own);
	uint32_t found = 0;

	if (!range->by_arp)
		return 0;
	if (err == -ENOENT && !range->interface_count && config_of(s)->is_for_kubernetes &&
	    hf_config_has_only_arp(config_of(s)))
		return try_interface(s, hop, s->needs.interfaces->names[0]);
	if (!range->interface_count || err == -EADDRINUSE)
		return err ? 0 : try_interface(s, hop, interface);
	for (uint32_t i = 0; i < range->interface_count && !err; i++)
		if (strcmp(range->interfaces[i], interface) == 0)
			return try_interface(s, hop, interface);
	for (uint32_t i = 0; i < range->interface_count && !found; i++)
		found = try_interface(s, hop, range->interfaces[i]);
	if (!found && !config_of(s)->is_for_kubernetes && lacks_all_interfaces(range))
		return try_interface(s, hop, s->needs.interfaces->names[0]);
	return found;
}

/* Returns the interface on the hop's segment, or 0. Both families' next hops are on the same one.
 */
static uint32_t find_segment(struct hf_steadying *s, const struct ifaddrs *all,
			     const struct hf_hop *hop)
{
	const struct hf_config_steady *config = &config_of(s)->bgp.steady;
	const struct hf_prefix *prefix =
		config->prefix_ipv4.address.family ? &config->prefix_ipv4 : &config->prefix_ipv6;
	char interface[IF_NAMESIZE], text[HF_ADDRESS_TEXT];
	struct hf_address own;
	int err;

	if (hop->is_vip)
		return find_segment_of_vip(s, all, hop);
	err = hf_subnet_search(all, prefix, interface, &own);
	if (err && !s->is_lost)
		hf_error("can't hold next hops, because no interface is on the subnet of %s; run "
			 "`lbctl check`",
			 hf_prefix_format(prefix, text));
	s->is_lost = err;
	return err ? 0 : try_interface(s, hop, interface);
}

/* Programs take an interface's first address for the host's own. A held IPv4 address comes before
 * that if a former release has added it, or if the host has got its own address again. */
static bool precedes_own_address(const struct ifaddrs *all, const struct ifaddrs *held)
{
	bool has_passed = false;
	struct hf_address own;

	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		has_passed |= a == held;
		if (strcmp(a->ifa_name, held->ifa_name) == 0 &&
		    hf_subnet_address(a->ifa_addr, &own) && own.family == 4 &&
		    !hf_subnet_is_none(a))
			return has_passed;
	}
	return false;
}

static struct hf_address find_own_address(const struct ifaddrs *all, const struct hf_hop *hop)
{
	const struct hf_prefix prefix = hf_prefix_of_host(&hop->address);
	char interface[IF_NAMESIZE];
	struct hf_address own;

	if (hf_subnet_search(all, &prefix, interface, &own) == 0 &&
	    if_nametoindex(interface) == hop->ifindex)
		return own;
	return (struct hf_address){ .family = 0 };
}

/* Finds the hops' interfaces, and compares their addresses with what is held. `is_gone`: an address
 * has been removed. This comes before they are renewed, which would hide that. */
static void place_hops(struct hf_steadying *s, bool is_gone)
{
	struct ifaddrs *all;

	if (!s->steady.count || getifaddrs(&all) < 0)
		return;
	for (struct hf_hop *hop = s->steady.hop; hop < s->steady.hop + s->steady.count; hop++) {
		const struct ifaddrs *entry = hf_subnet_entry(all, &hop->address);
		const uint32_t former = hop->ifindex;
		const struct hf_link *link;

		hf_steady_place(&s->steady, hop, find_segment(s, all, hop), hf_now());
		hop->own = find_own_address(all, hop);
		link = hf_network_link(&s->needs.forwarding->network, hop->ifindex);
		if (link)
			hf_steady_set_mac(hop, link->mac, hf_now());
		while (entry && if_nametoindex(entry->ifa_name) != hop->ifindex)
			entry = hf_subnet_entry(entry->ifa_next, &hop->address);
		hop->is_held |= !former && entry && hf_subnet_is_none(entry);
		s->is_robbed |= is_gone && hop->is_held && !entry && !is_answered_by_lbnode(s, hop);
		if (hop->is_held && entry && precedes_own_address(all, entry)) {
			let_address_go(s, hop);
			hold_address(s, hop, s->steady.life);
		}
	}
	freeifaddrs(all);
}

void hf_steadying_follow(struct hf_steadying *s, const struct hf_netlink_news *news)
{
	if (!news->routes && !news->held)
		return;
	s->knows_cards &= !news->routes;
	s->knows_routers &= !news->routes;
	place_hops(s, news->held);
	turn(s);
}

/* Neighbours may have learnt another card's MAC address for this host. */
static void announce_own_addresses(struct hf_steadying *s)
{
	HF_FREED_IFADDRS struct ifaddrs *all = NULL;

	if (getifaddrs(&all) < 0)
		return;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		struct hf_hop own = { .ifindex = if_nametoindex(a->ifa_name) };
		bool has_hops = false;

		for (uint32_t i = 0; i < s->steady.count; i++)
			has_hops |= s->steady.hop[i].ifindex == own.ifindex;
		if (has_hops && hf_subnet_address(a->ifa_addr, &own.address) &&
		    own.address.family == 4)
			say_on_segment(s, HF_NEIGHBOUR_CLAIM, &own);
	}
}

static void silence_other_cards(struct hf_steadying *s)
{
	const struct hf_interfaces *own = s->needs.interfaces;
	const uint32_t before = s->other_cards;

	/* The kernel does not report changes of the cards' settings. */
	if ((s->knows_cards && !s->other_cards) || !s->steady.count || !config_of(s)->node.sets_up)
		return;
	s->knows_cards = true;
	s->other_cards = hf_other_cards_silence(s->needs.lbnode->instance,
						(const char *const *)own->names, own->own_count);
	if (s->other_cards > before)
		announce_own_addresses(s);
}

void hf_steadying_restore(struct hf_steadying *s)
{
	silence_other_cards(s);
	if (!s->is_robbed)
		return;
	s->is_robbed = false;
	hf_steady_renew(&s->steady, hf_now());
	turn(s);
	if (hf_repair_note("the virtual next hops", HF_PUT_BACK, hf_now()))
		hf_warning("another program had removed virtual next hops or VIPs from their "
			   "interface: this node holds them again");
}

void hf_steadying_set_cut_off(struct hf_steadying *s, bool is_cut_off)
{
	s->is_cut_off = is_cut_off;
}

bool hf_steadying_is_over(const struct hf_steadying *s)
{
	const bool has_next_hops = config_of(s)->bgp.steady.next_hops;

	return ((has_next_hops || config_of(s)->by_arp) &&
		(s->needs.readiness->draining || s->is_cut_off)) ||
	       (has_next_hops && s->needs.lease->heard && s->needs.lease->withdrawn);
}

/* A node that can't announce, but could serve, keeps the next hops that it holds, since other nodes
 * announce the same ones. So a restart of lbnode, syncd, lbbgp or BIRD moves nothing. */
void hf_steadying_share(struct hf_steadying *s)
{
	const struct hf_speakers *speakers = &s->needs.lease->speakers, unknown = { 0 };
	const bool is_over = hf_steadying_is_over(s);

	if (!s->steady.count)
		return;
	if (!hf_speakers_self(speakers) && !is_over)
		speakers = &unknown;
	hf_steady_share(&s->steady, speakers, !is_over && !hf_readiness_why_not(s->needs.readiness),
			hf_now());
	turn(s);
}

void hf_steadying_configure(struct hf_steadying *s)
{
	const struct hf_config *config = config_of(s);

	if (!config->by_arp)
		s->vip_count = 0;
	hf_segment_forget_overheard(&s->segment);
	hf_steady_configure(&s->steady, &config->bgp.steady, s->vips, s->vip_count,
			    HF_MS(config->bgp.lease_time_ms), hf_now());
	if (s->steady.count) {
		hf_neighbours_find_routers(s);
		hf_segment_listen(&s->segment, s->needs.lbnode->loop);
	}
	place_hops(s, false);
	silence_other_cards(s);
	hf_steadying_share(s);
}

/* Returns whether one of them has another active server. */
static bool describe_vips(struct hf_steadying *s, const struct hf_lease_vip *vips, uint32_t count)
{
	bool has_switched = false;

	for (uint32_t i = 0; i < count; i++) {
		struct hf_hop *hop = hf_steady_find(&s->steady, &vips[i].vips.address);

		if (!hop || !hf_prefix_is_host(&vips[i].vips))
			continue;
		hop->is_leaving = vips[i].leaving;
		has_switched |= hop->active_node != vips[i].active_node;
		hop->active_node = vips[i].active_node;
	}
	return has_switched;
}

void hf_steadying_set_vips(struct hf_steadying *s, const struct hf_lease_vip *vips, uint32_t count)
{
	uint32_t taken = 0;
	bool differs = false;

	for (uint32_t i = 0; i < count && config_of(s)->by_arp; i++) {
		if (!hf_prefix_is_host(&vips[i].vips) || taken == HF_CONFIG_ARP_VIPS_MAX)
			continue;
		differs |= !hf_address_equal(&s->vips[taken], &vips[i].vips.address);
		s->vips[taken++] = vips[i].vips.address;
	}
	differs |= taken != s->vip_count;
	s->vip_count = taken;
	if (differs)
		hf_steadying_configure(s);
	if (taken && describe_vips(s, vips, count))
		hf_steadying_share(s);
}

void hf_steadying_open(struct hf_steadying *s, const struct hf_config *config)
{
	int err = hf_segment_open(&s->segment);

	if (err && (config->bgp.steady.next_hops || config->by_arp))
		hf_error("can't open a packet socket: %s; next hops and ARP need one, so grant "
			 "CAP_NET_RAW",
			 strerror(-err));
}

void hf_steadying_close(struct hf_steadying *s)
{
	hf_segment_close(&s->segment);
}

void hf_steadying_start(struct hf_steadying *s, const struct hf_steadying_needs *needs)
{
	s->needs = *needs;
	s->segment.hear = hear_neighbour;
	s->segment.resolve = resolve_hop;
	s->segment.heard = turn;
	s->segment.context = s;
	hf_steady_init(&s->steady, &output, s);
	hf_neighbours_start(s);
	uv_timer_init(s->needs.lbnode->loop, &s->timer);
	s->timer.data = s;
	hf_steadying_configure(s);
}

void hf_steadying_stop(struct hf_steadying *s)
{
	hf_segment_stop(&s->segment);
	uv_close((uv_handle_t *)&s->timer, NULL);
}

void hf_steadying_end(const struct hf_config *config)
{
	struct hf_netlink *netlink = NULL;
	int held = hf_netlink_open(&netlink);

	if (!held)
		held = hf_netlink_hold_all(netlink, 0);
	if (held < 0)
		hf_warning(
			"can't release next hops and VIPs: %s; they expire within bgp.lease_time",
			strerror(-held));
	hf_netlink_close(netlink);
	if (held > 0) {
		hf_notice("released %d next hops and VIPs; other nodes take them over", held);
		sleep(HF_STEADY_HANDOVER_S);
	} else if (config && config->by_arp) {
		/* A VIP may just have expired. Its packets then still arrive, and the kernel of a
		 * node that is a backend would reset the connections of all other backends. */
		sleep(HF_STEADY_VIP_HANDOVER_S);
	}
}
