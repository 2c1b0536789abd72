// SPDX-License-Identifier: BSD-2-Clause
/* Reduces virtual servers to what Holdfast supports, with a diagnostic for everything that is left
 * out. The limits are those of lib/config/validate_pools.c, so that the result is valid. */
#include "lbctl/import/convert.h"

#include <arpa/inet.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/audit.h"
#include "lbctl/import/health.h"
#include "lbctl/import/keywords.h"
#include "lbctl/import/services.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/cluster/maglev.h"
#include "lib/config/config.h"
#include "lib/config/sorting.h"

#define PERSISTENCE_DEFAULT_S 360 /* IPVS_SVC_PERSISTENT_TIMEOUT of keepalived and ipvsadm */
#define IPV4_BITS_MIN	      8
#define IPV6_BITS_MIN	      16
#define FTP_PORT	      21

/* Reports how the IPVS scheduler differs from Holdfast, which distributes connections by a hash and
 * weights. The schedulers sh and mh do the same, so they get no diagnostic. */
static void convert_scheduler(struct hf_import *import, const struct hf_virtual_server *server)
{
	const char *name = server->scheduler;
	const struct hf_location place =
		hf_import_locate(server->place, "lb_algo lvs_sched", name ?: "");

	if (!name)
		HF_REPORT_CHANGED(
			import, server->place,
			"no scheduler, which means wlc to IPVS; Holdfast spreads connections by a "
			"hash and weights");
	else if (strstr(" lc wlc lblc lblcr sed nq fo ovf twos ", name))
		HF_REPORT_LOST(import, place,
			       "scheduler %s: Holdfast spreads connections by a hash and weights, "
			       "whatever "
			       "the load; the pool's key `balance: connections` comes closest",
			       name);
	else if (!hf_import_is_choice("sh mh", name))
		HF_REPORT_CHANGED(
			import, place,
			"scheduler %s: Holdfast spreads connections by a hash and weights", name);
}

/* Adds a diagnostic that says whether a real server with the IPVS forwarding method `m` must be
 * reconfigured for the encapsulation of its `pool`. */
static void convert_method(struct hf_import *import, const struct hf_forwarding_method *m,
			   const struct hf_forwarding_method *pool)
{
	static const char *const names[] = { "NAT", "DR", "TUN", "TUN type gue", "TUN type gre" };
	const char *tunnel = pool->kind == HF_FORWARD_GUE ? "gue" : "ipip";

	if (m->kind == HF_FORWARD_NAT)
		HF_REPORT_LOST(
			import, m->place,
			"NAT: Holdfast has none, so backends answer clients directly; give them a "
			"route "
			"to clients, and run `lbhost enable` there, with --port if their port "
			"differs");
	else if (m->kind == HF_FORWARD_DIRECT)
		hf_import_report(
			import, m->place, HF_IMPORT_KEPT,
			"DR: `encapsulation: none`; these backends need no change, but must be "
			"on a link of each node");
	else if (m->kind != pool->kind)
		HF_REPORT_LOST(import, m->place,
			       "%s: the pool has %s; run lbhost on the backends, which takes both",
			       names[m->kind], tunnel);
	else if (m->port != pool->port)
		HF_REPORT_LOST(
			import, m->place,
			"TUN port %u: a pool has one port; let these backends take GUE at %u",
			m->port, pool->port);
	else
		hf_import_report(import, m->place, HF_IMPORT_KEPT,
				 "%s: `encapsulation: %s`; these backends need no change",
				 names[m->kind], tunnel);
}

/* Returns an address of the service whose port differs from the real server's, so that lbhost must
 * map it, or NULL. */
static const struct hf_virtual_address *find_other_port(const struct hf_virtual_server *server,
							uint32_t port)
{
	HF_EACH_IN (a, server->addresses, server->address_count)
		if (a->port && a->port != port)
			return a;
	return NULL;
}

/* Whether the virtual server has another port on the same VIP. Then lbhost can't map both to the
 * real server's one port. */
