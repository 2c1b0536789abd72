// SPDX-License-Identifier: BSD-2-Clause
/* Chooses the ports that the doctor connects to, and says where each connection has ended. */
#include <bpf/bpf.h>
#include <errno.h>
#include <netinet/in.h>
#include <string.h>

#include "lbhost/doctor/examination.h"
#include "lbhost/doctor/selftest.h"
#include "lbhost/doctor/listeners.h"
#include "lib/kernel/uppers.h"
#include "lbhost/vips.h"
#include "lib/backend/host_fault.h"
#include "lib/bpf/bpffs.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

#define SELFTESTS_MAX 128
#define RECENT_MS     60000

struct candidates {
	const struct examination *e;
	const struct hf_prefix *vips;
	struct hf_selftest test[SELFTESTS_MAX];
	/* A failed test is a fault: clients connect to the port, or --port names it. */
	bool is_needed[SELFTESTS_MAX];
	uint32_t count;
	bool has_udp;
};

static void add_candidate(struct candidates *c, const struct hf_address *vip, uint16_t port,
			  bool is_needed)
{
	uint32_t i = 0;

	while (i < c->count && (c->test[i].port != port || !hf_address_equal(&c->test[i].vip, vip)))
		i++;
	if (i == SELFTESTS_MAX || !hf_prefix_contains(c->vips, vip))
		return;
	c->count += i == c->count;
	c->test[i] = (struct hf_selftest){ .vip = *vip, .port = port };
	c->is_needed[i] |= is_needed;
}

/* Adds the ports that clients have sent SYNs to as candidates for a test. With `recent`, adds those
 * with a SYN within RECENT_MS, and else the others. */
static void add_requested_ports(const struct examination *e, struct candidates *c, bool recent)
{
	HF_AUTO_CLOSE int map = hf_bpffs_open_map(e->instance, "last_syns", sizeof(uint64_t));
	struct hf_host_port key;
	uint64_t ns;

	if (map < 0)
		return;
	for (int err = bpf_map_get_next_key(map, NULL, &key), i = 0;
	     !err && i < HF_HOST_SERVICES_MAX; err = bpf_map_get_next_key(map, &key, &key), i++) {
		const struct hf_address vip = hf_address_of_key(&key.vip);

		if (bpf_map_lookup_elem(map, &key, &ns) == 0 &&
		    (hf_now().ms - (int64_t)(ns / 1000000) < RECENT_MS) == recent)
			add_candidate(c, &vip, ntohs(key.port), recent);
	}
}

/* Whether a --port maps another port to this one. Clients can't use such a port of the VIP
 * directly. */
static bool is_mapping_target(const struct candidates *c, uint16_t port)
{
	for (const struct hf_examined_port *p = c->e->port; p < c->e->port + c->e->port_count; p++)
		if (p->service_port == port && p->protocol == IPPROTO_TCP &&
		    hf_prefix_contains(c->vips, &p->vip))
			return true;
	return false;
}

static void add_listener(void *context, const struct hf_address *address, uint16_t port,
			 bool is_udp)
{
	struct candidates *c = context;
	const struct hf_address sample = hf_vips_sample(c->vips);

	c->has_udp |= is_udp;
	if (!is_udp && !is_mapping_target(c, port))
		add_candidate(c, hf_address_is_wildcard(address) ? &sample : address, port, false);
}

static void find_candidates(const struct examination *e, struct candidates *c)
{
	const struct hf_address sample = hf_vips_sample(c->vips);

	add_requested_ports(e, c, true);
	for (const struct hf_examined_port *p = e->port; p < e->port + e->port_count; p++) {
		if (p->protocol == IPPROTO_TCP)
			add_candidate(c, &p->vip, p->vip_port, p->is_needed);
		else
			c->has_udp |= p->has_listener && hf_prefix_contains(c->vips, &p->vip);
	}
	hf_listeners_each(c->vips, add_listener, c);
	for (uint32_t i = 0; i < e->rules.published.count; i++)
		if (!is_mapping_target(c, e->rules.published.port[i]))
			add_candidate(c, &sample, e->rules.published.port[i], false);
	add_requested_ports(e, c, false);
}

