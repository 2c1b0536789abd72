// SPDX-License-Identifier: BSD-2-Clause
/* The commands that check and change the configuration. */
#include "lbctl/commands.h"
#include "lbctl/config/file.h"

#define CHANGE_SOME_NODES                                     \
	HF_OPTION_WITH_HELP("node", "Change only this node"), \
		HF_OPTION_WITH_HELP("here", "Change only the local node")
#define ALLOW_OUTAGE	HF_OPTION_WITH_HELP("allow-outage", "Go on even if clients lose a service")
#define ROLLOUT_OPTIONS HF_OPTION("canary"), HF_OPTION("confirm"), ALLOW_OUTAGE
#define HOW_TO_UNDO                                                                               \
	"The change is verified, and undone if a service that worked no longer does. To undo it " \
	"yourself, run `lbctl rollback`."

const struct hf_command hf_configuration_commands[] = {
	{
		.name = "check",
		.synonyms = "config validate test",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_check,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("all", "List all values, defaults included"),
			HF_OPTION_WITH_HELP("offline", "Ignore the key file and this host, "
						       "for machines that are not nodes"),
			HF_OPTION("json")),
		.summary = "Check a configuration file",
		.details =
			"Without FILE, this checks the file that the local node uses, and prints "
			"its path. Nothing is changed. `man holdfast.yaml` explains all keys.",
		.examples = "lbctl check\n"
			    "lbctl check --offline holdfast.yaml",
	},
	{
		.name = "diff",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_diff,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "Show what a file would change",
		.details = "This compares FILE with the configuration in force. Without FILE, it "
			   "shows what differs between the nodes. The exit status is 1 if anything "
			   "differs.",
		.examples = "lbctl diff " HF_DEFAULT_CONFIG,
		.api_parameters = "",
	},
	{
		.name = "apply",
		.synonyms = "edit set add remove delete",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_apply,
		.options = HF_OPTIONS(
			ROLLOUT_OPTIONS,
			HF_OPTION_WITH_HELP("force",
					    "Go on even if some nodes are away or refuse the file"),
			CHANGE_SOME_NODES, HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Put a file's services and pools on all nodes",
		.details = "To change a pool or a service, edit the configuration file of any one "
			   "node, or a copy, and apply it. FILE is " HF_DEFAULT_CONFIG
			   " by default; `lbctl check` prints the path that a node uses. `man "
			   "holdfast.yaml` explains all keys.\n"
			   "FILE replaces all services and pools, in each node's file, too. Nodes "
			   "keep their own sections cluster, node, bgp, metrics and tables. A copy "
			   "with edits in these is refused, and so is one that would undo a later "
			   "change. Either "
			   "all nodes change, or none does. No connection breaks.\n" HOW_TO_UNDO,
		.examples = "cp " HF_DEFAULT_CONFIG " new.yaml && editor new.yaml\n"
			    "lbctl diff new.yaml\n"
			    "lbctl apply new.yaml",
	},
	{
		.name = "rollback",
		.synonyms = "undo revert",
		.run = hf_command_rollback,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("to", "Return to this revision of `lbctl history`"),
			HF_OPTION_WITH_HELP("node", "Undo the last change of this node alone"),
			HF_OPTION_WITH_HELP("here", "Undo the last change of the local node alone"),
			ALLOW_OUTAGE, HF_CHANGE_OPTIONS),
		.summary = "Undo the last apply or reload",
		.details = "All nodes return to the previous configuration, and their files are "
			   "restored. If the last change is rolled back already, nothing changes. "
			   "Drains and other overrides stay as they are.",
		.examples = "lbctl rollback --reason \"too slow\"\n"
			    "lbctl rollback --to 12",
	},
	{
		.name = "history",
		.synonyms = "revisions changes",
		.run = hf_command_history,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "List the revisions of the configuration",
		.details = "Each apply, reload or rollback that has changed a value is a revision. "
			   "`lbctl rollback --to REVISION` returns to one.",
		.api_parameters = "",
	},
	{
		.name = "reload",
		.run = hf_command_reload,
		.options = HF_OPTIONS(
			ROLLOUT_OPTIONS,
			HF_OPTION_WITH_HELP("force",
					    "Go on even if some nodes can't load their file"),
			CHANGE_SOME_NODES, HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Make each node load its own configuration file",
		.details = "Nothing is copied, so use this after you have edited the files of all "
			   "nodes. If one node can't load its file, none does.\n" HOW_TO_UNDO,
		.examples = "lbctl reload --canary lb2 --confirm 300",
	},
	{
		.name = "confirm",
		.run = hf_command_confirm,
		.options = HF_OPTIONS(HF_OPTION_WITH_HELP("node", "Confirm only on this node"),
				      HF_OPTION_WITH_HELP("here", "Confirm only on the local node"),
				      HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Keep a change that would be rolled back by its timer",
		.is_rare = true,
	},
	{
		.name = "catch-up",
		.synopsis = "NODE|DIGEST",
		.min_args = 1,
		.max_args = 1,
		.run = hf_command_catch_up,
		.options = HF_OPTIONS(HF_OPTION("by"), HF_OPTION("json")),
		.summary = "Put another node's services and pools on this one",
		.details = "Run this on a node that has missed a change and keeps its own file. "
			   "Name a node that has the right one.",
		.examples = "lbctl catch-up lb1",
		.is_rare = true,
	},
	{ .name = NULL },
};
