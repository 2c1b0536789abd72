// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/bound.h"
#include "lbhost/namespaces.h"
#include "lib/bpf/bpf_log.h"
#include "lib/bpf/bpffs.h"
#include "lib/log.h"
#include "lib/bpf/percpu.h"
#include "lib/repairs.h"
#include "lib/bpf/tc_filter.h"
#include "lib/bpf/xdp_link.h"
#include "lib/packet/returns.h"
#include "host.skel.h"

#define AGAIN_MS    60000  /* until the next attempt after a failure, which is logged each time */
#define RUNS_MS	    3000   /* how long the agent counts as running after it has said so */
#define OLD_NODE_MS 150000 /* the longest time between two probes of a node */

struct hf_host {
	const struct hf_host_settings *settings;
	struct host_bpf *bpf;
	struct hf_namespace namespace[HF_HOST_NAMESPACES_MAX];
	struct hf_ms again; /* nothing is attached again before this time */
	struct ring_buffer *claims;
	void (*tell)(void *context, const struct hf_host_claim *claim);
	void *tell_context;
};

static struct hf_host_address address_key(const void *bytes, uint32_t family)
{
	struct hf_host_address key = { .family = family };

	memcpy(key.word, bytes, hf_address_length(family));
	return key;
}

static int allow(struct hf_host *host, enum hf_host_role role, const struct hf_prefix *prefix)
{
	struct hf_host_prefix key = {
		.length = HF_HOST_FAMILY_BITS + prefix->length,
		.address = address_key(prefix->address.word, prefix->address.family),
	};
	uint8_t yes = 1;
	int err;

	key.address.family = hf_host_family(prefix->address.family, role);
	err = bpf_map__update_elem(host->bpf->maps.allowed, &key, sizeof(key), &yes, sizeof(yes),
				   BPF_ANY);
	if (err)
		hf_error("can't note the addresses of nodes, VIPs and backends: %s",
			 strerror(-err));
	return err;
}

static int allow_all(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;
	int err = 0;

	for (int role = 0; role < HF_HOST_ROLES; role++)
		for (uint32_t i = 0; i < s->allowed_count[role] && !err; i++)
			err = allow(host, role, &s->allowed[role][i]);
	return err;
}

static int map_port(struct hf_host *host, const struct hf_host_mapping *m, bool outward)
{
	const struct hf_host_port key = {
		.vip = address_key(m->vip.word, m->vip.family),
		.port = htons(outward ? m->service : m->port),
		.outward = outward,
	};
	const uint16_t other = htons(outward ? m->port : m->service);

	return bpf_map__update_elem(host->bpf->maps.ports, &key, sizeof(key), &other, sizeof(other),
				    BPF_ANY);
}

/* Notes the address that the service listens on, if it is only one. */
static int bind_port(struct hf_host *host, const struct hf_host_mapping *m, uint16_t protocol)
{
	const struct hf_host_bound key = {
		.vip = address_key(m->vip.word, m->vip.family),
		.port = htons(m->service),
		.protocol = protocol,
	};
	const struct hf_host_address only = address_key(m->only.word, m->only.family);

	if (!m->only.family)
		return 0;
	return bpf_map__update_elem(host->bpf->maps.bound, &key, sizeof(key), &only, sizeof(only),
				    BPF_ANY);
}

static int map_ports(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;
	int err = 0;

	for (uint32_t i = 0; i < s->mapping_count && !err; i++) {
		err = map_port(host, &s->mapping[i], false);
		if (!err)
			err = map_port(host, &s->mapping[i], true);
		if (!err)
			err = bind_port(host, &s->mapping[i], IPPROTO_TCP);
		if (!err)
			err = bind_port(host, &s->mapping[i], IPPROTO_UDP);
	}
	if (err)
		hf_error("can't note the ports of services: %s", strerror(-err));
	return err;
}

static bool has_bound_services(const struct hf_host_settings *s)
{
	for (uint32_t i = 0; i < s->mapping_count; i++)
		if (s->mapping[i].only.family)
			return true;
	return false;
}

