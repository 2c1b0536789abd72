// SPDX-License-Identifier: BSD-2-Clause
/* Problems of a node, as reported by its daemons. */
#include <stdio.h>
#include <string.h>

#include "lbctl/client/drain_state.h"
#include "lbctl/problems/find.h"
#include "lbctl/client/rates.h"
#include "lib/base/format.h"
#include "lib/system/groups.h"
#include "lib/base/text.h"
#include "lib/version.h"

#define FULL_PERCENT	80 /* the flow table is reported as full above this usage */
#define DROPPED_PERCENT 1  /* drops are reported from this share of a node's packets */
#define MIN_DROPS_PER_S 10
/* Packets lost to full NIC queues in 10 s, from which the loss is reported. */
#define MIN_MISSED_PACKETS 10
#define TUNNEL_OVERHEAD	   60 /* bytes, enough for any outer header */

/* Shell command that changes xdp_mode from `mode` to tc. It is a printf format that takes the
 * configuration's path. */
#define USE_TC_FOR(mode) \
	"sed -i 's/xdp_mode: *" mode "/xdp_mode: tc/' %s && systemctl restart lbnode"

static void add_veth_that_drops(struct hf_problems *problems, const struct hf_node *n,
				const char *interface)
{
	hf_problem_add(problems, HOLDFAST__PROBLEM__INTERFACE_SEND_ERRORS, HF_FAULT, n,
		       HF_ON_NODE(n, USE_TC_FOR("native"), n->lbnode->config_path),
		       "%s is a veth whose other end takes no packets from native XDP, so answers "
		       "to pings and ICMP errors are lost",
		       interface);
}

/* Reports packets that are lost before or after the XDP program, so that it can't count them. */
static void find_losses(struct hf_problems *problems, const struct hf_node *n,
			const Holdfast__InterfaceState *interface)
{
	if (interface->cannot_send)
		add_veth_that_drops(problems, n, interface->name);
	else if (interface->send_errors)
		hf_problem_add(problems, HOLDFAST__PROBLEM__INTERFACE_SEND_ERRORS, HF_FAULT, n,
			       HF_ON_NODE(n, "ethtool -S %s | grep xdp", interface->name),
			       "the driver of %s could not send %u packets within 10 s: does it "
			       "have a queue for each processor or, if it is a veth, an XDP "
			       "program at its other end?",
			       interface->name, interface->send_errors);
	if (interface->drops_joined)
		hf_problem_add(problems, HOLDFAST__PROBLEM__INTERFACE_DROPS_JOINED, HF_DOUBT, n,
			       HF_ON_NODE(n, USE_TC_FOR("generic"), n->lbnode->config_path),
			       "uploads are slow, because generic XDP on %s drops segments that "
			       "the kernel has joined",
			       interface->name);
	if (interface->missed >= MIN_MISSED_PACKETS)
		hf_problem_add(problems, HOLDFAST__PROBLEM__INTERFACE_OVERRUN, HF_FAULT, n,
			       HF_ON_NODE(n, "ethtool -S %s", interface->name),
			       "%s lost %u packets within 10 s because its queues were full: are "
			       "its processors busy, its queues too few, or its rings small?",
			       interface->name, interface->missed);
}

static void find_interface_problems(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (interface, n->lbnode, interfaces) {
		find_losses(problems, n, interface);
		if (interface->mode[0])
			continue;
		hf_problem_add(problems, HOLDFAST__PROBLEM__INTERFACE_WITHOUT_PROGRAM, HF_FAULT, n,
			       HF_ON_NODE(n, "ip link show %s", interface->name),
			       "interface %s does not exist, or has no XDP program",
			       interface->name);
	}
}

static void add_drained_node(struct hf_problems *problems, const struct hf_node *n)
{
	const char *hold = n->lbnode->drain ? n->lbnode->drain->hold : "";

	hf_problem_add(
		problems, HOLDFAST__PROBLEM__NODE_DRAINED, HF_MAINTENANCE, n,
		HF_FORMAT("lbctl undrain node %s%s%s", n->name, hold[0] ? " --hold " : "", hold),
		"the node is %s", HF_DRAINED_BY(n->lbnode));
}

