// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/reach/vip_probes.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/base/text.h"
#include "lib/packet/digest.h"

#define CONTROL_PORT 9	  /* discard */
#define ANY_PORT     443  /* stands for a service on all ports */
#define CONTROL_MS   2500 /* one control may get lost */
#define ROUTERS_MS   5000 /* the least time between two searches, since routes may keep changing */

static const struct hf_config *config_in_force(const struct hf_vip_probes *v)
{
	return hf_planner_plan(v->deps.planner)->config;
}

const struct hf_probed_routers *hf_vip_probes_routers(const struct hf_vip_probes *v,
						      uint32_t family)
{
	return &v->routers[family == 6];
}

static void find_routers(struct hf_vip_probes *v, uint32_t family)
{
	const struct hf_vip_probes_deps *n = &v->deps;
	struct hf_probed_routers *known = &v->routers[family == 6], found = { .count = 0 };

	found.count = hf_routers_find(n->netlink, &n->forwarding->network, n->interfaces->names,
				      n->interfaces->count, family, found.route);
	if (memcmp(found.route, known->route, sizeof(found.route)) == 0)
		return;
	*known = found;
	hf_silence_forget_routers(&v->silence);
}

/* Probes come from an address of the tunnels, which routers are known to accept. */
static struct hf_address choose_source(const struct hf_config_node *node,
				       const struct hf_route *route)
{
	const struct hf_prefix *own =
		route->source.family == 4 ? &node->source_ipv4 : &node->source_ipv6;

	return own->address.family ? hf_prefix_address(own, !hf_prefix_is_host(own))
				   : route->source;
}

bool hf_vip_probes_send(struct hf_vip_probes *v, const struct hf_probe_goal *goal,
			const struct hf_vip_probe *payload)
{
	const struct hf_vip_probes_deps *n = &v->deps;
	const struct hf_network *network = &n->forwarding->network;
	const struct hf_route *route =
		&hf_vip_probes_routers(v, goal->address.family)->route[payload->router];
	const struct hf_nexthop router = hf_network_nexthop(network, route);
	const struct hf_vip_probe_packet packet = { choose_source(&config_in_force(v)->node, route),
						    *goal, randombytes_random(), *payload };
	const struct hf_neighbour *neighbour =
		hf_network_neighbour(network, route->ifindex, &route->via);
	uint8_t frame[HF_VIP_PROBE_FRAME_MAX];

	if (router.ifindex)
		hf_resender_send(&n->dataplane->resender, &router, frame,
				 hf_vip_probe_frame(frame, &router, &packet, v->key));
	else if (payload->kind == HF_VIP_PROBE_CONTROL &&
		 !(neighbour && (neighbour->managed || neighbour->permanent)))
		hf_netlink_manage_neighbour(n->netlink, route->ifindex, &route->via, neighbour);
	return router.ifindex;
}

void hf_vip_probes_send_controls(struct hf_vip_probes *v, uint32_t family, uint8_t protocol)
{
	const struct hf_probed_routers *routers = hf_vip_probes_routers(v, family);
	struct hf_vip_probe payload = { .sender = v->sender,
					.session = family,
					.kind = HF_VIP_PROBE_CONTROL };

	for (; payload.router < routers->count; payload.router++) {
		const struct hf_probe_goal goal = { routers->route[payload.router].source,
						    CONTROL_PORT, protocol };

		hf_vip_probes_send(v, &goal, &payload);
	}
}

/* Returns TCP or UDP; 0: the service has neither. */
static uint8_t choose_protocol(const struct hf_config_service *service)
{
	if (service->protocol == IPPROTO_TCP || service->protocol == HF_PROTOCOL_ALL)
		return IPPROTO_TCP;
	return service->protocol == IPPROTO_UDP ? IPPROTO_UDP : 0;
}