static int load_host(struct hf_host *host)
{
	struct hf_host_cookie cookie;
	int err = hf_cookie_open(host->settings->instance, &host->settings->cookie, &cookie);

	if (err)
		return err;
	host->bpf = host_bpf__open();
	if (!host->bpf)
		return -errno;
	memcpy((void *)&host->bpf->rodata->cookie, &cookie, sizeof(cookie));
	host->bpf->rodata->gue_port = host->settings->gue_port;
	host->bpf->rodata->tunnel_mtu = host->settings->mtu;
	host->bpf->rodata->vips_are_named = host->settings->allowed_count[HF_HOST_VIP];
	host->bpf->rodata->backends_are_named = host->settings->allowed_count[HF_HOST_BACKEND];
	host->bpf->rodata->has_syn_cookies = !access("/proc/sys/net/ipv4/tcp_syncookies", F_OK);
	host->bpf->rodata->ports_are_mapped = host->settings->mapping_count;
	/* Listing those of other namespaces would take CAP_SYS_ADMIN. */
	host->bpf->bss->all_are_hidden = host->settings->namespace_count;
	host->bpf->bss->ticket = randombytes_random();
	hf_bound_prepare(host->bpf, has_bound_services(host->settings));
	err = host_bpf__load(host->bpf);
	if (err)
		hf_error("the kernel refuses the BPF programs: %s; run as root, with --debug for "
			 "its reasons",
			 strerror(-err));
	return err ? err : hf_cookie_keep(host->settings->instance, &cookie);
}

static int on_host_claim(void *context, void *data, size_t size)
{
	struct hf_host *host = context;

	if (size == sizeof(struct hf_host_claim))
		host->tell(host->tell_context, data);
	return 0;
}

static int open_ring(struct hf_host *host)
{
	int err;

	host->claims =
		ring_buffer__new(bpf_map__fd(host->bpf->maps.claims), on_host_claim, host, NULL);
	if (host->claims)
		return 0;
	err = -errno;
	hf_error("can't map the BPF programs' ring: %s", strerror(-err));
	return err;
}

uint64_t hf_host_count(const struct hf_host *host, enum hf_host_counter counter)
{
	uint64_t sum = 0;

	hf_percpu_read(bpf_map__fd(host->bpf->maps.counters), counter, &sum, 1);
	return sum;
}

void hf_host_offer_lists(struct hf_host *host, uint16_t port)
{
	host->bpf->bss->list_port = htons(port);
	host->bpf->bss->agent_runs_until = (hf_now().ms + RUNS_MS) * 1000000;
}

bool hf_host_admits(const struct hf_host *host, const struct hf_list_request *request)
{
	const int64_t probed = (int64_t)(host->bpf->bss->old_node_probed_at / 1000000);

	if (request->version == 1)
		return probed && hf_now().ms - probed < OLD_NODE_MS;
	return request->ticket == host->bpf->bss->ticket;
}

void hf_host_list_services(const struct hf_host *host, FILE *out)
{
	const int map = bpf_map__fd(host->bpf->maps.services);
	struct hf_host_port key;

	for (int err = bpf_map_get_next_key(map, NULL, &key), i = 0;
	     !err && i < HF_HOST_SERVICES_MAX; err = bpf_map_get_next_key(map, &key, &key), i++) {
		struct hf_list_entry entry = { .kind = HF_ENTRY_SERVICE };
		uint8_t bytes[HF_LIST_ENTRY_MAX];

		entry.flow.family = key.vip.family;
		entry.flow.destination_port = key.port;
		memcpy(entry.flow.destination, key.vip.word, sizeof(key.vip.word));
		bpf_map_lookup_elem(map, &key, &entry.value);
		if (host->bpf->bss->all_are_hidden)
			entry.value = HF_SOCKETS_HIDDEN;
		fwrite(bytes, hf_list_write_entry(bytes, &entry), 1, out);
	}
}

int hf_host_claims_fd(struct hf_host *host)
{
	return ring_buffer__epoll_fd(host->claims);
}

void hf_host_take_claims(struct hf_host *host,
			 void (*tell)(void *context, const struct hf_host_claim *claim),
			 void *context)
{
	host->tell = tell;
	host->tell_context = context;
	ring_buffer__consume(host->claims);
}

int hf_host_open(struct hf_host **host, const struct hf_host_settings *settings)
{
	struct hf_host *h = calloc(1, sizeof(*h));
	int err;

	if (!h)
		return -ENOMEM;
	hf_bpf_log_open();
	h->settings = settings;
	for (uint32_t i = 0; i < settings->namespace_count; i++)
		h->namespace[i] = (struct hf_namespace){ .name = settings->namespace[i] };
	err = hf_bpffs_prepare(settings->instance);
	if (!err)
		err = load_host(h);
	if (!err)
		err = open_ring(h);
	if (!err)
		err = allow_all(h);
	if (!err)
		err = map_ports(h);
	if (!err)
		err = hf_host_refresh_addresses(h);
	if (!err)
		hf_host_refresh_namespaces(h);
	if (err) {
		hf_host_close(h);
		return err;
	}
	*host = h;
	return 0;
}

