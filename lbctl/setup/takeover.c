// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/takeover.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbctl/changes/ipvs_connections.h"
#include "lbctl/client/gather.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/takeover_rules.h"
#include "lbctl/views/probe.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/base/time.h"
#include "lib/packet/returns.h"
#include "lib/system/shadow_mode.h"

#define STEP_TIMEOUT_S 60
/* How long nodes must hold the VIPs after keepalived stops, since its exit may remove them. */
#define STABLE_MS    3000
#define PROBES	     4
#define POLL_MS	     100
#define EXPLAIN_MS   10000 /* a step that takes longer than this prints what it is waiting for */
#define HANDSHAKE_MS 200   /* wait for TCP handshakes that are under way */

#define IPVS_CONNECTIONS "/proc/net/ip_vs_conn"
#define NFT_TABLE	 "inet holdfast-replace"

static volatile sig_atomic_t is_interrupted;

static void on_signal(int signal)
{
	(void)signal;
	is_interrupted = true;
}

bool hf_takeover_prepare(const struct hf_context *c, const char *config, const char *keys,
			 const char *offer)
{
	const char *marker = HF_SHADOW_MODE_FILE(c->instance);
	int err;

	if (system("systemctl is-active --quiet keepalived") != 0) {
		hf_error(
			"keepalived does not run on this host; start it, or use `lbctl import` and "
			"`lbctl init`");
		return false;
	}
	/* Normally systemd creates it, but no unit has started yet. */
	mkdir(HF_RUN_DIRECTORY, 0755);
	unlink(HF_OBJECTIONS_FILE);
	err = hf_replace_file(marker, &(struct hf_new_file){ offer, strlen(offer), .mode = 0600,
							     .is_generated = true });
	if (err) {
		hf_error("can't write %s: %s; see `df /run`", marker, strerror(-err));
		return false;
	}
	signal(SIGINT, on_signal);
	signal(SIGTERM, on_signal);
	signal(SIGHUP, on_signal);
	signal(SIGPIPE, on_signal);
	if (hf_host_set_up(c, config, keys))
		return true;
	unlink(marker);
	return false;
}

/* Prints the other server's reasons for refusing to replace its keepalived. Returns false if it has
 * sent none. */
static bool show_objections(void)
{
	HF_SCOPED char *report = hf_read_file(HF_OBJECTIONS_FILE, NULL);
	char *rest = report, *line;

	if (!report)
		return false;
	unlink(HF_OBJECTIONS_FILE);
	while ((line = strsep(&rest, "\n")) && line[0]) {
		hf_text_sanitize(line);
		fprintf(stderr, "other server: %s\n", line);
	}
	hf_error("the other server has not joined, because settings would be "
		 "lost; " HF_FORCE_ADVICE);
	return true;
}

/* Polls the cluster until find_missing() has returned NULL for `stable_ms`. Returns false if
 * something is still missing after `seconds`, if the other server gives up, or on a signal. */
static bool await_step(const struct hf_context *c, char *(*find_missing)(const struct hf_cluster *),
		       uint32_t seconds, int64_t stable_ms)
{
	const int64_t deadline = hf_now().ms + seconds * 1000LL;
	int64_t last_missing_at = hf_now().ms;
	/* Print no "waiting" message in the first step: it waits for the operator to run `lbctl
	 * join`, and has already said so. */
	int64_t explain_at =
		find_missing == hf_takeover_lacks_node ? HF_NEVER : last_missing_at + EXPLAIN_MS;

	fflush(stdout);
	for (; !is_interrupted; usleep(POLL_MS * 1000)) {
		HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_TAKEOVER_PARTS, NULL);
		HF_SCOPED char *reason = find_missing(cluster);

		if (show_objections())
			return false;
		if (!reason && hf_now().ms - last_missing_at >= stable_ms)
			return true;
		if (reason)
			last_missing_at = hf_now().ms;
		if (reason && (last_missing_at >= deadline || hf_takeover_is_abandoned(cluster))) {
			hf_error("%s", reason);
			return false;
		}
		if (last_missing_at >= explain_at) {
			hf_notice("waiting for up to %u s: %s", seconds, reason);
			explain_at = HF_NEVER;
		}
	}
	hf_error("interrupted");
	return false;
}

/* Whether a backend answers a probe to this TCP service; other protocols pass. A service on all
 * ports is probed at the gossip port, which firewalls must allow between nodes anyway. */
static bool does_answer(const struct hf_context *c, const struct hf_cluster *cluster,
			const Holdfast__ServiceState *s)
{
	const uint16_t port = s->port ? s->port : HF_CONFIG_GOSSIP_PORT;
	struct hf_prefix vips;

	if (strcmp(s->protocol, "tcp") != 0 || hf_prefix_parse(s->address, &vips) < 0)
		return true;
	for (int i = 0; i < PROBES && !is_interrupted; i++) {
		json_auto_t *report = hf_probe_port(c, cluster, &vips.address, port);

		if (hf_takeover_is_answered(report, hf_cluster_local(cluster), !s->port))
			return true;
	}
	hf_error("no backend that serves answers at %s; see the firewalls of both servers",
		 HF_ENDPOINT_STR(&vips.address, port));
	return false;
}

