// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/doctor/examine.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <ifaddrs.h>
#include <netinet/in.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/agent.h"
#include "lbhost/bpf/types.h"
#include "lbhost/dataplane/cookie.h"
#include "lbhost/doctor/examination.h"
#include "lbhost/doctor/listeners.h"
#include "lbhost/setup/local_route.h"
#include "lbhost/vips.h"
#include "lib/packet/own_backend.h"
#include "lib/net/address.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/percpu.h"
#include "lib/base/cleanup.h"
#include "lib/config/server_id.h"
#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/networkd.h"
#include "lib/kernel/next_hop.h"
#include "lib/system/pod.h"
#include "lib/kernel/repairs.h"
#include "lib/kernel/subnet.h"
#include "lib/backend/options_file.h"
#include "lib/base/text.h"

#define BACKLOG_MIN 3 /* fewer waiting connections are not reported */
/* Tolerated clock error of timestamp cookies; nodes tolerate more if IDs have few bits. */
#define COOKIE_LAG_MAX_S 5

void add_finding(struct examination *e, enum severity severity, const char *subject,
		 const char *remedy, const char *format, ...)
{
	static const char *const names[] = { "good", "doubtful", "BAD" };
	char text[2200];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	e->is_bad |= severity == BAD;
	if (!e->out)
		return;
	fprintf(e->out, "%-8s  %s: %s\n", names[severity], subject, text);
	if (remedy[0])
		fprintf(e->out, "          %s%s\n",
			hf_text_is_sentence(remedy) ? "" : "try: ", HF_POD_REMEDY(remedy));
}

/* Whether --vip names the address. */
static bool is_in_vip_list(const struct examination *e, const struct hf_address *address)
{
	const struct hf_host_prefix key =
		hf_key_of_prefix(&(struct hf_prefix){ *address, 128 }, HF_HOST_VIP);
	uint8_t value;

	return bpf_map_lookup_elem(e->allowed_map, &key, &value) == 0;
}

/* Whether the address is a VIP. Without --vip: whether it looks like one, because it is on the
 * loopback device or has no subnet. */
static bool is_vip(const struct examination *e, const struct ifaddrs *a, struct hf_address *vip)
{
	if (!hf_address_from_sockaddr(a->ifa_addr, vip) || !hf_address_is_routable(vip))
		return false;
	return e->has_vip_list ? is_in_vip_list(e, vip)
			       : hf_vip_read(a, vip) || hf_ifaddr_has_no_subnet(a);
}

/* Reports connections to the VIPs that wait for accept() or for the client's ACK. A brief accept
 * backlog is normal, so it counts only if it is still there after 200 ms. */
static void check_backlog(struct examination *e, const struct hf_prefix *vips, const char *text)
{
	struct hf_backlog backlog = hf_backlog_find(vips);

	if (backlog.unaccepted >= BACKLOG_MIN) {
		usleep(200000);
		backlog = hf_backlog_find(vips);
	}
	if (backlog.unaccepted >= BACKLOG_MIN)
		add_finding(e, BAD, text, "Restart the service; `ss -ltnp` names it.",
			    "%u connections to port %u wait for its service to accept them: it "
			    "hangs, or "
			    "is overloaded",
			    backlog.unaccepted, backlog.port);
	if (backlog.unconfirmed >= BACKLOG_MIN)
		add_finding(e, DOUBTFUL, text,
			    "Check this host's firewall. " HF_REMEDY_LOST_ANSWERS,
			    "%u clients do not get its answers, or are a SYN flood",
			    backlog.unconfirmed);
}

static void check_vip(struct examination *e, const struct hf_prefix *vips, const char *device)
{
	char text[HF_ADDRESS_TEXT], ports[200], published[200];

	e->vip_count++;
	hf_vips_format(vips, text);
	e->has_quic |= hf_listeners_format(vips, ports, sizeof(ports));
	hf_published_format(&e->rules.published, published, sizeof(published));
	if (ports[0])
		add_finding(e, GOOD, text, "", "is on %s; open ports: %s", device, ports);
	if (published[0])
		add_finding(e, GOOD, text, "", "is on %s; ports that lead to containers: %s",
			    device, published);
	hf_examine_services(e, vips, text);
	check_backlog(e, vips, text);
}