void hf_host_close(struct hf_host *host)
{
	if (!host)
		return;
	ring_buffer__free(host->claims);
	host_bpf__destroy(host->bpf);
	free(host);
}

static bool key_of(const struct sockaddr *address, struct hf_host_address *key)
{
	if (address && address->sa_family == AF_INET) {
		*key = address_key(&((const struct sockaddr_in *)address)->sin_addr, 4);
		return true;
	}
	if (address && address->sa_family == AF_INET6) {
		*key = address_key(&((const struct sockaddr_in6 *)address)->sin6_addr, 6);
		return true;
	}
	return false;
}

static bool is_listed(const struct ifaddrs *list, const struct hf_host_address *key)
{
	struct hf_host_address other;

	for (; list; list = list->ifa_next)
		if (key_of(list->ifa_addr, &other) && memcmp(&other, key, sizeof(other)) == 0)
			return true;
	return false;
}

static void remove_unlisted(int map, const struct ifaddrs *list)
{
	struct hf_host_address key, next;
	int err = bpf_map_get_next_key(map, NULL, &next);

	while (!err) {
		key = next;
		err = bpf_map_get_next_key(map, &key, &next);
		if (!is_listed(list, &key))
			bpf_map_delete_elem(map, &key);
	}
}

int hf_host_refresh_addresses(struct hf_host *host)
{
	int map = bpf_map__fd(host->bpf->maps.local_addresses), err = 0;
	struct hf_host_address key;
	struct ifaddrs *list;
	uint8_t device;

	if (getifaddrs(&list) < 0) {
		hf_error("can't list the host's addresses: %s", strerror(errno));
		return -errno;
	}
	for (struct ifaddrs *a = list; a && !err; a = a->ifa_next) {
		device = a->ifa_flags & IFF_LOOPBACK ? HF_HOST_ON_LOOPBACK : HF_HOST_ON_OTHER;
		if (key_of(a->ifa_addr, &key))
			err = bpf_map_update_elem(map, &key, &device, BPF_ANY);
	}
	if (err)
		hf_error("can't note the host's addresses: %s", strerror(-err));
	else
		remove_unlisted(map, list);
	freeifaddrs(list);
	return err;
}

void hf_host_refresh_namespaces(struct hf_host *host)
{
	int map = bpf_map__fd(host->bpf->maps.namespaces);

	for (uint32_t i = 0; i < host->settings->namespace_count; i++)
		hf_namespace_refresh(&host->namespace[i], i, map);
}

static const struct hf_tc_filter clamp = { "holdfast_out", "the MSS clamp", 0x4846, true };
static const struct hf_tc_filter entry = { "holdfast_ports", "the ports of services", 0x4846,
					   false };

static void detach_filters(const char *interface)
{
	hf_tc_filter_detach(&clamp, interface);
	hf_tc_filter_detach(&entry, interface);
}

static bool is_stale_link(void *context, const char *pin)
{
	const struct hf_host_settings *s = context;
	char interface[16];

	if (hf_bound_is_pin(pin))
		return !has_bound_services(s);
	if (!hf_xdp_link_interface(pin, interface))
		return false;
	for (uint32_t i = 0; i < s->interface_count; i++)
		if (strcmp(interface, s->interface[i]) == 0)
			return false;
	detach_filters(interface);
	return true;
}

/* The filter for incoming packets is only needed for --port. */
static int attach_filters(struct hf_host *host, const char *interface)
{
	int err = hf_tc_filter_attach(&clamp, interface,
				      bpf_program__fd(host->bpf->progs.holdfast_out));

	if (!err && host->settings->mapping_count)
		return hf_tc_filter_attach(&entry, interface,
					   bpf_program__fd(host->bpf->progs.holdfast_ports));
	if (!err)
		hf_tc_filter_detach(&entry, interface);
	return err;
}

static int attach_programs(struct hf_host *host, const char *interface)
{
	int err = hf_xdp_attach(host->settings->instance, interface,
				bpf_program__fd(host->bpf->progs.holdfast_in),
				host->settings->generic);

	return err ? err : attach_filters(host, interface);
}

/* Pins the maps that other lbhost processes read, and the program, by which they see that this
 * instance exists. */
