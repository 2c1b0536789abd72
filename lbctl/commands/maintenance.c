// SPDX-License-Identifier: BSD-2-Clause
/* The commands that take something out of service, and put it back. */
#include "lbctl/commands.h"

#define BACKEND_NAME                                                                          \
	"A backend's NAME is POOL/NAME, or only NAME for all of its pools. `lbctl backends` " \
	"lists them."

#define ALLOW_OUTAGE HF_OPTION_WITH_HELP("allow-outage", "Go on even if clients lose a service")

const struct hf_command hf_maintenance_commands[] = {
	{
		.name = "drain",
		.synonyms = "cordon stop",
		.synopsis = "backend|node|service NAME",
		.min_args = 2,
		.max_args = 2,
		.run = hf_command_drain,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("hold",
					    "For a backend or node: name the drain, so that only "
					    "`lbctl undrain --hold NAME` ends it"),
			HF_OPTION_WITH_HELP(
				"for",
				"For a backend: end the drain after SECONDS (default: never)"),
			HF_OPTION_WITH_HELP(
				"timeout",
				"For a node: wait at most SECONDS (default: 300; 0: do not wait)"),
			ALLOW_OUTAGE,
			HF_OPTION_WITH_HELP("force", "For a node: the same as --allow-outage"),
			HF_OPTION_WITH_HELP("node", "For a service: withdraw it only on this node"),
			HF_OPTION_WITH_HELP("here",
					    "For a service: withdraw it only on the local node"),
			HF_CHANGE_OPTIONS),
		.summary = "Take a backend, node or service out of service",
		.details =
			"A drained backend gets no new connections, and keeps its open "
			"ones. " BACKEND_NAME " The command returns at once; `lbctl wait drained "
			"backend NAME` waits for the last connection.\n"
			"A drained node hands its traffic over to the other nodes. When the "
			"command has succeeded, you can stop the node. It stays drained "
			"through restarts. A service's last working backend or node is not "
			"drained.\n"
			"A service's NAME is its VIP, which is then withdrawn from BGP. Unless you "
			"name a node, all nodes withdraw it, and its clients lose it. With a node, "
			"NAME may be \"all\".\n"
			"To undo a drain, run `lbctl undrain` with the same two words, and the "
			"same --hold.",
		.examples = "lbctl drain backend web/web1 --reason \"new disk\"\n"
			    "lbctl drain backend web/web1 --hold deploy\n"
			    "lbctl drain node lb2\n"
			    "lbctl drain service 203.0.113.10 --node lb2",
	},
	{
		.name = "undrain",
		.synonyms = "uncordon resume start",
		.synopsis = "backend|node|service NAME",
		.min_args = 2,
		.max_args = 2,
		.run = hf_command_undrain,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP(
				"hold", "For a backend or node: end only the drain of this name"),
			HF_OPTION_WITH_HELP("node",
					    "For a service: announce it again only on this node"),
			HF_OPTION_WITH_HELP(
				"here", "For a service: announce it again only on the local node"),
			HF_CHANGE_OPTIONS),
		.summary = "Put it back: end a drain",
		.details = "Name a backend as it was named when it was taken out. `lbctl "
			   "overrides` lists these names. A backend gets clients again when a new "
			   "check has passed, unless it is disabled or has another drain.",
		.examples = "lbctl undrain backend web/web1\n"
			    "lbctl undrain backend web/web1 --hold deploy\n"
			    "lbctl undrain node lb2",
	},
	{
		.name = "disable",
		.synopsis = "[backend] NAME",
		.min_args = 1,
		.max_args = 1,
		.optional_keyword = "backend",
		.run = hf_command_disable,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("for", "Put it back after SECONDS (default: never)"),
			ALLOW_OUTAGE, HF_CHANGE_OPTIONS),
		.summary = "Take a backend out until `enable`, and end its connections",
		.details = BACKEND_NAME
		"\n"
		"A service's last working backend is not disabled, unless it is a primary. "
		"To undo this, run `lbctl enable NAME`.",
		.examples = "lbctl disable backend web/web1",
	},
	{
		.name = "enable",
		.synopsis = "[backend] NAME",
		.min_args = 1,
		.max_args = 1,
		.optional_keyword = "backend",
		.run = hf_command_enable,
		.options = HF_OPTIONS(HF_CHANGE_OPTIONS),
		.summary = "End a backend's disable",
		.details = "Name the backend as it was named when it was disabled. It gets clients "
			   "again when a new check has passed, unless it is drained.",
		.examples = "lbctl enable backend web/web1",
		.is_rare = true,
	},
	{
		.name = "weight",
		.synopsis = "[backend] NAME NUMBER|default",
		.min_args = 2,
		.max_args = 2,
		.optional_keyword = "backend",
		.run = hf_command_weight,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP(
				"for",
				"Restore the configured weight after SECONDS (default: never)"),
			HF_CHANGE_OPTIONS),
		.summary = "Give a backend another share of new connections",
		.details = "The weight is a NUMBER from 1 to 65535. It overrides the one in the "
			   "configuration, where the default is 100. " BACKEND_NAME "\n"
			   "To undo this, give the weight \"default\".",
		.examples = "lbctl weight backend web/web1 50\n"
			    "lbctl weight backend web/web1 default",
	},
	{
		.name = "overrides",
		.run = hf_command_overrides,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "List backends that are drained, disabled or weighted",
		.details =
			"Each override has its author, reason and end. \"+/NAME\" stands for a "
			"backend in all of its pools, and \"node:NAME\" for a node. `lbctl "
			"undrain` "
			"ends a drain, `lbctl enable` a disable, and `lbctl weight NAME default` "
			"a weight.",
		.api_parameters = "",
	},
	{
		.name = "wait",
		.synopsis = "fine|drained|up|down [backend|service|node NAME]",
		.min_args = 1,
		.max_args = 3,
		.run = hf_command_wait,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP(
				"timeout",
				"Wait at most SECONDS (default: 300; 0: look only once)"),
			HF_VIEW_OPTIONS),
		.summary = "Wait until something is drained, up, down or fine",
		.details = "Only backends are up or down. Without a NAME, \"fine\" is about the "
			   "whole cluster.\n"
			   "The exit status is 1 if the time is up, 2 if nothing has that name, "
			   "and 3 if daemons do not answer.",
		.examples = "lbctl wait drained backend web/web1 --timeout 600\n"
			    "lbctl wait fine",
	},
	{
		.name = "activate",
		.synopsis = "[backend] NAME",
		.min_args = 1,
		.max_args = 1,
		.optional_keyword = "backend",
		.run = hf_command_activate,
		.options = HF_OPTIONS(ALLOW_OUTAGE, HF_CHANGE_OPTIONS),
		.summary = "Switch a pool with `active: one` over to this backend",
		.details = BACKEND_NAME "\n"
					"The cluster remembers the choice through restarts. To "
					"undo it, activate the former backend.",
		.examples = "lbctl activate backend db/db2",
		.is_rare = true,
	},
	{
		.name = "leave",
		.run = hf_command_leave,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("timeout",
					    "Wait at most SECONDS (default: 300; 0: do not wait)"),
			HF_CHANGE_OPTIONS),
		.summary = "Drain this node before it stops, if another one serves",
		.details = "The unit lbnode-leave.service runs this when the machine shuts down.",
		.examples = "lbctl leave --timeout 10",
		.is_rare = true,
	},
	{
		.name = "forget",
		.synopsis = "node NAME",
		.min_args = 2,
		.max_args = 2,
		.run = hf_command_forget,
		.options = HF_OPTIONS(HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Remove a node that is gone for good from the cluster",
		.details = "Stop the node first. Until it is forgotten, the other nodes count it "
			   "as missing. Remove it from their cluster.seeds, too.",
		.examples = "lbctl forget node lb3",
		.is_rare = true,
	},
	{ .name = NULL },
};
