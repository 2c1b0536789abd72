// SPDX-License-Identifier: BSD-2-Clause
/*
 * Service discovery. A pool can have one source of backends: a member file or a DNS name. This file
 * holds each pool's source, and the last good list of backends that the source has reported.
 *
 * When a list changes, on_change() is called. The owner builds the pools' members from all lists,
 * and tries to apply them. It then commits the lists, which saves them to disk, or rolls one back.
 *
 * A reload creates a new struct hf_discovery, to which hf_discovery_new() carries the lists over.
 * If the reload has changed a pool's source, the pool would be empty until the new source answers.
 * So it inherits its old backends for that time.
 */
#include "lbnode/discovery/discovery.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/predecessors.h"
#include "lbnode/discovery/source.h"
#include "lbnode/persist/state_file.h"

struct hf_discovery {
	const struct hf_config *config;
	const char *instance;
	void (*on_change)(void *context);
	void *context;
	bool started;
	/* The last good list of each pool's source, by pool index. */
	struct hf_endpoint_list *lists;
	/* By pool index; unused for pools without discovery. */
	struct hf_source *sources;
};

void hf_discovery_notify_change(struct hf_discovery *d)
{
	if (d->started)
		d->on_change(d->context);
}

static struct hf_discovery *allocate_discovery(const struct hf_config *config, const char *instance)
{
	struct hf_discovery *d = calloc(1, sizeof(*d));

	if (!d)
		return NULL;
	d->config = config;
	d->instance = instance;
	d->lists = calloc(config->pool_count + 1, sizeof(*d->lists));
	d->sources = calloc(config->pool_count + 1, sizeof(*d->sources));
	if (!d->lists || !d->sources) {
		hf_discovery_delete(d);
		return NULL;
	}
	for (uint32_t i = 0; i < config->pool_count; i++) {
		const bool has_source = hf_config_has_discovery(&config->pools[i].discover);

		d->sources[i] = (struct hf_source){
			d,
			&config->pools[i],
			&config->node,
			&d->lists[i],
			/* The source has not answered yet, so its list may be stale. Nor was it
			 * watched until now, so the changes in its first answer may be old. */
			.info.state = { .is_unconfirmed = has_source,
					.is_change_time_unknown = true },
		};
	}
	return d;
}

struct hf_discovery *hf_discovery_load(const struct hf_config *config, const char *instance)
{
	struct hf_discovery *d = allocate_discovery(config, instance);

	for (uint32_t i = 0; d && i < config->pool_count; i++)
		if (hf_config_has_discovery(&config->pools[i].discover))
			hf_stored_list_load(&d->sources[i], instance);
	return d;
}

/* Copies the state and the list of a source that a reload has not changed. */
static int copy_source_state(struct hf_source *source, const struct hf_source *old)
{
	source->info = old->info;
	/* The list is stored under the pool's name, so a renamed pool must save it again. */
	source->info.is_saved &= strcmp(source->pool->name, old->pool->name) == 0;
	return hf_endpoint_list_set(source->list, old->list->member, old->list->count);
}

/* Adds the backends of `old` to the source's list, so that they serve until the new source answers.
 * Skips configured backends that the new pool lists itself. Also skips backups, since a discovered
 * list can't mark a backend as one. */
static int inherit_backends(struct hf_source *source, const struct hf_source *old)
{
	const struct hf_config_pool *pool = old->pool;
	const uint32_t max_count = source->list->count + old->list->count + pool->backend_count;
	struct hf_endpoint *merged = calloc(max_count + 1, sizeof(*merged));
	uint32_t count = 0;
	int err;

	if (!merged)
		return -ENOMEM;
	for (uint32_t i = 0; i < source->list->count; i++)
		merged[count++] = source->list->member[i];
	for (uint32_t i = 0; i < old->list->count; i++)
		merged[count++] = old->list->member[i];
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_config_backend *b = &pool->backends[i];

		merged[count] = (struct hf_endpoint){ "", b->address, b->weight, b->is_drained };
		snprintf(merged[count].name, sizeof(merged[count].name), "%s", b->name);
		/* A skipped backend is not counted, so the next one overwrites it. */
		count += !b->is_backup &&
			 !hf_pool_has_configured_backend(source->pool, &merged[count]);
	}
	err = hf_endpoint_list_set(source->list, merged, count);
	/* An empty list counts as not inherited. */
	source->info.is_inherited = source->list->count;
	free(merged);
	return err;
}

/* Initialises a source from the old configuration. `predecessors` are the `count` old pools that
 * had this pool's name or one of its services. Returns 0 or -ENOMEM; an empty list (-ENODATA) is no
 * error. */
static int init_source_from_old(struct hf_source *source, const struct hf_discovery *old,
				const struct hf_predecessor *predecessors, uint32_t count)
{
	int err = 0;

	/* A predecessor of the same name comes first. If there is one, the others are ignored. */
	if (count && !predecessors[0].has_other_name)
		count = 1;
	/* If a predecessor had the same source, continue with its list. */
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_source *old_source = &old->sources[predecessors[i].old_pool];

		if (hf_config_is_same_discovery(&source->pool->discover,
						&old_source->pool->discover))
			return copy_source_state(source, old_source) == -ENOMEM ? -ENOMEM : 0;
	}
	/* The source is new. The predecessors' backends serve until it answers. */
	for (uint32_t i = 0; i < count && err != -ENOMEM; i++)
		err = inherit_backends(source, &old->sources[predecessors[i].old_pool]);
	/* A new pool may have a list on disk from an earlier configuration. */
	if (!count)
		hf_stored_list_load(source, old->instance);
	/* An unconfirmed list may be stale. That is so for a DNS name until it answers, and for a
	 * member file at lbnode's start. At a reload, the file's writer has had time to update
	 * it. */
	source->info.state.is_unconfirmed = !old->started || source->pool->discover.dns;
	return err == -ENOMEM ? err : 0;
}

