// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/vip_nodes.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/exported_vips.h"
#include "lbctl/memory.h"

/* Whether BIRD has applied what lbbgp wants, or at least exports a VIP to some router. */
static bool is_bird_exporting(const Holdfast__BgpState *b)
{
	bool exports = false;

	HF_EACH (s, b, sessions)
		for (size_t k = 0; k < s->n_exported; k++)
			exports |= s->exported[k] > 0;
	return b->bird[0] && (b->settled || exports);
}

/* Whether the node may be sending routers the VIP's route. An lbbgp that has just started does not
 * know its sessions yet; it then gets the benefit of the doubt, so that no outage is reported. */
static bool may_be_exported(const Holdfast__BgpState *b, const Holdfast__VipState *v)
{
	if (b->n_sessions)
		return hf_vip_is_exported(b, v);
	return !v->unsent && (hf_vip_is(v, HF_VIP_ANNOUNCED) || hf_vip_is(v, HF_VIP_DRAINING));
}

static void add_state(struct hf_vip_nodes *vip, uint32_t node, bool is_announced,
		      const Holdfast__VipState *state)
{
	vip->count += is_announced && !vip->announces[node];
	vip->announces[node] |= is_announced;
	if (!vip->assignment || state->chosen_ms < vip->assignment->chosen_ms)
		vip->assignment = state;
}

struct hf_vip_nodes *hf_vip_nodes_list(const struct hf_cluster *c, uint32_t *count)
{
	struct hf_vip_nodes *vips;
	void *tree = NULL;
	uint32_t capacity = 0;

	HF_EACH_NODE (n, c)
		capacity += n->lbbgp ? n->lbbgp->n_vips : 0;
	vips = hf_allocate(capacity, sizeof(*vips));
	*count = 0;
	for (uint32_t i = 0; i < c->count; i++) {
		const Holdfast__BgpState *b = c->nodes[i].lbbgp;
		bool is_exporting = b && is_bird_exporting(b);

		HF_EACH (v, b, vips) {
			struct hf_vip_nodes *new = &vips[*count], **known;

			new->address = v->address;
			known = tsearch(new, &tree, hf_compare_keys);
			if (!known)
				continue;
			if (*known == new) {
				new->announces = hf_allocate(c->count, sizeof(*new->announces));
				++*count;
			}
			add_state(*known, i, is_exporting && may_be_exported(b, v), v);
			(*known)->is_drain_ineffective |=
				(v->drained || b->drained) && hf_vip_has_other_route(v);
		}
	}
	tdestroy(tree, hf_free_nothing);
	return vips;
}

void hf_vip_nodes_free(struct hf_vip_nodes *vips, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		free(vips[i].announces);
	free(vips);
}

bool hf_vip_nodes_is_assigned(const struct hf_vip_nodes *vip, const struct hf_node *node)
{
	for (size_t i = 0; i < vip->assignment->n_nodes; i++)
		if (vip->assignment->nodes[i] == node->id)
			return true;
	return vip->assignment->n_nodes == 0;
}

/* Whether this node would announce the VIP if another node withdrew it. That includes a VIP that it
 * withholds for now, during a hold-down or because it is assigned to other nodes. */
static bool can_take_over(const Holdfast__BgpState *b, const char *address)
{
	if (!b || b->draining || b->drained || !is_bird_exporting(b))
		return false;
	HF_EACH (v, b, vips) {
		if (strcmp(v->address, address) != 0)
			continue;
		if (v->elsewhere || hf_vip_is(v, HF_VIP_HELD))
			return hf_vip_has_session(b, v);
		return hf_vip_is(v, HF_VIP_ANNOUNCED) && hf_vip_is_exported(b, v);
	}
	return false;
}

const Holdfast__VipState *hf_find_vip_without_backup(const struct hf_cluster *c,
						     const struct hf_node *node,
						     const char *address, const bool *is_ignored)
{
	HF_EACH (v, node->lbbgp, vips) {
		bool is_covered = false;

		if (node->lbbgp->drained || v->drained || !hf_vip_is_exported(node->lbbgp, v) ||
		    (address && strcmp(v->address, address) != 0))
			continue;
		for (uint32_t i = 0; i < c->count && !is_covered; i++)
			is_covered = &c->nodes[i] != node && !(is_ignored && is_ignored[i]) &&
				     can_take_over(c->nodes[i].lbbgp, v->address);
		if (!is_covered)
			return v;
	}
	return NULL;
}