/* Whether all services answer probes from this node. The other server tests its own node, since a
 * node runs only one set of probes at a time. */
static bool do_vips_answer(const struct hf_context *c)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather_for_change(c->instance, HF_TAKEOVER_PARTS, HF_HERE);
	const struct hf_node *here = hf_cluster_local(cluster);
	const Holdfast__Services *services = here ? here->services : NULL;

	HF_EACH (s, services, services)
		if (!does_answer(c, cluster, s))
			return false;
	return services;
}

static bool has_ipvs_connections(void)
{
	HF_AUTO_FCLOSE FILE *file = fopen(IPVS_CONNECTIONS, "re");
	struct hf_ipvs_connection connection;
	char line[512];

	while (file && fgets(line, sizeof(line), file))
		if (hf_ipvs_parse_line(line, &connection) == HF_IPVS_OPEN)
			return true;
	return false;
}

static void write_syn_rule(FILE *nft, const char *vip)
{
	const bool is_ipv6 = strchr(vip, ':');

	fprintf(nft, "%s daddr %s %s != %d tcp flags & (syn | ack) == syn drop\n",
		is_ipv6 ? "ip6" : "ip", vip, is_ipv6 ? "ip6 hoplimit" : "ip ttl", HF_CHECK_TTL);
}

/* Drops SYNs to the VIPs, so that no connection opens after IPVS's connection table has been
 * copied. Clients retransmit them after a second. The nodes' health checks, recognised by their
 * TTL, still pass. */
static void delay_new_connections(const struct hf_context *c)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_SERVICES, HF_HERE);
	FILE *nft = popen("nft -f -", "w");

	if (nft) {
		fputs("table " NFT_TABLE " {\nchain syns {\ntype filter hook input priority -400\n",
		      nft);
		HF_EACH_NODE (n, cluster)
			HF_EACH (s, n->services, services)
				write_syn_rule(nft, s->address);
		fputs("}\n}\n", nft);
	}
	if (!nft || pclose(nft) != 0)
		hf_warning("without nft, connections that begin at this moment may break");
	usleep(HANDSHAKE_MS * 1000);
}

/* Copies IPVS's connections into the nodes. Those that can't be copied are reported, but don't
 * abort the takeover. */
static void learn_from_ipvs(const struct hf_context *c)
{
	struct hf_context learning = *c;

	delay_new_connections(c);
	learning.args = (char *[]){ (char[]){ IPVS_CONNECTIONS } };
	learning.arg_count = 1;
	hf_command_learn(&learning);
}

/* Makes the node forward, and stops keepalived. SYNs are dropped until IPVS has gone, since IPVS
 * would balance the connections that nodes send to this host's own backend a second time. */
static bool switch_over(const struct hf_context *c)
{
	const bool has_ipvs = has_ipvs_connections();
	bool is_done;

	if (has_ipvs)
		learn_from_ipvs(c);
	unlink(HF_SHADOW_MODE_FILE(c->instance));
	is_done = await_step(c, hf_takeover_lacks_forwarding, STEP_TIMEOUT_S, 0) &&
		  hf_host_run("systemctl stop keepalived");
	if (has_ipvs)
		hf_host_run("nft delete table " NFT_TABLE " 2>/dev/null || true");
	return is_done;
}

/* If the node has already forwarded, keepalived is restarted: the node may have taken a VIP from
 * it, or may remove one when it stops. */
bool hf_takeover_abort(const struct hf_context *c)
{
	const bool has_forwarded = access(HF_SHADOW_MODE_FILE(c->instance), F_OK) != 0;
	bool is_back = hf_host_run("systemctl start keepalived") && hf_host_undo();

	if (has_forwarded)
		is_back &= hf_host_run("systemctl restart keepalived");
	if (is_back)
		hf_notice(
			"keepalived is in charge, and this host is no node; the configuration that "
			"was tried is " HF_DEFAULT_CONFIG
			".old. If the other server has not gone back, too, run `lbctl reset` and "
			"`systemctl enable --now keepalived` there");
	return false;
}

bool hf_takeover_finish(const struct hf_context *c, uint32_t seconds)
{
	if (!await_step(c, hf_takeover_lacks_node, seconds + STEP_TIMEOUT_S, 0) ||
	    !await_step(c, hf_takeover_lacks_backend, STEP_TIMEOUT_S, 0) || !do_vips_answer(c) ||
	    !switch_over(c) ||
	    !await_step(c, hf_takeover_lacks_holder, STEP_TIMEOUT_S, STABLE_MS) ||
	    !do_vips_answer(c))
		return hf_takeover_abort(c);
	if (!hf_host_run("systemctl disable --quiet keepalived"))
		return false;
	printf("stopped and disabled: keepalived\nHoldfast has the VIPs. To go back, run `lbctl "
	       "reset` and `systemctl enable --now keepalived` on both servers.\n");
	return true;
}
