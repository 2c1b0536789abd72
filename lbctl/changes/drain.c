// SPDX-License-Identifier: BSD-2-Clause
/* Takes nodes, backends and services out of service, and puts them back. */
#include <stdio.h>
#include <string.h>

#include "lbctl/changes/change.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/client/vip_nodes.h"
#include "lbctl/client/vip_services.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/net/address.h"
#include "lib/base/log.h"
#include "proto/hold.h"

/* Makes the node's lbbgp drain or undrain the VIPs. `vips` of family 0 means all VIPs of the node.
 * `decision` is the version of the cluster-wide record of this drain, or 0 if there is none. */
static bool drain_vip_on_node(const struct hf_context *c, const struct hf_node *node,
			      const struct hf_prefix *vips, bool drain, uint64_t decision)
{
	Holdfast__DrainVip body = HOLDFAST__DRAIN_VIP__INIT;

	if (node->lbnode && !node->lbnode->bgp) {
		hf_change_report(c, false, node->name,
				 "single VIPs can be drained only with BGP; `lbctl drain node %s` "
				 "moves all of them",
				 node->name);
		return false;
	}
	body.address = hf_bytes_of_address(&vips->address);
	body.length = vips->length;
	body.drained = drain;
	body.decision = decision;
	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	return hf_change_on_node(
		c, node, HOLDFAST__PROGRAM__PROGRAM_LBBGP, "drain", &body.base,
		drain ? "drained: routers move to other paths, and then it is withdrawn (lbctl bgp)"
		      : "not drained any more (lbctl bgp)");
}

/* Returns a VIP that clients would lose by this drain, or NULL. `vip` is NULL for all VIPs. */
static const Holdfast__VipState *find_lost_vip(const struct hf_context *c,
					       const struct hf_cluster *all, const char *vip)
{
	const struct hf_node *node = c->node ? hf_cluster_node(all, c->node) : NULL;

	if (c->node)
		return node && !all->members_error[0]
			       ? hf_find_vip_without_backup(all, node, vip, NULL)
			       : NULL;
	HF_EACH_NODE (n, all)
		HF_EACH (v, n->lbbgp, vips)
			if (strcmp(v->address, vip) == 0 && !v->drained)
				return v;
	return NULL;
}

/* Routes are for addresses, so the drain of one port withdraws all services of its VIP. Returns
 * false, and prints an error, if clients would lose one that the command does not name. */
static bool may_withdraw(const struct hf_context *c, const struct hf_service_name *name)
{
	const struct hf_prefix *vips = &name->vips;
	HF_SCOPED_CLUSTER *all = hf_gather(c->instance, HF_PART_BGP | HF_PART_SERVICES, NULL);
	char text[HF_ADDRESS_TEXT];
	const Holdfast__VipState *lost =
		find_lost_vip(c, all, vips->address.family ? hf_vips_format(vips, text) : NULL);
	HF_SCOPED char *others =
		lost && (name->has_ports || name->has_protocol) && !c->allows_outage
			? hf_name_other_services(all, lost->address, name)
			: NULL;

	if (others)
		hf_change_report(
			c, false, c->args[1],
			"nothing was changed, because this withdraws the whole VIP, and clients "
			"would also lose %.300s; `lbctl drain service %s` stops all its services",
			others, lost->address);
	else if (lost && c->node)
		hf_warning("no other node announces %s to a router, so its clients lose it; `lbctl "
			   "bgp` says why",
			   lost->address);
	return !others;
}

/* Returns a node whose lbnode can record a VIP's drain for the whole cluster, preferably the local
 * node. Returns NULL if none answers. */
static const struct hf_node *find_recorder(const struct hf_cluster *cluster)
{
	const struct hf_node *found = NULL;

	HF_EACH_NODE (n, cluster)
		if (n->lbnode && (!found || n->local))
			found = n;
	return found;
}

/* Records the drain as a cluster-wide decision, so that absent nodes apply it later. Returns its
 * version, or 0 if it was not recorded: the VIP is unknown, or no node can record it. */
