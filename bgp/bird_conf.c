// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/bird_conf.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

#include "bgp/own_address.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/mix.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

#define PASSWORD_MAX 80 /* maximum length of a TCP-MD5 key in Linux */
/* Higher than the route metrics of DHCP clients and network managers. */
#define KERNEL_METRIC 65535

/* Names that an operator might give a session, but that are BIRD's keywords or name other protocols
 * in the generated file. */
#define RESERVED_NAMES                                                                           \
	" router gateway neighbor peer provider customer primary secondary internal external "   \
	"default local remote direct multihop first last next other link public private global " \
	"bgp ebgp ibgp bfd bird ipv4 ipv6 own4 own6 "

struct peer {
	struct hf_config_session session;
	const char *interface; /* the interface of a link-local neighbour; "": any */
};

struct bird_conf {
	const struct hf_config *config;
	bool announce_only;
	struct hf_address own[2]; /* this node's IPv4 and IPv6 address; family 0: none */
	struct peer peer[2 * HF_CONFIG_PEERS_MAX];
	uint32_t peer_count;
	bool has_ipv4_peer, needs_bfd;
};

static bool is_link_local(const struct hf_address *address)
{
	return address->family == 6 && ntohl(address->word[0]) >> 22 == 0xfe80 >> 6;
}

/* If the router is on one of this node's subnets, *own becomes this node's address there. */
static bool is_on_link(const struct hf_address *router, struct hf_address *own)
{
	const struct hf_prefix host = hf_prefix_of_host(router);
	char interface[IF_NAMESIZE];

	return hf_subnet_find(&host, interface, own) == 0;
}

/* Chooses BIRD's router ID. By default BIRD would use the host's lowest IPv4 address, which may be
 * a VIP that all nodes share, and an IPv6-only host has none. */
static struct hf_address choose_router_id(const struct bird_conf *c)
{
	struct hf_address id;
	uint64_t hash = 0;

	if (c->own[0].family)
		return c->own[0];
	for (const struct peer *p = c->peer; p < c->peer + c->peer_count; p++)
		if (p->session.address.family == 4 && is_on_link(&p->session.address, &id))
			return id;
	if (c->config->node.source_ipv4.address.family)
		return c->config->node.source_ipv4.address;
	for (const char *at = c->config->node.name; *at; at++)
		hash = hf_hash_mix64(hash + (unsigned char)*at);
	return (struct hf_address){ { htonl(10 << 24 | (hash & 0xffffff)) }, 4 };
}

static void print_head(FILE *out, const struct bird_conf *c)
{
	const struct hf_address id = choose_router_id(c);

	fprintf(out,
		"# BIRD 2 on node %s, by `lbbgp --print-bird-conf`. Save it as "
		"/etc/bird/bird.conf, replace each TODO,\n# and run `birdc configure`. The VIPs "
		"come from the file that lbbgp writes.\n\n",
		c->config->node.name);
	fprintf(out, "router id %s;\n", HF_ADDRESS_STR(&id));
	if (!c->announce_only)
		fprintf(out, "log syslog { info, remote, warning, error, auth, fatal, bug };\n\n");
	fprintf(out, "# Looks for interfaces; hears of most changes at once all the same.\n"
		     "protocol device { scan time 10; }\n\n");
}

static void print_bfd(FILE *out)
{
	fprintf(out,
		"# A dead peer or link is noticed after 3 x 100 ms. Routers must have BFD on, "
		"too.\n"
		"protocol bfd {\n"
		"    interface \"*\" { min rx interval 100 ms; min tx interval 100 ms; multiplier "
		"3; };\n"
		"}\n\n");
}

/* Returns whether a backend is now reached by a default route from BIRD whose metric is below
 * KERNEL_METRIC. Raising that metric could move tunnel traffic to the management network. */
static bool relies_on_precedence(const struct hf_config *config, uint32_t family)
{
	for (uint32_t i = 0; i < config->pool_count; i++) {
		const struct hf_config_pool *pool = &config->pools[i];
		struct hf_fib_match match;

		for (uint32_t b = 0; b < pool->backend_count; b++)
			if (pool->backends[b].address.family == family &&
			    hf_route_match(NULL, &pool->backends[b].address, &match) == 0 &&
			    !match.length && match.protocol == RTPROT_BIRD &&
			    match.metric < KERNEL_METRIC)
				return true;
	}
	return false;
}

