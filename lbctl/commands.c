// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/asking/cluster.h"

enum {
	KEY_JSON = 0x100,
	KEY_POOL,
	KEY_BACKEND,
	KEY_STATE,
	KEY_BY,
	KEY_REASON,
	KEY_FOR,
	KEY_TIMEOUT,
	KEY_SYN,
	KEY_ALL,
	KEY_HERE,
	KEY_DROPS,
	KEY_CONFIRM,
	KEY_CANARY,
	KEY_FORCE,
	KEY_OFFLINE,
	KEY_ID,
	KEY_ECHO,
	KEY_STRICT,
	KEY_LISTEN,
	KEY_TOKEN,
	KEY_CERTIFICATE,
	KEY_PRIVATE,
	KEY_VIP,
};

const struct argp_option hf_option_table[] = {
	{ "instance", 'i', "NAME", 0,
	  "The daemons' instance (default: $HOLDFAST_INSTANCE, or " HF_DEFAULT_INSTANCE ")", 1 },
	{ "pid", HF_KEY_PID, "PID", 0,
	  "The instance of the daemon with this process id, such as $MAINPID of a unit", 1 },
	{ "json", KEY_JSON, NULL, 0, "Print JSON, with every detail", 1 },
	{ "node", 'n', "NAME", 0,
	  "Only node NAME: with drain service, reload, and commands that show something", 1 },
	{ "here", KEY_HERE, NULL, 0, "Only this node; works even if some of its daemons do not run",
	  1 },
	{ "all", KEY_ALL, NULL, 0,
	  "With counters, flows: include those that are 0; with check: list all values", 2 },
	{ "backend", KEY_BACKEND, "NAME", 0,
	  "With backends, flows: only this backend; with init: ADDRESS[:PORT] of a server, "
	  "repeatable",
	  2 },
	{ "vip", KEY_VIP, "ADDRESS:PORT", 0, "With init: a TCP service, repeatable", 2 },
	{ "pool", KEY_POOL, "NAME", 0, "With services, backends, flows: only this pool", 2 },
	{ "state", KEY_STATE, "NAME", 0, "With backends, flows: only this state", 2 },
	{ "count", 'c', "NUMBER", 0,
	  "With events, describe: the last NUMBER (default: 30, 10); with flows: the NUMBER "
	  "backends with most "
	  "flows; with trace: end after NUMBER packets",
	  2 },
	{ "follow", 'f', NULL, 0, "With events: keep printing new ones", 2 },
	{ "syn", KEY_SYN, NULL, 0, "With explain: the packet opens a connection", 2 },
	{ "id", KEY_ID, "HEX", 0,
	  "With explain: a QUIC packet with this connection ID in its short header", 2 },
	{ "echo", KEY_ECHO, "NUMBER", 0,
	  "With explain: a TCP packet with this `ecr` in its timestamps, as tcpdump prints it", 2 },
	{ "drops", KEY_DROPS, NULL, 0, "With trace: only packets that are dropped", 2 },
	{ "write", 'w', "FILE", 0, "With trace: also write the packets to FILE, for Wireshark", 2 },
	{ "by", KEY_BY, "NAME", 0, "Author recorded with the change (default: you)", 3 },
	{ "reason", KEY_REASON, "TEXT", 0, "Reason recorded with the change", 3 },
	{ "for", KEY_FOR, "SECONDS", 0,
	  "With drain backend, disable, weight, trace, invite: end after SECONDS (default: never; "
	  "invite: 3600)",
	  3 },
	{ "timeout", KEY_TIMEOUT, "SECONDS", 0,
	  "With drain node, wait: wait at most SECONDS (default: 300; 0: do not wait)", 3 },
	{ "confirm", KEY_CONFIRM, "SECONDS", 0,
	  "With reload, apply: roll back after SECONDS unless you run `lbctl confirm`", 3 },
	{ "canary", KEY_CANARY, "NAME", 0,
	  "With reload, apply: reload node NAME first, and the others only if it causes no problem",
	  3 },
	{ "force", KEY_FORCE, NULL, 0,
	  "With reload, apply: also if some nodes can't load their file", 3 },
	{ "offline", KEY_OFFLINE, NULL, 0,
	  "With check: ignore the key file, for machines that are not nodes", 3 },
	{ "config", 'C', "FILE", 0, "With doctor: configuration file (default: lbnode's)", 3 },
	{ "strict", KEY_STRICT, NULL, 0, "With import: write nothing if something is lost", 3 },
	{ "listen", KEY_LISTEN, "ADDRESS:PORT|PATH", 0,
	  "With serve: listen at this address, or on a Unix socket (default: " HF_DEFAULT_LISTEN
	  ")",
	  3 },
	{ "token-file", KEY_TOKEN, "FILE", 0,
	  "With serve: require the token in FILE; needed for access from other machines", 3 },
	{ "tls-cert", KEY_CERTIFICATE, "FILE", 0,
	  "With serve: certificate (PEM); needed for access from other machines", 3 },
	{ "tls-key", KEY_PRIVATE, "FILE", 0, "With serve: key of the certificate (PEM)", 3 },
	/* Abbreviations that releases have accepted. */
	{ "a", KEY_ALL, NULL, OPTION_HIDDEN, NULL, 3 },
	{ "v", HF_KEY_VERSION, NULL, OPTION_HIDDEN, NULL, 3 },
	{ "as-daemon", HF_KEY_AS_DAEMON, NULL, OPTION_HIDDEN, NULL, 3 },
	{ 0 },
};

