// SPDX-License-Identifier: BSD-2-Clause
/* The commands that set up nodes and backends, or move a service from another load balancer. */
#include "lbctl/commands.h"

const struct hf_command hf_installation_commands[] = {
	{
		.name = "init",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_init,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("vip", "A TCP service; may be repeated"),
			HF_OPTION_WITH_HELP("backend",
					    "ADDRESS[:PORT] of a server; may be repeated")),
		.summary = "Make this host the first node of a cluster",
		.details = "Give either a FILE with services and pools, or --vip and --backend. "
			   "The command writes a key and the configuration, starts the daemons, "
			   "and prints the command for the second node.\n"
			   "To undo this, run `lbctl reset`.",
		.examples =
			"lbctl init --vip 192.0.2.100:80 --backend 192.0.2.21 --backend 192.0.2.22",
	},
	{
		.name = "invite",
		.run = hf_command_invite,
		.options = HF_OPTIONS(HF_OPTION_WITH_HELP(
			"for", "The token is valid for SECONDS (default: 3600)")),
		.summary = "Print the command with which one more host can join",
	},
	{
		.name = "join",
		.synopsis = "NODE TOKEN",
		.min_args = 2,
		.max_args = 2,
		.run = hf_command_join,
		.summary = "Make this host a node of an existing cluster",
		.details = "NODE is the address of the node that has made the TOKEN. `lbctl "
			   "invite` there prints the whole command.\n"
			   "To undo this, run `lbctl reset`.",
	},
	{
		.name = "reset",
		.run = hf_command_reset,
		.options = HF_OPTIONS(HF_OPTION_WITH_HELP(
			"allow-outage",
			"Go on even if clients lose a service or their connections")),
		.summary = "Undo init or join on this host",
		.details =
			"This drains the node, and waits up to five minutes for its connections. "
			"Then it stops the daemons, deletes the key, and renames "
			"the configuration to holdfast.yaml.old. Afterwards, run `lbctl forget "
			"node NAME` on a node that remains.",
		.is_rare = true,
	},
	{
		.name = "import",
		.synopsis = "keepalived|ipvsadm|metallb FILE [ID]",
		.min_args = 2,
		.max_args = 3,
		.run = hf_command_import,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("backend",
					    "ADDRESS of a server that runs VRRP; may be repeated"),
			HF_OPTION_WITH_HELP("strict",
					    "Print no configuration if a setting is lost"),
			HF_OPTION("json")),
		.summary = "Translate a configuration of keepalived, IPVS or MetalLB",
		.details = "The result goes to standard output, and a report of all differences to "
			   "standard error. Nothing is changed. ID selects keepalived's lines that "
			   "begin with @ID.\n"
			   "The exit status is 1 if a setting is lost.",
		.examples =
			"lbctl import keepalived /etc/keepalived/keepalived.conf >holdfast.yaml",
		.is_rare = true,
	},
	{
		.name = "replace",
		.synopsis = "keepalived [FILE [ID]]",
		.min_args = 1,
		.max_args = 3,
		.run = hf_command_replace,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("backend",
					    "ADDRESS of the other server, if keepalived's "
					    "file does not have it"),
			HF_OPTION_WITH_HELP("force",
					    "Go on even if settings are lost on either server")),
		.summary = "Take over from keepalived, and keep its connections",
		.details = "Run this on one of keepalived's two servers. It prints the command for "
			   "the other one, and waits for that. By default, FILE and ID are those "
			   "of the running keepalived.",
		.examples = "lbctl replace keepalived --backend 192.0.2.22",
		.is_rare = true,
	},
	{
		.name = "learn",
		.synopsis = "FILE",
		.min_args = 1,
		.max_args = 1,
		.run = hf_command_learn,
		.options = HF_OPTIONS(HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Take over the open connections of IPVS",
		.details =
			"FILE has the output of `ipvsadm -Lnc`; \"-\" is standard input. These "
			"connections then keep their servers when their VIP moves to the cluster.",
		.examples = "ssh director ipvsadm -Lnc | lbctl learn -",
		.is_rare = true,
	},
	{
		.name = "quic",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_quic,
		.options = HF_OPTIONS(HF_OPTION("json")),
		.summary = "Show how QUIC servers must encode their connection IDs",
		.details = "FILE is a configuration, by default that of the local node.",
		.is_rare = true,
	},
	{
		.name = "cookie",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_cookie,
		.options = HF_OPTIONS(HF_OPTION("json")),
		.summary = "Show each backend's lbhost options for TCP cookies",
		.details = "FILE is a configuration, by default that of the local node.",
		.is_rare = true,
	},
	{ .name = NULL },
};
