// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/outage.h"

#include <errno.h>
#include <ifaddrs.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/lists/conntrack.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/subnet.h"

/* A health check's connection should not count, so the guard checks again after a moment. */
#define CHECKS	 3
#define PAUSE_US 150000

struct outage {
	const struct hf_host_settings *old, *next;
	const struct ifaddrs *direct; /* addresses that direct routing can go on serving */
	uint32_t count;
	struct hf_address vip; /* of one of the connections */
	uint16_t port;
};

static uint16_t find_service_port(const struct hf_host_settings *s, const struct hf_address *vip,
				  uint16_t port)
{
	for (const struct hf_host_mapping *m = s->mapping; m < s->mapping + s->mapping_count; m++)
		if (m->vip_port == port && hf_mapping_has_protocol(m, IPPROTO_TCP) &&
		    hf_address_equal(&m->vip, vip))
			return m->service_port;
	return port;
}

/* Counts a connection that would break. This host's own connections to a VIP come from that VIP. */
static bool count_if_broken(void *context, const struct hf_socket *c)
{
	struct outage *o = context;
	const uint16_t port = hf_host_vip_port(o->old, &c->local, c->port);

	if (c->is_half_open || c->is_unlisted || hf_address_equal(&c->peer, &c->local) ||
	    !hf_host_allows(o->old, HF_HOST_VIP, &c->local) || hf_ifaddr_find(o->direct, &c->local))
		return true;
	if (hf_host_allows(o->next, HF_HOST_VIP, &c->local) &&
	    find_service_port(o->old, &c->local, port) ==
		    find_service_port(o->next, &c->local, port))
		return true;
	o->count++;
	o->vip = c->local;
	o->port = port;
	return true;
}

static int count_broken(struct outage *o)
{
	o->count = 0;
	/* Without that file the host has no NAT, and a dump would load the kernel's modules. */
	if (access("/proc/sys/net/netfilter/nf_conntrack_count", F_OK) == 0)
		hf_conntrack_list(IPPROTO_TCP, count_if_broken, o);
	return hf_sockets_each_at_vips(o->old, HF_STATES_OPEN, count_if_broken, o);
}

int hf_host_check_outage(const struct hf_host_settings *old, const struct hf_host_settings *next)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *addresses = NULL;
	struct outage o = { old, next, .count = 0 };
	int err;

	if (!old->allowed_count[HF_HOST_VIP])
		return 0;
	/* A host that goes back to direct routing gets its VIPs as addresses, and is then
	 * disabled. */
	if (!next->allowed_count[HF_HOST_VIP] && getifaddrs(&addresses) == 0)
		o.direct = addresses;
	err = count_broken(&o);
	for (int i = 1; i < CHECKS && o.count; i++) {
		usleep(PAUSE_US);
		err = count_broken(&o);
	}
	if (o.count)
		hf_error("nothing has changed, because %u open connection%s would break, such as "
			 "one "
			 "to %s port %u; run `lbctl drain backend` and `lbctl wait drained` for "
			 "this server on a node first, or add --allow-outage",
			 o.count, o.count > 1 ? "s" : "", HF_ADDRESS_STR(&o.vip), o.port);
	else if (err)
		hf_error("can't list this host's connections: %s; to go on anyway, add "
			 "--allow-outage",
			 strerror(-err));
	return o.count ? -EBUSY : err;
}