const struct hf_command hf_commands[] = {
	{ "status", "", "Show whether anything is wrong, and what to do", hf_command_status, 0, 0,
	  HF_SHOWS, NULL, "" },
	{ "nodes", "", "Show the nodes: versions, configurations, readiness", hf_command_nodes, 0,
	  0, HF_SHOWS, NULL, "" },
	{ "services", "", "Show the services and their traffic", hf_command_services, 0, 0,
	  HF_SHOWS | HF_TAKES_POOL, NULL, "" },
	{ "backends", "", "Show which backends serve, and why others don't", hf_command_backends, 0,
	  0, HF_SHOWS | HF_TAKES_POOL | HF_TAKES_BACKEND | HF_TAKES_STATE, NULL, "" },
	{ "describe", "backend|service|node NAME",
	  "Show its state, why and since when, and its changes", hf_command_describe, 2, 2,
	  HF_SHOWS | HF_TAKES_COUNT, "lbctl describe backend web/web1", NULL },
	{ "flows", "", "Count flows by state and by backend", hf_command_flows, 0, 0,
	  HF_SHOWS | HF_TAKES_POOL | HF_TAKES_BACKEND | HF_TAKES_STATE | HF_TAKES_COUNT |
		  HF_TAKES_ALL,
	  NULL, "" },
	{ "sync", "", "Show members and records, as each syncd sees them", hf_command_sync, 0, 0,
	  HF_SHOWS, NULL, "" },
	{ "bgp", "", "Show BGP sessions, and which VIPs are announced", hf_command_bgp, 0, 0,
	  HF_SHOWS, NULL, "" },
	{ "vips", "", "Show which node holds which VIP or next hop by ARP", hf_command_vips, 0, 0,
	  HF_SHOWS, NULL, NULL },
	{ "events", "", "Show the latest log messages of all nodes", hf_command_events, 0, 0,
	  HF_SHOWS | HF_TAKES_COUNT | HF_TAKES_FOLLOW, "lbctl events -f", "" },
	{ "counters", "", "Count packets forwarded, answered and dropped", hf_command_counters, 0,
	  0, HF_SHOWS | HF_TAKES_ALL, NULL, "" },
	{ "top", "", "Show the status, live", hf_command_top, 0, 0, HF_TAKES_NODE, NULL, NULL },
	{ "explain", "CLIENT:PORT VIP:PORT [PROTOCOL]",
	  "Show what each node would do with a packet, and why", hf_command_explain, 2, 3,
	  HF_SHOWS | HF_TAKES_SYN, "lbctl explain 198.51.100.7:4242 203.0.113.10:80 --syn",
	  "client vip protocol" },
	{ "quic", "[FILE]", "Show how QUIC servers must encode their ID in connection IDs",
	  hf_command_quic, 0, 1, HF_TAKES_JSON, "lbctl quic", NULL },
	{ "cookie", "[FILE]", "Show the options for TCP cookies of each backend's lbhost",
	  hf_command_cookie, 0, 1, HF_TAKES_JSON, "lbctl cookie", NULL },
	{ "trace", "[CLIENT[:PORT]|any] [VIP[:PORT]]",
	  "Show what happens to packets on all nodes, live", hf_command_trace, 0, 2,
	  HF_SHOWS | HF_TAKES_COUNT | HF_TAKES_FOR | HF_TAKES_DROPS,
	  "lbctl trace 198.51.100.7 203.0.113.10:443 -w flow.pcapng", NULL },
	{ "probe", "VIP[:PORT]",
	  "Send packets through routers, nodes and backends; show where they end", hf_command_probe,
	  1, 1, HF_TAKES_JSON, "lbctl probe 203.0.113.10:443", NULL },
	{ "drain", "node|backend|service NAME", "Take it out of service, but keep its connections",
	  hf_command_drain, 2, 2,
	  HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY | HF_TAKES_FOR | HF_TAKES_TIMEOUT,
	  "lbctl drain backend web/web1 --reason \"new disk\" --for 3600", NULL },
	{ "undrain", "node|backend|service NAME", "Put it back into service", hf_command_undrain, 2,
	  2, HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY, "lbctl undrain node lb2", NULL },
	{ "wait", "fine|drained|up|down [backend|service|node NAME]",
	  "Wait until the cluster, or NAME, is in that state", hf_command_wait, 1, 3,
	  HF_SHOWS | HF_TAKES_TIMEOUT, "lbctl wait drained backend web/web1 --timeout 600", NULL },
	{ "disable", "[POOL/]BACKEND", "End all flows of a backend; undrain puts it back",
	  hf_command_disable, 1, 1, HF_TAKES_JSON | HF_TAKES_BY | HF_TAKES_FOR,
	  "lbctl disable web/web1", NULL },
	{ "weight", "[POOL/]BACKEND NUMBER|default", "Give a backend another weight",
	  hf_command_weight, 2, 2, HF_TAKES_JSON | HF_TAKES_BY | HF_TAKES_FOR,
	  "lbctl weight web/web1 50", NULL },
	{ "overrides", "", "List drains and weights that operators have set", hf_command_overrides,
	  0, 0, HF_SHOWS, NULL, "" },
	{ "forget", "node NAME", "Remove a node that is gone for good from the cluster",
	  hf_command_forget, 2, 2, HF_TAKES_JSON | HF_TAKES_BY, "lbctl forget node lb3", NULL },
	{ "reload", "", "Load the configuration files on all nodes, or on none", hf_command_reload,
	  0, 0, HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY | HF_TAKES_ROLLOUT,
	  "lbctl reload --canary lb2 --confirm 300", NULL },
	{ "apply", "[FILE]", "Put a file's services and pools on all nodes, or on none",
	  hf_command_apply, 0, 1, HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY | HF_TAKES_ROLLOUT,
	  "lbctl apply holdfast.yaml --confirm 300", NULL },
	{ "confirm", "", "Keep the configuration of `reload --confirm`", hf_command_confirm, 0, 0,
	  HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY, NULL, NULL },
	{ "rollback", "", "Go back to the previous configuration", hf_command_rollback, 0, 0,
	  HF_TAKES_JSON | HF_TAKES_NODE | HF_TAKES_BY, "lbctl rollback --reason \"too slow\"",
	  NULL },
	{ "check", "[FILE]", "Check a configuration file", hf_command_check, 0, 1,
	  HF_TAKES_JSON | HF_TAKES_OFFLINE | HF_TAKES_ALL, "lbctl check --offline holdfast.yaml",
	  NULL },
	{ "diff", "[FILE]",
	  "Show what FILE would change or, without it, what differs between nodes", hf_command_diff,
	  0, 1, HF_SHOWS, "lbctl diff /etc/holdfast/holdfast.yaml", "" },
	{ "import", "keepalived|ipvsadm FILE [ID]", "Translate an IPVS configuration for Holdfast",
	  hf_command_import, 2, 3, HF_TAKES_JSON | HF_TAKES_STRICT,
	  "lbctl import keepalived /etc/keepalived/keepalived.conf >holdfast.yaml", NULL },
	{ "learn", "FILE",
	  "Take over open connections from `ipvsadm -Lnc`, so that VIPs can move here",
	  hf_command_learn, 1, 1, HF_TAKES_JSON | HF_TAKES_BY,
	  "ssh director ipvsadm -Lnc | lbctl learn -", NULL },
	{ "init", "[FILE]", "Make this host the first node of a cluster", hf_command_init, 0, 1,
	  HF_TAKES_VIP | HF_TAKES_BACKEND,
	  "lbctl init --vip 192.0.2.100:80 --backend 192.0.2.21 --backend 192.0.2.22", NULL },
	{ "invite", "", "Print a token with which one host can join", hf_command_invite, 0, 0,
	  HF_TAKES_FOR, NULL, NULL },
	{ "join", "NODE TOKEN", "Make this host a node of NODE's cluster", hf_command_join, 2, 2, 0,
	  NULL, NULL },
	{ "reset", "", "Undo init or join on this host", hf_command_reset, 0, 0, 0, NULL, NULL },
	{ "doctor", "", "Check this node's kernel, network, keys and BIRD", hf_command_doctor, 0, 0,
	  HF_TAKES_JSON | HF_TAKES_CONFIG, NULL, NULL },
	{ "serve", "", "Serve the status page, and the output of --json, by HTTP", hf_command_serve,
	  0, 0, HF_TAKES_LISTEN, "lbctl serve --listen 127.0.0.1:9180", NULL },
	{ "support-bundle", "[FILE]", "Write logs and state of the whole cluster to one file",
	  hf_command_support_bundle, 0, 1, 0, NULL, NULL },
};