static int init_sources_from_old(struct hf_discovery *d, const struct hf_discovery *old)
{
	uint32_t count = 0, next = 0;
	struct hf_predecessor *predecessors = hf_predecessors_find(old->config, d->config, &count);
	int err = predecessors ? 0 : -ENOMEM;

	for (uint32_t i = 0; i < d->config->pool_count && !err; i++) {
		const uint32_t first = next;

		/* The predecessors are sorted by pool. Those of pool i are at [first, next). */
		while (next < count && predecessors[next].pool == i)
			next++;
		if (hf_config_has_discovery(&d->config->pools[i].discover))
			err = init_source_from_old(&d->sources[i], old, predecessors + first,
						   next - first);
	}
	free(predecessors);
	return err;
}

struct hf_discovery *hf_discovery_preview(const struct hf_config *config,
					  const struct hf_discovery *old)
{
	struct hf_discovery *d = allocate_discovery(config, old->instance);

	if (!d || init_sources_from_old(d, old) == 0)
		return d;
	hf_discovery_delete(d);
	return NULL;
}

struct hf_discovery *hf_discovery_new(const struct hf_config *config,
				      const struct hf_discovery *old,
				      void (*on_change)(void *context), void *context)
{
	struct hf_discovery *d = hf_discovery_preview(config, old);

	if (!d)
		return NULL;
	d->on_change = on_change;
	d->context = context;
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (config->pools[i].discover.file)
			hf_file_source_read(&d->sources[i]);
	return d;
}

void hf_discovery_start(struct hf_discovery *d, uv_loop_t *loop)
{
	d->started = true;
	hf_stored_lists_prune(d->config, HF_STATE_DIRECTORY, d->instance);
	for (uint32_t i = 0; i < d->config->pool_count; i++) {
		if (d->config->pools[i].discover.file)
			d->sources[i].file = hf_file_source_new(&d->sources[i], loop);
		if (d->config->pools[i].discover.dns)
			d->sources[i].dns = hf_dns_source_new(&d->sources[i], loop);
	}
}

void hf_discovery_delete(struct hf_discovery *d)
{
	if (!d)
		return;
	for (uint32_t i = 0; d->sources && i < d->config->pool_count; i++) {
		if (d->sources[i].file)
			hf_file_source_delete(d->sources[i].file);
		if (d->sources[i].dns)
			hf_dns_source_delete(d->sources[i].dns);
		hf_endpoint_list_clear(&d->sources[i].rollback_list);
		if (d->lists)
			hf_endpoint_list_clear(&d->lists[i]);
	}
	free(d->lists);
	free(d->sources);
	free(d);
}

struct hf_all_members *hf_discovery_build_members(const struct hf_discovery *d, uint32_t *skipped)
{
	struct hf_all_members *members = hf_all_members_new(d->config, d->lists, skipped);

	for (uint32_t i = 0; members && i < d->config->pool_count; i++) {
		struct hf_pool_members *pool = &members->pools[i];

		pool->source = d->sources[i].info.state;
		/* Backends were skipped because the pool's Maglev table is full. */
		pool->source.is_truncated =
			skipped && skipped[i] && pool->count >= pool->config->table_size;
	}
	return members;
}

/* Records that the sources' latest lists are now in force, and saves those that have changed. */
void hf_discovery_commit(struct hf_discovery *d)
{
	for (struct hf_source *s = d->sources; s < d->sources + d->config->pool_count; s++) {
		if (!hf_config_has_discovery(&s->pool->discover))
			continue;
		hf_endpoint_list_clear(&s->rollback_list);
		s->is_uncommitted = false;
		/* If the committed list is not a current answer of the source, the next answer may
		 * differ from it by changes that happened long ago. */
		s->info.state.is_change_time_unknown =
			s->info.state.is_unconfirmed || s->info.is_inherited;
		if (!s->info.is_saved)
			hf_stored_list_save(s, d->instance);
		s->info.is_saved = true;
	}
}

uint32_t hf_discovery_count_uncommitted(const struct hf_discovery *d)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < d->config->pool_count; i++)
		count += d->sources[i].is_uncommitted;
	return count;
}

/* For new lists that together have too many backends: rolls back the longest uncommitted one.
 * Returns false if there is none. */
bool hf_discovery_reject_longest_list(struct hf_discovery *d, const char *reason)
{
	struct hf_source *longest = NULL;

	for (struct hf_source *s = d->sources; s < d->sources + d->config->pool_count; s++)
		if (s->is_uncommitted && (!longest || s->list->count > longest->list->count))
			longest = s;
	if (longest)
		hf_source_rollback(longest, reason);
	return longest;
}

/* Returns why the pool's members may be stale, or NULL. */
const char *hf_discovery_error(const struct hf_discovery *d, uint32_t pool)
{
	if (d && d->sources[pool].info.last_error[0])
		return d->sources[pool].info.last_error;
	return hf_discovery_is_switching_source(d, pool) ? "no answer yet" : NULL;
}

bool hf_discovery_is_switching_source(const struct hf_discovery *d, uint32_t pool)
{
	return d && d->sources[pool].info.is_inherited;
}
