// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/dataplane.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/dataplane/socket_programs.h"
#include "lbhost/lists/conntrack.h"
#include "lbhost/dataplane/hooks.h"
#include "lbhost/dataplane/service_sockets.h"
#include "lbhost/dataplane/gro_splitter.h"
#include "lbhost/vips.h"
#include "lib/kernel/netlink.h"
#include "lib/bpf/bpffs.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/percpu.h"
#include "lib/kernel/repairs.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/bpf/xdp_link.h"
#include "lib/packet/own_backend.h"
#include "lib/packet/returns.h"
#include "lib/kernel/subnet.h"

#define RETRY_MS 60000 /* delay after a failed attempt to attach; each failure is logged */
/* How long replies to probes report the daemon as running after its last update. */
#define AGENT_ALIVE_MS 3000

static int store_allowed_prefixes(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;
	int err = 0;

	for (int role = 0; role < HF_HOST_ROLES; role++)
		for (uint32_t i = 0; i < s->allowed_count[role] && !err; i++) {
			const struct hf_host_prefix key =
				hf_key_of_prefix(&s->allowed[role][i], role);

			err = bpf_map_update_elem(
				bpf_map__fd(host->bpf->maps.allowed), &key,
				&(uint8_t){ s->vips_are_translated ? HF_HOST_TRANSLATES : 1 },
				BPF_ANY);
		}
	if (err)
		hf_error("can't note the addresses of nodes, VIPs and backends: %s",
			 strerror(-err));
	return err;
}

static int store_port_mapping(struct hf_host *host, const struct hf_host_mapping *m,
			      uint8_t protocol, bool outward)
{
	const struct hf_host_port key = { hf_key_of_address(&m->vip),
					  htons(outward ? m->service_port : m->vip_port), outward,
					  protocol };
	const uint16_t other = htons(outward ? m->vip_port : m->service_port);

	return bpf_map__update_elem(host->bpf->maps.ports, &key, sizeof(key), &other, sizeof(other),
				    BPF_ANY);
}

/* Stores in the BPF map `bound` that packets for this VIP and `port` are steered to the socket of
 * the mapping's service. */
static int store_listener(struct hf_host *host, const struct hf_host_mapping *m, uint8_t protocol,
			  uint16_t port)
{
	const struct hf_address *at = m->listen_address.family ? &m->listen_address : &m->vip;
	const struct hf_host_steering_key key = { hf_key_of_address(&m->vip), htons(port),
						  protocol };
	const struct hf_host_listener listener = { hf_key_of_address(at), htons(m->service_port),
						   m->listen_address.family != 0 };

	return bpf_map__update_elem(host->bpf->maps.bound, &key, sizeof(key), &listener,
				    sizeof(listener), BPF_ANY);
}

static int store_mapping(struct hf_host *host, const struct hf_host_mapping *m, uint8_t protocol)
{
	int err;

	if (!hf_mapping_has_protocol(m, protocol))
		return 0;
	if (hf_mapping_shares_service(host->settings, m, protocol))
		return store_listener(host, m, protocol, m->vip_port);
	err = store_port_mapping(host, m, protocol, false);
	if (!err)
		err = store_port_mapping(host, m, protocol, true);
	return err || !m->listen_address.family
		       ? err
		       : store_listener(host, m, protocol, m->service_port);
}

static int store_mappings(struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;
	int err = 0;

	for (uint32_t i = 0; i < s->mapping_count && !err; i++) {
		err = store_mapping(host, &s->mapping[i], IPPROTO_TCP);
		if (!err)
			err = store_mapping(host, &s->mapping[i], IPPROTO_UDP);
	}
	if (err)
		hf_error("can't note the ports of services: %s", strerror(-err));
	return err;
}

static bool needs_socket_steering(const struct hf_host_settings *s)
{
	for (const struct hf_host_mapping *m = s->mapping; m < s->mapping + s->mapping_count; m++)
		if (m->listen_address.family || hf_mapping_shares_service(s, m, IPPROTO_TCP) ||
		    hf_mapping_shares_service(s, m, IPPROTO_UDP))
			return true;
	return false;
}

