// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the data plane's table of the other nodes (its **peers**) from the gossip daemon's report.
 * No I/O.
 *
 * When the data plane gets a packet of a flow that it does not know, it forwards the packet to
 * nodes that may know it, the **candidates**. Flows are divided into **shards** by their hash, and
 * a shard's **owners** store replicas of its flow table entries. After a change, so do its previous
 * owners for a while. hf_cluster_build() lists each shard's candidates, the most promising first.
 */
#include "lbnode/plan/core/cluster.h"

#include <errno.h>
#include <string.h>

#include "lbnode/bpf/maps/cluster.h"
#include "lbnode/plan/core/tables.h"
#include "lib/packet/base.h"

/* Adds the peer to the hash table by which the data plane recognizes other nodes' addresses.
 * Returns false if its probe chain is full. */
static bool index_address(struct hf_cluster *c, uint16_t peer)
{
	uint32_t at = hf_peer_hash(c->peer[peer].address);

	for (uint32_t i = 0; i < HF_PEER_PROBES; i++) {
		uint16_t *cell = &c->by_address[(at + i) % HF_PEER_CELLS];

		if (*cell)
			continue;
		*cell = peer;
		return true;
	}
	return false;
}

/* Fills the map entry for another node. Its tunnel is GUE, as to a backend, but comes from this
 * node's own address. */
static void fill_peer(struct hf_backend *peer, const struct hf_reported_node *m,
		      const struct hf_address *self)
{
	const struct hf_backend_info info = {
		.state = HF_BACKEND_SERVING,
		.identity = m->id,
		.address = m->address,
		.encapsulation = HF_CONFIG_GUE,
		.gue_port = HF_GUE_PORT,
	};
	const struct hf_prefix source = { *self, hf_address_length(self->family) * 8 };

	*peer = hf_backend_entry(&info, &source, 0);
}

#define NO_NODE 0xffff

/* State for building one shard's list of nodes to query. */
struct candidate_list {
	const struct hf_cluster_report *report;
	/* For each peer of the old table, its index in the report; NO_NODE: it has left. */
	const uint16_t *node_by_old_peer;
	struct hf_shard *shard;
	uint32_t count;
	/* This node's index in the report. */
	uint32_t self;
};

/* Appends the node with this index in the report, unless it is this node or listed already. Node i
 * of the report is peer i + 1 of the table, so that 0 means none. */
static void add_candidate(struct candidate_list *list, uint16_t node)
{
	if (node == list->self || list->count == HF_CANDIDATES_MAX)
		return;
	for (uint32_t i = 0; i < list->count; i++)
		if (list->shard->candidate[i] == node + 1)
			return;
	list->shard->candidate[list->count++] = node + 1;
}

/* Adds the owners that are not gone (dead or left): the responsive ones if `ready`, and otherwise
 * those suspected to be dead. `owners` can be NULL. */
static void add_owners(struct candidate_list *list, const uint16_t *owners, bool ready)
{
	for (uint32_t i = 0; owners && i < list->report->replicas; i++)
		if (owners[i] < list->report->node_count && !list->report->node[owners[i]].gone &&
		    list->report->node[owners[i]].ready == ready)
			add_candidate(list, owners[i]);
}

/* If all owners are gone, adds those that fell silent only a moment ago, since they may just be
 * late. */
static void add_recently_lost(struct candidate_list *list, const uint16_t *owners)
{
	const struct hf_cluster_report *report = list->report;

	for (uint32_t i = 0; i < report->replicas; i++)
		if (owners[i] < report->node_count && !report->node[owners[i]].gone)
			return;
	for (uint32_t i = 0; i < report->replicas; i++)
		if (owners[i] < report->node_count && report->node[owners[i]].is_recently_lost)
			add_candidate(list, owners[i]);
}

/* Fills unused places with the old table's candidates, whose data planes may still know flows. */
static void add_old_candidates(struct candidate_list *list, const struct hf_shard *old)
{
	for (uint32_t i = 0; i < HF_CANDIDATES_MAX; i++) {
		uint16_t node = list->node_by_old_peer[old->candidate[i] % HF_MAX_PEERS];

		if (node != NO_NODE && !list->report->node[node].gone)
			add_candidate(list, node);
	}
}

static void fill_shard(struct candidate_list list, uint32_t shard_index, const struct hf_shard *old)
{
	const struct hf_cluster_report *report = list.report;
	const uint16_t *current = report->owners + shard_index * report->replicas;
	const uint16_t *previous =
		report->previous_owners ? report->previous_owners + shard_index * report->replicas
					: NULL;
	bool is_owner = hf_cluster_is_among_owners(current, report->replicas, list.self);

	/* Responsive nodes come before suspect ones. An owner tries the previous owners first,
	 * because the other current owners probably know no more than it does. */
	for (int ready = 1; ready >= 0; ready--) {
		add_owners(&list, is_owner ? previous : current, ready);
		add_owners(&list, is_owner ? current : previous, ready);
	}
	add_recently_lost(&list, previous ? previous : current);
	add_old_candidates(&list, old);
}

static uint16_t find_node(const struct hf_cluster_report *report, const struct hf_backend *peer)
{
	for (uint32_t i = 0; peer->encapsulation != HF_ENCAP_NONE && i < report->node_count; i++)
		if (report->node[i].id == peer->identity)
			return i;
	return NO_NODE;
}

int hf_cluster_build(struct hf_cluster *c, const struct hf_cluster_report *report,
		     const struct hf_cluster *old)
{
	int self = hf_cluster_find_self(report);
	uint16_t node_by_old_peer[HF_MAX_PEERS];
	const struct hf_address *own_address;

	memset(c, 0, sizeof(*c));
	if (self < 0)
		return self;
	own_address = &report->node[self].address;
	c->self = report->self;
	c->epoch = report->epoch;
	c->own_family = own_address->family;
	memcpy(c->own_address, own_address->word, sizeof(c->own_address));
	for (uint32_t i = 0; i < report->node_count && i < HF_MAX_PEERS - 1; i++) {
		const struct hf_reported_node *m = &report->node[i];

		if (i == (uint32_t)self || m->address.family != own_address->family)
			continue;
		fill_peer(&c->peer[i + 1], m, own_address);
		if (!index_address(c, i + 1))
			return -ENOSPC;
	}
	for (uint32_t i = 0; i < HF_MAX_PEERS; i++)
		node_by_old_peer[i] = find_node(report, &old->peer[i]);
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		fill_shard((struct candidate_list){ report, node_by_old_peer, &c->shard[i],
						    .self = self },
			   i, &old->shard[i]);
	return 0;
}

/* Returns whether any candidate's gossip daemon has never had a connection to its lbnode, which
 * shows in a configuration digest of 0. Such a node may know flows that were never replicated. */
bool hf_cluster_queries_node_without_lbnode(const struct hf_cluster *c,
					    const struct hf_cluster_report *report)
{
	for (const struct hf_shard *shard = c->shard; shard < c->shard + HF_SHARDS; shard++)
		for (uint32_t i = 0; i < HF_CANDIDATES_MAX && shard->candidate[i]; i++)
			if (!report->node[shard->candidate[i] - 1].config_digest)
				return true;
	return false;
}
