// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/takeover_rules.h"

#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/setup/progress.h"

char *hf_takeover_lacks_node(const struct hf_cluster *cluster)
{
	uint32_t nodes = 0;
	char *reason = NULL;

	HF_EACH_NODE (n, cluster)
		nodes += n->lbnode && n->backends && n->services;
	if (nodes < 2)
		hf_append_text(&reason, "%s",
			       hf_takeover_is_abandoned(cluster)
				       ? "the other server has given up; it says why"
				       : "no other node answers");
	return reason;
}

bool hf_takeover_is_abandoned(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		if (n->liveness == HF_NODE_LEFT)
			return true;
	return false;
}

/* Whether a node has really seen the backend pass its health check, or it has no check. Its state
 * can't show this, since a backend counts as up before its first check. */
static bool has_passed(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	HF_EACH_NODE (n, cluster) {
		const Holdfast__BackendState *there = hf_backend_on_node(n, b);

		if (there && there->check_passed && !there->failed_checks)
			return true;
	}
	return !b->checked;
}

static bool is_proven(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	return b->weight && !hf_backend_is(b, HF_USABLE_DOWN) && has_passed(cluster, b);
}

/* Whether the backend needs an lbhost that has not yet answered through the tunnel. This can take a
 * while, since a node starts its own lbhost only after it is ready. */
static bool lacks_tunnel(const struct hf_cluster *cluster, const Holdfast__BackendState *b)
{
	return !b->returns && (b->one_active || hf_cluster_node_by_address(cluster, b->address));
}

/* Whether the pool that begins at index `first` has a backend that passes its checks. In an
 * active/standby pool that must be the first backend, which has keepalived's connections. */
static bool is_pool_ready(const struct hf_cluster *cluster, const Holdfast__Backends *list,
			  size_t first)
{
	const Holdfast__BackendState *b = list->backends[first];

	if (b->one_active)
		return is_proven(cluster, b);
	for (size_t i = first; i < list->n_backends && !strcmp(list->backends[i]->pool, b->pool);
	     i++)
		if (is_proven(cluster, list->backends[i]))
			return true;
	return false;
}

static const char *find_unready_reason(const struct hf_cluster *cluster,
				       const Holdfast__Backends *list, size_t i)
{
	const Holdfast__BackendState *b = list->backends[i];
	const bool is_first = !i || strcmp(list->backends[i - 1]->pool, b->pool) != 0;

	if (lacks_tunnel(cluster, b))
		return "firewalls must allow IP protocols 4 and 41 between the servers";
	if (!is_first || is_pool_ready(cluster, list, i))
		return NULL;
	return hf_backend_is(b, HF_USABLE_DOWN) ? b->cause : "it has not passed its check";
}

char *hf_takeover_lacks_backend(const struct hf_cluster *cluster)
{
	char *reason = hf_takeover_lacks_node(cluster);

	HF_EACH_NODE (n, cluster)
		for (size_t i = 0; !reason && n->backends && i < n->backends->n_backends; i++) {
			const Holdfast__BackendState *b = n->backends->backends[i];
			const char *cause = find_unready_reason(cluster, n->backends, i);

			if (cause)
				hf_append_text(&reason,
					       "%s finds that backend %s/%s does not serve: %s",
					       n->name, b->pool, b->name, cause);
		}
	return reason;
}

char *hf_takeover_lacks_forwarding(const struct hf_cluster *cluster)
{
	char *reason = hf_takeover_lacks_backend(cluster);

	HF_EACH_NODE (n, cluster)
		if (!reason && n->lbnode && !n->lbnode->ready)
			hf_append_text(&reason, "%s is not ready: %s", n->name, n->lbnode->why_not);
	return reason;
}

char *hf_takeover_lacks_holder(const struct hf_cluster *cluster)
{
	char *reason = hf_takeover_lacks_forwarding(cluster);

	HF_EACH_NODE (n, cluster)
		HF_EACH (s, n->services, services)
			if (!reason && !hf_vip_is_held(cluster, s->address))
				hf_append_text(&reason, "no node holds the VIP %s", s->address);
	return reason;
}

static bool serves(const struct hf_node *n, const char *pool, const char *name)
{
	HF_EACH (b, n->backends, backends)
		if (strcmp(b->pool, pool) == 0 && strcmp(b->name, name) == 0)
			return b->weight;
	return false;
}

bool hf_takeover_is_answered(const json_t *report, const struct hf_node *n, bool may_refuse)
{
	const json_t *b;
	size_t i;

	json_array_foreach (json_object_get(report, "backends"), i, b) {
		const char *result = hf_json_text(b, "result");

		if (strcmp(hf_json_text(b, "node"), n->name) == 0 &&
		    serves(n, hf_json_text(report, "pool"), hf_json_text(b, "name")) &&
		    (strcmp(result, "answers") == 0 ||
		     (may_refuse && strcmp(result, "refuses") == 0)))
			return true;
	}
	return false;
}