/* A control is needed only for the families and protocols that services have. */
static void send_needed_controls(struct hf_vip_probes *v)
{
	bool is_sent[2][2] = { { false } };

	for (uint32_t i = 0; i < v->silence.count; i++) {
		const struct hf_config_service *service = &v->silence.watched[i].service;
		const uint32_t family = service->vips.address.family;
		const uint8_t protocol = choose_protocol(service);

		if (!protocol || is_sent[family == 6][protocol == IPPROTO_UDP])
			continue;
		is_sent[family == 6][protocol == IPPROTO_UDP] = true;
		hf_vip_probes_send_controls(v, family, protocol);
	}
}

static void send_routine(void *context, const struct hf_config_service *service, uint16_t place,
			 uint32_t count)
{
	struct hf_vip_probes *v = context;
	const struct hf_probe_goal goal = {
		hf_prefix_address(&service->vips, !hf_prefix_is_host(&service->vips)),
		service->port ? service->port : ANY_PORT, choose_protocol(service)
	};
	const uint32_t routers = hf_vip_probes_routers(v, goal.address.family)->count;

	/* Several probes are for routers that spread them over the nodes. */
	if (hf_config_has_only_arp(config_in_force(v)))
		count = 1;
	for (uint32_t i = 0; goal.protocol && i < count * routers; i++)
		hf_vip_probes_send(v, &goal,
				   &(struct hf_vip_probe){ .sender = v->sender,
							   .session = v->silence.digest,
							   .service = place,
							   .router = i % routers });
}

static void take_vip_probe(void *context, const struct hf_vip_probe *probe)
{
	struct hf_vip_probes *v = context;
	const bool is_own = probe->sender == v->sender && probe->router < HF_ROUTERS_MAX;
	uint32_t family = probe->session;

	if (probe->kind == HF_VIP_PROBE_MANUAL) {
		v->by_hand.probe[v->by_hand.next++ % HF_PROBES_BY_HAND] = *probe;
		return;
	}
	if (probe->kind == HF_VIP_PROBE_ROUTINE) {
		if (probe->session != v->silence.digest || probe->service >= v->silence.count)
			return;
		family = v->silence.watched[probe->service].service.vips.address.family;
		hf_silence_arrived(&v->silence, probe->service);
		if (is_own)
			hf_silence_returned(&v->silence, probe->service, probe->router);
	}
	/* Any probe that has come back to its sender serves as a control. */
	if (is_own)
		v->routers[family == 6].delivered[probe->router][probe->is_udp] = hf_now();
}

bool hf_vip_probes_pass(const struct hf_probed_routers *routers, uint32_t router, uint8_t protocol)
{
	const struct hf_ms delivered = routers->delivered[router][protocol == IPPROTO_UDP];

	return delivered.ms && hf_now().ms - delivered.ms < CONTROL_MS;
}

static const char *doubt_probes(void *context, const struct hf_config_service *service)
{
	const struct hf_vip_probes *v = context;
	const struct hf_probed_routers *routers =
		hf_vip_probes_routers(v, service->vips.address.family);

	if (!choose_protocol(service))
		return "there are probes for TCP and UDP only";
	if (!v->deps.sync->status.connected)
		return "syncd does not run";
	if (config_in_force(v)->bgp.local_as && !v->has_speaker)
		return "no node announces VIPs";
	if (!routers->count)
		return "no default route leads to a router on node.interfaces";
	for (uint32_t i = 0; i < routers->count; i++)
		if (!hf_vip_probes_pass(routers, i, choose_protocol(service)))
			return "a router drops this node's probes, even those to its own address";
	return NULL;
}

const struct hf_route *hf_vip_probes_worst_router(const struct hf_vip_probes *v,
						  const struct hf_watched *w, uint32_t *missed)
{
	const struct hf_probed_routers *all =
		hf_vip_probes_routers(v, w->service.vips.address.family);
	const struct hf_route *worst = NULL;

	*missed = 0;
	for (uint32_t i = 0; i < all->count; i++) {
		if (!hf_probe_share_is_known(&w->own_share[i]) ||
		    !hf_vip_probes_pass(all, i, choose_protocol(&w->service)) ||
		    hf_probe_share_missed(&w->own_share[i]) < *missed)
			continue;
		worst = &all->route[i];
		*missed = hf_probe_share_missed(&w->own_share[i]);
	}
	return worst;
}

