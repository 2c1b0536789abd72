// SPDX-License-Identifier: BSD-2-Clause
/*
 * Lets overrides and holds follow their servers through an edit (lib/config/edit.h).
 *
 * Each node does this when it loads the edit, which may be days after the others. So all steps can
 * be repeated, and none outranks a later decision (notice_kinds.h):
 *
 *	- An override is copied to its server's new target, and so is a tombstone.
 *	- It stays in force under its former target, for nodes that have not loaded the edit.
 *	- If another server gets that name, it becomes the notice's `former` part. That counts only
 *	  for its own server, and is restored if a rollback brings that server back.
 *	- It records the address of its server. If the target gets that address only by this edit,
 *	  another node has made or moved it after the edit, and it stays as it is.
 *
 * A rollback is an edit like any other.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

/* Two servers may swap their names, so all updates are collected before the first is posted. */
struct update {
	struct hf_override override;
	uint64_t replaces; /* the version that its target had */
	bool is_copy;
	bool is_reassigned; /* its target may have stood for another server */
};

struct renaming {
	struct hf_health *health;
	const struct hf_config_edit *edit;
	struct update *updates;
	uint32_t count;
	int err;
	/* The override that is being followed: */
	const struct hf_override *source;
	bool stays, is_copied;
};

/* Returns the part of the board's notice that `like` would replace. */
static struct hf_override *read_part(const struct hf_board *board, const struct hf_override *like,
				     struct hf_override_parts *parts)
{
	const struct hf_notice *notice = hf_hold_notice_of(board, like->target, like->hold);

	if (!notice || !hf_override_read_parts(notice, parts))
		memset(parts, 0, sizeof(*parts));
	return like->is_automatic ? &parts->drain : &parts->decision;
}

static void add_update(struct renaming *r, const struct update *update)
{
	struct update *updates = realloc(r->updates, (r->count + 1) * sizeof(*updates));

	if (!updates) {
		r->err = -ENOMEM;
		return;
	}
	r->updates = updates;
	r->updates[r->count++] = *update;
}

static bool have_same_backend_name(const char *a, const char *b)
{
	return strcmp(strchr(a, '/'), strchr(b, '/')) == 0;
}

/* Whether the target has this copy already, or a later decision about the same server. */
static bool is_superseded(const struct renaming *r, const struct hf_override *copy,
			  const struct hf_override *present)
{
	const uint64_t server =
		present->server ?: hf_config_server_of(r->edit->former, copy->target);

	return (!server || server == copy->server ||
		have_same_backend_name(copy->target, r->source->target)) &&
	       present->version >= copy->version + present->is_moved;
}

static void copy_to_target(void *context, const char *target)
{
	struct renaming *r = context;
	struct update update = { *r->source, .is_copy = true, .is_reassigned = true };
	struct hf_override *copy = &update.override;
	const struct hf_override *present;
	struct hf_override_parts parts;

	if (strcmp(target, r->source->target) == 0) {
		r->stays = true;
		return;
	}
	r->is_copied = true;
	snprintf(copy->target, sizeof(copy->target), "%s", target);
	copy->server = hf_config_server_of(r->edit->next, target);
	copy->is_moved = false;
	copy->replaces = 0;
	present = read_part(r->health->board, copy, &parts);
	update.replaces = present->version;
	if (!is_superseded(r, copy, present))
		add_update(r, &update);
}

/* Whether an override whose target is new in this edit is about the server that gets this target.
 * One that has not moved has waited for a backend of its name. */
static bool is_for_new_target(const struct renaming *r, const struct hf_override *o,
			      uint64_t server)
{
	const struct hf_config_backend *former = hf_config_edit_origin(r->edit, o->target);

	return !o->is_moved || (former && (o->server == server ||
					   strcmp(former->name, strchr(o->target, '/') + 1) == 0));
}

