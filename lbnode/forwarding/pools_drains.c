// SPDX-License-Identifier: BSD-2-Clause
/*
 * Publishes which backends and services drain in the key-value (KV) store that nodes share by
 * gossip, and learns the drains of other nodes from it. So a node that joins also serves the
 * remaining flows of backends and services that its configuration never had. plan/core/drain_kv.h
 * has the format.
 *
 * An entry expires when its drain ends, and an entry with an empty body withdraws the drain. Expiry
 * times are stamps: tenths of a second by the cluster's clock. A drain with `still_serves` is about
 * a backend that some nodes use, and that drains only on the nodes whose configuration lacks it.
 * Its `is_down` gives those nodes the backend's health.
 */
#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/plan/core/drain_kv.h"

#define MS_PER_STAMP (1000 / HF_STAMPS_PER_SECOND)
/* Nodes start a drain at slightly different times. An entry that expires too early by at most this
 * many stamps is not replaced. */
#define EXPIRY_TOLERANCE (60 * HF_STAMPS_PER_SECOND)

/* Returns whether the published entry already describes the drain. Only an entry's author may
 * change it from up to down: nodes whose health checks disagree would otherwise correct each other
 * for ever. */
static bool is_already_published(const struct hf_kv_entry *published, const struct hf_drain *drain,
				 struct hf_stamp expires, const struct hf_kv_access *kv)
{
	struct hf_drain old_drain;

	if (!published || !published->body_length ||
	    published->expires.tenths + EXPIRY_TOLERANCE < expires.tenths)
		return false;
	if (!drain->still_serves || (drain->is_down && published->author != kv->self_id))
		return true;
	return hf_drain_decode(published, &old_drain) && old_drain.is_down == drain->is_down;
}

/* Publishes the drain, unless the KV store has it already or is full. Returns whether it did. */
bool hf_publish_drain(const struct hf_drain *drain, struct hf_ms until,
		      const struct hf_kv_access *kv)
{
	uint8_t key[HF_DRAIN_KEY_SIZE], body[HF_KV_BODY_MAX];
	const int64_t stamps_left = (until.ms - kv->now.ms) / MS_PER_STAMP;
	struct hf_kv_entry entry = { key, body, sizeof(key),
				     .expires = HF_STAMP(kv->stamp.tenths + stamps_left) };

	hf_drain_key(drain, key);
	if (!drain->pool_hash || stamps_left <= 0 ||
	    hf_kv_count_kind(kv->store, HF_KV_DRAIN) >= HF_POOL_KV_ENTRIES_MAX ||
	    is_already_published(hf_kv_find(kv->store, key, sizeof(key)), drain, entry.expires, kv))
		return false;
	entry.body_length = hf_drain_encode(drain, body);
	kv->publish(kv->context, entry, kv->now);
	return true;
}

/* Returns a drain that identifies the backend and its pool. The tunnel's source is not published,
 * so any will do. */
struct hf_drain hf_pools_describe_member(const struct hf_pools *p,
					 const struct hf_membership *member)
{
	const struct hf_backend_info *info = hf_backends_get(p->backends, member->backend);
	const struct hf_prefix any_source = hf_prefix_of_host(&info->address);

	return (struct hf_drain){ p->pool[member->pool].name_hash,
				  .backend = hf_backend_entry(info, &any_source, 0) };
}

void hf_pools_publish_drains(const struct hf_pools *p, const struct hf_kv_access *kv)
{
	uint32_t published_count = 0;

	for (uint32_t i = 0; i < p->service_drains.count && published_count < HF_PUBLISH_BATCH_MAX;
	     i++) {
		const struct hf_draining_service *removed = &p->service_drains.all[i];
		const struct hf_drain drain = { p->pool[removed->service.pool].name_hash, true,
						.service = removed->service };

		published_count += hf_publish_drain(&drain, removed->until, kv);
	}
	for (uint32_t i = 1; i <= p->memberships.count && published_count < HF_PUBLISH_BATCH_MAX;
	     i++) {
		const struct hf_membership *member = &p->memberships.all[i];
		struct hf_drain drain;

		if (member->state != HF_IN_POOL_DRAINING ||
		    !hf_backend_exists(hf_backends_get(p->backends, member->backend)))
			continue;
		drain = hf_pools_describe_member(p, member);
		published_count += hf_publish_drain(
			&drain, HF_MS(MAX(member->drain_end.ms, member->listed_until.ms)), kv);
	}
}

const struct hf_kv_entry *hf_next_drain_entry(const struct hf_kv_access *kv, uint64_t *cursor,
					      struct hf_drain *drain)
{
	const struct hf_kv_entry *entry;

	while ((entry = hf_kv_next(kv->store, cursor)))
		if (entry->expires.tenths > kv->stamp.tenths && hf_drain_decode(entry, drain))
			break;
	return entry;
}

static const struct hf_membership *find_drain_member(const struct hf_pools *p,
						     const struct hf_drain *drain)
{
	const uint16_t id = hf_backends_id(p->backends, drain->backend.identity);
	const int pool = hf_pools_find_by_hash(p, drain->pool_hash);

	return pool < 0 ? NULL : hf_memberships_find(&p->memberships, pool, id);
}

/* Returns whether a KV entry no longer describes this node's state. */
static bool has_drain_ended(const struct hf_pools *p, const struct hf_drain *drain)
{
	const struct hf_membership *member;

	if (drain->is_service)
		return !hf_service_drains_has(&p->service_drains, &drain->service);
	member = find_drain_member(p, drain);
	if (drain->still_serves)
		return !member || !hf_membership_is_in_use(member);
	return !hf_backends_id(p->backends, drain->backend.identity) ||
	       (member && member->state != HF_IN_POOL_DRAINING);
}

