// SPDX-License-Identifier: BSD-2-Clause
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "feed/daemon.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/config/address_grant.h"
#include "lib/daemon/command_line.h"

#define ACCOUNT "/var/run/secrets/kubernetes.io/serviceaccount/"

/* Names are not encoded in URLs, so only these characters are allowed. */
static const char *validate_name(const char *text, const char *option, struct argp_state *state)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";

	if (!*text || text[strspn(text, letters)] || text[0] == '.')
		argp_error(state, "--%s: \"%s\" is not a name of letters, digits, '-', '_' and '.'",
			   option, text);
	return text;
}

static void set_url(struct hf_feed_settings *s, const char *text, bool is_consul,
		    struct argp_state *state)
{
	if (strncmp(text, "http://", 7) != 0 && strncmp(text, "https://", 8) != 0)
		argp_error(state, "\"%s\" must begin with https:// or http://", text);
	if (s->server.url)
		argp_error(state, "a feed has one source: give --kubernetes or --consul once");
	s->server.url = text;
	s->is_consul = is_consul;
}

static void set_kubernetes_url(void *context, const char *text, struct argp_state *state)
{
	set_url(context, text, false, state);
}

static void set_consul_url(void *context, const char *text, struct argp_state *state)
{
	set_url(context, text, true, state);
}

static void set_namespace(void *context, const char *text, struct argp_state *state)
{
	((struct hf_feed_settings *)context)->name_space = validate_name(text, "namespace", state);
}

static void set_service(void *context, const char *text, struct argp_state *state)
{
	((struct hf_feed_settings *)context)->service = validate_name(text, "service", state);
}

static void add_tag(void *context, const char *text, struct argp_state *state)
{
	struct hf_consul_tags *tags = &((struct hf_feed_settings *)context)->tags;

	if (!*text)
		argp_error(state, "--tag: a tag can't be empty");
	else if (tags->count == HF_CONSUL_TAGS_MAX)
		argp_error(state, "--tag: at most %d tags are allowed", HF_CONSUL_TAGS_MAX);
	else
		tags->tag[tags->count++] = text;
}

static void parse_metrics(void *context, const char *text, struct argp_state *state)
{
	struct hf_config_metrics *metrics = &((struct hf_feed_settings *)context)->metrics;
	uint16_t port = 0;

	if (hf_endpoint_parse(text, &metrics->address, &port) < 0 || !port)
		argp_error(state, "--metrics: \"%s\" is not ADDRESS:PORT", text);
	metrics->port = port;
}

static void add_ranges(struct hf_feed_settings *s, const char *text, bool is_reserved,
		       struct argp_state *state)
{
	if (!hf_ranges_add(&s->controller.ranges, text, is_reserved))
		argp_error(
			state,
			"\"%s\" is not a list of up to %d prefixes, ranges and addresses, such as "
			"192.0.2.64/28,192.0.2.100-192.0.2.120",
			text, HF_RANGES_MAX);
}

static void parse_addresses(void *context, const char *text, struct argp_state *state)
{
	add_ranges(context, text, false, state);
}

static void parse_reserved(void *context, const char *text, struct argp_state *state)
{
	add_ranges(context, text, true, state);
}

static void parse_only(void *context, const char *text, struct argp_state *state)
{
	if (!hf_ranges_set_namespaces(&((struct hf_feed_settings *)context)->controller.ranges,
				      text))
		argp_error(state,
			   "--only: \"%s\" is not POOL=NAMESPACES with a pool of an earlier option",
			   text);
}

static void parse_omit_edges(void *context, const char *text, struct argp_state *state)
{
	if (!hf_ranges_skip_edges(&((struct hf_feed_settings *)context)->controller.ranges, text))
		argp_error(state, "--omit-edges: no earlier option names the pool \"%s\"", text);
}

static void parse_each_pool(void *context, const char *text, struct argp_state *state)
{
	json_t **keys = &((struct hf_feed_settings *)context)->controller.each_pool;

	json_decref(*keys);
	*keys = json_loads(text, 0, NULL);
	if (!json_is_object(*keys))
		argp_error(state, "--each-pool: \"%s\" is not a JSON object", text);
}

/* Inside a Kubernetes pod, defaults to the cluster's API server and the pod's service account. Does
 * nothing if a server was given, so that the pod's token is never sent elsewhere. */