static bool has_more_ports(const struct hf_virtual_server *server,
			   const struct hf_virtual_address *address)
{
	HF_EACH_IN (a, server->addresses, server->address_count)
		if (a->port != address->port && hf_prefix_equal(&a->vips, &address->vips))
			return true;
	return false;
}

/* The first two addresses of a virtual server that have different ports. Every real server's port
 * differs from one of them. */
struct service_ports {
	const struct hf_virtual_address *addresses[2]; /* NULL: there is none */
	bool has_more[2];			       /* the result of has_more_ports() */
};

static struct service_ports find_service_ports(const struct hf_virtual_server *server)
{
	const struct hf_virtual_address *first = find_other_port(server, 0);
	const struct hf_virtual_address *second =
		first ? find_other_port(server, first->port) : NULL;

	return (struct service_ports){
		{ first, second },
		{ first && has_more_ports(server, first),
		  second && has_more_ports(server, second) },
	};
}

static void convert_port(struct hf_import *import, const struct hf_virtual_server *server,
			 const struct service_ports *ports, struct hf_real_server *real)
{
	const size_t i = ports->addresses[0] && ports->addresses[0]->port == real->port ? 1 : 0;
	const struct hf_virtual_address *a = real->port ? ports->addresses[i] : NULL;

	if (!a)
		return;
	if (real->method.kind != HF_FORWARD_NAT) {
		HF_REPORT_CHANGED(
			import, real->place,
			"real port %u: without NAT, keepalived uses the service's port, %u",
			real->port, a->port);
		return;
	}
	if (server->protocol == HF_VIRTUAL_SCTP || ports->has_more[i]) {
		HF_REPORT_LOST(
			import, real->place,
			"real port %u: packets keep the service's port %u; let the server listen "
			"there, too",
			real->port, a->port);
		return;
	}
	real->has_own_port = true;
	HF_REPORT_CHANGED(
		import, real->place,
		"real port %u: on %s, `lbhost enable` needs --port %s=%u/%s, and the same for "
		"other "
		"VIPs",
		real->port, HF_ADDRESS_STR(&real->address),
		HF_ENDPOINT_STR(&a->vips.address, a->port), real->port,
		server->protocol == HF_VIRTUAL_UDP ? "udp" : "tcp");
}

static int compare_reals(const void *left, const void *right)
{
	const struct hf_real_server *l = left, *r = right;

	return hf_config_compare_addresses(&l->address, &r->address);
}

static const char *find_fault(const struct hf_import *import, struct hf_real_server *real,
			      void **seen)
{
	if (!hf_address_is_routable(&real->address))
		return "is not a single host's address";
	if (hf_import_is_vip(import, &real->address))
		return "is a VIP, too: give the backend an address of its own";
	if (*(struct hf_real_server **)tsearch(real, seen, compare_reals) != real)
		return "is in this pool already; run one server there, with their weights together";
	return import->backend_count == HF_CONFIG_BACKENDS_MAX ? "is one backend too many" : NULL;
}

static void convert_real_server(struct hf_import *import, const struct hf_virtual_server *server,
				const struct service_ports *ports, struct hf_real_server *real,
				void **seen)
{
	const char *fault = find_fault(import, real, seen);
	char text[HF_ADDRESS_TEXT], name[HF_ADDRESS_TEXT];

	hf_address_format(&real->address, text);
	real->is_left_out = fault;
	if (fault) {
		HF_REPORT_LOST(import, real->place, "%s %s: it %s",
			       real->is_sorry ? "sorry_server" : "real server", text, fault);
	} else if (!real->weight) {
		real->is_left_out = real->is_drained = true;
		HF_REPORT_LOST(import, real->place,
			       "weight 0: %s is written as a comment; once that is a backend, "
			       "`lbctl drain backend %s/%s` does the same",
			       text, server->name, hf_import_name_backend(&real->address, name));
	} else {
		import->backend_count++;
		convert_port(import, server, ports, real);
	}
	if (real->is_sorry && !fault)
		HF_REPORT_CHANGED(
			import, real->place,
			"sorry_server %s: a backup, which keeps its connections when other "
			"backends "
			"are back",
			text);
}