/* Returns the interface with lbhost's programs from which the device gets its packets, or NULL. */
static const char *find_interface_below(const struct examination *e, const char *device)
{
	struct hf_upper_devices uppers;

	for (uint32_t i = 0; i < e->interface_count; i++) {
		hf_upper_devices_find(&uppers, e->interface[i]);
		for (uint32_t k = 0; k < uppers.count; k++)
			if (strcmp(uppers.name[k], device) == 0)
				return e->interface[i];
	}
	return NULL;
}

/* Finds an address of this host that a node's tunnel can go to, if possible on the device. */
static void find_own_address(const struct examination *e, const struct hf_prefix *vips,
			     struct hf_selftest_path *path)
{
	struct hf_address address;
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;

	if (getifaddrs(&list) < 0)
		return;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (hf_address_from_sockaddr(a->ifa_addr, &address) &&
		    hf_address_is_routable(&address) && e->node[address.family == 6].family &&
		    !hf_prefix_contains(vips, &address) &&
		    (!path->own.family || strcmp(a->ifa_name, path->device) == 0))
			path->own = address;
	path->node = e->node[path->own.family == 6];
}

/* Fills in `path`: the interface and addresses for a test packet. Tunnels are assumed to arrive on
 * the interface of the route to the nodes, which is stored in `hop`. */
static int find_path(const struct examination *e, const struct hf_prefix *vips,
		     struct hf_next_hop *hop, struct hf_selftest_path *path)
{
	*path = (struct hf_selftest_path){ e->instance, .client = e->client,
					   .is_in_tc = e->is_in_tc };
	for (int i = 0; i < 2 && !path->interface; i++)
		if (e->node[i].family && hf_next_hop_find(&e->node[i], NULL, hop) == 0)
			path->interface = find_interface_below(e, hop->interface);
	path->device = path->interface ? hop->interface : e->interface[0];
	path->interface = path->interface ? path->interface : e->interface[0];
	if (path->client.family != vips->address.family &&
	    !hf_vips_find_client(vips, &path->client))
		path->client = *hf_vips_default_client(vips->address.family);
	find_own_address(e, vips, path);
	return path->own.family ? 0 : -EADDRNOTAVAIL;
}

/* Checks the route from the VIPs back to `client`. Returns false if there is none, or if it leaves
 * by an interface without lbhost's programs, where a test's reply can't be seen. */
static bool check_return_route(struct examination *e, const struct hf_prefix *vips,
			       const char *name, const struct hf_address *client)
{
	const struct hf_address vip = hf_vips_sample(vips);
	struct hf_next_hop hop;

	if (hf_next_hop_find(client, &vip, &hop) != 0) {
		add_finding(e, BAD, name,
			    "Add a default route; or, if all clients are elsewhere, name one of "
			    "them by "
			    "--from.",
			    "there is no route for its answers to a client such as %s",
			    HF_ADDRESS_STR(client));
		return false;
	}
	if (find_interface_below(e, hop.interface)) {
		add_finding(e, GOOD, name, "", "its answers leave by %s", hop.interface);
		return true;
	}
	add_finding(e, e->port_count ? BAD : DOUBTFUL, name,
		    HF_FORMAT("Give lbhost the option --interface %s, too.", hop.interface),
		    "its answers leave by %s, where lbhost can neither lower their MSS nor restore "
		    "their "
		    "ports",
		    hop.interface);
	return false;
}

static bool is_steered_to_socket(const struct examination *e, const struct hf_selftest *t)
{
	for (const struct hf_examined_port *p = e->port; p < e->port + e->port_count; p++)
		if (p->vip_port == t->port && p->protocol == IPPROTO_TCP &&
		    hf_address_equal(&p->vip, &t->vip))
			return p->has_listener && p->is_steered;
	return false;
}

/* Reports a test connection without a reply, to a port that NAT forwards to a container. lbhost
 * can't see the container's listener, so it can only name the possible causes. */
static void report_silent_container(struct examination *e, enum severity severity,
				    const struct hf_selftest *t, const struct hf_address *client)
{
	const char *subject = HF_ENDPOINT_STR(&t->vip, t->port);

	if (t->vip.family == 4 && !hf_ipv4_sysctl_read("all", "forwarding"))
		add_finding(e, severity, subject, "sysctl -w net.ipv4.ip_forward=1",
			    "NAT leads it to another address, but this host forwards no packets");
	else
		add_finding(e, severity, subject, HF_REMEDY_CONTAINER_QUEUE,
			    "a connection from %s gets no answer behind NAT: the container's "
			    "accept queue "
			    "may be full (Recv-Q above Send-Q), the container may be gone, or a "
			    "firewall "
			    "may drop it",
			    HF_ADDRESS_STR(client));
}

