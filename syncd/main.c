// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "lib/cluster/keys.h"
#include "lib/daemon/command_line.h"
#include "lib/system/groups.h"
#include "syncd/daemon_state.h"
#include "syncd/keygen.h"

struct settings {
	/* Arguments that are not options: keygen FILE [add|promote|retire] */
	unsigned int argument_count;
	const char *key_file;
	enum hf_keygen_step step;
};

static enum hf_keygen_step parse_step(const char *argument, struct argp_state *state)
{
	static const char *const steps[] = {
		[HF_KEYGEN_ADD] = "add",
		[HF_KEYGEN_PROMOTE] = "promote",
		[HF_KEYGEN_RETIRE] = "retire",
	};

	for (int step = HF_KEYGEN_ADD; step <= HF_KEYGEN_RETIRE; step++)
		if (strcmp(argument, steps[step]) == 0)
			return (enum hf_keygen_step)step;
	argp_error(state, "\"%s\" is not add, promote or retire", argument);
	return HF_KEYGEN_NEW;
}

static void parse_argument(void *context, const char *argument, struct argp_state *state)
{
	struct settings *s = context;

	switch (s->argument_count++) {
	case 0:
		if (strcmp(argument, "keygen") != 0)
			argp_error(state, "unknown command \"%s\"; the only one is `keygen FILE`",
				   argument);
		return;
	case 1:
		s->key_file = argument;
		return;
	case 2:
		s->step = parse_step(argument, state);
		return;
	default:
		argp_error(state, "unexpected argument \"%s\"", argument);
	}
}

static void check_arguments(void *context, struct argp_state *state)
{
	const struct settings *s = context;

	if (s->argument_count && !s->key_file)
		argp_error(state, "keygen needs a file: `syncd keygen FILE`");
}

static void show_sync_config(const char *path, const struct hf_config *config,
			     const struct hf_key_ring *ring)
{
	const struct hf_config_cluster *c = &config->cluster;
	char text[HF_ADDRESS_TEXT];

	printf("%s: good\n", path);
	printf("cluster %s: %s", c->name, c->insecure ? "INSECURE, no key" : c->key_file);
	if (!c->insecure)
		printf(ring->count ? ", %u keys" : ", which this user may not read", ring->count);
	printf("; each record at %u nodes\n", c->owners);
	printf("node %s: gossip on port %u of %s, weight %u\n", config->node.name, c->port,
	       config->node.gossip_address.family
		       ? hf_address_format(&config->node.gossip_address, text)
		       : "the source address of the route to the first seed",
	       config->node.weight);
	printf("seeds:%s", c->seed_count ? "" : " none, this node is alone");
	for (uint32_t i = 0; i < c->seed_count; i++)
		printf(strchr(c->seeds[i].host, ':') ? " [%s]:%u" : " %s:%u", c->seeds[i].host,
		       c->seeds[i].port);
	printf("\n");
}

static int check_config(const char *path, const struct hf_config *config)
{
	struct hf_key_ring ring = { .count = 0 };
	char error[512];
	int err = 0;

	if (!config->cluster.insecure)
		err = hf_key_ring_read(config->cluster.key_file, &ring, error, sizeof(error));
	if (err == -EACCES && hf_key_file_is_readable_by(config->cluster.key_file, HF_GROUP_KEY))
		err = 0; /* syncd can read it, only this user can't */
	if (err)
		fprintf(stderr, "%s\n", error);
	else
		show_sync_config(path, config, &ring);
	sodium_memzero(&ring, sizeof(ring));
	return err ? -EINVAL : 0;
}

static int run_syncd(void *context, const struct hf_daemon_options *options)
{
	const struct settings *s = context;

	return s->key_file ? hf_keygen(s->key_file, s->step) : hf_daemon_run(options);
}

int main(int argc, char **argv)
{
	static const struct hf_daemon_program syncd = {
		.name = "syncd",
		.about = "Holdfast's gossip daemon: detects which nodes are alive, and shares the "
			 "records of flows between them. SIGHUP reloads keys and seeds. SIGTERM "
			 "hands over this node's records, leaves the cluster, and stops. lbctl(8) "
			 "operates it.",
		.epilog =
			"`keygen FILE` creates a key file that only root and syncd can read. To "
			"change the key of a running cluster, run `keygen FILE add`, copy the file "
			"to all nodes, and run `lbctl reload`; then do the same with promote, and "
			"with retire.",
		.arguments = "\nkeygen FILE [add|promote|retire]",
		.instance = "default",
		.instance_doc = "Name of the socket, /run/holdfast/syncd/NAME.sock",
		.user = "holdfast",
		.debug = "suspicions of members",
		.parse_argument = parse_argument,
		.check_options = check_arguments,
		.check = check_config,
		.run = run_syncd,
	};
	struct settings settings = { .step = HF_KEYGEN_NEW };

	return hf_daemon_main(&syncd, &settings, argc, argv);
}