static int pin_all(const struct hf_host *host)
{
	const char *instance = host->settings->instance;
	int err = hf_bpffs_pin(instance, "counters", bpf_map__fd(host->bpf->maps.counters));

	if (!err)
		err = hf_bpffs_pin(instance, "allowed", bpf_map__fd(host->bpf->maps.allowed));
	if (!err)
		err = hf_bpffs_pin(instance, "ports", bpf_map__fd(host->bpf->maps.ports));
	if (!err)
		err = hf_bpffs_pin(instance, "bound", bpf_map__fd(host->bpf->maps.bound));
	return err ? err
		   : hf_bpffs_pin(instance, "program",
				  bpf_program__fd(host->bpf->progs.holdfast_in));
}

int hf_host_attach(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;
	int err = hf_bpffs_unpin(s->instance, is_stale_link, (void *)s);

	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (if_nametoindex(s->interface[i]))
			err = attach_programs(host, s->interface[i]);
		else
			hf_warning(
				"there is no interface %s; its tunnels are taken when it is back",
				s->interface[i]);
	if (!err && has_bound_services(s))
		err = hf_bound_attach(s->instance, host->bpf);
	return err ? err : pin_all(host);
}

/* Whether the interface has its XDP program. True, too, if there is no such interface now. The link
 * lives as long as its pin, so deleting the pin detaches the program. */
static bool is_held(const struct hf_host *host, const char *interface)
{
	const uint32_t ifindex = if_nametoindex(interface);
	char pin[HF_XDP_LINK_SIZE];
	int link = hf_bpffs_open(host->settings->instance, hf_xdp_link_pin(interface, pin));
	const bool holds = link >= 0 && hf_xdp_link_holds(link, ifindex);

	if (link >= 0)
		close(link);
	return holds || !ifindex;
}

static int restore_program(struct hf_host *host, const char *interface)
{
	char what[HF_REPAIR_NAME];
	int err = hf_bpffs_prepare(host->settings->instance);

	if (!err)
		err = attach_programs(host, interface);
	snprintf(what, sizeof(what), "the XDP program of interface %s", interface);
	if (!err && hf_repair_note(what, HF_PUT_BACK, hf_now()))
		hf_warning("interface %s had lost its XDP program, and has it again: somebody has "
			   "detached it, or deleted its pin under " HF_BPFFS_ROOT
			   ", or made the interface again",
			   interface);
	return err;
}

static int restore_bound(struct hf_host *host)
{
	int err = hf_bound_attach(host->settings->instance, host->bpf);

	if (!err && hf_repair_note("the programs for services that listen on one address only",
				   HF_PUT_BACK, hf_now()))
		hf_warning("the programs for services that listen on one address only were gone, "
			   "and are back: somebody has detached them, or deleted their pins");
	return err;
}

static void restore_filters(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;

	for (uint32_t i = 0; i < s->interface_count; i++) {
		hf_tc_filter_restore(&clamp, s->interface[i],
				     bpf_program__fd(host->bpf->progs.holdfast_out));
		if (s->mapping_count)
			hf_tc_filter_restore(&entry, s->interface[i],
					     bpf_program__fd(host->bpf->progs.holdfast_ports));
	}
}

void hf_host_restore(struct hf_host *host, bool filters_changed)
{
	const struct hf_host_settings *s = host->settings;
	int err = 0;

	if (filters_changed)
		restore_filters(host);
	if (hf_now().ms < host->again.ms)
		return;
	for (uint32_t i = 0; i < s->interface_count && !err; i++)
		if (!is_held(host, s->interface[i]))
			err = restore_program(host, s->interface[i]);
	if (!err && has_bound_services(s) && !hf_bound_is_attached(s->instance))
		err = restore_bound(host);
	if (!err && !hf_host_is_pinned(s->instance))
		err = pin_all(host);
	if (err)
		host->again.ms = hf_now().ms + AGAIN_MS;
}

bool hf_host_has_filters(const char *interface, bool has_ports)
{
	return hf_tc_filter_is_on(&clamp, interface) &&
	       (!has_ports || hf_tc_filter_is_on(&entry, interface));
}

static bool is_ours(void *context, const char *pin)
{
	char interface[16];

	(void)context;
	if (hf_xdp_link_interface(pin, interface))
		detach_filters(interface);
	return true;
}

int hf_host_detach(const char *instance)
{
	int err = hf_bpffs_unpin(instance, is_ours, NULL);

	if (!err)
		hf_bpffs_remove(instance);
	return err;
}

bool hf_host_is_pinned(const char *instance)
{
	int program = hf_bpffs_open(instance, "program");

	if (program >= 0)
		close(program);
	return program >= 0;
}
