// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/progress.h"

#include <errno.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lib/backend/connection_list.h"

bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip)
{
	HF_EACH_NODE (n, cluster) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, vip);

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
	const struct hf_node *n = hf_cluster_node_by_address(cluster, b->address);

	return n && hf_node_can_query(n);
}

static bool should_serve(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	return is_living_node(cluster, b) && !hf_backend_is(b, HF_USABLE_DRAINED) &&
	       !hf_backend_is(b, HF_USABLE_DISABLED);
}

/* Whether the backend's health checks fail as they would behind a firewall: by a timeout or an ICMP
 * rejection. Any other failure shows that they reach the service's port. */
static bool is_check_blocked(const Holdfast__BackendState *b)
{
	return b->failed_checks && b->tunnelled &&
	       (strstr(b->check_cause, "no answer") == b->check_cause ||
		strstr(b->check_cause, strerror(EHOSTUNREACH)) ||
		strstr(b->check_cause, "its firewall rejects"));
}

/* Whether the backend's pool has a TCP service. Only then do nodes probe its lbhost, and fetch the
 * list of its connections. */
static bool has_tcp(const struct hf_node *n, const Holdfast__BackendState *b)
{
	HF_EACH (s, n->services, services)
		if (strcmp(s->pool, b->pool) == 0 && strcmp(s->protocol, "tcp") == 0)
			return true;
	return false;
}

static char *explain_unreached(const struct hf_node *n, const Holdfast__BackendState *b,
			       bool *is_blocked)
{
	const bool lacks_tunnel = has_tcp(n, b) && !b->returns;
	char *text = NULL;

	if (lacks_tunnel)
		hf_append_text(&text,
			       "the tunnel from %s to backend %s does not work: its lbhost does "
			       "not run, or the network drops %s",
			       n->name, b->name, b->encapsulation);
	else if (is_check_blocked(b))
		hf_append_text(&text, "the checks of %s do not reach backend %s/%s: %s", n->name,
			       b->pool, b->name, b->check_cause);
	else if (b->list_error[0])
		hf_append_text(&text, "%s gets no lists from TCP port %d of backend %s: %s",
			       n->name, HF_CONN_LIST_PORT, b->name, b->list_error);
	*is_blocked = text && !lacks_tunnel;
	return text;
}

static char *find_unreached(const struct hf_cluster *cluster, bool *is_blocked)
{
	char *text = NULL;

	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (!text && should_serve(cluster, b))
				text = explain_unreached(n, b, is_blocked);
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
	*is_blocked = false;
	return text ?: find_unreached(cluster, is_blocked);
}

static bool has_verdict(const struct hf_node *n, const Holdfast__BackendState *b)
{
	if (!b->lists && has_tcp(n, b))
		return false;
	return !b->check[0] ||
	       (b->failed_checks ? !b->verdict_up : b->check_passed && b->verdict_up);
}

bool hf_progress_has_verdicts(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (should_serve(cluster, b) && !has_verdict(n, b))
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
