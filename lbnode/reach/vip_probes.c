// SPDX-License-Identifier: BSD-2-Clause
/* The I/O for detecting blackholed VIPs (core/blackhole_detection.h). Once a second, it sends
 * **probes** (test packets) to this node's routers. It also receives the probes of any node that
 * routers deliver here. There are three kinds:
 * - Routine probes are addressed to a service's VIP. Their payload has the service's index, and in
 *   `session` a digest of all services.
 * - Control probes are addressed to the node itself, and show whether a router passes probes at
 *   all. Their `session` is the address family.
 * - Manual probes are requested by `lbctl probe`, and are only stored for it. */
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
#include "lib/packet/flow_hash.h"

#define CONTROL_PORT 9	 /* the discard port */
#define DEFAULT_PORT 443 /* probed for a service that covers all ports */
/* How long a control probe's arrival counts; long enough that the next one may get lost. */
#define CONTROL_VALID_MS 2500
/* Minimum time between two lookups of the routers, since routes may keep changing. */
#define ROUTER_LOOKUP_MS 5000

static const struct hf_config *config_in_force(const struct hf_vip_probes *v)
{
	return hf_planner_plan(v->deps.planner)->config;
}

const struct hf_probed_routers *hf_vip_probes_routers(const struct hf_vip_probes *v,
						      uint32_t family)
{
	return &v->routers[family == 6];
}

static void update_routers(struct hf_vip_probes *v, uint32_t family)
{
	const struct hf_vip_probes_deps *deps = &v->deps;
	struct hf_probed_routers *known = &v->routers[family == 6], found = { .count = 0 };

	found.count = hf_routers_find(deps->netlink, hf_forwarding_network(deps->forwarding),
				      deps->interfaces->names, deps->interfaces->count, family,
				      found.route);
	if (memcmp(found.route, known->route, sizeof(found.route)) == 0)
		return;
	*known = found;
	hf_blackhole_reset_routers(&v->detector);
}

/* Returns the probes' source address. That is an address from the node's source prefix for tunnels
 * if it has one, since routers are known to accept those. Of a prefix with several addresses, the
 * second is used. */
static struct hf_address select_source(const struct hf_config_node *node,
				       const struct hf_route *route)
{
	const struct hf_prefix *own =
		route->source.family == 4 ? &node->source_ipv4 : &node->source_ipv6;

	return own->address.family ? hf_prefix_address(own, !hf_prefix_is_host(own))
				   : route->source;
}

/* Sends a probe to the router with the index payload->router. Returns false if that router's MAC
 * address is unknown (`router.ifindex` is 0). A control probe then has the kernel resolve it. */
bool hf_vip_probes_send(struct hf_vip_probes *v, const struct hf_probe_destination *destination,
			const struct hf_vip_probe *payload)
{
	const struct hf_vip_probes_deps *deps = &v->deps;
	const struct hf_network *network = hf_forwarding_network(deps->forwarding);
	const struct hf_route *route =
		&hf_vip_probes_routers(v, destination->address.family)->route[payload->router];
	const struct hf_nexthop router = hf_network_nexthop(network, route);
	const struct hf_vip_probe_packet packet = { select_source(&config_in_force(v)->node, route),
						    *destination, randombytes_random(), *payload };
	const struct hf_neighbour *neighbour =
		hf_network_neighbour(network, route->ifindex, &route->via);
	uint8_t frame[HF_VIP_PROBE_FRAME_MAX];

	if (router.ifindex)
		hf_resender_send(&deps->dataplane->resender, &router, frame,
				 hf_vip_probe_write_frame(frame, &router, &packet, v->key));
	else if (payload->kind == HF_VIP_PROBE_CONTROL &&
		 !(neighbour && (neighbour->managed || neighbour->permanent)))
		hf_netlink_manage_neighbour(deps->netlink, route->ifindex, &route->via, neighbour);
	return router.ifindex;
}

void hf_vip_probes_send_controls(struct hf_vip_probes *v, uint32_t family, uint8_t protocol)
{
	const struct hf_probed_routers *routers = hf_vip_probes_routers(v, family);
	struct hf_vip_probe payload = { .sender = v->sender,
					.session = family,
					.kind = HF_VIP_PROBE_CONTROL };

	for (; payload.router < routers->count; payload.router++) {
		const struct hf_probe_destination destination = {
			routers->route[payload.router].source, CONTROL_PORT, protocol
		};

		hf_vip_probes_send(v, &destination, &payload);
	}
}

/* Returns the protocol for the service's probes, TCP or UDP; or 0 if the service has neither. */
static uint8_t select_protocol(const struct hf_config_service *service)
{
	if (service->protocol == IPPROTO_TCP || service->protocol == HF_PROTOCOL_ALL)
		return IPPROTO_TCP;
	return service->protocol == IPPROTO_UDP ? IPPROTO_UDP : 0;
}

