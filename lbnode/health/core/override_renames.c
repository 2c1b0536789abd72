// SPDX-License-Identifier: BSD-2-Clause
/*
 * Moves overrides (an operator's drain, disable or weight) along with their server when a
 * configuration edit renames a backend or a pool (lib/config/edit.h). Otherwise a rename would
 * undrain a server. The entry point is hf_override_renames_apply().
 *
 * An override is stored in the cluster's KV store under a name, its **target**, such as
 * "POOL/BACKEND". Its `server` is a hash of the address for which that name stood; 0 means unknown,
 * or no such backend. For each override, or tombstone of an ended one:
 *  - A copy is published under its server's new target.
 *  - The original stays in force for nodes that have not loaded the edit, marked `is_moved`.
 *  - If another server gets the old name, the original becomes the entry's `displaced` part. That
 *    applies only to its own server, and is restored if a rollback brings that server back.
 *  - A drain or disable in force is also copied into a pool that takes over its pool's services.
 *
 * Each node does this when it loads the edit, which may be days after the others. So all steps are
 * idempotent, and none overrules a later decision. A rollback is an edit like any other.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"
#include "lib/base/array.h"

/* A planned change to one override. All updates are collected before the first is published,
 * because two servers may swap their names. */
struct override_update {
	struct hf_override override;
	/* The version that the target's override had when this update was planned. */
	uint64_t replaced_version;
	/* True: a copy under the server's new target. False: a change under the old target. */
	bool is_copy;
	bool may_change_server; /* the target may have stood for another server before the edit */
};

struct rename_context {
	struct hf_health *health;
	const struct hf_config_edit *edit;
	struct override_update *updates;
	uint32_t count;
	int err;
	/* The override that is being processed. */
	const struct hf_override *original;
	/* Whether the original's server keeps its target, and whether it gets any other target. */
	bool server_keeps_target, is_copied;
};

/* Reads the KV entry of pattern->target into `parts`. An entry has the operator's decision and an
 * automatic drain; returns the one of the same kind as `pattern`. Its version is 0 if it is
 * absent. */
static struct hf_override *read_matching_part(const struct hf_kv_store *store,
					      const struct hf_override *pattern,
					      struct hf_override_parts *parts)
{
	hf_override_read_parts(store, pattern, parts);
	return pattern->is_automatic ? &parts->auto_drain : &parts->decision;
}

static void add_update(struct rename_context *r, const struct override_update *update)
{
	if (HF_ARRAY_RESERVE(r->updates, r->count + 1))
		r->updates[r->count++] = *update;
	else
		r->err = -ENOMEM;
}

/* Whether two targets are equal after the '/'. */
static bool have_same_backend_name(const char *a, const char *b)
{
	return strcmp(strchr(a, '/'), strchr(b, '/')) == 0;
}

/* Whether `copy` is not needed, because `current`, the override already stored under its target, is
 * the same copy or a later decision about the same server. */
static bool is_superseded(const struct rename_context *r, const struct hf_override *copy,
			  const struct hf_override *current)
{
	const uint64_t server =
		current->server ?: hf_config_target_address_hash(r->edit->old, copy->target);

	/* Marking `current` as moved has raised its version by 1, which does not make it a later
	 * decision. */
	return (!server || server == copy->server ||
		have_same_backend_name(copy->target, r->original->target)) &&
	       current->version >= copy->version + current->is_moved;
}

/* Called for each target that the original's server has after the edit. Plans a copy to that
 * target, unless it is the old one. */
static void copy_to_target(void *context, const char *target)
{
	struct rename_context *r = context;
	struct override_update update = { *r->original, .is_copy = true,
					  .may_change_server = true };
	struct hf_override *copy = &update.override;
	const struct hf_override *current;
	struct hf_override_parts parts;

	if (strcmp(target, r->original->target) == 0) {
		r->server_keeps_target = true;
		return;
	}
	r->is_copied = true;
	snprintf(copy->target, sizeof(copy->target), "%s", target);
	copy->server = hf_config_target_address_hash(r->edit->next, target);
	copy->is_moved = false;
	copy->replaces = 0;
	current = read_matching_part(r->health->store, copy, &parts);
	update.replaced_version = current->version;
	if (!is_superseded(r, copy, current))
		add_update(r, &update);
}

/* Called for each target of the original's server in a pool that takes over a service. That pool's
 * own override stays if it is in force, unless it has moved away and now returns. */
static void copy_to_successor(void *context, const char *target)
{
	struct rename_context *r = context;
	struct hf_override own = *r->original;
	const struct hf_override *current;
	struct hf_override_parts parts;

	snprintf(own.target, sizeof(own.target), "%s", target);
	current = read_matching_part(r->health->store, &own, &parts);
	if (!current->action || current->is_moved)
		copy_to_target(r, target);
}

/* Whether an override whose target named no backend before the edit is meant for `server`, which
 * gets that target now. */
static bool is_meant_for_new_server(const struct rename_context *r, const struct hf_override *o,
				    uint64_t server)
{
	const struct hf_config_backend *origin = hf_config_edit_origin(r->edit, o->target);

	/* An override that was never moved was waiting for any backend of that name. A moved one
	 * belongs to an existing backend (`origin`), which is recognised by its address or its
	 * name. */
	return !o->is_moved || (origin && (o->server == server ||
					   strcmp(origin->name, strchr(o->target, '/') + 1) == 0));
}