/* Reports problems that lbnode describes itself, with a command that shows more. */
static void find_reported_problems(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	if (!f->ready)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_NOT_READY, HF_FAULT, n,
			       HF_ON_NODE(n, "journalctl -u lbnode"),
			       "the node is not ready to serve: %s", f->why_not);
	if (f->draining)
		add_drained_node(problems, n);
	if (f->reload_error[0])
		hf_problem_add(problems, HOLDFAST__PROBLEM__RELOAD_REFUSED, HF_FAULT, n,
			       HF_ON_NODE(n, "lbctl check"), "the last reload was refused: %s",
			       f->reload_error);
	else if (f->changes && f->changes->file_differs[0])
		hf_problem_add(problems, HOLDFAST__PROBLEM__FILE_DIFFERS, HF_DOUBT, n,
			       HF_ON_NODE(n, "lbctl diff %s", f->config_path), "%s %s",
			       f->config_path, f->changes->file_differs);
	if (f->service_faults)
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__SERVICES_LEFT_OUT, HF_DOUBT, n,
			HF_ON_NODE(n, "lbctl check"),
			"service files or lists of clients have errors (%u); not in force: %s",
			f->service_faults, f->service_fault);
	if (f->confirm_ms && f->changes && f->changes->is_canary)
		hf_problem_add(problems, HOLDFAST__PROBLEM__CONFIG_ON_TRIAL, HF_MAINTENANCE, n,
			       "lbctl history",
			       "the configuration is not confirmed: the node is a canary, and is "
			       "rolled back in %s unless it passes",
			       HF_DURATION_STR(f->confirm_ms / 1000));
	else if (f->confirm_ms)
		hf_problem_add(problems, HOLDFAST__PROBLEM__CONFIG_ON_TRIAL, HF_MAINTENANCE, n,
			       "lbctl confirm",
			       "the configuration is not confirmed: it is rolled back in %s, or at "
			       "once by `lbctl rollback`",
			       HF_DURATION_STR(f->confirm_ms / 1000));
	if (f->changes && f->changes->lost[0])
		hf_problem_add(problems, HOLDFAST__PROBLEM__DECISION_LOST, HF_DOUBT, n,
			       HF_ON_NODE(n, "%s", f->changes->lost_remedy), "%s",
			       f->changes->lost);
	if (f->unwatched)
		hf_problem_add(problems, HOLDFAST__PROBLEM__METRICS_NOT_SERVED, HF_FAULT, n,
			       HF_ON_NODE(n, "ss -ltnp"),
			       "lbnode serves no metrics: another program has its metrics.port");
	if (f->keep_error[0])
		hf_problem_add(problems, HOLDFAST__PROBLEM__STATE_NOT_KEPT, HF_FAULT, n,
			       "Free some space in /var/lib/holdfast, or make it writable.",
			       "lbnode can't keep its state on disk: %s", f->keep_error);
}

/* Reports a flood that fills the flow table. The remedy is not a larger table, since a flood fills
 * any. */
static void find_flood(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__Flood *flood = n->lbnode->flood;
	char from[160] = "";
	size_t used = 0;

	for (size_t i = 0; i < flood->n_sources && used < sizeof(from); i++)
		used += snprintf(from + used, sizeof(from) - used, "%s%s",
				 i ? ", " : "; nearly all come from ", flood->sources[i]);
	hf_problem_add(
		problems, HOLDFAST__PROBLEM__FLOW_TABLE_FLOODED, HF_FAULT, n,
		"Have your routers limit it.",
		"a flood fills the flow table: %lu connections have opened and sent nothing more%s",
		(unsigned long)flood->connections, from);
}

static void find_full_table(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	if (f->flood)
		find_flood(problems, n);
	else if (f->pins_room && (double)f->pins / (double)f->pins_room > FULL_PERCENT / 100.0)
		hf_problem_add(problems, HOLDFAST__PROBLEM__FLOW_TABLE_FULL, HF_FAULT, n,
			       "Raise tables.flows in its configuration, then restart its lbnode.",
			       "%.0f %% of the flow table is in use",
			       100.0 * (double)f->pins / (double)f->pins_room);
	else if (f->forgets_clients)
		hf_problem_add(problems, HOLDFAST__PROBLEM__FLOW_TABLE_FULL, HF_FAULT, n,
			       "Unless `lbctl clients` shows a flood, raise tables.flows in its "
			       "configuration, then restart its lbnode.",
			       "the flow table has no room for more sticky clients, so new ones "
			       "may move when their pool changes");
}

