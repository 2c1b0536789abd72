// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/discovery/discovery.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/predecessors.h"
#include "lbnode/discovery/source.h"

struct hf_discovery {
	const struct hf_config *config;
	const char *instance;
	void (*changed)(void *context);
	void *context;
	bool started;
	struct hf_found_list *lists;
	struct hf_source *sources;
};

void hf_discovery_notify(struct hf_discovery *d)
{
	if (d->started)
		d->changed(d->context);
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
		const bool has_source = hf_config_has_source(&config->pools[i].discover);

		d->sources[i] = (struct hf_source){
			d,
			&config->pools[i],
			&config->node,
			&d->lists[i],
			.history.state = { .is_unconfirmed = has_source, .has_gap = true },
		};
	}
	return d;
}

struct hf_discovery *hf_discovery_load(const struct hf_config *config, const char *instance)
{
	struct hf_discovery *d = allocate_discovery(config, instance);

	for (uint32_t i = 0; d && i < config->pool_count; i++)
		if (hf_config_has_source(&config->pools[i].discover))
			hf_stored_list_load(&d->sources[i], instance, true);
	return d;
}

static int continue_source(struct hf_source *source, const struct hf_source *former)
{
	source->history = former->history;
	source->history.is_saved &= strcmp(source->pool->name, former->pool->name) == 0;
	return hf_found_set(source->list, former->list->member, former->list->count);
}

/* Adds the backends of `former` that the source's pool does not list. A backup is left out, since a
 * list can't say that it is one. */
static int carry_backends(struct hf_source *source, const struct hf_source *former)
{
	const struct hf_config_pool *pool = former->pool;
	const uint32_t most = source->list->count + former->list->count + pool->backend_count;
	struct hf_found *all = calloc(most + 1, sizeof(*all));
	uint32_t count = 0;
	int err;

	if (!all)
		return -ENOMEM;
	for (uint32_t i = 0; i < source->list->count; i++)
		all[count++] = source->list->member[i];
	for (uint32_t i = 0; i < former->list->count; i++)
		all[count++] = former->list->member[i];
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_config_backend *b = &pool->backends[i];

		all[count] = (struct hf_found){ "", b->address, b->weight, b->is_drained };
		snprintf(all[count].name, sizeof(all[count].name), "%s", b->name);
		count += !b->is_backup && !hf_pool_lists(source->pool, &all[count]);
	}
	err = hf_found_set(source->list, all, count);
	source->history.is_carried = source->list->count;
	free(all);
	return err;
}

/* `pairs` are the pool's `count` predecessors. Returns 0 or -ENOMEM. */
static int inherit_source(struct hf_source *source, const struct hf_discovery *former,
			  const struct hf_predecessor *pairs, uint32_t count)
{
	int err = 0;

	/* A pool that was there before needs no other pool's backends. */
	if (count && !pairs[0].has_other_name)
		count = 1;
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_source *old = &former->sources[pairs[i].former];

		if (hf_config_is_same_source(&source->pool->discover, &old->pool->discover))
			return continue_source(source, old) == -ENOMEM ? -ENOMEM : 0;
	}
	for (uint32_t i = 0; i < count && err != -ENOMEM; i++)
		err = carry_backends(source, &former->sources[pairs[i].former]);
	if (!count)
		hf_stored_list_load(source, former->instance, false);
	/* On a running node, a feed's file is as current as it will get. */
	source->history.state.is_unconfirmed = !former->started || source->pool->discover.dns;
	return err == -ENOMEM ? err : 0;
}

static int inherit_sources(struct hf_discovery *d, const struct hf_discovery *former)
{
	uint32_t count = 0, next = 0;
	struct hf_predecessor *pairs = hf_predecessors_find(former->config, d->config, &count);
	int err = pairs ? 0 : -ENOMEM;

	for (uint32_t i = 0; i < d->config->pool_count && !err; i++) {
		const uint32_t first = next;

		while (next < count && pairs[next].pool == i)
			next++;
		if (hf_config_has_source(&d->config->pools[i].discover))
			err = inherit_source(&d->sources[i], former, pairs + first, next - first);
	}
	free(pairs);
	return err;
}

struct hf_discovery *hf_discovery_new(const struct hf_config *config,
				      const struct hf_discovery *former,
				      void (*changed)(void *context), void *context)
{
	struct hf_discovery *d = allocate_discovery(config, former->instance);

	if (!d || inherit_sources(d, former) < 0) {
		hf_discovery_delete(d);
		return NULL;
	}
	d->changed = changed;
	d->context = context;
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (config->pools[i].discover.file)
			hf_file_source_read(&d->sources[i]);
	return d;
}

void hf_discovery_start(struct hf_discovery *d, uv_loop_t *loop)
{
	d->started = true;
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
		hf_found_clear(&d->sources[i].applied);
		if (d->lists)
			hf_found_clear(&d->lists[i]);
	}
	free(d->lists);
	free(d->sources);
	free(d);
}

struct hf_all_members *hf_discovery_members(const struct hf_discovery *d, uint32_t *left_out)
{
	struct hf_all_members *members = hf_all_members_new(d->config, d->lists, left_out);

	for (uint32_t i = 0; members && i < d->config->pool_count; i++) {
		struct hf_pool_members *pool = &members->pools[i];

		pool->source = d->sources[i].history.state;
		pool->source.is_cut =
			left_out && left_out[i] && pool->count >= pool->config->table_size;
	}
	return members;
}

void hf_discovery_commit(struct hf_discovery *d)
{
	for (struct hf_source *s = d->sources; s < d->sources + d->config->pool_count; s++) {
		if (!hf_config_has_source(&s->pool->discover))
			continue;
		hf_found_clear(&s->applied);
		s->is_changed = false;
		s->history.state.has_gap = s->history.state.is_unconfirmed || s->history.is_carried;
		if (!s->history.is_saved)
			hf_stored_list_save(s, d->instance);
		s->history.is_saved = true;
	}
}

bool hf_discovery_refuse_longest(struct hf_discovery *d, const char *why)
{
	struct hf_source *longest = NULL;

	for (struct hf_source *s = d->sources; s < d->sources + d->config->pool_count; s++)
		if (s->is_changed && (!longest || s->list->count > longest->list->count))
			longest = s;
	if (longest)
		hf_source_rollback(longest, why);
	return longest;
}

const char *hf_discovery_failure(const struct hf_discovery *d, uint32_t pool)
{
	if (d && d->sources[pool].history.complaint[0])
		return d->sources[pool].history.complaint;
	return hf_discovery_is_switching(d, pool) ? "no answer yet" : NULL;
}

bool hf_discovery_is_switching(const struct hf_discovery *d, uint32_t pool)
{
	return d && d->sources[pool].history.is_carried;
}
