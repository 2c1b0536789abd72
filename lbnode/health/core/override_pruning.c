// SPDX-License-Identifier: BSD-2-Clause
/*
 * Forgets **obsolete** overrides, if there are very many: tombstones, and those whose backend is in
 * no pool. Scripts may give each hold a new name, and autoscalers each server.
 *
 * An override in force ends only if no node has its backend. So a node that lacks the backend first
 * sets `forget_at`, and any node that has it clears that again.
 */
#include <stdlib.h>
#include <string.h>

#include "lbnode/health/core/internal.h"

#define OBSOLETE_MAX 4096
#define HOUR	     (3600 * HF_STAMPS_PER_SECOND)
#define MIN_AGE	     (7 * 24 * HOUR)
/* The time that nodes have to object to the end of an override, and to learn of a tombstone. */
#define OBJECTION_TIME (6 * HOUR)
#define TOMBSTONE_TIME HOUR
#define INTERVAL_MS    3600000

struct backend_name {
	const char *backend, *pool; /* without a pool, it matches all */
};

struct pruning {
	struct hf_health *health;
	struct hf_stamp stamp;
	struct backend_name *names; /* sorted */
	size_t count;
};

static int compare_names(const void *wanted, const void *listed)
{
	const struct backend_name *a = wanted, *b = listed;

	return strcmp(a->backend, b->backend) ?: a->pool ? strcmp(a->pool, b->pool) : 0;
}

static bool list_backends(struct pruning *p, const struct hf_all_members *members)
{
	size_t total = 0;

	for (uint32_t i = 0; i < members->config->pool_count; i++)
		total += members->pools[i].count;
	p->names = calloc(total + 1, sizeof(*p->names));
	if (!p->names)
		return false;
	for (uint32_t i = 0; i < members->config->pool_count; i++)
		for (uint32_t m = 0; m < members->pools[i].count; m++)
			p->names[p->count++] =
				(struct backend_name){ members->pools[i].member[m].name,
						       members->config->pools[i].name };
	qsort(p->names, p->count, sizeof(*p->names), compare_names);
	return true;
}

static bool is_obsolete(const struct pruning *p, const struct hf_override *o)
{
	char pool[HF_OVERRIDE_TARGET_MAX + 1], *backend = pool;
	struct backend_name name;

	if (!o->action || hf_hold_node_of(o->target))
		return !o->action;
	memcpy(pool, o->target, sizeof(pool));
	strsep(&backend, "/");
	name = (struct backend_name){ backend, pool[0] == '+' ? NULL : pool };
	return !bsearch(&name, p->names, p->count, sizeof(name), compare_names);
}

static bool has_too_many(const struct pruning *p)
{
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;
	uint32_t count = 0;

	for (uint64_t cursor = 0;
	     count <= OBSOLETE_MAX && (entry = hf_kv_next(p->health->store, &cursor));)
		count += hf_override_decode_parts(entry, &parts) && parts.decision.version &&
			 is_obsolete(p, &parts.decision);
	return count > OBSOLETE_MAX;
}

/* Takes the override's next step towards being forgotten, or back. Returns whether it has
 * changed. */
static bool prune_override(const struct pruning *p, struct hf_override *o, bool may_begin)
{
	const struct hf_stamp old = o->forget_at, now = p->stamp;

	if (!is_obsolete(p, o)) {
		o->forget_at.tenths = 0;
	} else if (!old.tenths && may_begin &&
		   hf_stamp_age(hf_overrides_last_change(o, now), now).tenths >= MIN_AGE) {
		o->forget_at.tenths = now.tenths + (o->action ? OBJECTION_TIME : TOMBSTONE_TIME);
	} else if (o->action && old.tenths && old.tenths <= now.tenths) {
		o->action = HF_OVERRIDE_NONE;
		o->forget_at.tenths = now.tenths + TOMBSTONE_TIME;
	}
	if (o->forget_at.tenths == old.tenths)
		return false;
	o->version += HF_VERSION_BUMP_REDATED;
	return true;
}

void hf_overrides_prune(struct hf_health *h, struct hf_ms now)
{
	struct pruning p = { .health = h, .stamp = hf_shared_stamp(h->shared, now) };
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;
	bool may_begin;

	if (now.ms < h->next_pruning.ms || !h->review.was_clock_trusted || !h->members ||
	    !list_backends(&p, h->members))
		return;
	h->next_pruning.ms = now.ms + INTERVAL_MS;
	may_begin = has_too_many(&p);
	for (uint64_t cursor = 0; (entry = hf_kv_next(h->store, &cursor));)
		if (hf_override_decode_parts(entry, &parts) && parts.decision.version &&
		    prune_override(&p, &parts.decision, may_begin))
			hf_overrides_publish(h, &parts, entry, entry->author, now);
	free(p.names);
}