/* Whether the real server counts for weights and the quorum: it is imported, and is not the
 * sorry_server. */
static bool is_weighed(const struct hf_real_server *real)
{
	return !real->is_left_out && !real->is_sorry;
}

/* Whether the server has one of these schedulers, which are separated by blanks. */
static bool is_scheduled_by(const struct hf_virtual_server *server, const char *names)
{
	return server->scheduler && hf_import_is_choice(names, server->scheduler);
}

/* Small weights are multiplied by 100, so that operators can choose values between them. Weights
 * above 65,535 are scaled down to this maximum. */
static uint32_t scale_weight(uint64_t weight, uint32_t max)
{
	if (max <= HF_MAGLEV_WEIGHT_MAX / HF_CONFIG_WEIGHT_DEFAULT)
		weight *= HF_CONFIG_WEIGHT_DEFAULT;
	else if (max > HF_MAGLEV_WEIGHT_MAX)
		weight = weight * HF_MAGLEV_WEIGHT_MAX / max;
	return weight ? (uint32_t)weight : 1;
}

static void convert_weights(struct hf_import *import, struct hf_virtual_server *server)
{
	uint32_t min = UINT32_MAX, max = 0;

	HF_EACH_IN (real, server->reals, server->real_count)
		if (is_weighed(real)) {
			min = real->weight < min ? real->weight : min;
			max = real->weight > max ? real->weight : max;
		}
	server->ignores_weights = min < max && is_scheduled_by(server, "rr lc dh");
	if (server->ignores_weights)
		HF_REPORT_CHANGED(import, server->place,
				  "weights %u to %u: left out, since scheduler %s ignores them",
				  min, max, server->scheduler);
	if (!max || server->ignores_weights)
		min = max;
	for (uint32_t i = 0; i < server->real_count; i++)
		server->reals[i].weight = min == max || server->reals[i].is_sorry
						  ? HF_CONFIG_WEIGHT_DEFAULT
						  : scale_weight(server->reals[i].weight, max);
	if (min != max && scale_weight(max, max) != max)
		HF_REPORT_CHANGED(
			import, server->place,
			"weights %u to %u: scaled, since 100 is the usual one; shares stay the "
			"same",
			min, max);
}

static int compare_weights(const void *left, const void *right)
{
	uint32_t l = *(const uint32_t *)left, r = *(const uint32_t *)right;

	return (l < r) - (l > r);
}

/* Converts keepalived's quorum, a sum of weights, to min_backends: the fewest backends whose
 * weights reach that sum. So Holdfast never withdraws a VIP that keepalived would keep. */
static void convert_quorum(struct hf_import *import, struct hf_virtual_server *server)
{
	uint32_t *weights = hf_import_allocate(import, (server->real_count + 1) * sizeof(*weights));
	const struct hf_real_server *last = &server->reals[server->real_count - 1];
	uint32_t count = 0;
	uint64_t sum = 0;

	HF_EACH_IN (real, server->reals, server->real_count)
		if (is_weighed(real))
			weights[count++] = real->weight;
	qsort(weights, count, sizeof(*weights), compare_weights);
	if (server->quorum < 2 || !count || !weights[0])
		return;
	while (server->min_backends < count && sum < server->quorum)
		sum += weights[server->min_backends++];
	HF_REPORT_CHANGED(import, server->quorum_place,
			  "quorum %u: min_backends %u; with fewer usable backends%s %s",
			  server->quorum, server->min_backends,
			  weights[0] == weights[count - 1] ? "" : ", whatever their weights,",
			  last->is_sorry && !last->is_left_out ? "the backup serves beside them"
							       : "the others go on serving");
}

