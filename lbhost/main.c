// SPDX-License-Identifier: BSD-2-Clause
#include <net/if.h>
#include <netinet/in.h>
#include <obstack.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbhost/agent.h"
#include "lbhost/doctor/examine.h"
#include "lbhost/host_metrics.h"
#include "lbhost/leave.h"
#include "lbhost/load/cpu.h"
#include "lbhost/setup/enable.h"
#include "lbhost/setup/options.h"
#include "lbhost/setup/setup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/daemon/command_line.h"
#include "lib/net/address.h"
#include "lib/packet/base.h"

#define METRICS_PORT 9163 /* the next port after those of the daemons on a node */

struct settings {
	struct hf_host_settings host;
	bool json;
	/* A --vip whose address has bits beyond its prefix, such as 203.0.113.10/24. */
	const char *vip_with_host_bits;
	/* --from: source of the doctor's test connections; family 0: not given. */
	struct hf_address client;
	enum { RUN, ENABLE, DISABLE } command;
	struct hf_host_command change; /* for `enable` and `disable` */
};

static void parse_interface(void *context, const char *name, struct argp_state *state)
{
	struct hf_host_settings *s = &((struct settings *)context)->host;

	if (s->interface_count == HF_HOST_INTERFACES_MAX || !*name || strlen(name) >= IF_NAMESIZE)
		argp_error(state, "\"%s\" is not an interface, or there are more than %d", name,
			   HF_HOST_INTERFACES_MAX);
	s->interface[s->interface_count++] = name;
}

static void add_prefix(void *context, enum hf_host_role role, const char *text,
		       struct argp_state *state)
{
	static const char *const options[] = { "nodes or --allow", "vip", "backend" };
	struct hf_host_settings *s = &((struct settings *)context)->host;
	uint32_t *count = &s->allowed_count[role];

	if (*count == HF_HOST_PREFIXES_MAX)
		argp_error(state, "more than %d --%s; use larger prefixes", HF_HOST_PREFIXES_MAX,
			   options[role]);
	if (hf_prefix_parse(text, &s->allowed[role][*count]) < 0)
		argp_error(state, "--%s: \"%s\" is not an address or prefix", options[role], text);
	++*count;
}

static void parse_node(void *context, const char *text, struct argp_state *state)
{
	add_prefix(context, HF_HOST_NODE, text, state);
}

static void parse_vip_range(void *context, const char *text, struct argp_state *state)
{
	struct hf_address_range range = { .first.family = 0 };
	char written[HF_ADDRESS_TEXT];
	struct hf_prefix prefix;

	if (!hf_address_range_parse(text, &range))
		argp_error(state, "--vip: \"%s\" is not a range; write FIRST-LAST, of one family",
			   text);
	while (hf_address_range_pop_prefix(&range, &prefix))
		add_prefix(context, HF_HOST_VIP, hf_prefix_format(&prefix, written), state);
}

static void parse_vip(void *context, const char *text, struct argp_state *state)
{
	struct settings *s = context;
	const struct hf_prefix *vips =
		&s->host.allowed[HF_HOST_VIP][s->host.allowed_count[HF_HOST_VIP]];

	if (strchr(text, '-')) {
		parse_vip_range(context, text, state);
		return;
	}
	add_prefix(context, HF_HOST_VIP, text, state);
	if (!hf_prefix_is_exact(text, vips))
		s->vip_with_host_bits = text;
}

static void parse_backend(void *context, const char *text, struct argp_state *state)
{
	add_prefix(context, HF_HOST_BACKEND, text, state);
}

static uint16_t read_number(const char *name, const char *text, long min, struct argp_state *state)
{
	char *end;
	long value = strtol(text, &end, 10);

	if (!*text || *end || value < min || value > UINT16_MAX)
		argp_error(state, "\"%s\" is not a %s; use %ld to 65535", text, name, min);
	return (uint16_t)value;
}

static bool is_mapped_twice(const struct hf_host_settings *s, const struct hf_host_mapping *m)
{
	for (const struct hf_host_mapping *other = s->mapping; other < m; other++)
		if (hf_address_equal(&other->vip, &m->vip) && other->vip_port == m->vip_port &&
		    (!m->protocol || hf_mapping_has_protocol(other, m->protocol)))
			return true;
	return false;
}

