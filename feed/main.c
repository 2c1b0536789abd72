// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "feed/daemon.h"
#include "lib/daemon/command_line.h"

/* Names are not encoded in URLs, so only these characters are allowed. */
static const char *read_name(const char *text, const char *what, struct argp_state *state)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";

	if (!*text || text[strspn(text, letters)] || text[0] == '.')
		argp_error(state, "--%s: \"%s\" is not a name of letters, digits, '-', '_' and '.'",
			   what, text);
	return text;
}

static void take_url(struct hf_feed_settings *s, const char *text, bool is_consul,
		     struct argp_state *state)
{
	if (strncmp(text, "http://", 7) != 0 && strncmp(text, "https://", 8) != 0)
		argp_error(state, "\"%s\" must begin with https:// or http://", text);
	if (s->server.url)
		argp_error(state, "a feed has one source: give --kubernetes or --consul once");
	s->server.url = text;
	s->is_consul = is_consul;
}

static void take_kubernetes_url(void *context, const char *text, struct argp_state *state)
{
	take_url(context, text, false, state);
}

static void take_consul_url(void *context, const char *text, struct argp_state *state)
{
	take_url(context, text, true, state);
}

static void take_namespace(void *context, const char *text, struct argp_state *state)
{
	((struct hf_feed_settings *)context)->name_space = read_name(text, "namespace", state);
}

static void take_service(void *context, const char *text, struct argp_state *state)
{
	((struct hf_feed_settings *)context)->service = read_name(text, "service", state);
}

static void take_metrics(void *context, const char *text, struct argp_state *state)
{
	struct hf_config_metrics *metrics = &((struct hf_feed_settings *)context)->metrics;
	uint16_t port = 0;

	if (hf_endpoint_parse(text, &metrics->address, &port) < 0 || !port)
		argp_error(state, "--metrics: \"%s\" is not ADDRESS:PORT", text);
	metrics->port = port;
}

static void check_settings(void *context, struct argp_state *state)
{
	const struct hf_feed_settings *s = context;

	if (!s->server.url || !s->service || !s->file)
		argp_error(state, "--kubernetes or --consul, --service and --file are needed");
	if (s->is_consul && (s->name_space || s->port))
		argp_error(state, "--namespace and --port need --kubernetes");
}

static int run_feed(void *context, const struct hf_daemon_options *options)
{
	struct hf_feed_settings *s = context;

	if (!s->name_space)
		s->name_space = "default";
	s->instance = options->instance;
	return hf_feed_run(s, options->user);
}

static struct hf_feed_settings settings;

static const struct hf_own_option own_options[] = {
	{ .name = "kubernetes",
	  .argument = "URL",
	  .help = "URL of the API server, such as https://192.0.2.5:6443",
	  .take = take_kubernetes_url },
	{ .name = "consul",
	  .argument = "URL",
	  .help = "URL of a Consul agent, such as http://127.0.0.1:8500",
	  .take = take_consul_url },
	{ .name = "service",
	  .letter = 's',
	  .argument = "NAME",
	  .help = "Service to follow",
	  .take = take_service },
	{ .name = "namespace",
	  .letter = 'n',
	  .argument = "NAME",
	  .help = "Namespace of the service in Kubernetes (default: default)",
	  .take = take_namespace },
	{ .name = "port",
	  .letter = 'p',
	  .argument = "NAME",
	  .help = "Only endpoints in Kubernetes that have a port of this name",
	  .text = &settings.port },
	{ .name = "file",
	  .letter = 'f',
	  .argument = "FILE",
	  .help = "Member file to write, for `discover: {file: FILE}` in the pool",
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
	  .take = take_metrics },
	{ .name = NULL },
};

int main(int argc, char **argv)
{
	static const struct hf_daemon_program feed = {
		.name = "holdfast-feed",
		.about = "Writes the members of a service in Kubernetes or Consul to the member "
			 "file of a Holdfast pool. Members that are shutting down are drained. If "
			 "the source fails or reports no members, the file stays as it is.",
		.more = "Each feed writes one file.",
		.instance = "default",
		.names = "Name of this feed in its metrics",
		.user = "holdfast-feed",
		.debug = "each request",
		.options = own_options,
		.complete = check_settings,
		.run = run_feed,
	};

	return hf_daemon_main(&feed, &settings, argc, argv);
}