/* Whether each real server is this host, or the one that `lbctl replace --backend` names. */
static bool are_all_nodes(const struct hf_import *import, const struct hf_virtual_server *server)
{
	HF_EACH_IN (real, server->reals, server->real_count)
		if (!import->is_own_address(&real->address) &&
		    !(import->given_count &&
		      hf_address_equal(import->given_servers, &real->address)))
			return false;
	return true;
}

/* Handles a direct-routing real server that is this director itself. Under `lbctl replace` it
 * switches the whole pool to IPIP, and returns true. Nodes normally use tunnels to each other
 * automatically, but here they are needed before the other director has become a node. */
static bool convert_own_director(struct hf_import *import, struct hf_virtual_server *server)
{
	const struct hf_real_server *own = NULL;
	char text[HF_ADDRESS_TEXT];

	HF_EACH_IN (real, server->reals, server->real_count)
		if (!real->is_left_out && real->method.kind == HF_FORWARD_DIRECT &&
		    import->is_own_address && import->is_own_address(&real->address))
			own = real;
	if (!own)
		return false;
	hf_address_format(&own->address, text);
	if (!import->is_replacing) {
		HF_REPORT_CHANGED(
			import, own->method.place,
			"DR: %s is this host; servers that become nodes get tunnels, so install "
			"holdfast-host on them",
			text);
		return false;
	}
	if (are_all_nodes(import, server))
		HF_REPORT_CHANGED(import, own->method.place,
				  "DR: %s is this host, so the pool gets tunnels", text);
	else
		HF_REPORT_LOST(
			import, own->method.place,
			"DR: %s is this host, so the pool gets tunnels; name the other director "
			"by `--backend ADDRESS`, and run `lbhost enable` on any other real server",
			text);
	server->has_this_host = true;
	server->method = (struct hf_forwarding_method){ .kind = HF_FORWARD_IPIP };
	for (uint32_t i = 0; i < server->real_count; i++)
		server->reals[i].method.kind = HF_FORWARD_IPIP;
	return true;
}

/* Chooses the pool's one encapsulation: that of the first real server with IPIP or GUE, or else
 * IPIP if any uses NAT or GRE. Real servers with direct routing keep it in any pool. */
static void convert_methods(struct hf_import *import, struct hf_virtual_server *server)
{
	struct hf_forwarding_method *pool = &server->method;

	if (convert_own_director(import, server))
		return;
	*pool = (struct hf_forwarding_method){ .kind = HF_FORWARD_DIRECT };
	for (uint32_t i = 0; i < server->real_count && !pool->place.line; i++) {
		const struct hf_real_server *real = &server->reals[i];

		if (real->is_left_out && !real->is_drained)
			continue;
		if (real->method.kind == HF_FORWARD_IPIP || real->method.kind == HF_FORWARD_GUE)
			*pool = real->method;
		else if (real->method.kind != HF_FORWARD_DIRECT)
			pool->kind = HF_FORWARD_IPIP;
	}
	for (uint32_t i = 0; i < server->real_count; i++)
		if (!server->reals[i].is_left_out)
			convert_method(import, &server->reals[i].method, pool);
}

static bool has_port(const struct hf_virtual_server *server, uint32_t port)
{
	HF_EACH_IN (a, server->addresses, server->address_count)
		if (a->port == port)
			return true;
	return false;
}

static uint32_t clamp_prefix_length(struct hf_import *import, struct hf_location place,
				    uint32_t bits, uint32_t min)
{
	if (bits >= min)
		return bits;
	HF_REPORT_CHANGED(import, place, "persistence for networks of /%u: /%u is the largest",
			  bits, min);
	return min;
}