/* Cuts "/tcp" or "/udp" off the text, and returns that protocol, or 0. */
static uint8_t cut_protocol(char *text)
{
	char *slash = strrchr(text, '/');

	if (!slash || (strcmp(slash, "/tcp") != 0 && strcmp(slash, "/udp") != 0))
		return 0;
	*slash = '\0';
	return slash[1] == 't' ? IPPROTO_TCP : IPPROTO_UDP;
}

/* Parses the part of --port after the `=` into `m`: PORT, or ADDRESS:PORT with an address of the
 * VIP's family. */
static bool read_service(const char *text, struct hf_host_mapping *m, struct argp_state *state)
{
	if (text[strspn(text, "0123456789")]) {
		return hf_endpoint_parse(text, &m->listen_address, &m->service_port) == 0 &&
		       m->service_port && m->listen_address.family == m->vip.family;
	}
	m->service_port = read_number("port", text, 1, state);
	return true;
}

static void parse_mapping(void *context, const char *text, struct argp_state *state)
{
	struct hf_host_settings *s = &((struct settings *)context)->host;
	struct hf_host_mapping *m = &s->mapping[s->mapping_count];
	char vip[2 * HF_ADDRESS_TEXT + 8], *service;

	if (s->mapping_count == HF_HOST_PORTS_MAX)
		argp_error(state, "more than %d --port", HF_HOST_PORTS_MAX);
	snprintf(vip, sizeof(vip), "%s", text);
	m->protocol = cut_protocol(vip);
	service = strchr(vip, '=');
	if (service)
		*service++ = '\0';
	if (!service || hf_endpoint_parse(vip, &m->vip, &m->vip_port) < 0 || !m->vip_port ||
	    !read_service(service, m, state)) {
		argp_error(state,
			   "--port: \"%s\" is not VIP:PORT=[ADDRESS:]PORT[/tcp|/udp], such as "
			   "203.0.113.10:80=8080 or 203.0.113.10:80=127.0.0.1:8080/tcp",
			   text);
		return;
	}
	if (is_mapped_twice(s, m))
		argp_error(state, "--port: \"%s\": that port of the VIP already has another --port",
			   text);
	s->mapping_count++;
}

static void parse_namespace(void *context, const char *name, struct argp_state *state)
{
	struct hf_host_settings *s = &((struct settings *)context)->host;

	if (s->namespace_count == HF_HOST_NAMESPACES_MAX || !*name)
		argp_error(state, "\"%s\" is not a network namespace, or there are more than %d",
			   name, HF_HOST_NAMESPACES_MAX);
	s->namespace[s->namespace_count++] = name;
}

static void parse_gue_port(void *context, const char *text, struct argp_state *state)
{
	((struct settings *)context)->host.gue_port = read_number("port", text, 1, state);
}

static void parse_mtu(void *context, const char *text, struct argp_state *state)
{
	((struct settings *)context)->host.mtu = read_number("MTU", text, 1280, state);
}

static void parse_metrics(void *context, const char *text, struct argp_state *state)
{
	struct hf_config_metrics *metrics = &((struct settings *)context)->host.metrics;
	uint16_t port = 0;

	metrics->port = 0;
	if (strcmp(text, "none") == 0)
		return;
	if (hf_endpoint_parse(text, &metrics->address, &port) < 0 || !port)
		argp_error(state, "--metrics: \"%s\" is neither ADDRESS:PORT nor none", text);
	metrics->port = port;
}

static void parse_cookie(void *context, const char *text, struct argp_state *state)
{
	if (!hf_cookie_parse(text, &((struct settings *)context)->host.cookie))
		argp_error(state,
			   "--cookie: \"%s\" is not ID/BITS with an ID of that many bits; `lbctl "
			   "cookie` prints it",
			   text);
}

static void parse_cgroup(void *context, const char *text, struct argp_state *state)
{
	const char *path = hf_cgroup_path(text);

	if (!path)
		argp_error(state,
			   "--cgroup: \"%s\" is not the path of a cgroup, such as "
			   "system.slice/nginx.service; `systemd-cgls` lists them",
			   text);
	((struct settings *)context)->host.cgroup = path;
}