/* Returns whether a KV entry calls a backend down that is up on this node. Any node withdraws such
 * an entry, because it makes UDP flows leave the backend, and its author may be dead. */
static bool is_up_again(const struct hf_pools *p, const struct hf_drain *drain)
{
	const struct hf_membership *member = drain->is_down ? find_drain_member(p, drain) : NULL;

	return member && member->state == HF_IN_POOL_ACTIVE;
}

/* Withdraws this node's entries whose drain has ended early, and anyone's for a backend that is up
 * again. Publishing may make the iteration skip an entry, which the next call then finds. */
void hf_pools_withdraw_drains(const struct hf_pools *p, const struct hf_kv_access *kv)
{
	const struct hf_kv_entry *entry;
	uint8_t key[HF_DRAIN_KEY_SIZE];
	struct hf_drain drain;
	uint64_t cursor = 0;

	while ((entry = hf_kv_next(kv->store, &cursor))) {
		if (!hf_drain_decode(entry, &drain) ||
		    !(is_up_again(p, &drain) ||
		      (entry->author == kv->self_id && has_drain_ended(p, &drain))))
			continue;
		memcpy(key, entry->key, sizeof(key));
		/* The body's length is 0, so its pointer (the second `key`) is only a
		 * placeholder. */
		kv->publish(
			kv->context,
			(struct hf_kv_entry){ key, key, sizeof(key), .expires = entry->expires },
			kv->now);
	}
}

static struct hf_ms drain_deadline(const struct hf_kv_entry *entry, const struct hf_kv_access *kv)
{
	return HF_MS(kv->now.ms +
		     (int64_t)(entry->expires.tenths - kv->stamp.tenths) * MS_PER_STAMP);
}

/* Adds a pool that this node's configuration lacks, under a placeholder name. It gets no new flows,
 * and other nodes have replicated flow table entries for its old ones. So a Maglev table of one
 * empty slot is enough. Appends that table to `entries`, for the caller to install. Returns the
 * pool's id, or -1. */
static int add_removed_pool(struct hf_pools *p, uint64_t name_hash, struct hf_outer_entry *entries,
			    uint32_t *count)
{
	char name[24];
	const struct hf_config_pool pool = { .name = name, .table_size = 1 };
	struct hf_slot *slots = NULL;
	uint16_t id;
	int table_fd;

	snprintf(name, sizeof(name), "?%llx", (unsigned long long)name_hash);
	id = hf_pools_find_id(p, &pool);
	table_fd = id < HF_CONFIG_POOLS_MAX ? hf_kernel_table_create_slots(1, &slots) : -1;
	if (table_fd < 0)
		return -1;
	entries[(*count)++] = (struct hf_outer_entry){ .key = id, .table = table_fd };
	hf_pools_init_pool(p, id, &pool);
	p->pool[id].name_hash = name_hash;
	p->pool[id].slots = p->homes->pool[id].slots = slots;
	p->homes->pool[id].size = 1;
	return id;
}

/* Adds the draining services that only the KV store has, with their pools. Returns how many. */
uint32_t hf_pools_learn_service_drains(struct hf_pools *p, const struct hf_kv_access *kv)
{
	const struct hf_kv_entry *entry;
	struct hf_drain drain;
	uint64_t cursor = 0;
	struct hf_outer_entry tables[HF_CONFIG_POOLS_MAX];
	uint32_t count = 0, table_count = 0;

	while ((entry = hf_next_drain_entry(kv, &cursor, &drain)) &&
	       p->service_drains.count < HF_MAX_SERVICES) {
		int pool;

		if (!drain.is_service ||
		    hf_service_drains_has(&p->service_drains, &drain.service) ||
		    hf_service_is_covered(p->services, &drain.service))
			continue;
		pool = hf_pools_find_by_hash(p, drain.pool_hash);
		if (pool < 0 &&
		    (pool = add_removed_pool(p, drain.pool_hash, tables, &table_count)) < 0)
			continue;
		drain.service.pool = pool;
		drain.service.table_size = p->pool[pool].size;
		count += !hf_service_drains_add(&p->service_drains, &drain.service,
						drain_deadline(entry, kv));
	}
	hf_dataplane_set_pools(p->dataplane, tables, table_count);
	while (table_count)
		close(tables[--table_count].table);
	return count;
}

/* Adds the draining backends that only the KV store has. Returns how many. new_backends.c handles
 * the entries with `still_serves`. */
uint32_t hf_pools_learn_backend_drains(struct hf_pools *p, struct hf_backends *backends,
				       const struct hf_kv_access *kv)
{
	const struct hf_kv_entry *entry;
	struct hf_drain drain;
	uint64_t cursor = 0;
	uint32_t count = 0;

	while ((entry = hf_next_drain_entry(kv, &cursor, &drain))) {
		const int pool = drain.is_service ? -1 : hf_pools_find_by_hash(p, drain.pool_hash);
		struct hf_membership member = { pool, .state = HF_IN_POOL_DRAINING,
						.drain_end = drain_deadline(entry, kv) };

		if (pool < 0 || drain.still_serves)
			continue;
		member.listed_until.ms = MIN(member.drain_end.ms, kv->now.ms + HF_LISTED_DRAIN_MS);
		member.backend = hf_backends_add_draining(backends, &drain.backend, kv->now,
							  member.drain_end);
		if (member.backend && !hf_memberships_find(&p->memberships, pool, member.backend))
			count += !hf_memberships_add(&p->memberships, &member);
	}
	/* Make homes/core/ recompute which backends may have each pool's connections. */
	p->homes->agents.change_count += count > 0;
	return count;
}