/* Returns the severity of a setup problem that lbnode reports. Some are only doubts, because they
 * harm no running service: for example a Kubernetes tenant's mistake, or an unreachable API
 * server. */
static enum hf_severity setup_problem_severity(Holdfast__Problem code)
{
	return code == HOLDFAST__PROBLEM__SETUP_MISSING ||
			       code == HOLDFAST__PROBLEM__SERVICES_LEFT_OUT ||
			       code == HOLDFAST__PROBLEM__FEED_STUCK ||
			       code == HOLDFAST__PROBLEM__DISCOVERY_FAILS
		       ? HF_DOUBT
		       : HF_FAULT;
}

/* Passes on the problems that lbnode has found in its environment, such as kernel settings that
 * other programs have changed. */
static void find_setup_problems(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (setup, n->lbnode, setup_problems)
		hf_problem_add(problems, setup->code, setup_problem_severity(setup->code), n,
			       hf_text_is_sentence(setup->remedy)
				       ? setup->remedy
				       : HF_ON_NODE(n, "%s", setup->remedy),
			       "%s", setup->text);
}

static void find_lbnode_problems(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	find_reported_problems(problems, n);
	if (!f->sharing && n->syncd)
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__LBNODE_NOT_CONNECTED, HF_FAULT, n,
			HF_ON_NODE(n, "journalctl -u lbnode"),
			"lbnode is not connected to syncd: its flows are known to no other node");
	if (f->unresolved)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NEIGHBOURS_UNRESOLVED, HF_FAULT, n,
			       HF_ON_NODE(n, "ip neighbour"),
			       "%u next hops to backends do not answer%s%s", f->unresolved,
			       f->unresolved_backend[0] ? "; it can't reach " : "",
			       f->unresolved_backend);
	find_full_table(problems, n);
	find_interface_problems(problems, n);
	find_setup_problems(problems, n);
}

/* Reports node names that are used twice. */
static void find_conflicts(struct hf_problems *problems, const Holdfast__Status *s)
{
	HF_EACH (m, s, members)
		if (m->conflict[0])
			hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_NAME_SHARED, HF_FAULT,
				       NULL, "Give one of the two another node.name.",
				       "the name %s is also claimed from %s", m->name, m->conflict);
}

/* Reports a cluster key file that the group of lbctl's readers can read. This is a doubt and not a
 * fault, because the group may have no members. */
static void find_readable_key(struct hf_problems *problems, const struct hf_node *n)
{
	if (!n->syncd->shared_key[0])
		return;
	hf_problem_add(problems, HOLDFAST__PROBLEM__KEY_READABLE, HF_DOUBT, n,
		       HF_ON_NODE(n, "chown root:" HF_GROUP_KEY " %s", n->syncd->shared_key),
		       "members of the group " HF_GROUP_READERS " can read the cluster key, and so "
		       "join the cluster as a node");
}

const char *hf_remedy_for_unknown_key(const Holdfast__Status *s)
{
	if (s->is_stranger)
		return "It is neither a member nor a seed of this node, so it may belong to "
		       "another cluster. If so, leave the keys alone, and have it forget this "
		       "address: by `lbctl forget node`, or in its cluster.seeds. Only nodes of "
		       "one cluster share a key file.";
	HF_EACH (m, s, members)
		if (m->id != s->self && strcmp(m->state, "alive") == 0)
			return "Copy this node's key file there, and restart syncd there.";
	return "This node knows no other one, so its key may be the wrong one: copy the others' "
	       "key file to this node, and restart syncd here.";
}