static void parse_client(void *context, const char *text, struct argp_state *state)
{
	if (hf_address_parse(text, &((struct settings *)context)->client) < 0)
		argp_error(state, "--from: \"%s\" is not an address", text);
}

static void parse_command(void *context, const char *argument, struct argp_state *state)
{
	struct settings *s = context;

	if (s->command != RUN ||
	    (strcmp(argument, "enable") != 0 && strcmp(argument, "disable") != 0))
		argp_error(state, "unknown command \"%s\"; use `enable` or `disable`", argument);
	s->command = argument[0] == 'e' ? ENABLE : DISABLE;
}

static void check_mappings(const struct hf_host_settings *s, struct argp_state *state)
{
	for (uint32_t i = 0; i < s->mapping_count && s->allowed_count[HF_HOST_VIP]; i++)
		if (!hf_host_allows(s, HF_HOST_VIP, &s->mapping[i].vip))
			argp_error(state, "--port: no --vip contains %s",
				   HF_ADDRESS_STR(&s->mapping[i].vip));
}

static void check_host_settings(const struct hf_host_settings *s, struct argp_state *state)
{
	if (!s->cookie.bits != !s->cookie.key_file)
		argp_error(state, "--cookie and --cookie-key go together");
	check_mappings(s, state);
}

/* The options of `enable` and `disable` are checked later, together with the stored ones. */
static void check_settings(void *context, struct argp_state *state)
{
	const struct settings *settings = context;
	const struct hf_host_settings *s = &settings->host;

	if (settings->change.replaces && settings->command != ENABLE)
		argp_error(state, "--replace needs `enable`");
	if (settings->command != RUN)
		return;
	if (!s->interface_count || !s->allowed_count[HF_HOST_NODE])
		argp_error(state, "at least one --interface and one --allow are needed");
	if (s->sets_up && !s->allowed_count[HF_HOST_VIP])
		argp_error(state, "--vip is needed to set up this host: each VIP that it serves");
	check_host_settings(s, state);
}

static void check_service_settings(const struct settings *settings, struct argp_state *state)
{
	const struct hf_host_settings *s = &settings->host;

	if (settings->command == DISABLE &&
	    (!s->allowed_count[HF_HOST_NODE] || !s->allowed_count[HF_HOST_VIP]))
		argp_error(state, "a backend needs one --nodes and one --vip; `lbhost disable` "
				  "without options removes all");
	if (!s->allowed_count[HF_HOST_NODE])
		argp_error(state, "`enable` needs --nodes, the prefix of the nodes' tunnels");
	if (!s->allowed_count[HF_HOST_VIP])
		argp_error(state, "--vip is needed to set up this host: each VIP that it serves");
	check_host_settings(s, state);
}

static int show_statistics(void *context, const struct hf_daemon_options *options)
{
	const struct settings *s = context;

	return hf_host_show_statistics(stdout, options->instance, s->json);
}

/* Returns the instance that the command line names, or else the one that runs as a service. */
static const char *find_instance(const struct hf_daemon_options *options)
{
	return strcmp(options->instance, HF_HOST_INSTANCE) != 0 ? options->instance
								: hf_host_enabled_instance();
}

static int examine(void *context, const struct hf_daemon_options *options)
{
	return hf_host_examine(stdout, find_instance(options),
			       &((struct settings *)context)->client);
}

static int leave(void *context, const struct hf_daemon_options *options)
{
	(void)context;
	return hf_host_leave(find_instance(options));
}

static int detach(void *context, const struct hf_daemon_options *options)
{
	(void)context;
	return hf_host_clean(options->instance);
}

static int allow_early_bind(void *context, const struct hf_daemon_options *options)
{
	if (!((struct settings *)context)->host.sets_up || hf_host_is_pinned(options->instance))
		return 0;
	return hf_setup_early(options->instance);
}