static void report_failure(struct examination *e, enum severity severity,
			   const struct hf_selftest *t, const struct hf_address *client)
{
	const char *subject = HF_ENDPOINT_STR(&t->vip, t->port);

	if (t->result == HF_SELFTEST_REFUSED && is_steered_to_socket(e, t))
		add_finding(e, severity, subject,
			    "Have the service listen on this port of the VIP, and leave out that "
			    "--port.",
			    "its service listens, but connections are refused: the firewall "
			    "rejects them, "
			    "or this host has NAT rules, "
			    "and lbhost could not keep the socket, as `journalctl -u lbhost` says");
	else if (t->result == HF_SELFTEST_NO_REPLY &&
		 hf_published_has(&e->rules.published, t->port))
		report_silent_container(e, severity, t, client);
	else if (t->result == HF_SELFTEST_REFUSED)
		add_finding(
			e, severity, subject,
			"Start the service on this VIP or on all addresses; `ss -ltnp` shows what "
			"listens.",
			"this host refuses connections: no service listens, or its firewall "
			"rejects "
			"them");
	else
		add_finding(
			e, severity, subject,
			"Look at `nft list ruleset`; if only some clients may connect, name one by "
			"--from.",
			"a connection from %s gets no answer: a firewall or another program drops "
			"it, "
			"or the service's queue is full, or the gateway does not answer",
			HF_ADDRESS_STR(client));
}

static void report_results(struct examination *e, const struct candidates *c, const char *name,
			   const struct hf_address *client)
{
	char ports[200] = "";
	bool is_reported = false;
	size_t used = 0;

	for (const struct hf_selftest *t = c->test; t < c->test + c->count; t++)
		if (t->result == HF_SELFTEST_ACCEPTED && used + 8 < sizeof(ports))
			used += snprintf(ports + used, sizeof(ports) - used, "%s%u",
					 used ? ", " : "", t->port);
	e->has_passed_selftest |= used != 0;
	if (used)
		add_finding(e, GOOD, name, "",
			    "connections through a tunnel are accepted on ports %s", ports);
	/* Report the failed tests. A failure is bad if clients use that port, or if no port works
	 * at all. Other open ports may not be meant for clients. */
	for (uint32_t i = 0; i < c->count; i++) {
		const bool is_bad = c->is_needed[i] || (!used && !c->has_udp);

		if (c->test[i].result == HF_SELFTEST_ACCEPTED ||
		    (c->test[i].result == HF_SELFTEST_REFUSED && !c->is_needed[i]))
			continue;
		report_failure(e, is_bad ? BAD : DOUBTFUL, &c->test[i], client);
		is_reported |= is_bad;
	}
	/* A prefix of VIPs without a service is no fault by itself: it may be reserved for later,
	 * or NAT may serve an address that was not tested. It is one only if no VIP at all has a
	 * service. */
	e->has_service |= used || c->has_udp || e->rules.published.count;
	e->has_idle_prefix |= !used && !c->has_udp && !is_reported && !hf_prefix_is_host(c->vips);
	if (!used && !c->has_udp && !is_reported)
		add_finding(
			e, e->has_vip_list && hf_prefix_is_host(c->vips) ? BAD : DOUBTFUL, name,
			"Start the service on this VIP or on all addresses; `ss -ltunp` shows what "
			"listens.",
			"no service listens there");
}

void hf_examine_services(struct examination *e, const struct hf_prefix *vips, const char *name)
{
	struct candidates c = { .e = e, .vips = vips };
	struct hf_selftest_path path;
	struct hf_next_hop hop;
	int err;

	if (!e->interface_count || e->lacks_tc_program)
		return;
	err = find_path(e, vips, &hop, &path);
	if (!check_return_route(e, vips, name, &path.client))
		return;
	find_candidates(e, &c);
	if (!err && c.count)
		err = hf_selftests_run(&path, c.test, c.count);
	if (err == -EADDRNOTAVAIL)
		add_finding(e, BAD, name, "Check --nodes in /etc/default/lbhost, and `ip address`.",
			    "this host has no address that the nodes' tunnels could go to");
	else if (err)
		add_finding(e, DOUBTFUL, name, "systemctl restart lbhost",
			    "no connection could be tried: %s", strerror(-err));
	else
		report_results(e, &c, name, &path.client);
}