/* Sends control probes for each combination of address family and protocol that some service
 * has. */
static void send_needed_controls(struct hf_vip_probes *v)
{
	bool is_sent[2][2] = { { false } };

	for (uint32_t i = 0; i < v->detector.count; i++) {
		const struct hf_config_service *service = &v->detector.watched[i].service;
		const uint32_t family = service->vips.address.family;
		const uint8_t protocol = select_protocol(service);

		if (!protocol || is_sent[family == 6][protocol == IPPROTO_UDP])
			continue;
		is_sent[family == 6][protocol == IPPROTO_UDP] = true;
		hf_vip_probes_send_controls(v, family, protocol);
	}
}

static void send_service_probes(void *context, const struct hf_config_service *service,
				uint16_t index, uint32_t count)
{
	struct hf_vip_probes *v = context;
	/* A range of VIPs is probed at its second address, and a range of ports at its first
	 * port. */
	const struct hf_probe_destination destination = {
		hf_prefix_address(&service->vips, !hf_prefix_is_host(&service->vips)),
		service->port ? service->port : DEFAULT_PORT, select_protocol(service)
	};
	const uint32_t router_count = hf_vip_probes_routers(v, destination.address.family)->count;

	/* If VIPs are announced only by ARP, one node gets all of a VIP's packets, so one probe is
	 * enough. Otherwise routers spread probes over the nodes, and several are needed. */
	if (hf_config_has_only_arp(config_in_force(v)))
		count = 1;
	for (uint32_t i = 0; destination.protocol && i < count * router_count; i++)
		hf_vip_probes_send(v, &destination,
				   &(struct hf_vip_probe){ .sender = v->sender,
							   .session = v->detector.digest,
							   .service = index,
							   .router = i % router_count });
}

static void on_probe_received(void *context, const struct hf_vip_probe *probe)
{
	struct hf_vip_probes *v = context;
	const bool is_own = probe->sender == v->sender && probe->router < HF_ROUTERS_MAX;
	uint32_t family = probe->session;

	if (probe->kind == HF_VIP_PROBE_MANUAL) {
		v->manual.probe[v->manual.next++ % HF_MANUAL_PROBES_MAX] = *probe;
		return;
	}
	if (probe->kind == HF_VIP_PROBE_ROUTINE) {
		/* The service's index means nothing if the sender has other services. */
		if (probe->session != v->detector.digest || probe->service >= v->detector.count)
			return;
		family = v->detector.watched[probe->service].service.vips.address.family;
		hf_blackhole_on_probe(&v->detector, probe->service);
		if (is_own)
			hf_blackhole_on_own_probe(&v->detector, probe->service, probe->router);
	}
	/* Any probe that has come back to its sender also serves as a control probe. */
	if (is_own)
		v->routers[family == 6].last_delivered[probe->router][probe->is_udp] = hf_now();
}

/* Whether the router has recently brought one of this node's own probes of this protocol back to
 * it. */
bool hf_vip_probes_router_delivers(const struct hf_probed_routers *routers, uint32_t router,
				   uint8_t protocol)
{
	const struct hf_ms delivered = routers->last_delivered[router][protocol == IPPROTO_UDP];

	return delivered.ms && hf_now().ms - delivered.ms < CONTROL_VALID_MS;
}

/* Returns why a lost probe for the service would prove nothing now, or NULL. */
static const char *inconclusive_reason(void *context, const struct hf_config_service *service)
{
	const struct hf_vip_probes *v = context;
	const struct hf_probed_routers *routers =
		hf_vip_probes_routers(v, service->vips.address.family);

	if (!select_protocol(service))
		return "there are probes for TCP and UDP only";
	if (!v->deps.sync->status.connected)
		return "syncd does not run";
	if (config_in_force(v)->bgp.local_as && !v->has_announcer)
		return "no node announces VIPs";
	if (!routers->count)
		return "no default route leads to a router on node.interfaces";
	for (uint32_t i = 0; i < routers->count; i++)
		if (!hf_vip_probes_router_delivers(routers, i, select_protocol(service)))
			return "a router drops this node's probes, even those to its own address";
	return NULL;
}

/* Each router normally brings a certain share of this node's probes for a service back to it
 * (`own_hit_rate`). Returns the router that is furthest behind that share, or NULL. Sets *missed to
 * the number of expected probes that have not come. */
