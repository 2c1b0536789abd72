// SPDX-License-Identifier: BSD-2-Clause
/* The commands that look for the cause of a fault. */
#include "lbctl/commands.h"

const struct hf_command hf_diagnosis_commands[] = {
	{
		.name = "doctor",
		.run = hf_command_doctor,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP(
				"config",
				"Configuration file (default: the one that the node uses)"),
			HF_OPTION("json")),
		.summary = "Check this node's kernel, network, keys and BIRD",
		.details = "The exit status is 1 if a finding is bad. On a backend, run `lbhost "
			   "--doctor` instead.",
	},
	{
		.name = "probe",
		.synopsis = "VIP[:PORT]",
		.min_args = 1,
		.max_args = 1,
		.run = hf_command_probe,
		.options = HF_OPTIONS(HF_OPTION("json")),
		.summary = "Send packets to a service, and show where they end",
		.details = "Each node sends them through each of its routers, and to each backend. "
			   "Without a port, all services of the VIP are tested. This needs root.\n"
			   "The exit status is 1 if packets end before the service, and 3 if "
			   "probes prove nothing.",
		.examples = "lbctl probe 203.0.113.10:443",
	},
	{
		.name = "trace",
		.synopsis = "[CLIENT[:PORT]|any] [VIP[:PORT]]",
		.max_args = 2,
		.run = hf_command_trace,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("drops", "Show only packets that are dropped"),
			HF_OPTION_WITH_HELP("write",
					    "Also write the packets to FILE, for Wireshark"),
			HF_OPTION_WITH_HELP("count", "End after NUMBER packets"),
			HF_OPTION_WITH_HELP("for", "End after SECONDS"), HF_VIEW_OPTIONS),
		.summary = "Show clients' packets on all nodes, live",
		.details = "Use this in place of tcpdump, which does not see packets that XDP "
			   "forwards. Answers do not pass the nodes, so they are not shown. This "
			   "needs root.",
		.examples = "lbctl trace 198.51.100.7 203.0.113.10:443 -w flow.pcapng",
	},
	{
		.name = "clients",
		.synopsis = "[[backend|service] NAME]",
		.max_args = 2,
		.synonyms = "talkers sources",
		.run = hf_command_clients,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("service", "Count only the packets for this service"),
			HF_OPTION_WITH_HELP("backend", "Count only the packets for this backend"),
			HF_OPTION_WITH_HELP("pool", "Count only the packets for this pool"),
			HF_OPTION_WITH_HELP("sort",
					    "Sort by packets (default), bytes or connections"),
			HF_OPTION_WITH_HELP("count",
					    "Show the NUMBER busiest clients (default: 10)"),
			HF_OPTION_WITH_HELP("for", "Count for SECONDS (default: 2)"),
			HF_VIEW_OPTIONS),
		.summary = "Show the busiest clients",
		.details = "The nodes count the packets that they send to backends, while this "
			   "command runs. Services and backends have the same names as in `lbctl "
			   "describe`. This needs root.\n"
			   "\"new/s\" is new connections a second. A figure with ~ is estimated "
			   "from samples, and one with >= is a lower bound. \"share\" and "
			   "\"margin\", the possible error, belong to the measure of --sort.\n"
			   "The exit status is 1 if a node has not counted, and 3 if none has.",
		.examples = "lbctl clients backend web/web1\n"
			    "lbctl clients service 203.0.113.10:443 --sort connections",
		.api_parameters = "name",
	},
	{
		.name = "explain",
		.synopsis = "CLIENT[:PORT] VIP[:PORT] [PROTOCOL]",
		.min_args = 2,
		.max_args = 3,
		.run = hf_command_explain,
		.options = HF_OPTIONS(
			HF_OPTION_WITH_HELP("syn", "The packet opens a connection"),
			HF_OPTION_WITH_HELP(
				"id",
				"It is a QUIC packet with this connection ID in its short header"),
			HF_OPTION_WITH_HELP("echo", "It is a TCP packet with this `ecr` in its "
						    "timestamps, as tcpdump prints it"),
			HF_VIEW_OPTIONS),
		.summary = "Show what each node would do with a packet, and why",
		.details = "Nothing is sent, counted or stored. By default, the packet is part of "
			   "an open TCP connection, from port 49152. A VIP without a port stands "
			   "for its first service.",
		.examples = "lbctl explain 198.51.100.7:4242 203.0.113.10:80 --syn",
		.is_rare = true,
		.api_parameters = "client vip protocol",
	},
	{
		.name = "support-bundle",
		.synopsis = "[FILE]",
		.max_args = 1,
		.run = hf_command_support_bundle,
		.summary = "Write the cluster's logs and state to one file",
		.details = "The file is a tar archive. It contains no keys, but its logs may "
			   "contain clients' addresses.",
		.is_rare = true,
	},
	{ .name = NULL },
};