static void print_kernel(FILE *out, const struct bird_conf *c, uint32_t family)
{
	const struct hf_address *own = &c->own[family == 6];

	fprintf(out, "protocol kernel {\n    merge paths on limit 64;\n");
	if (relies_on_precedence(c->config, family))
		fprintf(out,
			"    # No metric: backends are reached by the routers' default route.\n");
	else
		fprintf(out,
			"    metric %d;  # a management network's default route has precedence\n",
			KERNEL_METRIC);
	fprintf(out,
		"    ipv%u { import none; export filter {\n"
		"        if source != RTS_BGP || dest != RTD_UNICAST then reject;\n",
		family);
	if (own->family)
		fprintf(out, "        krt_prefsrc = %s;\n", HF_ADDRESS_STR(own));
	fprintf(out, "        accept;\n    }; };\n}\n\n");
}

/* Prints static routes for the node's source addresses of tunnels and gossip, so that BIRD
 * announces these addresses, too. */
static void print_own_routes(FILE *out, const struct bird_conf *c)
{
	const struct hf_config *config = c->config;
	const struct hf_prefix *sources[] = { &config->node.source_ipv4,
					      &config->node.source_ipv6 };
	char text[HF_ADDRESS_TEXT];

	for (int i = 0; i < 2; i++) {
		uint32_t family = i ? 6 : 4;
		struct hf_address own = c->own[i];

		fprintf(out, "protocol static own%u {\n    ipv%u;\n", family, family);
		if (sources[i]->address.family)
			fprintf(out, "    route %s blackhole;\n",
				hf_prefix_format(sources[i], text));
		if (own.family && !hf_prefix_contains(sources[i], &own))
			fprintf(out, "    route %s/%u blackhole;\n", HF_ADDRESS_STR(&own),
				8 * hf_address_length(family));
		fprintf(out, "}\n");
	}
	fprintf(out, "\n");
}

static void print_template(FILE *out, const struct hf_config *config)
{
	fprintf(out,
		"# Routers need nothing else of this node. Attributes are in the routes "
		"themselves: a filter that\n# added them would not have them sent again when it "
		"changes.\n"
		"filter holdfast_out {\n"
		"    # BIRD sends a MED to another AS only if the filter has set it.\n"
		"    if defined(bgp_med) then bgp_med = bgp_med;\n"
		"    if proto ~ \"holdfast*\" || proto ~ \"own*\" then accept;\n"
		"    reject;\n"
		"}\n\n"
		"template bgp holdfast_peer {\n"
		"    local as %u;\n"
		"    bfd on;\n"
		"    # BIRD's own timers take up to a minute to come back after a failure.\n"
		"    hold time 9; keepalive time 3;\n"
		"    error wait time 1,1; error forget time 10; connect delay time 1; connect "
		"retry time 1;\n"
		"    # Keep the routes of a router that restarts. With `on`, routers would also\n"
		"    # keep those of a node that has crashed.\n"
		"    graceful restart aware; long lived graceful restart off;\n"
		"    # password \"...\";        # TCP-MD5, if the router wants it\n"
		"    # ttl security on;       # GTSM, on both ends\n"
		"}\n\n",
		config->bgp.local_as);
}

/* Returns BIRD's next hop options for a channel. With virtual next hops, a VIP has one route per
 * next hop, so BIRD must send all paths and keep their next hops. */
static const char *next_hop_options(const struct hf_config *config, uint32_t family)
{
	const struct hf_config_steady *s = &config->bgp.steady;
	const struct hf_prefix *hops = family == 4 ? &s->prefix_ipv4 : &s->prefix_ipv6;

	return hops->address.family ? "next hop keep; add paths tx" : "next hop self";
}

