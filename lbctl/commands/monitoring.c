// SPDX-License-Identifier: BSD-2-Clause
/* The commands that show the state of the cluster. */
#include "lbctl/commands.h"

const struct hf_command hf_monitoring_commands[] = {
	{
		.name = "status",
		.synonyms = "show info health",
		.run = hf_command_status,
		.options = HF_OPTIONS(
			HF_VIEW_OPTIONS,
			HF_OPTION_WITH_HELP("all",
					    "List every problem and pool, even if they are many")),
		.summary = "Show whether anything is wrong, and what to do",
		.details =
			"Problems come first, each with a remedy. Their marks are !! for an "
			"outage, ! for a fault, - for what an operator has asked for, and ? for a "
			"doubt. A drained backend is not listed, but its pool has fewer usable "
			"ones.\n"
			"The exit status is 0 if all is fine or there are only doubts, 1 for a "
			"fault or an outage, 3 if the state is unknown, and 4 during maintenance.",
		.api_parameters = "",
	},
	{
		.name = "services",
		.run = hf_command_services,
		.options = HF_OPTIONS(HF_OPTION("pool"), HF_VIEW_OPTIONS),
		.summary = "Show the services, their pools and their traffic",
		.details = "A service is a virtual IP address (VIP) with a protocol and a port. "
			   "Its pool is the set of backends that serve it.",
		.api_parameters = "",
	},
	{
		.name = "backends",
		.synonyms = "pool pools servers list ls get",
		.run = hf_command_backends,
		.options = HF_OPTIONS(
			HF_OPTION("pool"), HF_OPTION("backend"),
			HF_OPTION_WITH_HELP("state", "Show only those that are up, starting, "
						     "pending, down, drained, disabled or removed"),
			HF_VIEW_OPTIONS),
		.summary = "Show which backends serve, and why others don't",
		.details = "A backend is a server in a pool. Other commands name it as POOL/NAME, "
			   "or as NAME for all of its pools. Its address will do for its name. "
			   "One that has left its pool is shown as removed while it has flows, on "
			   "a terminal or with `--state removed`.\n"
			   "\"weight\" is the weight in force, and the configured one. In a pool "
			   "with `balance`, \"why\" has the factor that scales it. \"flows\" "
			   "counts each open flow once, and UDP flows until their timeout. "
			   "`lbctl wait drained` tells when no connection is open. A terminal also "
			   "gets rates, if it is wide enough.",
		.examples = "lbctl backends --pool web --state down",
		.api_parameters = "",
	},
	{
		.name = "nodes",
		.run = hf_command_nodes,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "Show the nodes, which are the load balancers",
		.details = "Each row has a node's version and readiness, and digests of its "
			   "configuration and tables. The digests should be the same on all nodes.",
		.api_parameters = "",
	},
	{
		.name = "describe",
		.synopsis = "backend|service|node NAME",
		.min_args = 2,
		.max_args = 2,
		.run = hf_command_describe,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("count", "Show the last NUMBER changes (default: 10)"),
			HF_VIEW_OPTIONS),
		.summary = "Show one backend, service or node in detail",
		.details = "This shows its state, the reason, since when it holds, and its last "
			   "changes. A backend's NAME is POOL/NAME, NAME or an address. A "
			   "service's NAME is VIP[:PORT][/PROTOCOL], or a pool. For a backend "
			   "that has left its pool, the exit status is 1.",
		.examples = "lbctl describe backend web/web1",
	},
	{
		.name = "events",
		.synonyms = "log logs history",
		.run = hf_command_events,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("count",
					    "Show the last NUMBER messages (default: 30, or all "
					    "with --since)"),
			HF_OPTION_WITH_HELP("since", "Show only messages from TIME on"),
			HF_OPTION_WITH_HELP("follow", "Keep printing new messages"),
			HF_OPTION_WITH_HELP(
				"all", "Include routine messages, such as the steps of a start"),
			HF_VIEW_OPTIONS),
		.summary = "Show the latest log messages of all nodes",
		.details = "TIME is a duration such as 10m or 1h30m, a time such as 14:05 or "
			   "\"2026-03-01 14:05\", today or yesterday. Each daemon keeps its last "
			   "512 messages, until it restarts.\n"
			   "On a terminal, an event that several nodes report is one line, and "
			   "counts once. A pipe and --json get each node's message, but an "
			   "operator's change only once, unless --all is given.",
		.examples = "lbctl events -f\n"
			    "lbctl events --since 10m",
		.api_parameters = "",
	},
	{
		.name = "top",
		.run = hf_command_top,
		.options = HF_OPTIONS(HF_OPTION("node"), HF_OPTION("here")),
		.summary = "Show the status, live",
		.details = "The screen is updated each second. Press q to quit.",
		.is_rare = true,
	},
	{
		.name = "serve",
		.run = hf_command_serve,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("listen", "Listen at this address, or on a Unix socket "
						      "(default: " HF_DEFAULT_LISTEN ")"),
			HF_OPTION_WITH_HELP("token-file", "Require the token in FILE"),
			HF_OPTION_WITH_HELP("tls-cert", "Certificate, in PEM"),
			HF_OPTION_WITH_HELP("tls-key", "Key of the certificate, in PEM")),
		.summary = "Serve the status page and the API by HTTP",
		.details = "Both are read-only. Access from other machines needs a token and TLS.",
		.examples = "lbctl serve --listen 127.0.0.1:9180",
		.is_rare = true,
	},
	{
		.name = "flows",
		.run = hf_command_flows,
		.options = HF_OPTIONS(
			HF_OPTION("pool"), HF_OPTION("backend"),
			HF_OPTION_WITH_HELP("state", "Show only flows in this state"),
			HF_OPTION_WITH_HELP("count",
					    "Show only the NUMBER backends with most flows"),
			HF_OPTION_WITH_HELP("all", "Include counts that are 0"), HF_VIEW_OPTIONS),
		.summary = "Count flows by state and by backend",
		.details = "Nodes store hashes of flows, so they can't list them by client.",
		.is_rare = true,
		.api_parameters = "",
	},
	{
		.name = "counters",
		.run = hf_command_counters,
		.options = HF_OPTIONS(HF_OPTION_WITH_HELP("all", "Include counters that are 0"),
				      HF_VIEW_OPTIONS),
		.summary = "Count packets forwarded, answered and dropped",
		.is_rare = true,
		.api_parameters = "",
	},
	{
		.name = "bgp",
		.run = hf_command_bgp,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "Show BGP sessions, and which VIPs are announced",
		.details = "The exit status is 1 if a node's lbbgp reports a problem.",
		.is_rare = true,
		.api_parameters = "",
	},
	{
		.name = "vips",
		.run = hf_command_vips,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "Show which node holds which VIP or next hop by ARP",
		.is_rare = true,
	},
	{
		.name = "sync",
		.run = hf_command_sync,
		.options = HF_OPTIONS(HF_VIEW_OPTIONS),
		.summary = "Show how the nodes hear each other and share flows",
		.details = "The exit status is 1 if a node's syncd reports a problem.",
		.is_rare = true,
		.api_parameters = "",
	},
	{
		.name = "export-status",
		.run = hf_command_export_status,
		.summary = "Print the status as metrics, for lbnode",
		.details =
			"lbnode runs this while Prometheus scrapes it, and serves the output. "
			"There "
			"is none if two other nodes export the status already. The exit status is "
			"3 if the state is unknown, and otherwise 0.",
		.is_rare = true,
	},
	{ .name = NULL },
};