static void find_syncd_problems(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__Status *s = n->syncd;

	find_conflicts(problems, s);
	find_readable_key(problems, n);
	for (size_t i = 0; i < s->n_problems && i < s->own_problems; i++) {
		const Holdfast__Problem code = hf_problem_of_syncd(s, i);

		/* find_lbnode_problems() already reports this. */
		if (code != HOLDFAST__PROBLEM__LBNODE_NOT_CONNECTED)
			hf_problem_add(problems, code, HF_FAULT, n,
				       code == HOLDFAST__PROBLEM__KEY_UNKNOWN
					       ? hf_remedy_for_unknown_key(s)
					       : "lbctl sync",
				       "%s", s->problems[i]);
	}
}

/* Returns the remedy for a backend that this node finds down. If the backend answers pings, the
 * network path works, so the remedy is about the backend's tunnel. Otherwise it is to check the
 * route. */
static const char *choose_remedy(const Holdfast__BackendState *b,
				 char remedy[HF_BACKEND_REMEDY_SIZE])
{
	if (b->remedy[0] || b->answers_pings)
		return hf_backend_remedy_text(b, remedy);
	snprintf(remedy, HF_BACKEND_REMEDY_SIZE,
		 "Check the route to %.45s, and the firewall of %.60s: `lbhost --doctor` there.",
		 b->address, b->name);
	return remedy;
}

static void find_disputed_backends(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__BackendState *last = NULL;
	struct hf_problem *problem;
	char remedy[HF_BACKEND_REMEDY_SIZE];
	uint32_t count = 0;
	bool is_up;

	HF_EACH (b, n->backends, backends) {
		/* Count the backends on whose health this node disagrees with the cluster, except
		 * those that don't answer clients or have no route, which are reported
		 * separately. */
		if (!b->dissents || b->mute || b->unreached)
			continue;
		last = b;
		count++;
	}
	if (!count)
		return;
	/* This node's view is the opposite of the cluster's verdict. Its check can't tell, since it
	 * may pass while the backend fails its clients. */
	is_up = !last->verdict_up;
	problem = hf_problem_add(
		problems, HOLDFAST__PROBLEM__BACKEND_DISPUTED, HF_FAULT, n,
		is_up ? "lbctl backends" : choose_remedy(last, remedy),
		"this node finds backend %s/%s %s, but other nodes find it %s%s%s%s", last->pool,
		last->name, is_up ? "up" : "down", is_up ? "down" : "up",
		count > 1 ? HF_FORMAT(" (and so for %u more)", count - 1) : "",
		is_up || !last->check_cause[0] ? "" : ": ", is_up ? "" : last->check_cause);
	hf_problem_set_backend(problem, last);
}

/* Whether the node's own link loses large packets, which limits all of its paths. */
static bool has_low_link_mtu(const struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH_IN (p, problems->list, problems->count)
		if (p->code == HOLDFAST__PROBLEM__NODE_PATH_MTU && p->nodes[0] == n)
			return true;
	return false;
}

/* Reports the backend with the lowest path MTU that the node has learnt. This is a fault although
 * clients get ICMP errors, because some ignore those, and lose their large packets. */
static void find_low_path_mtu(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__BackendState *narrowest = NULL;

	HF_EACH (b, n->backends, backends)
		if (b->learnt_mtu && (!narrowest || b->learnt_mtu < narrowest->learnt_mtu))
			narrowest = b;
	if (!narrowest || has_low_link_mtu(problems, n))
		return;
	hf_problem_add(problems, HOLDFAST__PROBLEM__BACKEND_PATH_MTU, HF_FAULT, n,
		       HF_FORMAT("If `ping %s` loses nothing, raise the path's MTU; or, on %s, add "
				 "`--mtu %u` to /etc/default/lbhost and restart lbhost.",
				 narrowest->address, narrowest->name, narrowest->learnt_mtu),
		       "large pings get lost: either the path to %s/%s carries packets of %u bytes "
		       "at most, tunnels' headers included, or it has heavy packet loss",
		       narrowest->pool, narrowest->name, narrowest->learnt_mtu);
}

static void find_big_packets(struct hf_problems *problems, const struct hf_node *n)
{
	const uint32_t longest = n->lbnode->longest_too_big;

	if (!longest)
		return;
	hf_problem_add(
		problems, HOLDFAST__PROBLEM__PACKETS_TOO_BIG, HF_DOUBT, n,
		HF_FORMAT("Raise the MTU between nodes and backends to %u, or make the clients "
			  "send smaller packets.",
			  longest + TUNNEL_OVERHEAD),
		"packets of up to %u bytes keep being too big for the tunnel: they are fragmented "
		"at a limited rate, or dropped if they are IPv6 or have \"don't fragment\"",
		longest);
}