static int print_password(FILE *out, const char *path)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	char text[PASSWORD_MAX + 2] = "";

	if (!file) {
		hf_error("can't read the BGP password in %s: %s", path, strerror(errno));
		return -EINVAL;
	}
	if (fgets(text, sizeof(text), file))
		text[strcspn(text, "\r\n")] = '\0';
	if (!text[0] || strlen(text) > PASSWORD_MAX || strchr(text, '"')) {
		hf_error("%s: BIRD needs a password of 1 to %d characters, without double quotes",
			 path, PASSWORD_MAX);
		return -EINVAL;
	}
	fprintf(out, "    password \"%s\";\n", text);
	return 0;
}

static struct hf_address find_source(const struct bird_conf *c, const struct hf_address *to)
{
	struct hf_route route;

	hf_route_find(NULL, to, &route);
	return route.source.family ? route.source : c->own[to->family == 6];
}

/* Prints a session's options `interface`, `multihop`, `direct` and `source address`. BIRD treats
 * iBGP as multihop by default: BFD then needs a source address and uses another port, and on-link
 * next hops are not resolved. So an on-link iBGP session gets `direct`. */
static void print_path_options(FILE *out, const struct bird_conf *c, const struct peer *peer)
{
	const struct hf_config_session *s = &peer->session;
	const bool is_internal = s->as == (s->local_as ?: c->config->bgp.local_as);
	struct hf_address source = s->source, own;

	if (peer->interface[0])
		fprintf(out, "    interface \"%s\";\n", peer->interface);
	if (s->multihop)
		fprintf(out, "    multihop %u;\n", s->multihop);
	if (is_internal && !s->multihop && (s->has_bfd || !c->announce_only) &&
	    (peer->interface[0] || is_on_link(&s->address, &own))) {
		fprintf(out, "    direct;\n");
	} else if (s->has_bfd && (is_internal || s->multihop) && !source.family) {
		source = find_source(c, &s->address);
		if (!source.family)
			fprintf(out,
				"    %s;  # TODO: there was no route to the router; multihop BFD "
				"needs a `source address`\n",
				s->multihop ? "bfd off" : "direct");
	}
	if (source.family)
		fprintf(out, "    source address %s;\n", HF_ADDRESS_STR(&source));
}

/* The channel gets no export table, because with one BIRD 2.0 would send no MED to another AS. */
static void print_channel(FILE *out, const struct bird_conf *c, uint32_t family,
			  const char *options)
{
	fprintf(out, "    ipv%u { import %s; export filter holdfast_out; %s; };\n", family,
		c->announce_only ? "none" : "all", options);
}

static int print_session(FILE *out, const struct bird_conf *c, const struct peer *peer)
{
	const struct hf_config_session *s = &peer->session;
	const struct hf_config *config = c->config;

	fprintf(out, "protocol bgp %s from holdfast_peer {\n    neighbor %s%s as %u;\n", s->name,
		HF_ADDRESS_STR(&s->address), s->port ? HF_FORMAT(" port %u", s->port) : "", s->as);
	if (s->local_as)
		fprintf(out, "    local as %u;\n", s->local_as);
	if (config->bgp.listen_port)
		fprintf(out, "    local port %u;\n", config->bgp.listen_port);
	if (s->hold_time_ms)
		fprintf(out, "    hold time %u; keepalive time %u;\n", s->hold_time_ms / 1000,
			s->hold_time_ms / 3000);
	if (!s->has_bfd)
		fprintf(out, "    bfd off;\n");
	print_path_options(out, c, peer);
	if (s->password_file && print_password(out, s->password_file) < 0)
		return -EINVAL;
	if (is_link_local(&s->address) && !c->has_ipv4_peer)
		print_channel(out, c, 4, "next hop self; extended next hop on");
	print_channel(out, c, s->address.family, next_hop_options(config, s->address.family));
	fprintf(out, "}\n");
	return 0;
}

static void print_examples(FILE *out, const struct hf_config *config)
{
	fprintf(out,
		"# TODO: a session for each router and family, or let `lbbgp --print-bird-conf "
		"NAME=ADDRESS@AS ...`\n# write them:\n"
		"# protocol bgp spine1_v4 from holdfast_peer {\n"
		"#     neighbor 192.0.2.1 as 64601;\n"
		"#     ipv4 { import all; export filter holdfast_out; %s; };\n# }\n",
		next_hop_options(config, 4));
}