static void check_vips(struct examination *e)
{
	uint32_t others[2] = { 0 }; /* number of addresses that are not VIPs: [0] IPv4, [1] IPv6 */
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;
	struct hf_address address;

	if (getifaddrs(&list) < 0)
		return;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (is_vip(e, a, &address))
			check_vip(e,
				  &(struct hf_prefix){ address,
						       8 * hf_address_length(address.family) },
				  a->ifa_name);
		else if (address.family && hf_address_is_routable(&address))
			others[address.family == 6]++;
	if (e->vip_count || e->lacks_vip)
		return;
	if (!e->has_vip_list && (others[0] > 1 || others[1] > 1))
		add_finding(e, DOUBTFUL, "VIPs",
			    "Name them by --vip in /etc/default/lbhost, and restart lbhost.",
			    "it is not known which of this host's addresses are VIPs");
	else
		add_finding(e, BAD, "VIPs", "Add each VIP by `ip address add VIP/32 dev lo`.",
			    "this host has none: clients get no answer");
}

/* Reports a more specific route that overrides the VIPs' local route, so that their packets leave
 * this host. --set-up would correct that by itself. */
static void check_routes(struct examination *e, const struct hf_prefix *vips)
{
	char text[HF_ADDRESS_TEXT];
	struct hf_prefix route;

	if (!hf_local_route_is_hidden(vips, &route))
		return;
	hf_vips_format(&route, text);
	add_finding(e, BAD, text,
		    HF_FORMAT("Name these VIPs by a --vip of their own, too: `--vip %s`.", text),
		    "a route of this host leads elsewhere: clients of these VIPs get no answer");
}

static bool is_translated(const struct examination *e, const struct hf_prefix *vips)
{
	const struct hf_host_prefix key = hf_key_of_prefix(vips, HF_HOST_VIP);
	uint8_t value;

	return bpf_map_lookup_elem(e->allowed_map, &key, &value) == 0 &&
	       value == HF_HOST_TRANSLATES;
}

/* Checks a VIP that --vip names. It may be local by a route only, or missing. */
static void check_listed_vip(struct examination *e, const struct hf_prefix *vip)
{
	const struct hf_address sample = hf_vips_sample(vip);
	char text[HF_ADDRESS_TEXT];
	struct hf_next_hop hop;

	if (is_translated(e, vip)) {
		e->vip_count++;
		add_finding(e, DOUBTFUL, hf_vips_format(vip, text),
			    "Connect to a Service from a client.",
			    "is left to this host's NAT, which was not tried");
		return;
	}
	if (hf_address_is_on_interface(&sample))
		return;
	if (hf_next_hop_find(&sample, NULL, &hop) == 0 && hop.is_local) {
		check_vip(e, vip, hop.interface);
		check_routes(e, vip);
		return;
	}
	/* The prefix's first address is not local. That need not be a fault: the host may serve
	 * only single addresses of the prefix, or a more specific route may cover just that
	 * address. */
	if (!hf_prefix_is_host(vip)) {
		if (hf_local_route_exists(vip))
			check_routes(e, vip);
		return;
	}
	e->lacks_vip = true;
	hf_address_format(&vip->address, text);
	add_finding(e, BAD, text, HF_FORMAT("ip address add %s/%u dev lo", text, vip->length),
		    "--vip names it, and this host does not have it: its clients get no answer");
}

/* Writes the prefixes of nodes, VIPs or backends (`role`) to `text`, with commas, as many as fit.
 * Also stores a node's address in `e`, and checks each VIP. */
static void list_allowed(struct examination *e, enum hf_host_role role, char *text, size_t size)
{
	struct hf_host_prefix key;
	size_t used = 0;

	text[0] = '\0';
	for (int err = bpf_map_get_next_key(e->allowed_map, NULL, &key); !err;
	     err = bpf_map_get_next_key(e->allowed_map, &key, &key)) {
		struct hf_prefix prefix = { hf_address_of_key(&key.address),
					    key.length - HF_HOST_FAMILY_BITS };
		char written[HF_ADDRESS_TEXT];

		if (key.address.family >> 8 != role)
			continue;
		prefix.address.family = key.address.family & 255;
		hf_prefix_format(&prefix, written);
		if (role == HF_HOST_NODE)
			e->node[prefix.address.family == 6] = hf_vips_sample(&prefix);
		if (role == HF_HOST_VIP) {
			e->has_vip_list = true;
			check_listed_vip(e, &prefix);
		}
		if (used + strlen(written) + 6 <= size)
			used += sprintf(text + used, "%s%s", used ? ", " : "", written);
	}
}

