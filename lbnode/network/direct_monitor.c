// SPDX-License-Identifier: BSD-2-Clause
/* Sends ARP and neighbour discovery requests to direct backends (those reached by MAC address,
 * without a tunnel). They detect a changed MAC address sooner than the kernel would, and a backend
 * that wrongly answers ARP for a VIP. */
#include "lbnode/network/direct_monitor.h"

#include <string.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/l2_socket.h"
#include "lbnode/plan/core/plan.h"
#include "lib/kernel/subnet.h"

#define BACKENDS_PER_TICK 200 /* with more backends, each is queried less often */
#define VIP_ANSWER_TTL	  3

void hf_direct_monitor_init(struct hf_direct_monitor *monitor,
			    const struct hf_direct_monitor_deps *deps)
{
	monitor->deps = *deps;
}

static const uint8_t *find_mac(const struct hf_forwarding *f, uint16_t id)
{
	const struct hf_neighbour *n =
		hf_network_neighbour(&f->network, f->route[id].ifindex, &f->route[id].via);

	return n && n->usable ? n->mac : NULL;
}

/* Returns a VIP of the pool that lies on a local subnet, so that hosts there would resolve it by
 * ARP; or 0. Sets *own and *ifindex to this node's address and interface on that subnet. */
static uint32_t find_vip(const struct hf_config *c, uint32_t pool, const struct ifaddrs *ifaddrs,
			 struct hf_address *own, uint32_t *ifindex)
{
	char interface[IF_NAMESIZE];

	for (const struct hf_config_service *s = c->services; s < c->services + c->service_count;
	     s++)
		if (s->pool == pool && s->vips.address.family == 4 &&
		    hf_subnet_find_in(ifaddrs, &s->vips, interface, own) == 0) {
			*ifindex = if_nametoindex(interface);
			return s->vips.address.word[0];
		}
	return 0;
}

static void query_backend(struct hf_direct_monitor *monitor, uint16_t id, uint32_t vip,
			  const struct hf_address *own)
{
	const struct hf_forwarding *f = monitor->deps.forwarding;
	struct hf_direct_backend *b = &monitor->backend[id];
	const struct hf_route *route = &f->route[id];
	const struct hf_link *link = hf_network_link(&f->network, route->ifindex);
	const struct hf_address target = { .family = 4, .word = { vip } };
	const uint8_t *mac = find_mac(f, id);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];

	if (!link || hf_forwarding_is_off_link(f, id))
		return;
	hf_l2_socket_listen(monitor->deps.l2_socket, monitor->deps.loop);
	hf_l2_socket_send(monitor->deps.l2_socket, route->ifindex, frame,
			  hf_neighbour_write_request(frame, &route->via, &route->source, link->mac,
						     b->unanswered ? NULL : mac));
	b->unanswered = true;
	b->answers_vip -= b->answers_vip > 0;
	b->vip = vip ?: b->vip;
	if (vip && mac)
		hf_l2_socket_send(monitor->deps.l2_socket, route->ifindex, frame,
				  hf_neighbour_write_request(frame, &target, own, link->mac, mac));
}

void hf_direct_monitor_tick(struct hf_direct_monitor *monitor, const struct hf_plan *plan)
{
	const struct hf_forwarding *f = monitor->deps.forwarding;
	const uint32_t period = monitor->count / BACKENDS_PER_TICK + 1;
	struct ifaddrs *ifaddrs = NULL;

	monitor->count = 0;
	monitor->ticks++;
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		uint32_t vip = 0, ifindex = 0, queried = 0;
		struct hf_address own;

		for (uint32_t k = 0; k < plan->pools[i].backend_count; k++) {
			const struct hf_pool_member *m = &plan->pools[i].backends[k].member;
			uint16_t id;

			if (m->encapsulation != HF_CONFIG_DIRECT ||
			    monitor->count++ % period != monitor->ticks % period ||
			    !(id = hf_backends_id(f->backends, m->identity)))
				continue;
			if (!queried++ && (ifaddrs || getifaddrs(&ifaddrs) == 0))
				vip = find_vip(plan->config, i, ifaddrs, &own, &ifindex);
			query_backend(monitor, id, ifindex == f->route[id].ifindex ? vip : 0, &own);
		}
	}
	freeifaddrs(ifaddrs);
}

void hf_direct_monitor_on_frame(struct hf_direct_monitor *monitor, const struct hf_address *address,
				const uint8_t mac[6])
{
	const struct hf_forwarding *f = monitor->deps.forwarding;
	const uint16_t sender =
		hf_backends_id(f->backends, hf_backend_identity(address, HF_CONFIG_DIRECT, 0));

	monitor->backend[sender].unanswered = false;
	for (uint32_t id = 1; monitor->count && !sender && id < f->backends->id_end; id++) {
		const bool was_queried =
			address->family == 4 && monitor->backend[id].vip == address->word[0];
		const uint8_t *known = was_queried ? find_mac(f, id) : NULL;

		if (known && memcmp(known, mac, 6) == 0)
			monitor->backend[id].answers_vip = VIP_ANSWER_TTL;
	}
}
