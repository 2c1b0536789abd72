// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/decisions.h"

#include <string.h>

#include "lbctl/asking/override_text.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/config/edit.h"

#define WHAT "decision"

/* Where an override's servers are after the edit. */
struct successors {
	const char *target;
	bool has_target;
	char *others; /* separated by commas; NULL: none */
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
	const uint64_t before = hf_config_server_of(edit->former, o->target);
	const uint64_t after = hf_config_server_of(edit->next, o->target);
	struct successors s = { .target = o->target };

	hf_config_edit_follow(edit, o->target, add_successor, &s);
	if (s.others)
		hf_change_add(changes, WHAT, 0, "~ %s: its override %s %s (%s)", o->target,
			      s.has_target ? "also applies to" : "moves to", s.others,
			      HF_OVERRIDE_DESCRIBED(o));
	else if (before && !s.has_target)
		hf_change_add(changes, WHAT, 0,
			      "- %s: its override no longer applies, because %s (%s)", o->target,
			      after ? "another server gets that name" : "it is no longer listed",
			      HF_OVERRIDE_DESCRIBED(o));
	else if (before && before != after)
		hf_change_add(changes, WHAT, 0, "~ %s: its override moves to its new address (%s)",
			      o->target, HF_OVERRIDE_DESCRIBED(o));
	else if (!before && after && o->unknown)
		hf_change_add(changes, WHAT, 0, "+ %s: its earlier override applies again (%s)",
			      o->target, HF_OVERRIDE_DESCRIBED(o));
	free(s.others);
}

/* Returns the state of a listed backend, or NULL. */
static const Holdfast__BackendState *find_state(const struct hf_node *n,
						const struct hf_config_pool *pool,
						const struct hf_config_backend *backend)
{
	HF_EACH (b, n->backends, backends)
		if (strcmp(b->name, backend->name) == 0 && strcmp(b->pool, pool->name) == 0)
			return b;
	return NULL;
}

/* Returns the first backend of `next` that is up now, or is new; or NULL. */
static const struct hf_config_backend *find_first_usable(const struct hf_node *n,
							 const struct hf_config_pool *former,
							 const struct hf_config_pool *next)
{
	HF_EACH_IN (backend, next->backends, next->backend_count) {
		const struct hf_config_backend *was = hf_config_same_backend(next, backend, former);
		const Holdfast__BackendState *b = was ? find_state(n, former, was) : NULL;

		if (!backend->is_drained && (!b || b->weight || hf_backend_is(b, HF_USABLE_UP)))
			return backend;
	}
	return NULL;
}

/* Whether the server keeps its place in any order of the list (lbnode/health/core/active.h). */
static bool stays_preferred(const Holdfast__BackendState *b, const struct hf_config_pool *next)
{
	return b->preferred || !next->preempts;
}

static void diff_active(struct hf_changes *changes, const struct hf_node *n,
			const struct hf_config_pool *former, const struct hf_config_backend *active,
			const struct hf_config_pool *next)
{
	const Holdfast__BackendState *b = find_state(n, former, active);
	const struct hf_config_backend *same, *first;

	if (!b || !b->weight)
		return;
	same = hf_config_same_backend(former, active, next);
	first = find_first_usable(n, former, next);
	if (!same)
		hf_change_add(changes, WHAT, 0,
			      "- %s/%s: it is no longer listed, so another server becomes active",
			      former->name, active->name);
	else if (first && first != same && !stays_preferred(b, next))
		hf_change_add(changes, "pool",
			      next->on_down == HF_CONFIG_ON_DOWN_RESET ? b->pins : 0,
			      "~ %s: %s becomes active instead of %s, because it comes first",
			      next->name, first->name, active->name);
	else if (strcmp(former->name, next->name) != 0 || strcmp(active->name, same->name) != 0 ||
		 !hf_address_equal(&active->address, &same->address) ||
		 former->encapsulation != next->encapsulation || former->gue_port != next->gue_port)
		hf_change_add(changes, WHAT, 0,
			      "~ %s/%s: it stays the active server, as %s/%s at %s", former->name,
			      active->name, next->name, same->name, HF_ADDRESS(&same->address));
}

static void diff_decisions(struct hf_changes *changes, const struct hf_node *n,
			   const struct hf_config_edit *edit)
{
	HF_EACH (o, n->overrides, overrides)
		if (hf_config_edit_touches(edit, o->target))
			diff_override(changes, edit, o);
	for (uint32_t p = 0; p < edit->next->pool_count; p++) {
		const struct hf_config_pool *former = edit->former_pool[p];

		if (!former || !former->has_one_active || !edit->next->pools[p].has_one_active)
			continue;
		HF_EACH_IN (backend, former->backends, former->backend_count)
			diff_active(changes, n, former, backend, &edit->next->pools[p]);
	}
}

static bool has_decisions(const struct hf_node *n)
{
	HF_EACH (b, n->backends, backends)
		if (b->one_active)
			return true;
	return n->overrides && n->overrides->n_overrides;
}

void hf_changes_of_decisions(struct hf_changes *changes, const struct hf_node *n,
			     const struct hf_config *next)
{
	struct hf_config_edit edit;
	const struct hf_config *former;

	/* Older releases move no decision. */
	if (!n->written || !n->written->text.len || !n->lbnode || !n->lbnode->knows_holds ||
	    !has_decisions(n))
		return;
	former = hf_load_sections("the configuration in force", (const char *)n->written->text.data,
				  n->written->text.len, "");
	if (!former)
		return;
	if (hf_config_edit_init(&edit, former, next) == 0)
		diff_decisions(changes, n, &edit);
	hf_config_edit_free(&edit);
	hf_config_free(former);
}