/* Prints which nodes, VIPs and backends lbhost accepts. It drops packets of others. */
static void check_allowed(struct examination *e)
{
	char text[2000];

	e->allowed_map = hf_bpffs_open_map(e->instance, "allowed", sizeof(uint8_t));
	if (e->allowed_map < 0)
		return;
	list_allowed(e, HF_HOST_NODE, text, sizeof(text));
	add_finding(e, GOOD, "--allow", "", "these nodes may send: %s", text);
	list_allowed(e, HF_HOST_VIP, text, sizeof(text));
	add_finding(e, GOOD, "--vip", "", "to %s",
		    e->has_vip_list ? text : "the addresses of this host that look like VIPs");
	list_allowed(e, HF_HOST_BACKEND, text, sizeof(text));
	if (text[0])
		add_finding(e, GOOD, "--backend", "", "last chances may go to %s", text);
	else if (if_nametoindex(HF_HOST_LINK))
		add_finding(e, GOOD, "--backend", "",
			    "this host is a node, whose backends may change");
	else
		add_finding(e, DOUBTFUL, "--backend",
			    "If /etc/default/lbhost has options, add --backend for the other "
			    "backends, and "
			    "restart lbhost.",
			    "last chances go to whatever host a packet from a node names");
}

static const char *const counter_texts[] = {
#define HF_HOST_COUNTER_TEXT(name, text) text,
	HF_HOST_COUNTERS(HF_HOST_COUNTER_TEXT)
};

/* Whether this network namespace has MPTCP sockets. */
static bool has_mptcp(void)
{
	HF_AUTO_FCLOSE FILE *file = fopen("/proc/net/protocols", "re");
	char line[256];
	long sockets, all = 0;

	while (file && fgets(line, sizeof(line), file))
		if (sscanf(line, "MPTCP %*d %ld", &sockets) == 1 ||
		    sscanf(line, "MPTCPv6 %*d %ld", &sockets) == 1)
			all += sockets;
	return all > 0;
}

/* If MPTCP is in use, reports whether clients open further subflows to the VIP or to this host's
 * own addresses (docs/setup/named-connections.md). */
static void check_mptcp(struct examination *e)
{
	const int by_vip = hf_sysctl_read("/proc/sys/net/mptcp/allow_join_initial_addr_port", -1);

	if (by_vip >= 0 && has_mptcp())
		add_finding(
			e, GOOD, "MPTCP",
			by_vip ? "Set mptcp to true for such services, in the nodes' configuration."
			       : "ip mptcp endpoint show",
			"is in use, and clients open more subflows to %s",
			by_vip ? "the VIP" : "other addresses of this host");
}

/* Reports firewall chains that drop packets, in one finding, since a firewall such as ufw has many.
 * They are only doubtful, because the drops may be intended. `next_command` is NULL, or a command
 * to suggest because some rules could not be read. */
static void check_firewall(struct examination *e, const char *next_command)
{
	const uint32_t count = e->rules.dropping_count;

	if (count && e->has_passed_selftest && !e->is_bad)
		add_finding(e, GOOD, "filters", "",
			    "a firewall drops packets, but passes the TCP connections named above");
	else if (count == 1)
		add_finding(e, DOUBTFUL, "filters",
			    HF_FORMAT("nft list chain %s", e->rules.dropping_chains[0]),
			    "chain %s drops packets: does it let clients in, and answers out?",
			    e->rules.dropping_chains[0]);
	else if (count)
		add_finding(
			e, DOUBTFUL, "filters", "nft list ruleset",
			"chain %s drops packets, and so do %u more: do they let clients in, and "
			"answers out?",
			e->rules.dropping_chains[0], count - 1);
	if (next_command)
		add_finding(e, DOUBTFUL, "filters", next_command,
			    "there may be rules that drop packets, and could not be read");
	else if (!count)
		add_finding(e, GOOD, "filters", "", "no rule of this host drops packets");
}

/* If a QUIC server runs here, prints the server ID that it should put into its connection IDs, so
 * that nodes can route by them (docs/setup/named-connections.md). */
static void report_server_id(struct examination *e)
{
	char name[HF_CONFIG_NAME_MAX + 1] = "", text[2 * HF_CONFIG_SERVER_ID_MAX + 1];
	uint8_t id[HF_CONFIG_SERVER_ID_MAX];

	if (!e->has_quic || gethostname(name, sizeof(name) - 1) < 0)
		return;
	hf_server_id_of_name(name, id);
	add_finding(e, GOOD, "QUIC", "", "a backend named %s has a server ID that begins with %s",
		    name, sodium_bin2hex(text, sizeof(text), id, sizeof(id)));
}

/* Checks that the timestamp cookies of connections identify this backend:
 * docs/setup/named-connections.md. */