static uint64_t count_packets(void *context, const struct hf_config_service *service)
{
	const struct hf_forwarding *f = ((const struct hf_vip_probes *)context)->deps.forwarding;
	const struct hf_service *cell = hf_pools_service_of(f->pools, service);

	return cell ? hf_dataplane_service_traffic(f->dataplane, cell->id).packets : 0;
}

static void post_arrivals(void *context, const struct hf_notice *notice)
{
	const struct hf_vip_probes *v = context;

	hf_sync_client_publish(v->deps.sync, notice);
}

static void log_outage(void *context, const struct hf_watched *w, uint32_t count, bool is_lost)
{
	char vips[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];
	char name[HF_ADDRESS_TEXT + 64], lasted[HF_DURATION_TEXT];
	const int length = snprintf(name, sizeof(name), "%s %s port %s",
				    hf_vips_format(&w->service.vips, vips),
				    hf_protocol_format(w->service.protocol, protocol),
				    hf_ports_format(w->service.port, w->service.last_port, ports));

	(void)context;
	if (count > 1)
		snprintf(name + length, sizeof(name) - length, " and %u other service%s", count - 1,
			 count > 2 ? "s" : "");
	hf_duration_text((uint32_t)((hf_now().ms - w->lost_at.ms) / 1000), lasted);
	if (is_lost)
		hf_warning(
			"outage of %s: routers have delivered neither packets nor probes for %s; "
			"`lbctl status`",
			name, lasted);
	else
		hf_notice("the outage of %s has ended after %s: packets arrive again", name,
			  lasted);
}

void hf_vip_probes_turn(struct hf_vip_probes *v)
{
	const struct hf_silence_calls calls = { doubt_probes,  count_packets, send_routine,
						post_arrivals, log_outage,    v };
	const uint64_t plans = hf_planner_count(v->deps.planner);
	const struct hf_ms now = hf_now();

	if (now.ms - v->round_at.ms < HF_SILENCE_ROUND_MS)
		return;
	v->round_at = now;
	if ((plans != v->plans || !v->silence.watched) &&
	    hf_silence_configure(&v->silence, config_in_force(v),
				 hf_digest(&(struct hf_packet){ .family = 4 }, v->key)) == 0)
		v->plans = plans;
	if (!v->knows_routers && now.ms - v->searched_at.ms >= ROUTERS_MS) {
		find_routers(v, 4);
		find_routers(v, 6);
		v->knows_routers = true;
		v->searched_at = now;
	}
	hf_silence_round(&v->silence, &calls, hf_health_stamp(v->deps.health, now), now);
	send_needed_controls(v);
}

void hf_vip_probes_follow_routes(struct hf_vip_probes *v)
{
	v->knows_routers = false;
}

void hf_vip_probes_set_cluster(struct hf_vip_probes *v, const struct hf_cluster_news *news)
{
	uint64_t others[HF_MAX_PEERS];
	uint32_t count = 0;

	v->has_speaker = false;
	for (const struct hf_cluster_member *m = news->member;
	     m < news->member + news->member_count; m++) {
		v->has_speaker |= !m->gone && m->can_announce;
		if (!m->gone && m->id != news->self)
			others[count++] = m->id;
	}
	hf_silence_set_nodes(&v->silence, news->self, others, count);
}

void hf_vip_probes_open(struct hf_vip_probes *v, const struct hf_vip_probes_deps *deps)
{
	struct hf_rings *rings = &deps->dataplane->rings;

	v->deps = *deps;
	v->sender = randombytes_random();
	hf_key_derive(&deps->lbnode->keys->flow, HF_KEY_FLOW, &v->key, sizeof(v->key));
	rings->on_vip_probe = take_vip_probe;
	rings->vip_probe_context = v;
}

void hf_vip_probes_close(struct hf_vip_probes *v)
{
	hf_silence_free(&v->silence);
	sodium_memzero(&v->key, sizeof(v->key));
}