static int load_programs(struct hf_host *host, const struct hf_host_cookie *cookie, bool is_in_tc,
			 bool has_conntrack)
{
	const struct hf_host_settings *s = host->settings;
	struct host_bpf *bpf = hf_programs_open(is_in_tc);

	if (!bpf)
		return -ENOMEM;
	host_bpf__destroy(host->bpf);
	host->bpf = bpf;
	memcpy((void *)&bpf->rodata->cookie, cookie, sizeof(*cookie));
	bpf->rodata->gue_port = s->gue_port;
	bpf->rodata->tunnel_mtu = s->mtu;
	bpf->rodata->has_vip_list = s->allowed_count[HF_HOST_VIP];
	bpf->rodata->has_backend_list = s->allowed_count[HF_HOST_BACKEND];
	bpf->rodata->has_syn_cookies = hf_kernel_has_feature("syn_cookies");
	bpf->rodata->has_conntrack = has_conntrack;
	bpf->rodata->kernel_clears_tunnel_mark = is_in_tc && hf_kernel_can_clear_tunnel_flags();
	bpf->rodata->vips_are_translated = s->vips_are_translated;
	bpf->rodata->ports_are_mapped = s->mapping_count;
	/* With --netns, tell the nodes that this host's connection list is incomplete: listing the
	 * sockets of other namespaces would need CAP_SYS_ADMIN. */
	bpf->bss->all_sockets_hidden = s->namespace_count;
	bpf->bss->host_link_ifindex = hf_netlink_get_ifindex(HF_HOST_LINK);
	bpf->bss->ticket = randombytes_random();
	hf_socket_programs_prepare(bpf, needs_socket_steering(s));
	hf_growing_map_prepare_lru(bpf->maps.askers);
	host->askers = HF_GROWING_MAP_OF(bpf, askers, HF_HOST_UDP_CLIENTS_MAX);
	hf_hairpin_reuse_maps(s->instance, bpf->obj);
	return host_bpf__load(bpf);
}

static int load_host(struct hf_host *host, struct hf_xdp_attempt *attempt)
{
	const char *tc_reason = hf_hooks_tc_reason(host->settings, attempt);
	const struct hf_xdp_request request = hf_hooks_xdp_request(host->settings);
	const bool is_in_tc = tc_reason;
	struct hf_host_cookie cookie;
	int err = hf_cookie_open(host->settings->instance, &host->settings->cookie, &cookie);

	if (!err && !is_in_tc)
		err = hf_xdp_backoff_check(&request);
	if (err)
		return err;
	if (tc_reason && !host->settings->avoids_xdp)
		hf_notice("%s, so lbhost works from tc alone", tc_reason);
	if (!hf_conntrack_is_available() || load_programs(host, &cookie, is_in_tc, true)) {
		err = load_programs(host, &cookie, is_in_tc, false);
		if (!err)
			hf_notice("connections behind NAT get pins: lbhost needs the module "
				  "nf_conntrack_netlink to see them, and CAP_SYS_ADMIN while it "
				  "starts, on Linux 6.1 without lockdown=confidentiality");
	}
	if (err)
		hf_error("the kernel refuses the BPF programs: %s; --debug shows the reasons",
			 strerror(-err));
	return err ? err : hf_cookie_store(host->settings->instance, &cookie);
}

int hf_host_set_list_socket(struct hf_host *host, int socket)
{
	const uint64_t value = socket;
	const int err = bpf_map_update_elem(bpf_map__fd(host->bpf->maps.list_socket),
					    &(uint32_t){ 0 }, &value, BPF_ANY);

	host->list_link = err ? err : hf_socket_program_link_netns(host->bpf->progs.holdfast_list);
	return host->list_link < 0 ? host->list_link : 0;
}

static int on_host_claim(void *sender, void *data, size_t size)
{
	if (size == sizeof(struct hf_host_claim))
		hf_claim_sender_send(sender, data);
	return 0;
}

static int open_claim_ring(struct hf_host *host)
{
	int err;

	host->claims = ring_buffer__new(bpf_map__fd(host->bpf->maps.claims), on_host_claim,
					&host->sender, NULL);
	if (host->claims)
		return 0;
	err = -errno;
	hf_error("can't map the BPF programs' ring: %s", strerror(-err));
	return err;
}

uint64_t hf_host_read_counter(const struct hf_host *host, enum hf_host_counter counter)
{
	uint64_t sum = 0;

	hf_percpu_sum(bpf_map__fd(host->bpf->maps.counters), counter, &sum, 1);
	return sum;
}