static uint64_t record_cluster_decision(const struct hf_context *c,
					const struct hf_cluster *cluster,
					const struct hf_prefix *vips, bool drain)
{
	static struct hf_daemon_query q;
	const struct hf_node *recorder = find_recorder(cluster);
	Holdfast__DecideVip body = HOLDFAST__DECIDE_VIP__INIT;
	const Holdfast__Result *result;
	uint64_t version = 0;

	if (!recorder)
		return 0;
	body.address = hf_bytes_of_address(&vips->address);
	body.length = vips->length;
	body.drained = drain;
	hf_query_set_node(recorder, &q);
	hf_query_set_lbnode_request(&q, "decide_vip", &body.base);
	result = hf_change_request(c, &q) ? NULL : hf_answer_body(&q, "result");
	if (result && result->n_decided) {
		struct hf_propagation reach = hf_propagate_decision(c, cluster, result);

		version = result->decided[0]->version;
		if (reach.missed)
			hf_warning("not reached: %s; they %s %s when they return", reach.missed,
				   drain ? "withdraw" : "announce", c->args[1]);
		hf_propagation_free(&reach);
	} else if (!result) {
		hf_warning("%s can't record it, so nodes that are away will not follow: %s",
			   recorder->name, hf_change_error(&q) ?: "unexpected answer");
	}
	hf_query_free_answers(&q, 1);
	return version;
}

static int drain_vip(const struct hf_context *c, const char *text, bool drain)
{
	HF_SCOPED_CLUSTER *cluster = NULL;
	int status = HF_EXIT_OK;
	uint64_t decision = 0;
	struct hf_service_name name = { .has_ports = false };
	const struct hf_prefix *vips = &name.vips;

	if (strcmp(text, "all") != 0 && !hf_service_name_parse(text, &name)) {
		hf_error("\"%s\" is not the address of a service; `lbctl services` lists them",
			 text);
		return HF_EXIT_USAGE;
	}
	if (drain && !vips->address.family && !c->node) {
		hf_error("refused to drain all services on all nodes, because clients could not "
			 "reach them; add --node or --here");
		return HF_EXIT_USAGE;
	}
	cluster = hf_gather(c->instance, HF_PART_FACTS | HF_PART_BGP, c->node);
	if (!hf_change_require_members(c, cluster) || (drain && !may_withdraw(c, &name)))
		return HF_EXIT_FAILED;
	if (!c->node && vips->address.family)
		decision = record_cluster_decision(c, cluster, vips, drain);
	/* Absent nodes follow a recorded decision when they return. */
	HF_EACH_NODE (n, cluster)
		if (!(decision && !n->lbbgp && hf_change_skip_absent(c, cluster, n)) &&
		    !drain_vip_on_node(c, n, vips, drain, decision))
			status = HF_EXIT_FAILED;
	if (!cluster->count) {
		hf_change_report(c, false, c->node, HF_NO_SUCH_NODE);
		status = HF_EXIT_FAILED;
	}
	return status;
}

static int set_drained(const struct hf_context *c, bool drain)
{
	const char *kind = c->args[0], *name = c->args[1];

	if (c->node && strcmp(kind, "service") != 0) {
		hf_error("--node and --here are for services; backends are always drained on all "
			 "nodes");
		return HF_EXIT_USAGE;
	}
	if (c->for_s && strcmp(kind, "backend") != 0) {
		hf_error("--for is for backends; nodes and services stay drained until `lbctl "
			 "undrain`");
		return HF_EXIT_USAGE;
	}
	if (c->hold && (strcmp(kind, "service") == 0 || !hf_hold_name_is_valid(c->hold))) {
		hf_error("--hold is for backends and nodes, and takes a name of up to %d letters, "
			 "digits and \"._-\", as in `--hold deploy`",
			 HF_HOLD_NAME_MAX);
		return HF_EXIT_USAGE;
	}
	if (strcmp(kind, "node") == 0)
		return hf_drain_node(c, hf_hold_node_of(name) ?: name, drain);
	if (strcmp(kind, "backend") == 0)
		return hf_drain_backend(c, name, drain);
	if (strcmp(kind, "service") == 0)
		return drain_vip(c, name, drain);
	hf_error("can't drain a \"%s\"; use node, backend or service", kind);
	return HF_EXIT_USAGE;
}

int hf_command_drain(const struct hf_context *c)
{
	return set_drained(c, true);
}

int hf_command_undrain(const struct hf_context *c)
{
	return set_drained(c, false);
}
