// SPDX-License-Identifier: BSD-2-Clause
/*
 * Maintains a sorted array of the holds in force, so that they can be looked up by their target.
 *
 * A hold is a drain with a name. An operator or a script sets it with `lbctl drain --hold NAME`.
 * The name lets several users drain the same target, and each end only their own drain. The target
 * is what is drained: "POOL/BACKEND", "+/BACKEND" for that backend in all pools, or "node:NAME".
 *
 * A hold is one kind of override (override.h). The other kinds have no name: a plain drain, a
 * disable and a weight. All overrides are in the cluster's key-value (KV) store. An `action` of 0
 * means that an override has ended.
 *
 * A configuration edit may give a backend's name to another server. So each item of the array has
 * two overrides: `current` for the server that has the name now, and `displaced` for the server
 * that had it before.
 */
#include "lbnode/health/core/holds.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/format.h"
#include "lib/config/edit.h"

/* Returns the index of the first hold that does not sort before this target and name. */
static uint32_t lower_bound(const struct hf_holds *holds, const char *target, const char *name)
{
	uint32_t low = 0, high = holds->count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;
		const struct hf_override *o = &holds->items[middle].current;

		if ((strcmp(o->target, target) ?: strcmp(o->hold, name)) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool has_target(const struct hf_holds *holds, uint32_t i, const char *target)
{
	return i < holds->count && strcmp(holds->items[i].current.target, target) == 0;
}

/* Removes the hold from the array, and inserts it again if the KV store has it in force. Returns 0
 * or -ENOMEM. */
int hf_holds_update(struct hf_holds *holds, const struct hf_kv_store *store, const char *target,
		    const char *name)
{
	const struct hf_kv_entry *entry = hf_hold_find_entry(store, target, name);
	const uint32_t index = lower_bound(holds, target, name);
	struct hf_hold *items = holds->items;
	struct hf_override_parts parts;

	if (has_target(holds, index, target) && strcmp(items[index].current.hold, name) == 0)
		memmove(items + index, items + index + 1,
			(--holds->count - index) * sizeof(*items));
	if (!entry || !hf_override_decode_parts(entry, &parts) ||
	    (!parts.decision.action && !parts.displaced.action))
		return 0;
	items = hf_array_grow(items, holds->count + 1, sizeof(*items));
	if (!items)
		return -ENOMEM;
	memmove(items + index + 1, items + index, (holds->count++ - index) * sizeof(*items));
	/* `parts.decision` is what the operator has set, and becomes the item's `current`. */
	items[index] = (struct hf_hold){ parts.decision, parts.displaced };
	holds->items = items;
	return 0;
}

/* Returns the hold that takes precedence: a forced one, or else the older. Either may be NULL. A
 * hold is forced if it was set with `lbctl drain node --force`. It comes first so that an older
 * hold can't hide that option from the caller. */
static const struct hf_override *select_hold(const struct hf_override *a,
					     const struct hf_override *b)
{
	if (!a || !b)
		return a ?: b;
	if (a->is_forced != b->is_forced)
		return a->is_forced ? a : b;
	return a->set_at <= b->set_at ? a : b;
}

/* Returns the target's hold that takes precedence, or NULL if it has none. `server` is the hash of
 * a backend's address, and selects between each item's `current` and `displaced`. */
const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target,
					uint64_t server)
{
	const struct hf_override *found = NULL;

	for (uint32_t i = lower_bound(holds, target, ""); has_target(holds, i, target); i++) {
		const struct hf_override *hold = hf_override_select(
			&holds->items[i].current, &holds->items[i].displaced, server);

		if (hold->action)
			found = select_hold(found, hold);
	}
	return found;
}

/*
 * Returns the override that applies to the member. The order of precedence is:
 * 1. A drain without a name, or a disable, that an operator has set.
 * 2. A hold.
 * 3. A weight, or a drain that a node has set by itself (`is_automatic`), as for a shutdown.
 */
struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_kv_store *store, const char *pool,
					  const struct hf_pool_member *member)
{
	const uint64_t server = hf_backend_address_hash(&member->address);
	const struct hf_override override =
		hf_override_find_for_server(store, pool, member->name, server);
	const struct hf_override *hold;

	if (!holds->count || (hf_override_is_drain_or_disable(&override) && !override.is_automatic))
		return override;
	hold = select_hold(hf_holds_find(holds, HF_FORMAT("%s/%s", pool, member->name), server),
			   hf_holds_find(holds, HF_FORMAT("+/%s", member->name), server));
	return hold ? *hold : override;
}