static void apply_pod_defaults(struct hf_feed_settings *s)
{
	static char url[HF_FORMAT_SIZE], name_space[64];
	const char *host = getenv("KUBERNETES_SERVICE_HOST"),
		   *port = getenv("KUBERNETES_SERVICE_PORT");
	FILE *file;

	if (s->server.url || !host || !port)
		return;
	s->server.url =
		hf_format(url, strchr(host, ':') ? "https://[%s]:%s" : "https://%s:%s", host, port);
	if (!s->server.token_file)
		s->server.token_file = ACCOUNT "token";
	if (!s->server.ca_file)
		s->server.ca_file = ACCOUNT "ca.crt";
	file = s->name_space ? NULL : fopen(ACCOUNT "namespace", "re");
	if (file && fscanf(file, "%63s", name_space) == 1)
		s->name_space = name_space;
	if (file)
		fclose(file);
}

static void check_settings(void *context, struct argp_state *state)
{
	struct hf_feed_settings *s = context;
	bool is_controller = s->controller.ranges.count;

	apply_pod_defaults(s);
	validate_name(s->controller.lease, "lease", state);
	if (is_controller && (!s->server.url || !s->file || s->service || s->port || s->is_consul))
		argp_error(state, "--addresses needs --kubernetes and --file, and contradicts "
				  "--service and --port");
	if (!is_controller && (!s->server.url || !s->service || !s->file))
		argp_error(state, "--kubernetes or --consul, --service and --file are needed");
	if (s->is_consul && (s->name_space || s->port))
		argp_error(state, "--namespace and --port need --kubernetes");
	if (!s->is_consul && s->tags.count)
		argp_error(state, "--tag needs --consul");
}

static int grant_addresses(void *context, const struct hf_daemon_options *options)
{
	const struct hf_feed_settings *s = context;
	struct hf_address_range ranges[HF_RANGES_MAX];
	const struct hf_address_grant grant = { ranges, s->controller.ranges.count };
	int err;

	(void)options;
	if (!grant.count || !s->file)
		return 0;
	for (uint32_t i = 0; i < grant.count; i++)
		ranges[i] = s->controller.ranges.range[i].addresses;
	err = hf_address_grant_write(s->file, &grant);
	if (err)
		hf_warning("can't tell lbnode the addresses of %s: %s; name them in "
			   "service_file_limits",
			   s->file, strerror(-err));
	return err;
}

static int run_feed(void *context, const struct hf_daemon_options *options)
{
	struct hf_feed_settings *s = context;
	struct hf_controller_settings *c = &s->controller;
	char host[65] = "";

	if (!s->name_space)
		s->name_space = "default";
	s->instance = options->instance;
	c->name_space = s->name_space;
	c->prefix = strcmp(s->instance, "default") != 0 ? s->instance : NULL;
	gethostname(host, sizeof(host) - 1);
	snprintf(c->identity, sizeof(c->identity), "%s_%08x", host, randombytes_random());
	if (!geteuid())
		grant_addresses(s, options);
	return hf_feed_run(s, options->user);
}

static struct hf_feed_settings settings = {
	.controller = { .class_name = "holdfast",
			.lease = "holdfast",
			.wall_clock = hf_wall_clock },
};