const struct hf_route *hf_vip_probes_worst_router(const struct hf_vip_probes *v,
						  const struct hf_watched_service *w,
						  uint32_t *missed)
{
	const struct hf_probed_routers *all =
		hf_vip_probes_routers(v, w->service.vips.address.family);
	const struct hf_route *worst = NULL;

	*missed = 0;
	for (uint32_t i = 0; i < all->count; i++) {
		if (!hf_hit_rate_is_known(&w->own_hit_rate[i]) ||
		    !hf_vip_probes_router_delivers(all, i, select_protocol(&w->service)) ||
		    hf_hit_rate_missed_hits(&w->own_hit_rate[i]) < *missed)
			continue;
		worst = &all->route[i];
		*missed = hf_hit_rate_missed_hits(&w->own_hit_rate[i]);
	}
	return worst;
}

static uint64_t count_packets(void *context, const struct hf_config_service *service)
{
	const struct hf_vip_probes_deps *deps = &((const struct hf_vip_probes *)context)->deps;
	const struct hf_service *forwarded =
		hf_pools_service_of(hf_forwarding_pools(deps->forwarding), service);

	return forwarded ? hf_dataplane_service_traffic(deps->dataplane, forwarded->id).packets : 0;
}

static void publish_entry(void *context, const struct hf_kv_entry *entry)
{
	const struct hf_vip_probes *v = context;

	hf_sync_client_publish(v->deps.sync, entry);
}

/* Logs the start (`is_lost`) or the end of the outages of `count` services, of which `w` is the
 * first. */
static void log_outage(void *context, const struct hf_watched_service *w, uint32_t count,
		       bool is_lost)
{
	char vips[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];
	char name[HF_ADDRESS_TEXT + 64], duration[HF_DURATION_TEXT];
	const int length = snprintf(name, sizeof(name), "%s %s port %s",
				    hf_vips_format(&w->service.vips, vips),
				    hf_protocol_format(w->service.protocol, protocol),
				    hf_ports_format(w->service.port, w->service.last_port, ports));

	(void)context;
	if (count > 1)
		snprintf(name + length, sizeof(name) - length, " and %u other service%s", count - 1,
			 count > 2 ? "s" : "");
	hf_duration_text((uint32_t)((hf_now().ms - w->lost_at.ms) / 1000), duration);
	if (is_lost)
		hf_warning(
			"outage of %s: routers have delivered neither packets nor probes for %s; "
			"`lbctl status`",
			name, duration);
	else
		hf_notice("the outage of %s has ended after %s: packets arrive again", name,
			  duration);
}

void hf_vip_probes_tick(struct hf_vip_probes *v)
{
	const struct hf_blackhole_callbacks callbacks = { inconclusive_reason, count_packets,
							  send_service_probes, publish_entry,
							  log_outage,	       v };
	const uint64_t generation = hf_planner_generation(v->deps.planner);
	const struct hf_ms now = hf_now();

	if (now.ms - v->last_round.ms < HF_BLACKHOLE_ROUND_MS)
		return;
	v->last_round = now;
	/* Reconfigures the detector if the services may have changed. The hash of a constant packet
	 * salts their digest, so that only nodes with the same key have the same digest. */
	if ((generation != v->plan_generation || !v->detector.watched) &&
	    hf_blackhole_configure(&v->detector, config_in_force(v),
				   hf_flow_hash(&(struct hf_packet){ .family = 4 }, v->key)) == 0)
		v->plan_generation = generation;
	if (!v->are_routers_current && now.ms - v->last_router_lookup.ms >= ROUTER_LOOKUP_MS) {
		update_routers(v, 4);
		update_routers(v, 6);
		v->are_routers_current = true;
		v->last_router_lookup = now;
	}
	hf_blackhole_run_round(&v->detector, &callbacks, hf_shared_stamp(v->deps.shared, now), now);
	send_needed_controls(v);
}

void hf_vip_probes_on_route_change(struct hf_vip_probes *v)
{
	v->are_routers_current = false;
}

void hf_vip_probes_set_cluster(struct hf_vip_probes *v, const struct hf_cluster_report *cluster)
{
	uint64_t others[HF_MAX_PEERS];
	uint32_t count = 0;

	v->has_announcer = false;
	for (const struct hf_reported_node *m = cluster->node;
	     m < cluster->node + cluster->node_count; m++) {
		v->has_announcer |= !m->gone && m->can_announce;
		if (!m->gone && m->id != cluster->self)
			others[count++] = m->id;
	}
	hf_blackhole_set_nodes(&v->detector, cluster->self, others, count);
}

void hf_vip_probes_init(struct hf_vip_probes *v, const struct hf_vip_probes_deps *deps)
{
	struct hf_rings *rings = &deps->dataplane->rings;

	v->deps = *deps;
	v->sender = randombytes_random();
	hf_key_derive(&deps->lbnode->keys->flow, HF_KEY_FLOW, &v->key, sizeof(v->key));
	rings->on_vip_probe = on_probe_received;
	rings->vip_probe_context = v;
}

void hf_vip_probes_free(struct hf_vip_probes *v)
{
	hf_blackhole_free(&v->detector);
	sodium_memzero(&v->key, sizeof(v->key));
}
