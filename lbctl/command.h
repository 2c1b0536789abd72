/* SPDX-License-Identifier: BSD-2-Clause */
/* The entry points of lbctl's commands, and the parsed command line that they get. The tables in
 * commands/ list the commands, with their help texts. */
#ifndef HF_LBCTL_COMMAND_H
#define HF_LBCTL_COMMAND_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Exit statuses. They are documented in `lbctl help all` and docs/reference/exit-statuses.md. */
enum {
	HF_EXIT_OK = 0,
	HF_EXIT_DEGRADED = 1,
	HF_EXIT_FAILED = 1,
	HF_EXIT_USAGE = 2,
	HF_EXIT_UNKNOWN = 3,
	HF_EXIT_MAINTENANCE = 4
};

#define HF_OPTION_VALUES_MAX 64

/* The values of an option that may be repeated. */
struct hf_option_values {
	const char *list[HF_OPTION_VALUES_MAX];
	uint32_t count;
};

/* The options and arguments of a command. Most fields are named after their option. */
struct hf_context {
	FILE *out; /* where JSON goes */
	const char *instance;
	const char *config; /* path of the configuration; NULL: that of the running lbnode */
	const char *node;   /* --node, or HF_HERE for --here; NULL: all nodes */
	const char *pool, *service, *backend, *state;
	const char *sort, *since;
	const char *by, *reason;
	const char *hold; /* --hold: the name of a drain; NULL: none */
	uint32_t for_s, timeout_s, confirm_s;
	const char *canary;
	const char *revision; /* --to: the configuration revision to roll back to */
	uint32_t count;	      /* 0: the command's own default */
	bool json, streaming, all, syn, drops, force, offline, strict;
	bool allows_outage;
	const char *file; /* --write: path of the output file */
	const char *id;	  /* --id: a QUIC connection ID, in hex */
	const char *echo; /* --echo: a TCP timestamp echo (TSecr), as tcpdump prints it */
	const char *listen, *token_file, *tls_cert, *tls_key;
	struct hf_option_values vips, backends;
	/* The configuration sections that `lbctl apply` sends to the nodes. NULL: each node reloads
	 * its own file as it is. */
	const struct hf_applied *applied;
	/* ID of the configuration change that this command makes (lib/cluster/change_id.h). */
	uint64_t change_id;
	bool is_multi_node; /* the lbnodes of at least two nodes get the configuration change */
	char **args;	    /* positional arguments after the command's name */
	int arg_count;
};

/* Each command returns the exit status. */
int hf_command_status(const struct hf_context *context);
int hf_command_export_status(const struct hf_context *context);
int hf_command_nodes(const struct hf_context *context);
int hf_command_services(const struct hf_context *context);
int hf_command_backends(const struct hf_context *context);
int hf_command_describe(const struct hf_context *context);
int hf_command_flows(const struct hf_context *context);
int hf_command_clients(const struct hf_context *context);
int hf_command_sync(const struct hf_context *context);
int hf_command_bgp(const struct hf_context *context);
int hf_command_vips(const struct hf_context *context);
int hf_command_events(const struct hf_context *context);
int hf_command_counters(const struct hf_context *context);
int hf_command_top(const struct hf_context *context);
int hf_command_explain(const struct hf_context *context);
int hf_command_cookie(const struct hf_context *context);
int hf_command_quic(const struct hf_context *context);
int hf_command_trace(const struct hf_context *context);
int hf_command_probe(const struct hf_context *context);
int hf_command_learn(const struct hf_context *context);
int hf_command_drain(const struct hf_context *context);
int hf_command_undrain(const struct hf_context *context);
int hf_command_wait(const struct hf_context *context);
int hf_command_disable(const struct hf_context *context);
int hf_command_enable(const struct hf_context *context);
int hf_command_activate(const struct hf_context *context);
int hf_command_weight(const struct hf_context *context);
int hf_command_forget(const struct hf_context *context);
int hf_command_overrides(const struct hf_context *context);
int hf_command_leave(const struct hf_context *context);
int hf_command_reload(const struct hf_context *context);
int hf_command_apply(const struct hf_context *context);
int hf_command_catch_up(const struct hf_context *context);
int hf_command_init(const struct hf_context *context);
int hf_command_invite(const struct hf_context *context);
int hf_command_join(const struct hf_context *context);
int hf_command_replace(const struct hf_context *context);
int hf_command_reset(const struct hf_context *context);
int hf_command_confirm(const struct hf_context *context);
int hf_command_rollback(const struct hf_context *context);
int hf_command_history(const struct hf_context *context);
int hf_command_check(const struct hf_context *context);
int hf_command_diff(const struct hf_context *context);
int hf_command_import(const struct hf_context *context);
int hf_command_doctor(const struct hf_context *context);
int hf_command_serve(const struct hf_context *context);
int hf_command_support_bundle(const struct hf_context *context);
int hf_command_help(const struct hf_context *context);
int hf_command_version(const struct hf_context *context);

#endif
