// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/guard_evidence.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/changes/probes.h"
#include "lbctl/client/gather.h"
#include "lib/base/format.h"
#include "lib/base/time.h"
#include "proto/hold.h"

#define ANSWER_TIMEOUT_MS 1200 /* a lost SYN is repeated after a second */
#define BUDGET_MS	  1000 /* no further service is probed after this time */

bool hf_node_serves(const struct hf_node *n)
{
	return n->lbnode && n->lbnode->ready && !n->lbnode->draining;
}

static bool has_address(const Holdfast__GuardEvidence *e, const char *address)
{
	HF_EACH (known, e, addresses)
		if (strcmp(known, address) == 0)
			return true;
	return false;
}

static void add_address(struct hf_guard_evidence *e, const char *address)
{
	const size_t i = e->message.n_addresses;

	if (i == HF_EVIDENCE_MAX || has_address(&e->message, address))
		return;
	e->addresses[i] = e->own_addresses[i];
	snprintf(e->addresses[i], HF_ADDRESS_TEXT, "%s", address);
	e->message.n_addresses++;
}

static void describe_node(struct hf_guard_evidence *e, const char *instance,
			  const struct hf_cluster *cluster, const struct hf_node *node)
{
	HF_SCOPED_CLUSTER *own = hf_gather_for_change(instance, HF_PART_BACKENDS, node->name);

	HF_EACH_NODE (n, own)
		HF_EACH (b, n->backends, backends)
			if (b->is_own || strcmp(b->address, HF_ADDRESS_STR(&node->address)) == 0)
				add_address(e, b->address);
	e->message.needs_successor = hf_node_serves(node);
	HF_EACH_NODE (n, cluster)
		if (n != node && hf_node_serves(n) && e->message.n_successors < HF_EVIDENCE_MAX)
			e->successors[e->message.n_successors++] = n->name;
}

static bool has_answer(const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends)
		if (hf_probe_has_answered(b))
			return true;
	return false;
}

/* A firewall may admit clients, but not the nodes. So a failure counts only if its cause is known,
 * or if another backend answers. */
static bool has_failed(const Holdfast__Probed *probed, const Holdfast__ProbedBackend *b)
{
	return hf_probe_is_counted_on(b) && !hf_probe_has_answered(b) && !b->error[0] &&
	       (b->is_confirmed || has_answer(probed));
}

static bool is_decided(const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends)
		if (hf_probe_is_counted_on(b) && !hf_probe_has_answered(b) && !b->error[0] &&
		    (strcmp(b->result, "silent") == 0 || !has_failed(probed, b)))
			return false;
	return true;
}

/* Returns the backend's record, which is added if necessary; or NULL if there is no room. */
static struct hf_failed_backend *find_failed(struct hf_guard_evidence *e, const char *pool,
					     const char *name)
{
	struct hf_failed_backend *f = e->failed;

	for (; f < e->failed + e->message.n_failures; f++)
		if (strcmp(f->pool, pool) == 0 && strcmp(f->name, name) == 0)
			return f;
	if (e->message.n_failures == HF_EVIDENCE_MAX)
		return NULL;
	holdfast__probe_failure__init(&f->message);
	snprintf(f->message.pool = f->pool, sizeof(f->pool), "%s", pool);
	snprintf(f->message.name = f->name, sizeof(f->name), "%s", name);
	e->failures[e->message.n_failures++] = &f->message;
	return f;
}

static uint32_t count_services(const struct hf_node *n, const char *pool)
{
	uint32_t count = 0;

	HF_EACH (s, n->services, services)
		count += strcmp(s->pool, pool) == 0;
	return count;
}

/* A service that no backend answers, perhaps because its program does not run yet, is no reason
 * to doubt any of them. It only counts towards a total failure. */
static void probe_service(struct hf_guard_evidence *e, const char *instance,
			  const struct hf_node *n, const Holdfast__ServiceState *s)
{
	struct hf_probe_run run = { instance, n, s, ANSWER_TIMEOUT_MS, .is_decided = is_decided };
	const Holdfast__Probed *probed = hf_probe_next_page(&run);

	HF_EACH (b, probed, backends) {
		struct hf_failed_backend *f =
			has_failed(probed, b) ? find_failed(e, s->pool, b->name) : NULL;

		if (!f)
			continue;
		f->message.is_partial |= has_answer(probed);
		f->message.is_total = ++f->failures == count_services(n, s->pool);
	}
	hf_query_free_answers(&run.query, 1);
}

static void probe_pool(struct hf_guard_evidence *e, const char *instance, const struct hf_node *n,
		       const char *pool, struct hf_ms deadline)
{
	HF_EACH (s, n->services, services)
		if (strcmp(s->pool, pool) == 0 && hf_probe_is_conclusive(s) &&
		    hf_now().ms < deadline.ms)
			probe_service(e, instance, n, s);
}

static void probe_pools(struct hf_guard_evidence *e, const char *instance,
			const struct hf_node *prober, const char *target)
{
	HF_SCOPED_CLUSTER *state =
		hf_gather_for_change(instance, HF_PART_SERVICES | HF_PART_BACKENDS,
				     prober->local ? HF_HERE : prober->name);
	const struct hf_ms deadline = HF_MS(hf_now().ms + BUDGET_MS);
	const char *last_pool = "";

	HF_EACH_NODE (n, state)
		HF_EACH (b, n->backends, backends)
			if (strcmp(b->pool, last_pool) != 0 &&
			    (hf_override_names(target, b->pool, b->name) ||
			     has_address(&e->message, b->address)))
				probe_pool(e, instance, n, last_pool = b->pool, deadline);
}

void hf_guard_evidence_collect(struct hf_guard_evidence *e, const char *instance,
			       const struct hf_cluster *cluster, const struct hf_node *prober,
			       const char *target)
{
	const char *name = hf_hold_node_of(target);
	const struct hf_node *node = name ? hf_cluster_node(cluster, name) : NULL;

	*e = (struct hf_guard_evidence){ .message = HOLDFAST__GUARD_EVIDENCE__INIT };
	e->message.failures = e->failures;
	e->message.addresses = e->addresses;
	e->message.successors = e->successors;
	if (node && node->lbnode)
		describe_node(e, instance, cluster, node);
	if (prober)
		probe_pools(e, instance, prober, target);
}
