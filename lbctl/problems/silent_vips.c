// SPDX-License-Identifier: BSD-2-Clause
/* Reports VIPs for which no node gets packets. That is an outage only if the nodes' probes are
 * lost, too (docs/operation/outages.md). Otherwise clients may just have left. */
#include <search.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

/* Time for routers to apply an announcement, and for probes to show it. */
#define CONVERGENCE_MS 7000
/* A VIP without packets for this long is quiet; nodes read their counters every 5 s. */
#define QUIET_MS 10000
/* Time that a new VIP may wait for its first client before it is reported. */
#define UNUSED_MS	  60000
#define REPORT_MAX_MS	  3600000 /* after this, silence is not reported any more */
#define MIN_MISSED_ROUNDS 3	  /* rounds of probes that a node may miss by chance */
/* Further missed rounds needed to blame a router, divided among the reporting nodes. */
#define EXTRA_MISSED_ROUNDS 8
/* Packets in 10 s before a pause; with fewer, pauses are usual and not reported. */
#define MIN_PACKETS  100
#define BUSY_PACKETS 100000

enum silence { NOT_SILENT, VIP_LOST, PORT_LOST, PORT_CLOSED, QUIET, NEVER_USED, SILENCE_COUNT };

/* A VIP, at all nodes together. */
struct silent_vip {
	const char *address;   /* the VIP; first member, because it is the key for tsearch(3) */
	uint64_t announced_ms; /* longest time for which any node has announced the VIP */
	uint64_t quiet_ms;     /* time since any node last got a packet for the VIP */
	bool is_by_arp;
	/* By ARP: a node holds the VIP; a node has seen another host claim it. */
	bool is_held, has_rival;
	uint64_t packets_before; /* packets in the last 10 s in which there were any */
	/* For each result of the nodes' probes through the routers, one of the VIP's services with
	 * that result, or NULL: probes arrive, are lost, have never arrived, or prove nothing. */
	const Holdfast__ServiceState *arriving, *lost, *never_arrived, *unknown;
	enum silence silence;
};

static void add_to_vip(struct silent_vip *vip, const Holdfast__ServiceState *s)
{
	vip->quiet_ms = MIN(vip->quiet_ms, s->quiet_ms);
	vip->packets_before += s->packets_before;
	if (strcmp(s->probes, "arrive") == 0)
		vip->arriving = vip->arriving ? vip->arriving : s;
	else if (strcmp(s->probes, "lost") == 0)
		vip->lost = vip->lost && vip->lost->lost_ms >= s->lost_ms ? vip->lost : s;
	else if (strcmp(s->probes, "never arrived") == 0)
		vip->never_arrived = s;
	else
		vip->unknown = s;
}

static void add_node_state(void **tree, struct silent_vip *vips, size_t *count,
			   const struct hf_node *n)
{
	HF_EACH (s, n->services, services) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, s->address);
		struct silent_vip **vip;

		vips[*count] = (struct silent_vip){ .address = s->address, .quiet_ms = UINT64_MAX };
		vip = tsearch(&vips[*count], tree, hf_compare_keys);
		if (!vip)
			continue;
		*count += *vip == &vips[*count];
		add_to_vip(*vip, s);
		(*vip)->is_by_arp |= n->lbnode && !n->lbnode->bgp && hop;
		(*vip)->is_held |= hop && hop->held;
		(*vip)->has_rival |= hop && hop->rival[0];
		/* Without BGP, routers have static routes, so the VIP counts as announced since
		 * lbnode started. */
		if (n->lbnode && !n->lbnode->bgp && n->lbnode->up_ms > (*vip)->announced_ms)
			(*vip)->announced_ms = n->lbnode->up_ms;
	}
	HF_EACH (v, n->lbbgp, vips) {
		struct silent_vip **vip =
			tfind(&(struct silent_vip){ .address = v->address }, tree, hf_compare_keys);

		if (vip && hf_vip_is(v, HF_VIP_ANNOUNCED) &&
		    (uint64_t)v->since_ms > (*vip)->announced_ms)
			(*vip)->announced_ms = v->since_ms;
	}
}

static bool is_same_port(const Holdfast__ServiceState *a, const Holdfast__ServiceState *b)
{
	return a->port == b->port && a->last_port == b->last_port &&
	       strcmp(a->protocol, b->protocol) == 0;
}

/* Decides whether and why the VIP gets no packets. `is_complete` means that all nodes have reported
 * their packets. */
