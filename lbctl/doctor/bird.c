// SPDX-License-Identifier: BSD-2-Clause
/* Checks BIRD and its sessions, and says what bird.conf should change. */
#include "lbctl/doctor/bird.h"

#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/problems/find.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/next_hop.h"

#define BFD_FIRST_PORT 49152 /* the lowest source port that BFD allows (RFC 5881, section 4) */

#define ADVISE(findings, ...) hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "bird.conf", __VA_ARGS__)

static void check_bgp(struct hf_findings *findings, const Holdfast__BgpState *b)
{
	if (b->bird[0])
		hf_finding_add(findings, HF_HEALTH_GOOD, "BIRD", "", "version %s", b->bird);
	else
		hf_finding_add(findings, HF_HEALTH_BAD, "BIRD", "systemctl restart bird",
			       "lbbgp can't reach it");
	for (size_t i = 0; i < b->n_problems && b->bird[0]; i++) {
		char command[HF_COMMAND_SIZE] = "lbctl bgp";
		int length = hf_problem_split_command(b->problems[i], command);

		/* Skip a BFD session that is down, since check_bfd() reports it. */
		if (hf_problem_of_lbbgp(b, i) != HOLDFAST__PROBLEM__BFD_DOWN)
			hf_finding_add(findings, HF_HEALTH_BAD, "BGP", command, "%.*s", length,
				       b->problems[i]);
	}
	HF_EACH (s, b, sessions)
		if (hf_session_is_established(s))
			hf_finding_add(findings, HF_HEALTH_GOOD, s->name, "", "BGP is up with %s",
				       s->neighbour);
}

/* Warns if BIRD's BFD source ports may be below the range that RFC 5881 requires. BIRD lets the
 * kernel choose them from ip_local_port_range, which also applies to IPv6. */
static void explain_bfd_down(struct hf_findings *findings)
{
	HF_AUTO_FCLOSE FILE *file = fopen("/proc/sys/net/ipv4/ip_local_port_range", "re");
	unsigned int first;

	if (file && fscanf(file, "%u", &first) == 1 && first < BFD_FIRST_PORT)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "BFD",
			       "sysctl -w net.ipv4.ip_local_port_range='49152 65535' && systemctl "
			       "restart bird",
			       "if the router has BFD on, it may refuse BIRD's source ports: they "
			       "begin at %u, but RFC 5881 requires %u or more",
			       first, BFD_FIRST_PORT);
}

/* Queries BIRD for its BFD sessions. Without BFD, routers detect a dead node only after BGP's hold
 * time. */
static void check_bfd(struct hf_findings *findings, const struct hf_config *config)
{
	char command[300], line[300], address[64], interface[32], state[16];
	uint32_t up = 0, other = 0;
	bool has_replied = false;
	FILE *pipe;

	if (!config || !config->bgp.local_as || strchr(config->bgp.bird_socket, '\''))
		return;
	snprintf(command, sizeof(command),
		 "timeout 2 birdc -r -s '%s' show bfd sessions 2>/dev/null </dev/null",
		 config->bgp.bird_socket);
	pipe = popen(command, "r");
	while (pipe && fgets(line, sizeof(line), pipe)) {
		has_replied |= strncmp(line, "BIRD ", 5) == 0;
		if (sscanf(line, "%63s %31s %15s", address, interface, state) != 3 ||
		    !strpbrk(address, ".:"))
			continue;
		up += strcmp(state, "Up") == 0;
		if (strcmp(state, "Up") == 0)
			continue;
		other++;
		hf_finding_add(findings, HF_HEALTH_BAD, "BFD", "birdc show bfd sessions",
			       "the session with %s by %s is %s", address, interface, state);
	}
	if (pipe)
		pclose(pipe);
	if (other)
		explain_bfd_down(findings);
	if (up)
		hf_finding_add(findings, HF_HEALTH_GOOD, "BFD", "", "%u session%s up", up,
			       up == 1 ? " is" : "s are");
	else if (!other && has_replied)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "BFD",
			       "Add `bfd on` to BIRD's sessions, and enable BFD on the routers.",
			       "BIRD has no BFD sessions: routers notice a dead node only after "
			       "BGP's hold time");
}

static void check_session(struct hf_findings *findings, const Holdfast__SessionState *s)
{
	if (strcmp(s->graceful_restart, "off") == 0)
		ADVISE(findings,
		       "Set `graceful restart aware`, on one node at a time: that resets the "
		       "session.",
		       "session %s has `graceful restart off`: this node loses its routes while "
		       "the router restarts",
		       s->name);
	else if (strcmp(s->graceful_restart, "on") == 0)
		ADVISE(findings,
		       "Set `graceful restart aware`, on one node at a time: that resets the "
		       "session.",
		       "session %s has `graceful restart on`: the router keeps sending to this "
		       "node after a crash",
		       s->name);
	HF_EACH (route, s, fixed_routes)
		ADVISE(findings,
		       "Put aggregates into bgp.aggregates in holdfast.yaml, reload, and then "
		       "remove the static route.",
		       "session %s announces %s, which contains VIPs but is never withdrawn: it "
		       "attracts clients while this node can't serve",
		       s->name, route);
}

