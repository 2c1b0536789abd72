// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/bird_conf.h"

#include <errno.h>
#include <ifaddrs.h>
#include <libmnl/libmnl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lib/cleanup.h"
#include "lib/format.h"
#include "lib/log.h"
#include "lib/next_hop.h"
#include "lib/subnet.h"

#define PASSWORD_MOST 80 /* bytes that Linux takes for TCP-MD5 */

bool hf_neighbour_read(const char *text, uint32_t number, struct hf_neighbour_word *n)
{
	const char *equals = strchr(text, '='), *at = strrchr(text, '@');
	char address[HF_ADDRESS_TEXT];
	char *end;
	unsigned long as;

	if (!at || (equals && equals > at))
		return false;
	snprintf(n->name, sizeof(n->name), "spine%u", number);
	if (equals) {
		snprintf(n->name, sizeof(n->name), "%.*s", (int)(equals - text), text);
		text = equals + 1;
	}
	/* Whether BIRD takes it as a name. Shorter ones may be keywords of its configuration. */
	if (strlen(n->name) < 3 ||
	    strspn(n->name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") !=
		    strlen(n->name))
		return false;
	if ((size_t)(at - text) >= sizeof(address))
		return false;
	snprintf(address, sizeof(address), "%.*s", (int)(at - text), text);
	as = strtoul(at + 1, &end, 10);
	n->as = (uint32_t)as;
	return hf_address_parse(address, &n->address) == 0 && *end == '\0' && as > 0 &&
	       as <= UINT32_MAX;
}

/* Returns an address of the node that does not depend on one link: the gossip address, or one on
 * the loopback device that is not a VIP. Family 0: there is none. */
static struct hf_address own_address(const struct hf_config *config, uint32_t family)
{
	struct hf_address own = config->node.gossip_address, address;
	struct ifaddrs *all = NULL;

	if (own.family == family)
		return own;
	own.family = 0;
	if (getifaddrs(&all) < 0)
		return own;
	for (struct ifaddrs *i = all; i && !own.family; i = i->ifa_next)
		if ((i->ifa_flags & IFF_LOOPBACK) && hf_subnet_address(i->ifa_addr, &address) &&
		    address.family == family && hf_address_is_routable(&address) &&
		    !hf_config_is_vip(config, &address))
			own = address;
	freeifaddrs(all);
	return own;
}

static void print_head(FILE *out, const struct hf_config *config, bool only_announces)
{
	struct hf_address own = own_address(config, 4);

	fprintf(out,
		"# BIRD 2 on node %s, by `lbbgp --print-bird-conf`. Save it as "
		"/etc/bird/bird.conf, replace each TODO,\n# and run `birdc configure`. The VIPs "
		"come from the file that lbbgp writes.\n\n",
		config->node.name);
	if (own.family)
		fprintf(out, "router id %s;\n", HF_ADDRESS(&own));
	else
		fprintf(out,
			"# router id 192.0.2.1;  # TODO if no interface has an IPv4 address\n");
	if (!only_announces)
		fprintf(out, "log syslog { info, remote, warning, error, auth, fatal, bug };\n\n");
	fprintf(out, "# Looks for interfaces; hears of most changes at once all the same.\n"
		     "protocol device { scan time 10; }\n\n");
}

static void print_bfd(FILE *out)
{
	fprintf(out,
		"# A peer that dies, or hangs, is noticed after 3 x 100 ms. Routers must have BFD "
		"on, too.\n"
		"protocol bfd {\n"
		"    interface \"*\" { min rx interval 100 ms; min tx interval 100 ms; multiplier "
		"3; };\n"
		"}\n\n");
}

static void print_kernel(FILE *out, const struct hf_config *config)
{
	for (uint32_t family = 4; family <= 6; family += 2) {
		struct hf_address own = own_address(config, family);

		fprintf(out,
			"protocol kernel {\n    merge paths on limit 64;\n    ipv%u { import none; "
			"export filter {\n        if source != RTS_BGP then reject;\n",
			family);
		if (own.family)
			fprintf(out, "        krt_prefsrc = %s;\n", HF_ADDRESS(&own));
		fprintf(out, "        accept;\n    }; };\n}\n");
	}
	fprintf(out, "\n");
}

/* The addresses that tunnels and gossip come from: the network must route them to this node. */
static void print_own(FILE *out, const struct hf_config *config)
{
	const struct hf_prefix *sources[] = { &config->node.source_ipv4,
					      &config->node.source_ipv6 };
	char text[HF_ADDRESS_TEXT];

	for (int i = 0; i < 2; i++) {
		uint32_t family = i ? 6 : 4;
		struct hf_address own = own_address(config, family);

		fprintf(out, "protocol static own%u {\n    ipv%u;\n", family, family);
		if (sources[i]->address.family)
			fprintf(out, "    route %s blackhole;\n",
				hf_prefix_format(sources[i], text));
		if (own.family && !hf_prefix_contains(sources[i], &own))
			fprintf(out, "    route %s/%u blackhole;\n", HF_ADDRESS(&own),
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
		"    # A node that has crashed must not go on to attract packets.\n"
		"    graceful restart off; long lived graceful restart off;\n"
		"    # password \"...\";        # TCP-MD5, if the router wants it\n"
		"    # ttl security on;       # GTSM, on both ends\n"
		"}\n\n",
		config->bgp.local_as);
}

/* Virtual next hops are part of the routes, so BIRD must send all of them, and unchanged. */
static const char *next_hop_options(const struct hf_config *config, uint32_t family)
{
	const struct hf_config_steady *s = &config->bgp.steady;
	const struct hf_prefix *hops = family == 4 ? &s->prefix_ipv4 : &s->prefix_ipv6;

	return hops->address.family ? "next hop keep; add paths tx" : "next hop self";
}

static int print_password(FILE *out, const char *path)
{
	HF_CLOSED_FILE FILE *file = fopen(path, "re");
	char text[PASSWORD_MOST + 2] = "";

	if (!file) {
		hf_error("can't read the BGP password in %s: %s", path, strerror(errno));
		return -EINVAL;
	}
	if (fgets(text, sizeof(text), file))
		text[strcspn(text, "\r\n")] = '\0';
	if (!text[0] || strlen(text) > PASSWORD_MOST || strchr(text, '"')) {
		hf_error("%s: BIRD needs a password of 1 to %d characters, without double quotes",
			 path, PASSWORD_MOST);
		return -EINVAL;
	}
	fprintf(out, "    password \"%s\";\n", text);
	return 0;
}

static struct hf_address find_source(const struct hf_config *config, const struct hf_address *to)
{
	struct mnl_socket *kernel = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	struct hf_route route = { .ifindex = 0 };

	if (kernel) {
		hf_route_find(kernel, to, &route);
		mnl_socket_close(kernel);
	}
	return route.source.family ? route.source : own_address(config, to->family);
}

/* BIRD takes iBGP to be multihop, and BFD then needs a source address. A router on the link expects
 * single-hop BFD, which has another port. */
static void print_path(FILE *out, const struct hf_config *config, const struct hf_config_session *s)
{
	const bool is_internal = s->as == (s->local_as ?: config->bgp.local_as);
	const struct hf_prefix router = hf_prefix_of_host(&s->address);
	struct hf_address source = s->source, own;
	char interface[IF_NAMESIZE];

	if (s->multihop)
		fprintf(out, "    multihop %u;\n", s->multihop);
	if (s->has_bfd && is_internal && !s->multihop &&
	    hf_subnet_find(&router, interface, &own) == 0)
		fprintf(out, "    direct;\n");
	else if (s->has_bfd && (is_internal || s->multihop) && !source.family)
		source = find_source(config, &s->address);
	if (source.family)
		fprintf(out, "    source address %s;\n", HF_ADDRESS(&source));
}

static int print_session(FILE *out, const struct hf_config *config, bool only_announces,
			 const struct hf_config_session *s)
{
	fprintf(out, "protocol bgp %s from holdfast_peer {\n    neighbor %s%s as %u;\n", s->name,
		HF_ADDRESS(&s->address), s->port ? HF_FORMAT(" port %u", s->port) : "", s->as);
	if (s->local_as)
		fprintf(out, "    local as %u;\n", s->local_as);
	if (config->bgp.listen_port)
		fprintf(out, "    local port %u;\n", config->bgp.listen_port);
	if (s->hold_time_ms)
		fprintf(out, "    hold time %u; keepalive time %u;\n", s->hold_time_ms / 1000,
			s->hold_time_ms / 3000);
	if (!s->has_bfd)
		fprintf(out, "    bfd off;\n");
	print_path(out, config, s);
	if (s->password_file && print_password(out, s->password_file) < 0)
		return -EINVAL;
	/* With `export table on` lbbgp sees which routes BIRD has sent, without it only which ones
	 * the filter accepts. */
	fprintf(out,
		"    ipv%u { import %s; export filter holdfast_out; %s; export table on; };\n}\n",
		s->address.family, only_announces ? "none" : "all",
		next_hop_options(config, s->address.family));
	return 0;
}

static void print_examples(FILE *out, const struct hf_config *config)
{
	fprintf(out,
		"# TODO: a session for each router and family, or let `lbbgp --print-bird-conf "
		"NAME=ADDRESS@AS ...`\n# write them:\n"
		"# protocol bgp spine1_v4 from holdfast_peer {\n"
		"#     neighbor 192.0.2.1 as 64601;\n"
		"#     ipv4 { import all; export filter holdfast_out; %s; export table "
		"on; };\n# }\n",
		next_hop_options(config, 4));
}

static void print_more(FILE *out)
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
	      "#     ipv4 { import all; export filter holdfast_out; extended next hop on; export "
	      "table on; };\n"
	      "#     ipv6 { import all; export filter holdfast_out; export table on; };\n"
	      "# }\n"
	      "# Multihop: a router that is not on the link.\n"
	      "# protocol bgp far from holdfast_peer {\n"
	      "#     multihop 2; bfd off;\n"
	      "#     neighbor 192.0.2.2 as 64601; source address 192.0.2.1;\n"
	      "#     ipv4 { import none; export filter holdfast_out; next hop self; export table "
	      "on; "
	      "};\n"
	      "# }\n"
	      "# All paths of a route reflector, not only its best: `add paths rx;` in the "
	      "channel.\n",
	      out);
}

