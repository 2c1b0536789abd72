// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/progress.h"

#include <errno.h>
#include <string.h>

#include "lbctl/memory.h"

bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip)
{
	HF_EACH_NODE (n, cluster) {
		const Holdfast__NextHop *hop = hf_hop_at(n, vip);

		if (hop && hop->held)
			return true;
	}
	return false;
}

static const Holdfast__NextHop *find_unheld(const struct hf_cluster *cluster,
					    const Holdfast__NodeFacts *here)
{
	HF_EACH (vip, here, arp_vips)
		if (!hf_vip_is_held(cluster, vip->address))
			return vip;
	return NULL;
}

static bool is_living_node(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	const struct hf_node *n = hf_cluster_node_at(cluster, b->address);

	return n && hf_node_can_ask(n);
}

static bool is_meant_to_serve(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	return is_living_node(cluster, b) && !hf_backend_is(b, HF_USABLE_DRAINED) &&
	       !hf_backend_is(b, HF_USABLE_DISABLED);
}

/* Any other failure shows that the check has reached the host. firewalld rejects by ICMP. */
static bool is_unreached(const Holdfast__BackendState *b)
{
	return b->failed_checks && b->tunnelled &&
	       (strstr(b->check_cause, "no answer") == b->check_cause ||
		strstr(b->check_cause, strerror(EHOSTUNREACH)));
}

static char *find_unreached(const struct hf_cluster *cluster)
{
	char *text = NULL;

	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (!text && is_meant_to_serve(cluster, b) && is_unreached(b))
				hf_append_text(&text,
					       "the checks of %s do not reach backend %s/%s: %s",
					       n->name, b->pool, b->name, b->check_cause);
	return text;
}

char *hf_progress_find_obstacle(const struct hf_cluster *cluster, bool *is_blocked)
{
	const struct hf_node *here = hf_cluster_local(cluster);
	const Holdfast__NodeFacts *facts = here ? here->lbnode : NULL;
	const Holdfast__NextHop *vip = find_unheld(cluster, facts);
	char *text = NULL;

	if (!facts)
		hf_append_text(&text, "lbnode does not answer");
	else if (!here->syncd)
		hf_append_text(&text, "syncd does not answer");
	else if (vip && vip->rival[0])
		hf_append_text(&text,
			       "the host with MAC address %s has the VIP %s; take it off that host",
			       vip->rival, vip->address);
	else if (vip)
		hf_append_text(&text, "no node holds the VIP %s", vip->address);
	*is_blocked = !text;
	return text ?: find_unreached(cluster);
}

static bool has_verdict(const Holdfast__BackendState *b)
{
	if (!b->lists)
		return false;
	return !b->check[0] ||
	       (b->failed_checks ? !b->verdict_up : b->check_passed && b->verdict_up);
}

bool hf_progress_has_verdicts(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (is_meant_to_serve(cluster, b) && !has_verdict(b))
				return false;
	return true;
}

bool hf_progress_concerns_nodes(const struct hf_cluster *cluster, const struct hf_problem *p)
{
	const struct hf_node *here = hf_cluster_local(cluster);

	if (p->severity > HF_FAULT || p->code == HOLDFAST__PROBLEM__NODE_DEAD ||
	    p->code == HOLDFAST__PROBLEM__NEIGHBOURS_UNRESOLVED)
		return false;
	if (!here || !p->pool)
		return true;
	HF_EACH (b, here->backends, backends)
		if (strcmp(b->pool, p->pool) == 0 && is_living_node(cluster, b) &&
		    (p->backend ? strcmp(b->name, p->backend) == 0
				: hf_backend_is(b, HF_USABLE_DOWN)))
			return true;
	return false;
}
