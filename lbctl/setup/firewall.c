// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/firewall.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/each.h"
#include "lbctl/memory.h"
#include "lbctl/setup/handshake.h"
#include "lib/backend/connection_list.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/config/check_type.h"
#include "lib/kernel/subnet.h"
#include "lib/net/sockaddr.h"
#include "lib/socket/tcp.h"

#define CONNECT_TIMEOUT_MS 2000 /* long enough for two SYNs */
#define RULES_MAX	   16

struct rule {
	uint16_t port, last_port;
	const char *protocol;
	bool is_for_nodes;
};

struct rules {
	struct rule list[RULES_MAX];
	uint32_t count;
};

static uint16_t find_gossip_port(const struct hf_config *config)
{
	return config ? config->cluster.port : HF_CONFIG_GOSSIP_PORT;
}

/* Whether a firewall blocks the TCP port: connecting times out, or fails by an ICMP error. A
 * refused connection counts as open, since nothing may listen yet. */
static bool is_closed(const struct hf_address *host, uint16_t port)
{
	struct sockaddr_storage to;
	const socklen_t length = hf_sockaddr_set(&to, host, port);
	HF_AUTO_CLOSE int fd = hf_tcp_connect((struct sockaddr *)&to, length, CONNECT_TIMEOUT_MS);

	return fd == -ETIMEDOUT || fd == -EHOSTUNREACH || fd == -ENETUNREACH || fd == -EACCES;
}

static bool is_backend(const struct hf_config *config, const struct hf_address *host)
{
	HF_EACH_IN (pool, config->pools, config->pool_count)
		HF_EACH_IN (backend, pool->backends, pool->backend_count)
			if (hf_address_equal(&backend->address, host))
				return true;
	return false;
}

const char *hf_firewall_find_closed(const struct hf_config *config, const struct hf_address *host,
				    char text[HF_CLOSED_TEXT])
{
	const uint16_t gossip = find_gossip_port(config);
	const bool lacks_gossip = is_closed(host, gossip);
	const bool lacks_lists =
		(!config || is_backend(config, host)) && is_closed(host, HF_CONN_LIST_PORT);

	text[0] = '\0';
	if (lacks_gossip && lacks_lists)
		snprintf(text, HF_CLOSED_TEXT, "TCP ports %u and %u of %s", gossip,
			 HF_CONN_LIST_PORT, HF_ADDRESS_STR(host));
	else if (lacks_gossip || lacks_lists)
		snprintf(text, HF_CLOSED_TEXT, "TCP port %u of %s",
			 lacks_gossip ? gossip : HF_CONN_LIST_PORT, HF_ADDRESS_STR(host));
	return text;
}

const char *hf_firewall_find_active(void)
{
	if (system("LC_ALL=C ufw status 2>/dev/null | grep -q '^Status: active'") == 0)
		return "ufw";
	return system("systemctl is-active --quiet firewalld 2>/dev/null") == 0 ? "firewalld"
										: NULL;
}

static void add_rule(struct rules *all, struct rule new)
{
	HF_EACH_IN (r, all->list, all->count)
		if (r->port == new.port &&
		    r->last_port == new.last_port &&strcmp(r->protocol, new.protocol) == 0)
			return;
	if (all->count < RULES_MAX)
		all->list[all->count++] = new;
}

/* Lists the ports that a node's firewall must open. A service on all ports gets no rule, since that
 * would switch the firewall off. */
static void list_rules(struct rules *all, const struct hf_config *config)
{
	const uint16_t gossip = find_gossip_port(config);

	add_rule(all, (struct rule){ gossip, gossip, "udp", true });
	add_rule(all, (struct rule){ gossip, gossip, "tcp", true });
	add_rule(all, (struct rule){ HF_CONN_LIST_PORT, HF_JOIN_PORT, "tcp", true });
	if (!config)
		return;
	HF_EACH_IN (s, config->services, config->service_count)
		if (s->port && (s->protocol == IPPROTO_TCP || s->protocol == IPPROTO_UDP))
			add_rule(all, (struct rule){ s->port, s->last_port,
						     s->protocol == IPPROTO_TCP ? "tcp" : "udp",
						     false });
	HF_EACH_IN (p, config->pools, config->pool_count) {
		const bool is_udp = hf_check_traits_of(&p->check).protocol == IPPROTO_UDP;

		if (p->check.has_own_port)
			add_rule(all, (struct rule){ p->check.port, p->check.port,
						     is_udp ? "udp" : "tcp", true });
	}
}

/* Returns the subnet of this host that contains `node`, written to `text`, or "any" if there is
 * none. */
static const char *name_subnet(const struct hf_address *node, char text[HF_ADDRESS_TEXT])
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	struct hf_address own;
	struct hf_prefix subnet;

	getifaddrs(&all);
	for (const struct ifaddrs *a = all; a; a = a->ifa_next)
		if (hf_subnet_read(a, &own, &subnet) && !hf_prefix_is_host(&subnet) &&
		    hf_prefix_contains(&subnet, node))
			return hf_prefix_format(&subnet, text);
	return "any";
}

static void show_ports(const struct rule *r, char dash)
{
	fprintf(stderr, "%u", r->port);
	if (r->last_port != r->port)
		fprintf(stderr, "%c%u", dash, r->last_port);
}

static void advise_ufw(const struct rules *all, const struct hf_address *node)
{
	char text[HF_ADDRESS_TEXT];
	const char *subnet = name_subnet(node, text);

	HF_EACH_IN (r, all->list, all->count) {
		fprintf(stderr, "    ufw allow from %s to any port ",
			r->is_for_nodes ? subnet : "any");
		show_ports(r, ':');
		fprintf(stderr, " proto %s\n", r->protocol);
	}
}

static void advise_firewalld(const struct rules *all)
{
	fputs("    firewall-cmd --permanent", stderr);
	HF_EACH_IN (r, all->list, all->count) {
		fputs(" --add-port=", stderr);
		show_ports(r, '-');
		fprintf(stderr, "/%s", r->protocol);
	}
	fputs(" && firewall-cmd --reload\n", stderr);
}

void hf_firewall_advise(const struct hf_config *config, const struct hf_address *node)
{
	const char *active = hf_firewall_find_active();
	struct rules all = { .count = 0 };

	list_rules(&all, config);
	hf_notice("nodes need each other's UDP port %u and TCP ports %u, %u and %u, and the "
		  "services' ports must be open, too; on each node, run:",
		  find_gossip_port(config), find_gossip_port(config), HF_CONN_LIST_PORT,
		  HF_JOIN_PORT);
	if (!active || strcmp(active, "ufw") == 0)
		advise_ufw(&all, node);
	if (!active)
		hf_notice("or, with firewalld:");
	if (!active || strcmp(active, "firewalld") == 0)
		advise_firewalld(&all);
}