static uint32_t convert_mask(struct hf_import *import, const struct hf_persistence *p)
{
	uint32_t bits = p->ipv4_mask == UINT32_MAX ? 32 : (uint32_t)__builtin_clz(~p->ipv4_mask);
	struct hf_address mask = { { htonl(p->ipv4_mask) }, 4 };

	if (bits == 32 || !(p->ipv4_mask << bits))
		return clamp_prefix_length(import, p->mask_place, bits, IPV4_BITS_MIN);
	HF_REPORT_LOST(
		import, p->mask_place,
		"mask %s is not that of a prefix, so each address is a client of its own; set "
		"affinity_ipv4 instead",
		HF_ADDRESS_STR(&mask));
	return 32;
}

/*
 * Decides whether all connections of a client go to one backend. IPVS remembers clients for a while
 * (persistence), or hashes their addresses (schedulers sh and mh). With affinity, Holdfast does
 * either. The limits are those of validate_affinity() in lib/config/validate_pools.c.
 */
static void convert_affinity(struct hf_import *import, struct hf_virtual_server *server)
{
	const struct hf_persistence *p = &server->persistence;
	bool is_persistent = p->place.line || has_port(server, 0);

	server->has_affinity =
		is_persistent || (is_scheduled_by(server, "sh mh") && !server->hashes_ports);
	server->client_ipv4_bits = 32;
	server->client_ipv6_bits = 128;
	if (!is_persistent)
		return;
	server->affinity_timeout_s = p->seconds ?: PERSISTENCE_DEFAULT_S;
	server->client_ipv4_bits = convert_mask(import, p);
	server->client_ipv6_bits =
		clamp_prefix_length(import, p->mask_place, p->ipv6_bits, IPV6_BITS_MIN);
	if (server->protocol == HF_VIRTUAL_TCP && has_port(server, FTP_PORT))
		HF_REPORT_LOST(import, server->place,
			       "FTP: IPVS takes data connections to the same server; add services "
			       "with this pool for port 20 and for 1024-65535");
}

static void report_one_packet(struct hf_import *import, const struct hf_virtual_server *server)
{
	const struct hf_location place = hf_import_locate(server->place, "ops", "");

	if (is_scheduled_by(server, "sh mh"))
		HF_REPORT_CHANGED(
			import, place,
			"one-packet scheduling: stateless, so each packet goes by its hash");
	else
		HF_REPORT_LOST(
			import, place,
			"one-packet scheduling: all datagrams of a socket go to one backend; "
			"give a busy sender several source ports");
}

static void convert_server(struct hf_import *import, struct hf_virtual_server *server)
{
	const struct service_ports ports = find_service_ports(server);
	void *seen = NULL;
	uint32_t before = import->backend_count;

	convert_scheduler(import, server);
	HF_EACH_IN (real, server->reals, server->real_count)
		convert_real_server(import, server, &ports, real, &seen);
	tdestroy(seen, hf_free_nothing);
	if (before == import->backend_count) {
		HF_REPORT_LOST(import, server->place, "no backend is left, so it is not written");
		hf_import_leave_out(import, server);
		return;
	}
	convert_methods(import, server);
	convert_quorum(import, server);
	convert_weights(import, server);
	convert_affinity(import, server);
	hf_import_choose_check(import, server);
	if (import->is_replacing && server->has_this_host && server->resets_on_down) {
		HF_REPORT_CHANGED(import, server->place,
				  "a server that fails its check keeps its connections, since IPVS "
				  "disturbs checks during the takeover; then add `on_down: reset`");
		server->resets_on_down = false;
	}
	if (server->is_one_packet && server->protocol == HF_VIRTUAL_UDP)
		report_one_packet(import, server);
}

uint32_t hf_import_convert(struct hf_import *import)
{
	uint32_t services = 0;

	if (!hf_import_convert_services(import))
		return 0;
	HF_EACH_IN (server, import->servers, import->server_count) {
		if (!server->is_left_out)
			convert_server(import, server);
		services += server->is_left_out ? 0 : server->address_count;
	}
	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		for (const struct hf_vrrp_vip *v = g->vips; v; v = v->next)
			services++;
	if (services && import->root)
		hf_audit(import);
	return services;
}