/* Returns what a target that passes to `server` is to have, unless it gets a copy. */
static struct hf_override reassign(const struct renaming *r, const struct hf_override *o,
				   const struct hf_override *former, uint64_t server)
{
	struct hf_override ended = *o;

	if (!o->is_automatic && former->version && former->server == server &&
	    !hf_config_edit_origin(r->edit, o->target))
		return *former;
	ended.action = HF_OVERRIDE_NONE;
	return ended;
}

static void follow_override(struct renaming *r, const struct hf_override *o,
			    const struct hf_override *former)
{
	const uint64_t before = hf_config_server_of(r->edit->former, o->target);
	const uint64_t after = hf_config_server_of(r->edit->next, o->target);
	struct update update = { *o, o->version, .is_copy = false };

	if (before && after && before != after && o->server == after)
		return;
	r->source = o;
	r->is_copied = false;
	r->stays = !before && is_for_new_target(r, o, after);
	hf_config_edit_follow(r->edit, o->target, copy_to_target, r);
	if (after && !r->stays)
		update.override = reassign(r, o, former, after);
	update.is_reassigned = !r->stays;
	update.override.server = after ?: o->server;
	update.override.is_moved = !after && (o->is_moved || r->is_copied);
	if (update.override.action != o->action || update.override.is_moved != o->is_moved ||
	    (update.override.server != o->server && (o->server || before != after)))
		add_update(r, &update);
}

static void collect_updates(struct renaming *r)
{
	struct hf_override_parts parts;
	const struct hf_notice *n;

	for (uint64_t cursor = 0; (n = hf_board_next(r->health->board, &cursor));) {
		if (!hf_override_read_parts(n, &parts) ||
		    !hf_config_edit_touches(r->edit, hf_override_any(&parts)->target))
			continue;
		if (parts.decision.version)
			follow_override(r, &parts.decision, &parts.former);
		if (parts.drain.version)
			follow_override(r, &parts.drain, &parts.former);
	}
}

/* To be called before the update replaces the decision in `parts`. */
static void keep_former(const struct renaming *r, const struct update *update,
			struct hf_override_parts *parts)
{
	const struct hf_override *o = &update->override;
	const uint64_t before = hf_config_server_of(r->edit->former, o->target);

	if (o->is_automatic || parts->decision.server == o->server)
		return;
	if (!update->is_reassigned || !before || before == o->server) {
		parts->former.version = 0;
		return;
	}
	parts->former = parts->decision;
	parts->former.version = parts->decision.version ?: 1;
	parts->former.server = before;
	memcpy(parts->former.hold, o->hold, sizeof(o->hold));
}

static int post_update(const struct renaming *r, const struct update *update, struct hf_ms now)
{
	struct hf_health *h = r->health;
	const struct hf_override *o = &update->override;
	const struct hf_notice *former = hf_hold_notice_of(h->board, o->target, o->hold);
	struct hf_override_parts parts;
	struct hf_override *present = read_part(h->board, o, &parts);
	const uint64_t version = MAX(present->version, o->version) + 1;

	/* Another update of this edit has come first. */
	if (present->version != update->replaces &&
	    (!update->is_copy || present->version > o->version))
		return 0;
	keep_former(r, update, &parts);
	*present = *o;
	present->version = version;
	return hf_decisions_post(h, &parts, former, h->self, now);
}

int hf_renames_apply(struct hf_health *h, const struct hf_config_edit *edit, struct hf_ms now)
{
	struct renaming r = { .health = h, .edit = edit };

	if (edit->changed_count)
		collect_updates(&r);
	for (uint32_t i = 0; i < r.count && !r.err; i++)
		if (r.updates[i].is_copy)
			r.err = post_update(&r, &r.updates[i], now);
	for (uint32_t i = 0; i < r.count && !r.err; i++)
		if (!r.updates[i].is_copy)
			r.err = post_update(&r, &r.updates[i], now);
	free(r.updates);
	return r.err;
}