static const struct hf_program_option own_options[] = {
	{ .name = "kubernetes",
	  .argument = "URL",
	  .help = "URL of the API server, such as https://192.0.2.5:6443 (default: the pod's)",
	  .parse = set_kubernetes_url },
	{ .name = "consul",
	  .argument = "URL",
	  .help = "URL of a Consul agent, such as http://127.0.0.1:8500",
	  .parse = set_consul_url },
	{ .name = "service",
	  .letter = 's',
	  .argument = "NAME",
	  .help = "Service to follow",
	  .parse = set_service },
	{ .name = "namespace",
	  .letter = 'n',
	  .argument = "NAME",
	  .help = "Namespace of the service in Kubernetes, or of the Lease (default: the pod's, or "
		  "default)",
	  .parse = set_namespace },
	{ .name = "port",
	  .letter = 'p',
	  .argument = "NAME",
	  .help = "Only endpoints in Kubernetes that have a port of this name",
	  .text = &settings.port },
	{ .name = "tag",
	  .argument = "TAG",
	  .help = "Only instances in Consul that have this tag; if repeated, they must have all",
	  .parse = add_tag },
	{ .name = "file",
	  .letter = 'f',
	  .argument = "FILE",
	  .help = "Member file to write, for `discover: {file: FILE}` in the pool; with "
		  "--addresses, a file for `service_files`",
	  .text = &settings.file },
	{ .name = "token-file",
	  .argument = "FILE",
	  .help = "File with the token for the server; read again for each request",
	  .text = &settings.server.token_file },
	{ .name = "ca-file",
	  .argument = "FILE",
	  .help = "File with the authorities to trust (default: the system's); read again for each "
		  "request",
	  .text = &settings.server.ca_file },
	{ .name = "metrics",
	  .argument = "ADDRESS:PORT",
	  .help = "Serve metrics for Prometheus at this address (default: none)",
	  .parse = parse_metrics },
	{ .name = "addresses",
	  .argument = "[POOL=]LIST",
	  .help = "Be the controller of Services of type LoadBalancer, with these prefixes, ranges "
		  "and addresses; may be repeated",
	  .parse = parse_addresses },
	{ .name = "reserved",
	  .argument = "POOL=LIST",
	  .help = "The same, but only for Services that ask for the pool or the address",
	  .parse = parse_reserved },
	{ .name = "only",
	  .argument = "POOL=NAMESPACES",
	  .help = "Give the pool's addresses only to Services of these namespaces, with commas",
	  .parse = parse_only },
	{ .name = "omit-edges",
	  .argument = "POOL",
	  .help = "Do not give out the pool's IPv4 addresses that end in .0 or .255",
	  .parse = parse_omit_edges },
	{ .name = "omit-proxy-check",
	  .help = "Do not check kube-proxy's port 10256; for nodes with `kubernetes: true`",
	  .flag = &settings.controller.omits_proxy_check },
	{ .name = "apply-source-ranges",
	  .help = "Let the nodes drop clients outside a Service's loadBalancerSourceRanges",
	  .flag = &settings.controller.filters_sources },
	{ .name = "by-arp",
	  .help = "The nodes announce by ARP: report Services beyond their limit of addresses",
	  .flag = &settings.controller.is_by_arp },
	{ .name = "own-worker",
	  .argument = "NAME",
	  .help = "Write this worker's labels to FILE.labels",
	  .text = &settings.controller.worker },
	{ .name = "node-report",
	  .argument = "FILE",
	  .help = "Make Events of what a node with `kubernetes: true` reports in FILE, which is "
		  "/run/holdfast/feed/default.report",
	  .text = &settings.node_report },
	{ .name = "class",
	  .argument = "NAME",
	  .help = "The controller's loadBalancerClass (default: holdfast)",
	  .text = &settings.controller.class_name },
	{ .name = "without-class",
	  .help = "Also take Services that have no class",
	  .flag = &settings.controller.accepts_classless },
	{ .name = "all-workers",
	  .help = "Also use workers that a label excludes from load balancers",
	  .flag = &settings.controller.uses_all_workers },
	{ .name = "each-pool",
	  .argument = "JSON",
	  .help = "Keys to add to each pool of the file, such as {\"encapsulation\": \"gue\"}",
	  .parse = parse_each_pool },
	{ .name = "lease",
	  .argument = "NAME",
	  .help = "Lease whose holder gives out addresses (default: holdfast)",
	  .text = &settings.controller.lease },
	{ .name = "grant",
	  .help = "Limit the file to these addresses on this node, as a start as root also does",
	  .action = grant_addresses },
	{ .name = NULL },
};

int main(int argc, char **argv)
{
	static const struct hf_daemon_program feed = {
		.name = "holdfast-feed",
		.about = "Writes the members of a service in Kubernetes or Consul to the member "
			 "file of a Holdfast pool. Members that are shutting down are drained. If "
			 "the source fails or reports no members, the file stays as it is. With "
			 "--addresses it serves Kubernetes' Services of type LoadBalancer instead.",
		.epilog = "Each feed writes one file.",
		.instance = "default",
		.instance_doc = "Name of this feed in its metrics",
		.user = "holdfast-feed",
		.debug = "each request",
		.options = own_options,
		.check_options = check_settings,
		.run = run_feed,
	};

	return hf_daemon_main(&feed, &settings, argc, argv);
}