/* Returns what replaces `o` when its target passes to another server. That is the displaced
 * decision if a rollback brings that decision's server back, and otherwise a tombstone. */
static struct hf_override override_for_new_server(const struct rename_context *r,
						  const struct hf_override *o,
						  const struct hf_override *displaced,
						  uint64_t server)
{
	struct hf_override ended = *o;

	if (!o->is_automatic && displaced->version && displaced->server == server &&
	    !hf_config_edit_origin(r->edit, o->target))
		return *displaced;
	ended.action = HF_OVERRIDE_NONE;
	return ended;
}

/* Plans the updates for one override: copies to its server's new targets, and any change under its
 * old target. */
static void plan_updates(struct rename_context *r, const struct hf_override *o,
			 const struct hf_override *displaced)
{
	const uint64_t old_server = hf_config_target_address_hash(r->edit->old, o->target);
	const uint64_t new_server = hf_config_target_address_hash(r->edit->next, o->target);
	struct override_update update = { *o, o->version, .is_copy = false };

	/* Another node has already written this override for the new configuration. */
	if (old_server && new_server && old_server != new_server && o->server == new_server)
		return;
	r->original = o;
	r->is_copied = false;
	r->server_keeps_target = !old_server && is_meant_for_new_server(r, o, new_server);
	/* Plans the copies, and finds out whether the server keeps its target. */
	hf_config_edit_map_target(r->edit, o->target, copy_to_target, r);
	if (hf_override_is_drain_or_disable(o))
		hf_config_edit_map_takeovers(r->edit, o->target, copy_to_successor, r);
	/* Another server gets the old name, and must not inherit the override. */
	if (new_server && !r->server_keeps_target)
		update.override = override_for_new_server(r, o, displaced, new_server);
	update.may_change_server = !r->server_keeps_target;
	update.override.server = new_server ?: o->server;
	/* If no server has the old name now, the original remains only for nodes that have not
	 * loaded the edit. */
	update.override.is_moved = !new_server && (o->is_moved || r->is_copied);
	/* Update the old target only if something has changed. Merely filling in an unknown
	 * `server` is not worth an update. */
	if (update.override.action != o->action || update.override.is_moved != o->is_moved ||
	    (update.override.server != o->server && (o->server || old_server != new_server)))
		add_update(r, &update);
}

static void collect_updates(struct rename_context *r)
{
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;

	for (uint64_t cursor = 0; (entry = hf_kv_next(r->health->store, &cursor));) {
		if (!hf_override_decode_parts(entry, &parts) ||
		    !hf_config_edit_touches(r->edit, hf_override_any_part(&parts)->target))
			continue;
		if (parts.decision.version)
			plan_updates(r, &parts.decision, &parts.displaced);
		if (parts.auto_drain.version)
			plan_updates(r, &parts.auto_drain, &parts.displaced);
	}
}

/* If the update passes the target to another server, saves the current decision as the `displaced`
 * part. Call it before the update replaces that decision in `parts`. */
static void save_displaced(const struct rename_context *r, const struct override_update *update,
			   struct hf_override_parts *parts)
{
	const struct hf_override *o = &update->override;
	const uint64_t old_server = hf_config_target_address_hash(r->edit->old, o->target);

	if (o->is_automatic || parts->decision.server == o->server)
		return;
	if (!update->may_change_server || !old_server || old_server == o->server) {
		/* No server loses this target, so there is no displaced part. */
		parts->displaced.version = 0;
		return;
	}
	parts->displaced = parts->decision;
	/* Version 1 makes the part present even without a decision. It records that the old server
	 * has no override. */
	parts->displaced.version = parts->decision.version ?: 1;
	parts->displaced.server = old_server;
	parts->displaced.kv_kind = o->kv_kind;
	memcpy(parts->displaced.hold, o->hold, sizeof(o->hold));
}

static int publish_update(const struct rename_context *r, const struct override_update *update,
			  struct hf_ms now)
{
	struct hf_health *h = r->health;
	const struct hf_override *o = &update->override;
	const struct hf_kv_entry *old_entry = hf_override_find_entry(h->store, o);
	struct hf_override_parts parts;
	struct hf_override *current = read_matching_part(h->store, o, &parts);
	const uint64_t version = MAX(current->version, o->version) + 1;

	/* Another update of the same edit may already have changed the entry. Only a copy may
	 * replace that change, and only if the copy is not older. */
	if (current->version != update->replaced_version &&
	    (!update->is_copy || current->version > o->version))
		return 0;
	save_displaced(r, update, &parts);
	*current = *o;
	current->version = version;
	return hf_overrides_publish(h, &parts, old_entry, hf_shared_self_id(h->shared), now);
}

/* Plans all updates for the edit, and publishes them, copies first. Returns 0 or a negative
 * errno. */
int hf_override_renames_apply(struct hf_health *h, const struct hf_config_edit *edit,
			      struct hf_ms now)
{
	struct rename_context r = { .health = h, .edit = edit };

	if (edit->changed_count)
		collect_updates(&r);
	for (uint32_t i = 0; i < r.count && !r.err; i++)
		if (r.updates[i].is_copy)
			r.err = publish_update(&r, &r.updates[i], now);
	for (uint32_t i = 0; i < r.count && !r.err; i++)
		if (!r.updates[i].is_copy)
			r.err = publish_update(&r, &r.updates[i], now);
	free(r.updates);
	return r.err;
}