static enum silence classify_silence(const struct silent_vip *vip, bool is_complete)
{
	/* Skip a VIP that is not announced or only just, or that a foreign host holds: other
	 * detectors report those. */
	if (vip->announced_ms < CONVERGENCE_MS || (vip->has_rival && !vip->is_held && is_complete))
		return NOT_SILENT;
	/* Lost probes count unless another node says that those for the same port arrive: nodes
	 * learn of a recovery at slightly different times. */
	if (vip->lost && !(vip->arriving && is_same_port(vip->arriving, vip->lost)))
		return vip->arriving || vip->quiet_ms + QUIET_MS < vip->lost->lost_ms ? PORT_LOST
										      : VIP_LOST;
	if (vip->never_arrived && vip->never_arrived->lost_ms < REPORT_MAX_MS)
		return PORT_CLOSED;
	if (!is_complete || vip->quiet_ms < QUIET_MS || vip->quiet_ms >= REPORT_MAX_MS ||
	    vip->announced_ms < QUIET_MS)
		return NOT_SILENT;
	/* A quiet VIP only lacks clients if its probes arrive. The same holds if a node holds it by
	 * ARP and clients have reached it before, since they may need no router. But a sudden stop
	 * of heavy traffic is reported anyway. */
	if ((vip->arriving || (vip->is_by_arp && vip->is_held && vip->packets_before)) &&
	    vip->packets_before < BUSY_PACKETS)
		return NOT_SILENT;
	if (vip->packets_before)
		return vip->packets_before >= MIN_PACKETS ? QUIET : NOT_SILENT;
	return vip->quiet_ms >= UNUSED_MS && vip->announced_ms >= UNUSED_MS &&
			       vip->announced_ms < REPORT_MAX_MS
		       ? NEVER_USED
		       : NOT_SILENT;
}

/* Writes the command that probes the VIP, and the port of `s` unless that is NULL. */
static const char *format_probe_command(const char *vip, const Holdfast__ServiceState *s,
					char command[HF_VIPS_TEXT])
{
	struct hf_prefix vips = { .length = 0 };
	struct hf_address address;

	hf_prefix_parse(vip, &vips);
	address = hf_prefix_address(&vips, !hf_prefix_is_host(&vips));
	snprintf(command, HF_VIPS_TEXT, "lbctl probe %s",
		 s && s->port ? HF_ENDPOINT_STR(&address, s->port) : HF_ADDRESS_STR(&address));
	return command;
}

#define PROBE_COMMAND(vip, s) format_probe_command(vip, s, (char[HF_VIPS_TEXT]){ "" })

static void report_lost(struct hf_problems *problems, enum silence silence,
			const struct silent_vip *vip, const char *names)
{
	const Holdfast__ServiceState *s = vip->lost;
	const char *since = HF_DURATION_STR(s->lost_ms / 1000);
	const char *command = PROBE_COMMAND(vip->address, silence == PORT_LOST ? s : NULL);
	struct hf_problem *problem;

	if (silence == VIP_LOST)
		problem = hf_problem_add(
			problems, HOLDFAST__PROBLEM__VIP_WITHOUT_PACKETS, HF_OUTAGE, NULL, command,
			"no packet for %s has reached any node for %s, not even the nodes' own "
			"probes: %s",
			names, since,
			vip->is_by_arp
				? "the router ignores gratuitous ARP and has a former MAC address, "
				  "reaches a node that this one does not, or drops these packets"
				: "the routers have no route from the nodes, or drop these "
				  "packets");
	else
		problem = hf_problem_add(
			problems, HOLDFAST__PROBLEM__VIP_WITHOUT_PACKETS, HF_OUTAGE, NULL, command,
			"the routers drop %s port %s of %s: neither packets nor probes for it have "
			"reached any node for %s, but those for other ports do",
			s->protocol, HF_PORTS(s), names, since);
	problem->lasted_ms = s->lost_ms;
	hf_problem_add_service(problem, s);
}

static void report_closed_port(struct hf_problems *problems, const struct silent_vip *vip,
			       const char *names)
{
	const Holdfast__ServiceState *s = vip->never_arrived;
	struct hf_problem *problem =
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_UNUSED, HF_DOUBT, NULL,
			       PROBE_COMMAND(vip->address, s),
			       "no probe for %s port %s of %s has ever arrived: the routers drop "
			       "it, or let only some sources pass",
			       s->protocol, HF_PORTS(s), names);

	hf_problem_add_service(problem, s);
}

static void report_quiet(struct hf_problems *problems, const struct silent_vip *vip,
			 const char *names)
{
	const char *reason = vip->unknown && vip->unknown->why_unknown[0]
				     ? vip->unknown->why_unknown
				     : "a node is too old for probes";
	const char *probes =
		vip->arriving
			? "the routers deliver probes, so it has no clients, or their packets "
			  "are lost before these routers"
			: HF_FORMAT("it is unknown whether the routers deliver any: %s", reason);
	const char *command = PROBE_COMMAND(vip->address, NULL);

	if (vip->packets_before)
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_WITHOUT_PACKETS, HF_DOUBT, NULL,
			       command,
			       "no packet for %s has reached any node for %s, after %lu in the 10 "
			       "s before; %s",
			       names, HF_DURATION_STR(vip->quiet_ms / 1000),
			       (unsigned long)vip->packets_before, probes);
	else
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_UNUSED, HF_DOUBT, NULL, command,
			       "no packet for %s has ever arrived; %s", names, probes);
}