static int run_host(void *context, const struct hf_daemon_options *options)
{
	struct settings *s = context;

	s->host.instance = s->change.instance = options->instance;
	if (s->command == DISABLE)
		return hf_host_disable(&s->change);
	if (s->vip_with_host_bits)
		hf_warning("--vip %s has host bits, and stands for the whole prefix",
			   s->vip_with_host_bits);
	if (s->command == ENABLE)
		return hf_host_enable(&s->change);
	return (s->host.sets_up ? hf_setup_omit_bad_vips(&s->host) : 0) ?: hf_host_run(&s->host);
}

static struct settings parsed_settings;

static const struct hf_program_option own_options[] = {
	{ .name = "interface",
	  .letter = 'I',
	  .argument = "NAME",
	  .help = "Interface on which tunnels arrive, or answers leave; may be repeated",
	  .parse = parse_interface },
	{ .name = "allow",
	  .letter = 'a',
	  .argument = "PREFIX",
	  .help = "Accept tunnels from this prefix: the nodes' node.addresses; may be repeated",
	  .parse = parse_node },
	{ .name = "nodes", .argument = "PREFIX", .help = "Alias of --allow", .parse = parse_node },
	{ .name = "vip",
	  .argument = "PREFIX",
	  .help = "Accept packets in tunnels for this prefix, or FIRST-LAST (default: the "
		  "addresses of this host that look like VIPs, such as those of the loopback "
		  "device); may be repeated",
	  .parse = parse_vip },
	{ .name = "backend",
	  .argument = "PREFIX",
	  .help = "Forward packets of unknown connections only to backends in this prefix "
		  "(default: any); may be repeated",
	  .parse = parse_backend },
	{ .name = "port",
	  .argument = "VIP:PORT=[ADDRESS:]PORT[/PROTOCOL]",
	  .help = "The service of this VIP and port listens on another port of this host, as in "
		  "203.0.113.10:80=8080, by TCP and UDP unless /tcp or /udp follows. With an "
		  "address, such as 127.0.0.1:8080, "
		  "it may listen on that one only; may be repeated",
	  .parse = parse_mapping },
	{ .name = "gue-port",
	  .letter = 'p',
	  .argument = "PORT",
	  .help = "UDP port of GUE (default: 6080)",
	  .parse = parse_gue_port },
	{ .name = "mtu",
	  .argument = "BYTES",
	  .help = "MTU of the path from the nodes (default: the interface's), for the MSS of "
		  "SYN-ACKs",
	  .parse = parse_mtu },
	{ .name = "netns",
	  .letter = 'n',
	  .argument = "NAME",
	  .help = "Look for connections in this network namespace, too: a name of ip-netns(8), or "
		  "a path; may be repeated",
	  .parse = parse_namespace },
	{ .name = "cookie",
	  .argument = "ID/BITS",
	  .help = "ID of this backend in the timestamps of its connections, as `lbctl cookie` "
		  "prints it (default: none)",
	  .parse = parse_cookie },
	{ .name = "cookie-key",
	  .argument = "FILE",
	  .help = "The pool's cookie_key_file, for --cookie",
	  .text = &parsed_settings.host.cookie.key_file },
	{ .name = "cgroup",
	  .argument = "PATH",
	  .help = "For pools with `balance: cpu`: report the processor use of this cgroup, such as "
		  "system.slice/nginx.service (default: of the whole host)",
	  .parse = parse_cgroup },
	{ .name = "set-up",
	  .help = "Set up this host, too: make the addresses of --vip local, don't answer ARP "
		  "requests for them, and loosen a strict rp_filter; --detach undoes this",
	  .flag = &parsed_settings.host.sets_up },
	{ .name = "translated",
	  .help = "This host's NAT leads clients on, as with kube-proxy, so VIPs need not be "
		  "local, and --set-up does not make them so",
	  .flag = &parsed_settings.host.vips_are_translated },
	{ .name = "generic",
	  .help = "Use generic XDP, which is slower than --tc",
	  .flag = &parsed_settings.host.uses_generic_xdp },
	{ .name = "tc",
	  .help = "Leave the XDP hook to other programs, and work from tc alone (default: if "
		  "native XDP is not available)",
	  .flag = &parsed_settings.host.avoids_xdp },
	{ .name = "metrics",
	  .argument = "ADDRESS:PORT",
	  .help = "Serve metrics for Prometheus at this address, or none (default: 127.0.0.1:9163)",
	  .parse = parse_metrics },
	{ .name = "replace",
	  .help = "With `enable`: remove the former options that are not given again",
	  .flag = &parsed_settings.change.replaces },
	{ .name = "allow-outage",
	  .help = "With `enable` or `disable`: go on although open connections break",
	  .flag = &parsed_settings.change.allows_outage },
	{ .name = "doctor",
	  .help = "Connect to each VIP and port through this host's own programs, and check "
		  "everything else that it needs to answer clients",
	  .action = examine },
	{ .name = "from",
	  .argument = "ADDRESS",
	  .help = "With --doctor: connect as this client (default: one that is connected, or an "
		  "address that only a default route leads to)",
	  .parse = parse_client },
	{ .name = "json",
	  .help = "With --stats: print one JSON object",
	  .flag = &parsed_settings.json },
	{ .name = "stats",
	  .letter = 's',
	  .help = "Print the instance's counters",
	  .action = show_statistics },
	{ .name = "detach",
	  .letter = 'D',
	  .help = "Remove the BPF programs, which keep running when lbhost is stopped",
	  .action = detach,
	  .must_finish = true },
	{ .name = "leave",
	  .help = "Have the nodes drain this backend for a minute, and wait up to 10 s for its "
		  "connections to end, as before a shutdown",
	  .action = leave },
	{ .name = "early",
	  .help = "With --set-up: let services bind VIPs before lbhost has made them local",
	  .action = allow_early_bind },
	{ .name = NULL },
};

