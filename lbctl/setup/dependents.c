// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/dependents.h"

#include <fnmatch.h>
#include <string.h>

#include "lbctl/import/model.h"
#include "lbctl/import/vips.h"
#include "lbctl/import/vrrp.h"
#include "lib/base/format.h"

/* Reports a route or rule that mentions a VIP. Two kinds are ignored: the kernel's own subnet
 * routes, which import/vips.c checks, and routes to `lo` for direct routing, which need not move
 * with the VIP. */
void hf_dependents_route(struct hf_import *import, const char *line)
{
	const struct hf_listed_vip *vip = hf_vips_find_in(import, line);

	if (vip && !strstr(line, "proto kernel") && !strstr(line, " dev lo "))
		HF_REPORT_LOST(
			import, vip->place,
			"the route or rule `%.200s` depends on the VIP, and Holdfast moves no "
			"routes; use the server's own address in it",
			line);
}

/* Returns a VIP that lies in the source prefix which this NAT rule matches, or NULL. */
static const struct hf_listed_vip *find_vip_among_sources(const struct hf_import *import,
							  const char *rule)
{
	const char *match = strstr(rule, " saddr ") ?: strstr(rule, " -s ");
	struct hf_prefix sources;
	char text[64];

	if (!match || strstr(rule, "! -s ") || sscanf(match, "%*s %63s", text) != 1 ||
	    hf_prefix_parse(text, &sources) < 0)
		return NULL;
	for (const struct hf_listed_vip *vip = import->vips; vip; vip = vip->next)
		if (hf_prefix_contains(&sources, &vip->address))
			return vip;
	return NULL;
}

void hf_dependents_nat(struct hf_import *import, const char *line)
{
	const bool is_source_nat = strcasestr(line, "snat") || strcasestr(line, "masquerade");
	const struct hf_listed_vip *vip;

	if (!is_source_nat && !strcasestr(line, "dnat") && !strcasestr(line, "redirect") &&
	    !strstr(line, "NETMAP"))
		return;
	vip = hf_vips_find_in(import, line);
	if (!vip && is_source_nat)
		vip = find_vip_among_sources(import, line);
	if (vip)
		HF_REPORT_LOST(
			import, vip->place,
			"the rule `%.200s` translates the VIP or its subnet, and Holdfast does not "
			"replace a NAT router; keep keepalived for this pair",
			line + strspn(line, " \t"));
}

static bool has_tcp_service(const struct hf_import *import, const struct hf_address *vip,
			    uint32_t port)
{
	HF_EACH_IN (s, import->servers, import->server_count)
		HF_EACH_IN (a, s->addresses, s->address_count)
			if (s->protocol == HF_VIRTUAL_TCP && (!a->port || a->port == port) &&
			    hf_prefix_contains(&a->vips, vip))
				return true;
	return false;
}

/* `endpoint` is the local one of a TCP socket that listens, or is connected. */
static void check_local_port(struct hf_import *import, const char *program, const char *endpoint)
{
	const struct hf_listed_vip *vip = hf_vips_find_in(import, endpoint);
	struct hf_address address;
	uint16_t port;

	if (vip && hf_endpoint_parse(endpoint, &address, &port) == 0 &&
	    !hf_import_directors_of(import, &vip->address) &&
	    !has_tcp_service(import, &vip->address, port))
		HF_REPORT_LOST(
			import, vip->place,
			"%s uses %s, which has no virtual server and would be closed; name the "
			"other director by `--backend`",
			program, endpoint);
}

static void check_client(struct hf_import *import, const char *program, const char *own,
			 const char *peer)
{
	const struct hf_listed_vip *vip = hf_vips_find_in(import, peer);

	if (vip && !hf_vips_is_on_this_host(import, &vip->address) && !hf_vips_find_in(import, own))
		HF_REPORT_LOST(
			import, vip->place,
			"%s on the standby connects to %s, and would reach the standby's own "
			"service; run it on another host, or keep keepalived",
			program, peer);
}

/* Reports a socket that depends on keepalived's VIPs. Connections in TIME-WAIT count, too, since
 * they reveal programs that connect only briefly. */
void hf_dependents_socket(struct hf_import *import, const char *line)
{
	char state[16], own[80], peer[80], program[32] = "a program";

	if (sscanf(line, "%*s %15s %*s %*s %79s %79s users:((\"%31[^\"]", state, own, peer,
		   program) < 3)
		return;
	if (import->groups)
		check_client(import, program, own, peer);
	else if (strcmp(state, "LISTEN") == 0 ||
		 (strcmp(state, "ESTAB") == 0 && strncmp(line, "tcp", 3) == 0))
		check_local_port(import, program, own);
}

/* Whether the interface belongs to containers or virtual machines. Their engines turn IP forwarding
 * on, which does not make this host a router. */
static bool is_for_guests(const char *interface)
{
	static const char *const patterns[] = {
		"docker*",   "br-[0-9a-f][0-9a-f][0-9a-f]?????????",
		"podman*",   "cni*",
		"flannel*",  "cilium*",
		"*.calico",  "tunl0",
		"kube-*",    "weave",
		"lx[cd]br*", "incusbr*",
		"virbr*",
	};

	HF_EACH_IN (pattern, patterns, sizeof(patterns) / sizeof(patterns[0]))
		if (fnmatch(*pattern, interface, 0) == 0)
			return true;
	return false;
}

/* Whether other hosts may route through this VIP. IP forwarding alone proves little, since many
 * guides turn it on needlessly. So a second sign is needed: another network, or forwarded packets
 * on a host without containers or VMs. */
static bool may_be_gateway(const struct hf_import *import, const struct hf_listed_vip *vip,
			   bool has_forwarded)
{
	bool forwards = false, has_guests = false, has_other_network = false;

	HF_EACH_IN (n, import->networks, import->network_count) {
		if (n->address.family != vip->address.family)
			continue;
		forwards |= n->forwards;
		if (strcmp(n->interface, vip->interface) == 0)
			continue;
		if (is_for_guests(n->interface))
			has_guests = true;
		else if (n->forwards && !hf_prefix_is_host(&n->subnet))
			has_other_network = true;
	}
	if (has_other_network)
		return import->groups || has_forwarded;
	return forwards && has_forwarded && !has_guests;
}

void hf_dependents_forwarding(struct hf_import *import, uint32_t family, bool has_forwarded)
{
	for (const struct hf_listed_vip *vip = import->vips; vip; vip = vip->next)
		if (vip->address.family == family && may_be_gateway(import, vip, has_forwarded))
			HF_REPORT_LOST(
				import, vip->place,
				"%s may be a gateway, since this host forwards packets, and "
				"Holdfast is not a router; keep keepalived if any host routes "
				"through it",
				HF_ADDRESS_STR(&vip->address));
}
