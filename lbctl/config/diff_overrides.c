// SPDX-License-Identifier: BSD-2-Clause
/* Reports what a new configuration does to operators' overrides (drains, weights): they may move to
 * another name, no longer apply, or be missing in a new pool with the same servers. */
#include "lbctl/config/diff_overrides.h"

#include <string.h>

#include "lbctl/client/override_text.h"
#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "proto/hold.h"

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
	if (!o->weight)
		hf_config_edit_map_takeovers(edit, o->target, add_successor, &s);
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
		if (hf_override_names(o->target, pool, backend) &&
		    strcmp(o->action, wanted->action) == 0 && o->weight == wanted->weight)
			return true;
	return false;
}

static bool inherits_service(const struct hf_comparison *c, const struct hf_config_pool *from,
			     const struct hf_config_pool *to)
{
	HF_EACH_IN (pair, c->edit.takeovers, c->edit.takeover_count)
		if (&c->old->pools[pair->old_pool] == from && &c->next->pools[pair->pool] == to)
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
			if (name && hf_override_names(o->target, b->pool, b->name) &&
			    (o->weight || !inherits_service(c, origin, next)) &&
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

/* Reports overrides that a new pool would bypass, because it has the same servers as a running
 * one. */
static void diff_splits(const struct hf_comparison *c, uint32_t pool)
{
	for (uint32_t p = 0; !c->edit.old_pool[pool] && p < c->old->pool_count; p++)
		if (may_have_overrides(c->node, c->old->pools[p].name))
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
