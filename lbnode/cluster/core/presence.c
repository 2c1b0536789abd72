// SPDX-License-Identifier: BSD-2-Clause
/* Derives each other node's presence (alive, suspect, dead or left) from the reports of syncd, the
 * gossip daemon. No I/O. */
#include "lbnode/cluster/core/presence.h"

#include "lbnode/cluster/core/report.h"

static enum hf_presence find_presence(const struct hf_presences *all, uint64_t id)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (all->node[i].id == id)
			return all->node[i].presence;
	return HF_PRESENCE_UNKNOWN;
}

/* `gone` means dead or left; `ready` means not suspected to be dead. syncd marks a dead node as
 * `is_recently_lost` only for a short time, after which it looks like a node that has left. So a
 * node that was dead stays dead. */
static enum hf_presence derive_presence(const struct hf_reported_node *m,
					enum hf_presence old_presence)
{
	if (!m->gone)
		return m->ready ? HF_PRESENCE_ALIVE : HF_PRESENCE_SUSPECT;
	return m->is_recently_lost || old_presence == HF_PRESENCE_DEAD ? HF_PRESENCE_DEAD
								       : HF_PRESENCE_LEFT;
}

void hf_presences_update(struct hf_presences *all, const struct hf_cluster_report *report)
{
	const struct hf_presences old = *all;

	all->count = 0;
	for (uint32_t i = 0; report && i < report->node_count; i++) {
		const struct hf_reported_node *m = &report->node[i];
		const enum hf_presence old_presence = find_presence(&old, m->id);
		const enum hf_presence presence = derive_presence(m, old_presence);

		if (m->id == report->self)
			continue;
		/* A node's first appearance is not a change, unless the node has just died. */
		all->node[all->count++] = (struct hf_node_presence){
			.id = m->id,
			.address = m->address,
			.presence = presence,
			.has_changed = presence != old_presence &&
				       (old_presence != HF_PRESENCE_UNKNOWN || m->is_recently_lost),
		};
	}
}

/* Returns the presence of the node with this address. If a live node has replaced another one at
 * the address, the first match is the live one, because syncd lists live nodes first. */
enum hf_presence hf_presences_find(const struct hf_presences *all, const struct hf_address *address)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (hf_address_equal(&all->node[i].address, address))
			return all->node[i].presence;
	return HF_PRESENCE_UNKNOWN;
}

/* Returns whether there are other nodes, and each of them is suspect, dead or has left. */
bool hf_presences_are_all_missing(const struct hf_presences *all)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (!hf_presence_is_absent(all->node[i].presence))
			return false;
	return all->count;
}
