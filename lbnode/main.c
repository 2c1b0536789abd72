// SPDX-License-Identifier: BSD-2-Clause
/* Command line and entry point of lbnode, the daemon that controls the load balancer's XDP data
 * plane. lbnode runs its health prober and its DNS resolver as child processes of the same binary,
 * which argv[0] selects. */
#include <stdio.h>
#include <string.h>

#include "lbnode/dataplane/counter_info.h"
#include "lbnode/discovery/resolver.h"
#include "lbnode/health/probes/prober_process.h"
#include "lbnode/run.h"
#include "lib/config/show.h"
#include "lib/daemon/command_line.h"

static void set_json(void *json, const char *argument, struct argp_state *state)
{
	(void)argument;
	(void)state;
	*(bool *)json = true;
}

static int show_statistics(void *json, const struct hf_daemon_options *options)
{
	return hf_show_statistics(stdout, options->instance, *(bool *)json);
}

static int detach(void *json, const struct hf_daemon_options *options)
{
	(void)json;
	return hf_lbnode_detach(options->instance);
}

/* Called with a configuration that has been loaded without errors, so it only prints it. */
static int check_config(const char *path, const struct hf_config *config)
{
	hf_show_config(stdout, path, config);
	return 0;
}

static int run_lbnode(void *json, const struct hf_daemon_options *options)
{
	(void)json;
	return hf_lbnode_run(options->config_path, options->instance);
}

static const struct hf_program_option own_options[] = {
	{ .name = "json", .help = "With --stats: print one JSON object", .parse = set_json },
	{ .name = "stats",
	  .letter = 's',
	  .help = "Print the instance's counters, also while lbnode does not run",
	  .action = show_statistics },
	{ .name = "detach",
	  .letter = 'D',
	  .help = "Remove the data plane, which keeps forwarding when lbnode is stopped",
	  .action = detach,
	  .must_finish = true },
	{ .name = NULL },
};

int main(int argc, char **argv)
{
	static const struct hf_daemon_program lbnode = {
		.name = "lbnode",
		.about = "Controls Holdfast's data plane: loads the XDP program, and fills its "
			 "tables from the configuration and the network. SIGHUP reloads the "
			 "configuration. SIGTERM stops lbnode, while the data plane keeps "
			 "forwarding. lbctl(8) operates it.",
		.epilog = "",
		.instance = "default",
		.instance_doc = "Name under /sys/fs/bpf/holdfast",
		.debug = "why the kernel refuses a BPF program",
		.options = own_options,
		.check = check_config,
		.run = run_lbnode,
	};
	/* Whether --json was given. The callbacks above get a pointer to it as their context. */
	static bool json;

	if (strcmp(argv[0], HF_PROBER_NAME) == 0)
		return hf_prober_main();
	if (strcmp(argv[0], HF_RESOLVER_NAME) == 0)
		return hf_resolver_main();
	return hf_daemon_main(&lbnode, &json, argc, argv);
}
