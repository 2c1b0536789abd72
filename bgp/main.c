// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <stdio.h>

#include "bgp/bird_conf.h"
#include "bgp/daemon_state.h"
#include "lib/daemon/command_line.h"
#include "lib/daemon/fixed_keys.h"

#define DEFAULT_GROUP "bird" /* the group of BIRD's socket */

struct settings {
	struct hf_bgp_settings daemon;
	struct hf_neighbour_spec neighbours[HF_CONFIG_PEERS_MAX];
	uint32_t neighbour_count;
	bool announce_only;
};

static void parse_neighbour_argument(void *context, const char *text, struct argp_state *state)
{
	struct settings *s = context;

	if (s->neighbour_count == HF_CONFIG_PEERS_MAX)
		argp_error(state, "more than %d neighbours", HF_CONFIG_PEERS_MAX);
	if (!hf_neighbour_spec_parse(text, s->neighbour_count + 1,
				     &s->neighbours[s->neighbour_count]))
		argp_error(state,
			   "\"%s\" is not a neighbour; use NAME=ADDRESS@AS, with a name of three "
			   "or more letters, digits and _, beginning with a letter",
			   text);
	s->neighbour_count++;
}

static void check_arguments(void *context, struct argp_state *state)
{
	if (((struct settings *)context)->neighbour_count)
		argp_error(state, "only --print-bird-conf takes neighbours");
}

static int refuse_config(const char *path)
{
	fprintf(stderr, "%s: no `bgp` section, so lbbgp announces nothing; add one with local_as\n",
		path);
	return -EINVAL;
}

static int check_config(const char *path, const struct hf_config *config)
{
	const struct hf_config_bgp *c = &config->bgp;

	if (!c->local_as)
		return refuse_config(path);
	printf("%s: good\n", path);
	printf("node %s, AS %u: BIRD at %s includes %s\n", config->node.name, c->local_as,
	       c->bird_socket, c->include);
	printf("lease %g s, wait for records %g s, hold-down %g s, drain %g s\n",
	       c->lease_time_ms / 1000.0, c->sync_timeout_ms / 1000.0, c->hold_down_ms / 1000.0,
	       c->drain_time_ms / 1000.0);
	if (c->steady.next_hops)
		printf("%u virtual next hops, which nodes hold by their weights\n",
		       c->steady.next_hops);
	else if (c->ucmp)
		printf("weight %u, announced to routers\n", config->node.weight);
	printf("VIPs must be exported to");
	for (uint32_t i = 0; i < c->peer_count; i++)
		printf(" %s", c->peers[i]);
	printf("%s; when all backends look dead they are %s\n",
	       c->peer_count ? "" : " every BGP session",
	       c->on_all_down == HF_CONFIG_ON_ALL_DOWN_ANNOUNCE ? "announced anyway" : "withdrawn");
	return 0;
}

static int print_bird_conf(void *context, const struct hf_daemon_options *options)
{
	const struct settings *s = context;
	const struct hf_config *config;
	int err = hf_config_load_or_log(options->config_path, &config);

	if (err)
		return err;
	if (config->bgp.local_as)
		err = hf_print_bird_conf(stdout, config, s->announce_only, s->neighbours,
					 s->neighbour_count);
	else
		err = refuse_config(options->config_path);
	hf_config_free(config);
	return err;
}

static int run_lbbgp(void *context, const struct hf_daemon_options *options)
{
	return hf_bgp_run(options, &((struct settings *)context)->daemon);
}

static struct settings settings = { .daemon = { .group = DEFAULT_GROUP } };

static const struct hf_program_option own_options[] = {
	{ .name = "group",
	  .letter = 'g',
	  .argument = "NAME",
	  .help = "Group to run in, that of BIRD's socket (default: " DEFAULT_GROUP ")",
	  .text = &settings.daemon.group },
	{ .name = "replace",
	  .help = "Replace a running lbbgp without withdrawing any VIP",
	  .flag = &settings.daemon.replace },
	{ .name = "print-bird-conf",
	  .help = "Print a configuration for BIRD, with bgp.sessions, and one for each "
		  "NAME=ADDRESS@AS",
	  .action = print_bird_conf },
	{ .name = "announce-only",
	  .help = "With --print-bird-conf: announce only VIPs, and leave the host's routes and "
		  "syslog alone",
	  .flag = &settings.announce_only },
	{ .name = NULL },
};

int main(int argc, char **argv)
{
	static const struct hf_daemon_program lbbgp = {
		.name = "lbbgp",
		.about = "Has BIRD announce each VIP exactly while this node can serve it, as "
			 "lbnode reports. SIGHUP reloads the configuration. When lbbgp ends and is "
			 "not restarted, the VIPs are withdrawn. lbctl(8) operates it.",
		.epilog = "",
		.arguments = "\n--print-bird-conf [NAME=ADDRESS@AS...]",
		.instance = "default",
		.instance_doc = "Name of the socket, /run/holdfast/bgp/NAME.control",
		.user = "holdfast-bgp",
		.debug = "commands for BIRD",
		.options = own_options,
		.parse_argument = parse_neighbour_argument,
		.check_options = check_arguments,
		.check = check_config,
		.run = run_lbbgp,
	};

	return hf_daemon_main(&lbbgp, &settings, argc, argv);
}