const size_t hf_command_count = sizeof(hf_commands) / sizeof(hf_commands[0]);

const struct hf_setting hf_settings[] = {
#define AT(field) offsetof(struct hf_context, field), #field
	{ 'n', HF_TAKES_NODE, HF_SETTING_TEXT, AT(node) },
	{ KEY_HERE, HF_TAKES_NODE, HF_SETTING_HERE, offsetof(struct hf_context, node), "here" },
	{ 'c', HF_TAKES_COUNT, HF_SETTING_NUMBER, AT(count) },
	{ 'f', HF_TAKES_FOLLOW, HF_SETTING_FLAG, AT(follow) },
	{ 'C', HF_TAKES_CONFIG, HF_SETTING_TEXT, AT(config) },
	{ KEY_JSON, HF_TAKES_JSON, HF_SETTING_FLAG, AT(json) },
	{ KEY_ALL, HF_TAKES_ALL, HF_SETTING_FLAG, AT(all) },
	{ KEY_POOL, HF_TAKES_POOL, HF_SETTING_TEXT, AT(pool) },
	{ KEY_BACKEND, HF_TAKES_BACKEND, HF_SETTING_TEXT, AT(backend) },
	{ KEY_VIP, HF_TAKES_VIP, HF_SETTING_WORDS, offsetof(struct hf_context, vips), "vip" },
	{ KEY_STATE, HF_TAKES_STATE, HF_SETTING_TEXT, AT(state) },
	{ KEY_SYN, HF_TAKES_SYN, HF_SETTING_FLAG, AT(syn) },
	{ KEY_ID, HF_TAKES_SYN, HF_SETTING_TEXT, AT(id) },
	{ KEY_ECHO, HF_TAKES_SYN, HF_SETTING_TEXT, AT(echo) },
	{ KEY_DROPS, HF_TAKES_DROPS, HF_SETTING_FLAG, AT(drops) },
	{ 'w', HF_TAKES_DROPS, HF_SETTING_TEXT, offsetof(struct hf_context, file), "write" },
	{ KEY_BY, HF_TAKES_BY, HF_SETTING_SAID, AT(by) },
	{ KEY_REASON, HF_TAKES_BY, HF_SETTING_SAID, AT(reason) },
	{ KEY_FOR, HF_TAKES_FOR, HF_SETTING_NUMBER, offsetof(struct hf_context, for_s), "for" },
	{ KEY_CONFIRM, HF_TAKES_ROLLOUT, HF_SETTING_NUMBER, offsetof(struct hf_context, confirm_s),
	  "confirm" },
	{ KEY_CANARY, HF_TAKES_ROLLOUT, HF_SETTING_TEXT, AT(canary) },
	{ KEY_FORCE, HF_TAKES_ROLLOUT, HF_SETTING_FLAG, AT(force) },
	{ KEY_OFFLINE, HF_TAKES_OFFLINE, HF_SETTING_FLAG, AT(offline) },
	{ KEY_STRICT, HF_TAKES_STRICT, HF_SETTING_FLAG, AT(strict) },
	{ KEY_TIMEOUT, HF_TAKES_TIMEOUT, HF_SETTING_NUMBER, offsetof(struct hf_context, timeout_s),
	  "timeout" },
	{ KEY_LISTEN, HF_TAKES_LISTEN, HF_SETTING_TEXT, AT(listen) },
	{ KEY_TOKEN, HF_TAKES_LISTEN, HF_SETTING_TEXT, offsetof(struct hf_context, token_file),
	  "token-file" },
	{ KEY_CERTIFICATE, HF_TAKES_LISTEN, HF_SETTING_TEXT, offsetof(struct hf_context, tls_cert),
	  "tls-cert" },
	{ KEY_PRIVATE, HF_TAKES_LISTEN, HF_SETTING_TEXT, offsetof(struct hf_context, tls_key),
	  "tls-key" },
#undef AT
};