/* Reports backends to which the node has no route. Their connections through this node hang,
 * because it keeps announcing the VIP while it reaches enough other backends. */
static void find_unreached(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (b, n->backends, backends) {
		struct hf_problem *problem;

		/* Skip backends that are reachable or down, and those that get no packets anyway:
		 * they have no weight, flows or connections, as after a drain. */
		if (!b->unreached || !(b->weight || b->pins || b->connections) ||
		    hf_backend_is(b, HF_USABLE_DOWN))
			continue;
		problem = hf_problem_add(
			problems, HOLDFAST__PROBLEM__BACKEND_NO_ROUTE, HF_FAULT, n,
			HF_ON_NODE(n, "ip route get %s", b->address),
			"no route to backend %s: its connections through this node hang", b->name);
		hf_problem_set_backend(problem, b);
		hf_problem_add_pool(problem, b->pool);
	}
}

/* Counters that never grow on a healthy node. The other drop counters are not listed, because
 * clients and unknown senders can make them grow. */
static const char *const fault_counters[] = { "drop_no_backend", "drop_no_nexthop",
					      "drop_redirect",	 "drop_too_big",
					      "drop_internal",	 "drop_envelope_tag",
					      "flows_unpinned" };

/* Whether the counter grows because of an unknown key or a missing route, which is already
 * reported. */
static bool is_explained(const struct hf_node *n, const char *counter)
{
	if (n->syncd && n->syncd->other_key[0] && strcmp(counter, "drop_envelope_tag") == 0)
		return true;
	HF_EACH (b, n->backends, backends)
		if (b->unreached)
			return strcmp(counter, "drop_no_nexthop") == 0;
	return false;
}

static void find_drops(struct hf_problems *problems, const struct hf_node *n)
{
	struct hf_node_rates rates;

	if (!hf_node_compute_rates(n, &rates))
		return;
	for (size_t i = 0; i < sizeof(fault_counters) / sizeof(fault_counters[0]); i++)
		if (hf_counter_rate(n, fault_counters[i]) >= 1 &&
		    !is_explained(n, fault_counters[i]))
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__FAULT_COUNTED, HF_FAULT, n,
				"lbctl counters", "the counter %s grows: %s", fault_counters[i],
				hf_counter_find(n->second_sample->lbnode, fault_counters[i])->text);
	if (!rates.top_loss_counter || rates.lost < MIN_DROPS_PER_S ||
	    rates.lost * 100 < (rates.lost + rates.forwarded) * DROPPED_PERCENT)
		return;
	hf_problem_add(problems, HOLDFAST__PROBLEM__PACKETS_DROPPED, HF_FAULT, n, "lbctl counters",
		       "%.0f packets a second are dropped, most of them as %s: %s", rates.lost,
		       rates.top_loss_counter->name, rates.top_loss_counter->text);
}

static void find_unsupported_release(struct hf_problems *problems, const struct hf_node *n)
{
	if (hf_node_is_older_than(n, HF_PREVIOUS_RELEASE))
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_TOO_OLD, HF_FAULT, n,
			       "Upgrade it to " HF_PREVIOUS_RELEASE " or later.",
			       "the node runs %.60s, which is too old to work beside " HF_VERSION,
			       hf_node_version(n));
}

void hf_find_node_problems(struct hf_problems *problems, const struct hf_node *n)
{
	find_unsupported_release(problems, n);
	if (n->lbnode) {
		find_lbnode_problems(problems, n);
		find_big_packets(problems, n);
	}
	if (n->lbbgp)
		hf_find_bgp_problems(problems, n);
	if (n->syncd)
		find_syncd_problems(problems, n);
	if (n->backends) {
		find_disputed_backends(problems, n);
		find_low_path_mtu(problems, n);
		if (n->lbnode && !n->lbnode->unresolved)
			find_unreached(problems, n);
	}
	find_drops(problems, n);
}