static void set_defaults(struct hf_host_settings *s)
{
	*s = (struct hf_host_settings){ .gue_port = HF_GUE_PORT, .metrics.port = METRICS_PORT };
	hf_address_parse("127.0.0.1", &s->metrics.address);
}

/* Parses a text of options for `enable` and `disable`. The settings point into a copy of it, which
 * lasts until the program ends. */
static void parse_text(const char *text, bool must_be_complete, struct hf_host_settings *result)
{
	static struct obstack values;
	/* All that argp_error() needs. */
	struct argp_state state = { &(struct argp){ 0 }, .name = "lbhost", .err_stream = stderr };
	struct hf_host_option o;

	if (!values.chunk)
		obstack_specify_allocation(&values, 0, 0, malloc, free);
	set_defaults(&parsed_settings.host);
	while (hf_host_option_next(own_options, &text, &o)) {
		const char *value = obstack_copy0(&values, o.value, o.end - o.value);

		if (o.known)
			hf_program_option_store(o.known, &parsed_settings, value, &state);
	}
	if (must_be_complete)
		check_service_settings(&parsed_settings, &state);
	*result = parsed_settings.host;
}

int main(int argc, char **argv)
{
	static const struct hf_daemon_program lbhost = {
		.name = "lbhost",
		.about = "Holdfast's agent on a backend: decapsulates the nodes' IPIP and GUE "
			 "packets, and lowers the MSS of SYN-ACKs to what fits into the tunnel. "
			 "Its BPF programs keep running when lbhost is stopped, until --detach.",
		.epilog =
			"`enable` makes this host a backend, also after a reboot. It needs --nodes "
			"and --vip, and takes other options, too. Each further `enable` adds "
			"options. `disable` removes the options that it is given, or else undoes "
			"all. Without "
			"`enable`, the VIPs must be addresses of this host, usually on its "
			"loopback interface.",
		.arguments = "\nenable --nodes=PREFIX --vip=PREFIX\ndisable [--vip=PREFIX]",
		.parse_argument = parse_command,
		.instance = HF_HOST_INSTANCE,
		.instance_doc = "Name under /sys/fs/bpf/holdfast",
		.debug = "why the kernel refuses a BPF program",
		.options = own_options,
		.check_options = check_settings,
		.run = run_host,
	};

	parsed_settings.change =
		(struct hf_host_command){ argv + 1, .table = own_options, .parse = parse_text };
	set_defaults(&parsed_settings.host);
	return hf_daemon_main(&lbhost, &parsed_settings, argc, argv);
}