/* Whether BIRD's configuration may strip the MED from exported routes. BIRD can't be asked for its
 * filters, so this reads the file at `path`. Returns false if that is unreadable. */
static bool drops_med(const char *path)
{
	HF_AUTO_FCLOSE FILE *file = path[0] == '/' ? fopen(path, "re") : NULL;
	bool sets_med = false, has_table = false;
	char line[1024];

	while (file && fgets(line, sizeof(line), file)) {
		line[strcspn(line, "#")] = '\0';
		if (strstr(line, "allow bgp_med"))
			return false;
		sets_med |= strstr(line, "bgp_med") != NULL;
		has_table |= strstr(line, "export table") && !strstr(line, "export table off");
	}
	return file && (!sets_med || has_table);
}

static void check_drain_settings(struct hf_findings *findings, const struct hf_config_bgp *config,
				 const Holdfast__BgpState *b)
{
	bool has_internal = false, has_external = false;

	HF_EACH (s, b, sessions) {
		has_internal |= s->expected && s->internal;
		has_external |= s->expected && !s->internal && hf_session_is_established(s);
	}
	if (has_external && config->drain_med >= 0 && drops_med(b->bird_conf))
		ADVISE(findings,
		       "Remove `export table on`, and begin the export filter with `if "
		       "defined(bgp_med) then bgp_med = bgp_med;`.",
		       "with %s as it is, bgp.drain_med may not reach a router in another AS",
		       b->bird_conf);
	if (has_internal && config->drain_prepend)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "BGP",
			       "Remove bgp.drain_prepend; iBGP does not need it.",
			       "with bgp.drain_prepend, a router in this node's AS sees a loop, "
			       "and drops a drained route at once");
}

static void check_router_id(struct hf_findings *findings, const struct hf_cluster *cluster,
			    const Holdfast__BgpState *b)
{
	HF_EACH_NODE (n, cluster)
		if (n->lbbgp && n->lbbgp != b && b->router_id[0] &&
		    strcmp(n->lbbgp->router_id, b->router_id) == 0)
			ADVISE(findings,
			       "Use an address of this node alone for `router id` and krt_prefsrc.",
			       "%s has the router id %s, too", n->name, b->router_id);
}

struct default_routes {
	struct hf_fib_match bird_route;
	/* Interface of another default route, which BIRD's route overrides; 0: there is none. */
	uint32_t hidden_ifindex;
};

static void visit_default_interface(void *context, uint32_t ifindex)
{
	struct default_routes *all = context;

	for (uint32_t i = 0; i < all->bird_route.path_count; i++)
		if (all->bird_route.path[i].ifindex == ifindex)
			return;
	all->hidden_ifindex = ifindex;
}

static int visit_default_route(const struct nlmsghdr *message, void *context)
{
	const struct rtmsg *rt = mnl_nlmsg_get_payload(message);

	if (!rt->rtm_dst_len && rt->rtm_table == RT_TABLE_MAIN && rt->rtm_protocol != RTPROT_BIRD)
		hf_route_for_each_interface(message, visit_default_interface, context);
	return MNL_CB_OK;
}

static void check_default_route(struct hf_findings *findings, uint32_t family)
{
	const struct hf_address anywhere = hf_default_route_test_address(family, 1);
	char buffer[256] __attribute__((aligned(8))), name[IF_NAMESIZE];
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct rtmsg *rt = mnl_nlmsg_put_extra_header(request, sizeof(*rt));
	struct default_routes all = { .hidden_ifindex = 0 };

	if (hf_route_match(NULL, &anywhere, &all.bird_route) < 0 || all.bird_route.length ||
	    all.bird_route.protocol != RTPROT_BIRD)
		return;
	request->nlmsg_type = RTM_GETROUTE;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	rt->rtm_family = family == 4 ? AF_INET : AF_INET6;
	hf_netlink_request(NETLINK_ROUTE, request, visit_default_route, &all);
	if (all.hidden_ifindex && if_indextoname(all.hidden_ifindex, name))
		ADVISE(findings,
		       "Add `metric 65535;` to `protocol kernel`, unless backends are reached by "
		       "that route.",
		       "the routers' IPv%u default route replaces the one by %s", family, name);
}

void hf_doctor_bird(struct hf_findings *findings, const struct hf_config *config,
		    const struct hf_cluster *cluster)
{
	const struct hf_node *local = hf_cluster_local(cluster);

	if (!local || !local->lbbgp)
		return;
	check_bgp(findings, local->lbbgp);
	check_bfd(findings, config);
	HF_EACH (s, local->lbbgp, sessions)
		if (s->expected)
			check_session(findings, s);
	if (config)
		check_drain_settings(findings, &config->bgp, local->lbbgp);
	check_router_id(findings, cluster, local->lbbgp);
	check_default_route(findings, 4);
	check_default_route(findings, 6);
}