void hf_host_advertise_list_port(struct hf_host *host, uint16_t port)
{
	host->bpf->bss->list_port = htons(port);
	host->bpf->bss->agent_alive_until = (hf_now().ms + AGENT_ALIVE_MS) * 1000000;
}

bool hf_host_is_ticket_valid(const struct hf_host *host, const struct hf_conn_list_request *request)
{
	return request->ticket == host->bpf->bss->ticket;
}

void hf_host_list_services(const struct hf_host *host, FILE *out)
{
	const int map = bpf_map__fd(host->bpf->maps.services);
	struct hf_host_port key;

	for (int err = bpf_map_get_next_key(map, NULL, &key), i = 0;
	     !err && i < HF_HOST_SERVICES_MAX; err = bpf_map_get_next_key(map, &key, &key), i++) {
		struct hf_conn_list_entry entry = { .kind = HF_CONN_ENTRY_SERVICE };
		uint8_t bytes[HF_CONN_LIST_ENTRY_SIZE];

		entry.flow.family = key.vip.family;
		entry.flow.destination_port = key.port;
		memcpy(entry.flow.destination, key.vip.word, sizeof(key.vip.word));
		bpf_map_lookup_elem(map, &key, &entry.value);
		if (host->bpf->bss->all_sockets_hidden)
			entry.value = HF_SOCKETS_HIDDEN;
		fwrite(bytes, hf_conn_list_write_entry(bytes, &entry), 1, out);
	}
}

static void refresh_namespaces(struct hf_host *host)
{
	for (uint32_t i = 0; i < host->settings->namespace_count; i++)
		hf_namespace_refresh(&host->namespace[i], i,
				     bpf_map__fd(host->bpf->maps.namespaces));
}

int hf_host_open(struct hf_host *h, const struct hf_host_settings *settings,
		 struct hf_xdp_attempt *attempt)
{
	int err = hf_bpffs_make_dir(settings->instance);

	*h = (struct hf_host){ .settings = settings, .list_link = -1 };
	hf_claim_sender_open(&h->sender);
	for (uint32_t i = 0; i < settings->namespace_count; i++)
		h->namespace[i].name = settings->namespace[i];
	if (!err)
		err = load_host(h, attempt);
	if (!err)
		err = open_claim_ring(h);
	if (!err)
		err = store_allowed_prefixes(h);
	if (!err)
		err = store_mappings(h);
	if (!err)
		err = hf_host_refresh_addresses(h);
	if (err)
		return err;
	refresh_namespaces(h);
	h->hairpin = hf_hairpin_new(settings->instance, h->bpf->obj, HF_TC_HANDLE_HOST_HAIRPIN);
	return h->hairpin ? 0 : -ENOMEM;
}

void hf_host_close(struct hf_host *host)
{
	hf_claim_sender_close(&host->sender);
	if (host->list_link >= 0)
		close(host->list_link);
	ring_buffer__free(host->claims);
	hf_growing_map_close(&host->askers);
	hf_hairpin_delete(host->hairpin);
	host_bpf__destroy(host->bpf);
}

static void remove_stale_addresses(int map, const struct ifaddrs *list)
{
	struct hf_host_address key, next;
	int err = bpf_map_get_next_key(map, NULL, &next);

	while (!err) {
		const struct hf_address address = hf_address_of_key(&next);

		key = next;
		err = bpf_map_get_next_key(map, &key, &next);
		if (!hf_ifaddr_find(list, &address))
			bpf_map_delete_elem(map, &key);
	}
}

int hf_host_refresh_addresses(struct hf_host *host)
{
	int map = bpf_map__fd(host->bpf->maps.local_addresses), err = 0;
	struct hf_host_address key;
	struct hf_address address;
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;
	uint8_t kind;

	if (getifaddrs(&list) < 0) {
		hf_error("can't list the host's addresses: %s", strerror(errno));
		return -errno;
	}
	for (struct ifaddrs *a = list; a && !err; a = a->ifa_next) {
		if (!hf_address_from_sockaddr(a->ifa_addr, &address))
			continue;
		key = hf_key_of_address(&address);
		kind = hf_address_kind(list, &address, host->settings->interface,
				       host->settings->interface_count);
		err = bpf_map_update_elem(map, &key, &kind, BPF_ANY);
	}
	if (err)
		hf_error("can't note the host's addresses: %s", strerror(-err));
	else
		remove_stale_addresses(map, list);
	return err;
}