static void print_advanced_examples(FILE *out)
{
	fputs("\n# Unnumbered: both families over one link's IPv6 link-local addresses (RFC 8950). "
	      "The "
	      "router begins: FRR\n"
	      "# (`neighbor eth0 interface remote-as external`) when it hears a router "
	      "advertisement.\n"
	      "# protocol radv { interface \"eth0\" { max ra interval 10; default lifetime 0; }; "
	      "}\n"
	      "# protocol bgp spine3 from holdfast_peer {\n"
	      "#     interface \"eth0\"; neighbor range fe80::/10 external;\n"
	      "#     dynamic name \"spine3_\";     # the session is then spine3_1\n"
	      "#     ipv4 { import all; export filter holdfast_out; extended next hop on; };\n"
	      "#     ipv6 { import all; export filter holdfast_out; };\n"
	      "# }\n"
	      "# Multihop: a router that is not on the link.\n"
	      "# protocol bgp far from holdfast_peer {\n"
	      "#     multihop 2; bfd off;\n"
	      "#     neighbor 192.0.2.2 as 64601; source address 192.0.2.1;\n"
	      "#     ipv4 { import none; export filter holdfast_out; next hop self; "
	      "};\n"
	      "# }\n"
	      "# All paths of a route reflector, not only its best: `add paths rx;` in the "
	      "channel.\n",
	      out);
}

static int add_peer(struct bird_conf *c, const struct hf_config_session *s, const char *interface)
{
	bool is_reserved = strstr(RESERVED_NAMES, HF_FORMAT(" %s ", s->name));

	for (uint32_t i = 0; i < c->peer_count; i++)
		is_reserved |= strcmp(c->peer[i].session.name, s->name) == 0;
	if (is_reserved) {
		hf_error("session %s: the name is one of BIRD's keywords, or is in use; try %s_v%u",
			 s->name, s->name, s->address.family);
		return -EINVAL;
	}
	if (is_link_local(&s->address) && !interface[0]) {
		hf_error("session %s: a link-local address needs its interface; `lbbgp "
			 "--print-bird-conf %s=%s%%eth0@%u`",
			 s->name, s->name, HF_ADDRESS_STR(&s->address), s->as);
		return -EINVAL;
	}
	c->peer[c->peer_count++] = (struct peer){ *s, interface };
	c->has_ipv4_peer |= s->address.family == 4;
	c->needs_bfd |= s->has_bfd;
	return 0;
}

static int print_all(FILE *out, const struct bird_conf *c)
{
	const char *include = c->config->bgp.include;
	int err = 0;

	print_head(out, c);
	/* Omits BFD if it is not needed, so that its UDP ports stay free for other programs. */
	if (!c->announce_only || c->needs_bfd)
		print_bfd(out);
	if (!c->announce_only) {
		print_kernel(out, c, 4);
		print_kernel(out, c, 6);
		print_own_routes(out, c);
	}
	fprintf(out,
		"# The folder must be there; the star lets BIRD start before lbbgp has written the "
		"file.\ninclude \"%.*s/*.conf\";\n\n",
		(int)(strrchr(include, '/') - include), include);
	print_template(out, c->config);
	for (uint32_t i = 0; i < c->peer_count && !err; i++)
		err = print_session(out, c, &c->peer[i]);
	if (!c->peer_count)
		print_examples(out, c->config);
	print_advanced_examples(out);
	return err;
}

int hf_print_bird_conf(FILE *out, const struct hf_config *config, bool announce_only,
		       const struct hf_neighbour_spec *neighbours, uint32_t count)
{
	struct bird_conf c = { config, .announce_only = announce_only };
	int err = 0;

	for (uint32_t i = 0; i < config->bgp.session_count && !err; i++)
		err = add_peer(&c, &config->bgp.sessions[i], "");
	for (const struct hf_neighbour_spec *n = neighbours; n < neighbours + count && !err; n++) {
		const struct hf_config_session session = { n->name, .address = n->address,
							   .as = n->as, .has_bfd = true };

		err = add_peer(&c, &session, n->interface);
	}
	if (err)
		return err;
	c.own[0] = hf_own_address_find(config, 4, !announce_only);
	c.own[1] = hf_own_address_find(config, 6, !announce_only);
	return print_all(out, &c);
}
