// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/takeover.h"

#include <search.h>

#include "lbctl/client/exported_vips.h"
#include "lbctl/memory.h"

/* If a VIP gets a new flow or a probe at least this often, a pause in its traffic is no
 * accident. */
#define BUSY_INTERVAL_MS 1000

/* The traffic that has arrived for a VIP between the two snapshots. */
struct vip_traffic {
	const char *address; /* the VIP; first member, because it is the key for tsearch(3) */
	int64_t on_drained;  /* new flows and probes at the drained node */
	int64_t on_others;   /* packets and probes at the others */
};

static void add_counts(void **tree, const struct hf_node *n, bool is_drained, int sign)
{
	HF_EACH (s, n->services, services) {
		const struct vip_traffic key = { .address = s->address };
		struct vip_traffic **vip = tfind(&key, tree, hf_compare_keys);

		if (vip && is_drained)
			(*vip)->on_drained += sign * (int64_t)(s->flows + s->probes_arrived);
		else if (vip)
			(*vip)->on_others += sign * (int64_t)(s->packets + s->probes_arrived);
	}
}

static void count_traffic(void **tree, const struct hf_cluster *before,
			  const struct hf_cluster *now, const struct hf_node *drained)
{
	HF_EACH_NODE (n, before) {
		const struct hf_node *later = hf_cluster_node(now, n->name);

		if (!n->services || !later || !later->services)
			continue;
		add_counts(tree, later, n == drained, 1);
		add_counts(tree, n, n == drained, -1);
	}
}

struct hf_takeover hf_takeover_evaluate(const struct hf_cluster *before,
					const struct hf_cluster *now, const struct hf_node *node,
					struct hf_ms announced)
{
	HF_SCOPED struct vip_traffic *vips = hf_allocate(node->lbbgp->n_vips, sizeof(*vips));
	struct hf_takeover result = { .moved = 0 };
	uint32_t count = 0;
	void *tree = NULL;

	HF_EACH (v, node->lbbgp, vips) {
		if (v->drained || !hf_vip_is_exported(node->lbbgp, v))
			continue;
		vips[count].address = v->address;
		tsearch(&vips[count++], &tree, hf_compare_keys);
	}
	count_traffic(&tree, before, now, node);
	tdestroy(tree, hf_free_nothing);

	HF_EACH_IN (vip, vips, count) {
		if (vip->on_others > 0) {
			result.moved++;
			continue;
		}
		result.unmoved = result.unmoved ?: vip->address;
		if (vip->on_drained * BUSY_INTERVAL_MS > announced.ms)
			result.unmoved_busy = result.unmoved_busy ?: vip->address;
	}
	return result;
}