/* Reports `count` VIPs with the same problem, by the first of them. */
static void report_silence(struct hf_problems *problems, enum silence silence,
			   const struct silent_vip *first, uint32_t count)
{
	const char *names = HF_VIP_NAMES(first->address, count);

	if (silence == VIP_LOST || silence == PORT_LOST)
		report_lost(problems, silence, first, names);
	else if (silence == PORT_CLOSED)
		report_closed_port(problems, first, names);
	else
		report_quiet(problems, first, names);
}

/* Returns the node's state of the same service, if the service's probes reach that node and it
 * names the router that loses most of them. Otherwise returns NULL. */
static const Holdfast__ServiceState *find_router_report(const struct hf_node *n,
							const Holdfast__ServiceState *service)
{
	HF_EACH (s, n->services, services)
		if (is_same_port(s, service) && strcmp(s->address, service->address) == 0)
			return s->worst_router[0] && s->passed_over < MIN_MISSED_ROUNDS &&
					       strcmp(s->probes, "arrive") == 0
				       ? s
				       : NULL;
	return NULL;
}

/* Whether one router drops the service: all nodes that get its probes keep missing those sent
 * through a router. If only some nodes miss them, that router may just send the packets to the
 * others. */
static bool is_dropped_by_router(const struct hf_cluster *c, const Holdfast__ServiceState *service)
{
	uint32_t reporters = 0, min_missed = UINT32_MAX;

	for (uint32_t i = 0; i < c->count && min_missed >= MIN_MISSED_ROUNDS; i++) {
		const Holdfast__ServiceState *s = find_router_report(&c->nodes[i], service);

		reporters += s != NULL;
		if (s && s->router_missed < min_missed)
			min_missed = s->router_missed;
	}
	return reporters && min_missed >= MIN_MISSED_ROUNDS + EXTRA_MISSED_ROUNDS / reporters;
}

/* Reports the first service that one of several routers drops. */
static void find_dropping_router(struct hf_problems *problems, const struct hf_cluster *c)
{
	struct hf_problem *problem;

	HF_EACH_NODE (n, c)
		HF_EACH (s, n->services, services) {
			if (s->router_missed < MIN_MISSED_ROUNDS ||
			    s->passed_over >= MIN_MISSED_ROUNDS || !is_dropped_by_router(c, s))
				continue;
			problem = hf_problem_add(
				problems, HOLDFAST__PROBLEM__ROUTER_DROPS_SERVICE, HF_FAULT, NULL,
				PROBE_COMMAND(s->address, s),
				"router %s of %s drops %s port %s of %s, so clients that come "
				"through it fail: probes arrive only through other routers",
				s->worst_router, n->name, s->protocol, HF_PORTS(s), s->address);
			hf_problem_add_service(problem, s);
			return;
		}
}

/* A problem about lost probes names one service. Adds all other services with the same kind of
 * silence to it. */
static void add_lost_services(struct hf_problem *problem, enum silence silence, void **tree,
			      const struct hf_node *n)
{
	const Holdfast__ServiceState *named = problem->services[0];

	HF_EACH (s, n->services, services) {
		struct silent_vip **vip =
			tfind(&(struct silent_vip){ .address = s->address }, tree, hf_compare_keys);

		if (!vip || (*vip)->silence != silence ||
		    (is_same_port(s, named) && strcmp(s->address, named->address) == 0))
			continue;
		if (silence == VIP_LOST || strcmp(s->probes, "lost") == 0)
			hf_problem_add_service(problem, s);
	}
}

void hf_find_silent_vips(struct hf_problems *problems, const struct hf_cluster *c)
{
	const bool is_complete = hf_cluster_all_answered(c, HF_PART_SERVICES) && !c->only_node[0];
	const struct silent_vip *first[SILENCE_COUNT] = { NULL };
	uint32_t counts[SILENCE_COUNT] = { 0 };
	HF_SCOPED struct silent_vip *vips = NULL;
	size_t capacity = 1, count = 0;
	void *tree = NULL;

	HF_EACH_NODE (n, c)
		capacity += n->services ? n->services->n_services : 0;
	vips = hf_allocate(capacity, sizeof(*vips));
	HF_EACH_NODE (n, c)
		add_node_state(&tree, vips, &count, n);
	HF_EACH_IN (vip, vips, count) {
		vip->silence = classify_silence(vip, is_complete);
		if (!counts[vip->silence]++)
			first[vip->silence] = vip;
	}
	for (enum silence silence = VIP_LOST; silence < SILENCE_COUNT; silence++) {
		if (!first[silence])
			continue;
		report_silence(problems, silence, first[silence], counts[silence]);
		if (silence == VIP_LOST || silence == PORT_LOST)
			add_lost_services(&problems->list[problems->count - 1], silence, &tree,
					  hf_cluster_first_with(c, HF_PART_SERVICES));
	}
	tdestroy(tree, hf_free_nothing);
	if (is_complete)
		find_dropping_router(problems, c);
}
