// SPDX-License-Identifier: BSD-2-Clause
/* Each node has a board. Those that reach each other merge theirs once in GOSSIP turns. */
#include "tests/sim/flows/world.h"

static void post_notice(void *context, struct hf_kv_entry notice, struct hf_ms at)
{
	static uint64_t version;
	struct node *n = context;

	(void)at;
	notice.author = host_of_node(n);
	notice.version = ++version;
	hf_kv_put(n->board, &notice);
}

struct hf_kv_access access_board(struct node *n)
{
	return (struct hf_kv_access){ n->board, host_of_node(n), STAMP_NOW, NOW, post_notice, n };
}

static void merge(struct hf_kv_store *to, const struct hf_kv_store *from)
{
	const struct hf_kv_entry *notice;
	uint64_t cursor = 0;

	while (hf_kv_digest(to) != hf_kv_digest(from) && (notice = hf_kv_next(from, &cursor)))
		hf_kv_put(to, notice);
}

static bool is_connected(const struct node *n)
{
	return gossips(n) && !is_cut_off(n);
}

void carry_notices(void)
{
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (n->state != NODE_OFF && w.turn % SECONDS(10) == 0)
			hf_kv_expire(n->board, STAMP_NOW);
	if (w.turn % GOSSIP)
		return;
	for (struct node *to = w.nodes; to < w.nodes + w.node_count; to++)
		for (const struct node *from = w.nodes; from < w.nodes + w.node_count; from++)
			if (is_connected(to) && is_connected(from))
				merge(to->board, from->board);
}