bool hf_host_refuses_vip(const struct hf_host *host, const struct hf_address *vip)
{
	const struct hf_host_address key = hf_key_of_address(vip);
	uint8_t kind;

	if (host->settings->allowed_count[HF_HOST_VIP])
		return !hf_host_allows(host->settings, HF_HOST_VIP, vip);
	return bpf_map_lookup_elem(bpf_map__fd(host->bpf->maps.local_addresses), &key, &kind) ==
		       0 &&
	       kind == HF_HOST_OWN;
}

/* Pins in bpffs the maps that `lbhost --stats` and `--doctor` read. Also pins the main program,
 * whose presence shows that this instance exists. */
static int pin_in_bpffs(const struct hf_host *host)
{
	const struct host_bpf *b = host->bpf;
	const struct bpf_map *const maps[] = {
		b->maps.counters, b->maps.allowed, b->maps.ports,
		b->maps.bound,	  b->maps.trials,  b->maps.last_syns
	};
	const char *instance = host->settings->instance;
	int err = 0;

	for (size_t i = 0; i < sizeof(maps) / sizeof(maps[0]) && !err; i++)
		err = hf_bpffs_pin(instance, bpf_map__name(maps[i]), bpf_map__fd(maps[i]));
	return err ? err
		   : hf_bpffs_pin(instance, HF_PROGRAM_BPFFS_PIN,
				  bpf_program__fd(b->progs.holdfast_in));
}

void hf_host_update_hairpin(const struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;

	hf_hairpin_tick(host->hairpin, (struct hf_nic_names){ s->interface, s->interface_count });
}

/* Lets this host's own clients use mapped ports before any node has been heard. */
static void start_hairpin(const struct hf_host *host)
{
	const struct hf_host_settings *s = host->settings;

	for (uint32_t i = 0; i < s->mapping_count && !s->vips_are_translated; i++)
		hf_hairpin_add_vip(host->hairpin, &s->mapping[i].vip);
	hf_host_update_hairpin(host);
}

int hf_host_attach(struct hf_host *host)
{
	const char *instance = host->settings->instance;
	int err;

	hf_service_sockets_update(host->bpf);
	err = hf_hooks_attach(host->settings, host->bpf);
	if (!err)
		err = hf_socket_programs_attach(instance, host->bpf);
	host->has_socket_programs = hf_socket_programs_are_attached(instance, host->bpf);
	if (!err)
		err = pin_in_bpffs(host);
	if (!err)
		start_hairpin(host);
	return err;
}

static int restore_socket_programs(struct hf_host *host)
{
	int err = hf_socket_programs_attach(host->settings->instance, host->bpf);

	if (!err && !hf_socket_programs_are_attached(host->settings->instance, host->bpf))
		return -EIO;
	if (!err &&
	    hf_repair_record("the programs at services' sockets", HF_REPAIR_RESTORED, hf_now()))
		hf_warning(
			"the programs at services' sockets were gone, and are back: somebody has "
			"detached them, or deleted their pins");
	return err;
}

void hf_host_restore(struct hf_host *host, bool filters_changed)
{
	const struct hf_host_settings *s = host->settings;
	const uint32_t host_link = hf_netlink_get_ifindex(HF_HOST_LINK);
	int err;

	refresh_namespaces(host); /* a container may have a new namespace */
	if (filters_changed || host_link != host->bpf->bss->host_link_ifindex)
		hf_hairpin_on_network_change(host->hairpin);
	host->bpf->bss->host_link_ifindex = host_link;
	hf_host_update_hairpin(host);
	if (filters_changed || hf_tc_has_tcx())
		hf_hooks_restore_filters(s, host->bpf);
	hf_gro_splitter_update(s->instance, host->bpf);
	hf_service_sockets_update(host->bpf);
	if (hf_now().ms < host->retry_at.ms)
		return;
	err = hf_hooks_restore_links(s, host->bpf);
	if (!err && host->has_socket_programs &&
	    !hf_socket_programs_are_attached(s->instance, host->bpf))
		err = restore_socket_programs(host);
	if (!err && !hf_host_is_pinned(s->instance))
		err = pin_in_bpffs(host);
	if (err)
		host->retry_at.ms = hf_now().ms + RETRY_MS;
}

bool hf_host_is_pinned(const char *instance)
{
	HF_AUTO_CLOSE int program = hf_bpffs_open(instance, HF_PROGRAM_BPFFS_PIN);

	return program >= 0;
}
