// SPDX-License-Identifier: BSD-2-Clause
/* Answers queries about syncd's report of the nodes and the shards' owners. */
#include "lbnode/cluster/core/report.h"

#include <errno.h>
#include <string.h>

#include "lib/base/mix.h"

int hf_cluster_find_self(const struct hf_cluster_report *report)
{
	for (uint32_t i = 0; i < report->node_count; i++)
		if (report->node[i].id == report->self)
			return i;
	return -ENOENT;
}

bool hf_cluster_is_among_owners(const uint16_t *owners, uint32_t count, uint32_t node)
{
	for (uint32_t i = 0; i < count; i++)
		if (owners[i] == node)
			return true;
	return false;
}

bool hf_cluster_owns_any_shard(const struct hf_cluster_report *report)
{
	const uint32_t count = HF_SHARDS * report->replicas;
	int self = hf_cluster_find_self(report);

	return self >= 0 && (hf_cluster_is_among_owners(report->owners, count, self) ||
			     (report->previous_owners &&
			      hf_cluster_is_among_owners(report->previous_owners, count, self)));
}

bool hf_cluster_has_other_owners(const struct hf_cluster_report *report)
{
	const int self = hf_cluster_find_self(report);

	for (uint32_t i = 0; i < HF_SHARDS * report->replicas; i++)
		if (report->owners[i] < report->node_count && report->owners[i] != self)
			return true;
	return false;
}

void hf_cluster_find_owned(const struct hf_cluster_report *report, struct hf_shard_set *owned)
{
	const int self = hf_cluster_find_self(report);

	memset(owned, 0, sizeof(*owned));
	for (uint32_t i = 0; i < HF_SHARDS * report->replicas; i++)
		if (report->owners[i] == self)
			hf_shard_set_add(owned, i / report->replicas);
}

/* Finds the shards whose first owner is another node. */
void hf_cluster_find_first_owned_by_others(const struct hf_cluster_report *report,
					   struct hf_shard_set *shards)
{
	const int self = hf_cluster_find_self(report);

	memset(shards, 0, sizeof(*shards));
	for (uint32_t i = 0; i < HF_SHARDS * report->replicas; i += report->replicas)
		if (report->owners[i] < report->node_count && report->owners[i] != self)
			hf_shard_set_add(shards, i / report->replicas);
}

/* Returns a hash that changes when a node joins or leaves, or the owners change (which raises the
 * epoch). */
uint64_t hf_cluster_digest(const struct hf_cluster_report *report)
{
	uint64_t digest = report->epoch;

	for (uint32_t i = 0; i < report->node_count; i++)
		if (!report->node[i].gone)
			digest += hf_hash_mix64(report->node[i].id);
	return digest;
}