/* Otherwise BFD's ports are left to other programs. */
static bool needs_bfd(const struct hf_config_bgp *bgp)
{
	for (uint32_t i = 0; i < bgp->session_count; i++)
		if (bgp->sessions[i].has_bfd)
			return true;
	return false;
}

int hf_print_bird_conf(FILE *out, const struct hf_config *config, bool only_announces,
		       const struct hf_neighbour_word *neighbours, uint32_t count)
{
	int err = 0;

	print_head(out, config, only_announces);
	if (!only_announces || count || needs_bfd(&config->bgp))
		print_bfd(out);
	if (!only_announces) {
		print_kernel(out, config);
		print_own(out, config);
	}
	fprintf(out,
		"# The folder must be there; the star lets BIRD start before lbbgp has written the "
		"file.\ninclude "
		"\"%.*s/*.conf\";\n\n",
		(int)(strrchr(config->bgp.include, '/') - config->bgp.include),
		config->bgp.include);
	print_template(out, config);
	for (uint32_t i = 0; i < config->bgp.session_count && !err; i++)
		err = print_session(out, config, only_announces, &config->bgp.sessions[i]);
	for (const struct hf_neighbour_word *n = neighbours; n < neighbours + count && !err; n++) {
		const struct hf_config_session session = { n->name, .address = n->address,
							   .as = n->as, .has_bfd = true };

		err = print_session(out, config, only_announces, &session);
	}
	if (!count && !config->bgp.session_count)
		print_examples(out, config);
	print_more(out);
	return err;
}