static void check_cookie(struct examination *e)
{
	struct hf_host_cookie cookie;
	int setting = hf_read_tcp_timestamps();
	int32_t lag;

	if (!hf_cookie_find(e->instance, &cookie))
		return;
	lag = hf_cookie_lag(&cookie) / 1000;
	if (setting != 2)
		add_finding(e, BAD, "cookies", "sysctl -w net.ipv4.tcp_timestamps=2",
			    "tcp_timestamps is %d: new connections have none", setting);
	else if (abs(lag) > COOKIE_LAG_MAX_S)
		add_finding(e, BAD, "cookies",
			    "Drain this backend, then run `lbhost --detach` and restart lbhost.",
			    "the clock was set by %d s since lbhost fixed them: nodes misread them",
			    lag);
	else
		add_finding(e, GOOD, "cookies", "", "connections say that their backend is %u/%u",
			    cookie.mark >> (32 - cookie.bits), cookie.bits);
}

/* Reports the packets dropped since lbhost started, by reason. */
static void check_drops(struct examination *e)
{
	HF_AUTO_CLOSE int map = hf_bpffs_open_map(e->instance, "counters", sizeof(uint64_t));

	for (uint32_t i = HF_HOST_DROP_SOURCE; map >= 0 && i < HF_HOST_COUNTER_END; i++) {
		uint64_t count = 0;

		hf_percpu_sum(map, i, &count, 1);
		if (count && i == HF_HOST_OTHER_TUNNELS)
			add_finding(
				e, DOUBTFUL, "tunnels",
				"If no overlay network explains them, a VIP is missing from --vip.",
				"%lu %s", (unsigned long)count, counter_texts[i]);
		else if (count && i <= HF_HOST_DROP_INTERNAL)
			add_finding(
				e, DOUBTFUL, "drops",
				i == HF_HOST_DROP_SOURCE
					? "Have --allow in /etc/default/lbhost name the "
					  "node.addresses of all nodes, and any IPVS director, and "
					  "restart lbhost."
					: "lbhost --stats",
				"%lu %s", (unsigned long)count, counter_texts[i]);
	}
}

static void check_repairs(struct examination *e)
{
	const struct hf_repair *repair;

	hf_repairs_load(hf_host_repairs_path(e->instance));
	for (uint32_t i = 0; (repair = hf_repair_get(i)); i++)
		if (hf_repair_recurs(repair, hf_now()))
			add_finding(e, BAD, "other programs", HF_REPAIR_REMEDY, HF_REPAIR_RECURS,
				    repair->name, "lbhost");
	/* Warn of systemd-networkd only if lbhost has had to restore something: it removes lbhost's
	 * routes only if it manages the loopback device. */
	if (hf_repair_get(0) && hf_networkd_removes_routes())
		add_finding(e, DOUBTFUL, "systemd-networkd", HF_NETWORKD_REMEDY,
			    HF_NETWORKD_PROBLEM);
}

struct hf_host_fault hf_host_find_fault(const char *instance)
{
	struct examination e = { .instance = instance };

	hf_examine_interfaces(&e);
	return e.fault;
}

int hf_host_examine(FILE *out, const char *instance, const struct hf_address *client)
{
	struct examination e = { .out = out, .instance = instance, .client = *client };
	const char *unread_rules = hf_ruleset_find(&e.rules);
	char options[HF_LBHOST_OPTIONS_SIZE];

	hf_pod_detect(HF_POD_FILE);
	hf_lbhost_options_read(HF_LBHOST_OPTIONS_FILE, options);
	if (access(HF_KERNEL_BTF, F_OK) < 0)
		add_finding(&e, BAD, "kernel",
			    "Boot a kernel that is built with CONFIG_DEBUG_INFO_BTF.",
			    "it has no BTF, without which lbhost's programs don't load");
	hf_examine_interfaces(&e);
	if (!e.interface_count)
		add_finding(&e, BAD, "lbhost",
			    options[0] ? "systemctl enable --now lbhost"
				       : "Run `lbhost enable --nodes PREFIX --vip ADDRESS`.",
			    "instance %s is not there: packets in tunnels are lost", instance);
	hf_examine_ports(&e);
	check_allowed(&e);
	check_vips(&e);
	if (e.has_idle_prefix && !e.has_service)
		add_finding(&e, BAD, "VIPs", "Start the service.",
			    "none of them has a service: clients get no answer");
	check_firewall(&e, unread_rules);
	check_mptcp(&e);
	report_server_id(&e);
	check_cookie(&e);
	check_drops(&e);
	check_repairs(&e);
	return e.is_bad ? -EIO : 0;
}