const size_t hf_setting_count = sizeof(hf_settings) / sizeof(hf_settings[0]);

const struct hf_command *hf_command_find(const char *name)
{
	for (size_t i = 0; i < hf_command_count; i++)
		if (strcmp(hf_commands[i].name, name) == 0)
			return &hf_commands[i];
	return NULL;
}

const struct argp_option *hf_option_find(int key)
{
	const struct argp_option *option = hf_option_table;

	while (option->name && option->key != key)
		option++;
	return option;
}

static bool read_number(const char *text, uint32_t *number)
{
	char *end;
	unsigned long value = strtoul(text, &end, 10);

	*number = (uint32_t)value;
	return text[0] >= '0' && text[0] <= '9' && !*end && value <= 1000000000;
}

static bool add_word(struct hf_words *words, const char *text, const char *option,
		     char why[HF_SETTING_WHY])
{
	if (words->count < HF_WORDS_MOST)
		words->list[words->count++] = text;
	else
		snprintf(why, HF_SETTING_WHY, "%s may be given %d times", option, HF_WORDS_MOST);
	return !why[0];
}

bool hf_setting_take(struct hf_context *context, const struct hf_setting *s, const char *text,
		     char why[HF_SETTING_WHY])
{
	void *field = (char *)context + s->at;

	why[0] = '\0';
	if (s->key == KEY_BACKEND && !add_word(&context->backends, text, s->name, why))
		return false;
	switch (s->kind) {
	case HF_SETTING_WORDS:
		return add_word(field, text, s->name, why);
	case HF_SETTING_FLAG:
		*(bool *)field = true;
		return true;
	case HF_SETTING_NUMBER:
		if (!read_number(text, field))
			snprintf(why, HF_SETTING_WHY, "%s must be a number, not \"%.60s\"", s->name,
				 text);
		return !why[0];
	case HF_SETTING_SAID:
		if (strlen(text) > HF_SAID_MOST)
			snprintf(why, HF_SETTING_WHY, "%s may have %d characters", s->name,
				 HF_SAID_MOST);
		break;
	case HF_SETTING_TEXT:
		if (!text[0])
			snprintf(why, HF_SETTING_WHY, "%s needs a value", s->name);
		break;
	case HF_SETTING_HERE:
		text = HF_HERE;
		break;
	}
	*(const char **)field = text;
	return !why[0];
}
