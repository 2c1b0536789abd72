// SPDX-License-Identifier: BSD-2-Clause
/* Reports what a new configuration does to operators' overrides (drains, weights): they may move to
 * another name, no longer apply, or be missing in a new pool with the same servers. */
#include "lbctl/config/diff_overrides.h"

#include <string.h>

#include "lbctl/client/override_text.h"
#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

#define CATEGORY "decision"

/* The targets ("POOL/NAME") that an override's backends have in the new configuration. */
struct successors {
	const char *target;
	bool has_target;
	char *others; /* targets other than `target`, separated by commas; NULL: none */
};

static void add_successor(void *context, const char *target)
{
	struct successors *s = context;

	if (strcmp(target, s->target) == 0)
		s->has_target = true;
	else
		hf_append_text(&s->others, "%s%s", s->others ? ", " : "", target);
}

static void diff_override(struct hf_changes *changes, const struct hf_config_edit *edit,
			  const Holdfast__OverrideState *o)
{
	const uint64_t before = hf_config_target_address_hash(edit->old, o->target);
	const uint64_t after = hf_config_target_address_hash(edit->next, o->target);
	struct successors s = { .target = o->target };

	hf_config_edit_map_target(edit, o->target, add_successor, &s);
	if (s.others)
		hf_change_add(changes, CATEGORY, 0, "~ %s: its override %s %s (%s)", o->target,
			      s.has_target ? "also applies to" : "moves to", s.others,
			      HF_OVERRIDE_DESCRIBED(o));
	else if (before && !s.has_target)
		hf_change_add(changes, CATEGORY, 0,
			      "- %s: its override no longer applies, because %s (%s)", o->target,
			      after ? "another server gets that name" : "it is no longer listed",
			      HF_OVERRIDE_DESCRIBED(o));
	else if (before && before != after)
		hf_change_add(changes, CATEGORY, 0,
			      "~ %s: its override moves to its new address (%s)", o->target,
			      HF_OVERRIDE_DESCRIBED(o));
	else if (!before && after && o->unknown)
		hf_change_add(changes, CATEGORY, 0, "+ %s: its earlier override applies again (%s)",
			      o->target, HF_OVERRIDE_DESCRIBED(o));
	free(s.others);
}

/* Whether the override's target names this backend of this pool. */
static bool is_target(const Holdfast__OverrideState *o, const char *pool, const char *backend)
{
	return strcmp(o->target, HF_FORMAT("%s/%s", pool, backend)) == 0 ||
	       strcmp(o->target, HF_FORMAT("+/%s", backend)) == 0;
}

/* Returns the name that backend `b` of the running pool `from` would have in `pool`, or NULL if
 * `pool` does not have that server. */
static const char *name_in_pool(const struct hf_running_pool *from, const Holdfast__BackendState *b,
				const struct hf_config_pool *pool)
{
	const struct hf_config_backend *same = hf_running_pool_successor(from, pool, b);

	if (same)
		return strcmp(HF_ADDRESS_STR(&same->address), b->address) == 0 ? same->name : NULL;
	return hf_running_pool_rediscovers(from, pool, b) ? b->name : NULL;
}

static bool has_equal_override(const struct hf_node *n, const Holdfast__OverrideState *wanted,
			       const char *pool, const char *backend)
{
	HF_EACH (o, n->overrides, overrides)
		if (is_target(o, pool, backend) && strcmp(o->action, wanted->action) == 0 &&
		    o->weight == wanted->weight)
			return true;
	return false;
}

/* Reports each override of a backend in pool `origin` that would not apply to the same server in
 * pool `next`. */
static void diff_split(const struct hf_comparison *c, const struct hf_config_pool *origin,
		       const struct hf_config_pool *next)
{
	const struct hf_running_pool from = hf_running_pool_by_name(c, origin->name);

	for (uint32_t i = 0; i < from.count; i++) {
		const Holdfast__BackendState *b = from.list[i];
		const char *name = name_in_pool(&from, b, next);

		HF_EACH (o, c->node->overrides, overrides)
			if (name && is_target(o, b->pool, b->name) &&
			    !has_equal_override(c->node, o, next->name, name))
				hf_change_add(
					c->changes, CATEGORY, 0,
					"~ %s: its override does not apply to %s/%s, which is "
					"the same server (%s)",
					o->target, next->name, name, HF_OVERRIDE_DESCRIBED(o));
	}
	free(from.list);
}

static bool may_have_overrides(const struct hf_node *n, const char *pool)
{
	const char *prefix = HF_FORMAT("%s/", pool);

	HF_EACH (o, n->overrides, overrides)
		if (o->target[0] == '+' || strncmp(o->target, prefix, strlen(prefix)) == 0)
			return true;
	return false;
}

/* Reports overrides that the pool with this index would bypass, because it has the same servers as
 * a running pool. A new pool is compared with all running pools; an existing pool only with those
 * from which it takes a service. */
static void diff_splits(const struct hf_comparison *c, uint32_t pool)
{
	const struct hf_config_pool *same = c->edit.old_pool[pool];
	HF_SCOPED bool *is_origin = hf_allocate(c->old->pool_count, sizeof(*is_origin));

	HF_EACH_IN (s, c->next->services, c->next->service_count) {
		const struct hf_config_pool *origin =
			s->pool == pool ? hf_pool_of_service(c->old, s) : NULL;

		if (origin && origin != same)
			is_origin[origin - c->old->pools] = true;
	}
	for (uint32_t p = 0; p < c->old->pool_count; p++)
		if ((!same || is_origin[p]) && may_have_overrides(c->node, c->old->pools[p].name))
			diff_split(c, &c->old->pools[p], &c->next->pools[pool]);
}

void hf_diff_overrides(const struct hf_comparison *c)
{
	if (!c->node->overrides || !c->node->overrides->n_overrides)
		return;
	HF_EACH (o, c->node->overrides, overrides)
		if (hf_config_edit_touches(&c->edit, o->target))
			diff_override(c->changes, &c->edit, o);
	for (uint32_t p = 0; p < c->next->pool_count; p++)
		diff_splits(c, p);
}
