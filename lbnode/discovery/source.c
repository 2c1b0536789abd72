// SPDX-License-Identifier: BSD-2-Clause
/*
 * Applies the answers and failures of a pool's discovery source (a member file or a DNS name) to
 * its list of members (backends). A broken source must not empty the pool, so the last good list
 * stays in use after a failure. There are three entry points:
 *
 * - hf_source_set_members(): the source has reported a list.
 * - hf_source_set_empty(): it has reported that there are no members.
 * - hf_source_fail(): it could not be read.
 *
 * A changed list is provisional until discovery.c commits it or rolls it back.
 */
#include "lbnode/discovery/source.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/log.h"

/* If a source has failed for longer than this, the changes in its next answer may have happened
 * long ago. */
#define GAP_MS 60000

static const char *source_name(const struct hf_source *source)
{
	return source->pool->discover.file ?: source->pool->discover.dns;
}

/* Stores why the source fails. Returns whether the reason differs from the last one. */
static bool store_error(struct hf_source *source, const char *reason)
{
	char *last_error = source->info.last_error;

	if (!strncmp(last_error, reason, sizeof(source->info.last_error) - 1))
		return false;
	snprintf(last_error, sizeof(source->info.last_error), "%s", reason);
	return true;
}

void hf_source_set_state(struct hf_source *source, struct hf_source_state state)
{
	const struct hf_source_state old = source->info.state;

	source->info.state = state;
	if (state.is_empty != old.is_empty || state.is_unconfirmed != old.is_unconfirmed)
		hf_discovery_notify_change(source->discovery);
}

/* Records that the source has answered. `is_empty`: it has no members, so those in the list are
 * left over from an earlier answer. */
static void record_answer(struct hf_source *source, bool is_empty)
{
	struct hf_source_state state = source->info.state;

	source->info.failing_since.ms = 0;
	state.is_empty = is_empty;
	/* An answer from DNS confirms that the list is current. A member file may be stale although
	 * it can be read, so file_source.c confirms files. */
	state.is_unconfirmed &= source->pool->discover.file != NULL;
	hf_source_set_state(source, state);
}

/* Makes `next` the source's list, and takes ownership of it. */
static void replace_list(struct hf_source *source, struct hf_endpoint_list *next)
{
	struct hf_source_info *info = &source->info;

	hf_notice("pool %s: %u members from %s, %u before", source->pool->name, next->count,
		  source_name(source), source->list->count);
	if (info->failing_since.ms && hf_now().ms - info->failing_since.ms > GAP_MS)
		info->state.is_change_time_unknown = true;
	/* A rollback returns to the committed list, so only the first change since the commit saves
	 * the old one. */
	if (source->is_uncommitted)
		hf_endpoint_list_clear(source->list);
	else
		source->rollback_list = *source->list;
	source->is_uncommitted = true;
	*source->list = *next;
}

/* Applies a list that the source has reported. `reason` is "" if all members are fresh, and
 * otherwise says why some are stale. */
void hf_source_set_members(struct hf_source *source, const struct hf_endpoint *endpoints,
			   uint32_t count, const char *reason)
{
	struct hf_endpoint_list next = { NULL, 0 };
	const bool was_failing = source->info.last_error[0];
	bool differs;

	if (hf_endpoint_list_set(&next, endpoints, count) == -ENOMEM) {
		hf_source_fail(source, "out of memory");
		return;
	}
	if (store_error(source, reason) && reason[0])
		hf_warning("pool %s: %s does not report all its members: %s; the last ones stay in "
			   "use where nothing is known",
			   source->pool->name, source_name(source), reason);
	else if (was_failing && !reason[0])
		hf_notice("pool %s: %s reports its members again", source->pool->name,
			  source_name(source));
	differs = !hf_endpoint_list_equal(&next, source->list);
	if (differs)
		replace_list(source, &next);
	else
		hf_endpoint_list_clear(&next);
	/* A list that was inherited from the pool's previous source is now this source's own, even
	 * if it is equal. The copy on disk records that. */
	if (differs || source->info.is_inherited) {
		source->info.is_inherited = source->info.is_saved = false;
		hf_discovery_notify_change(source->discovery);
	}
	/* If holdfast-feed has found no members, it has left the member file unchanged, and any
	 * members in this list are stale. */
	record_answer(source, source->info.is_feed_empty && count);
}

/* Handles the answer that there are no members. Unless the pool allows that, it is logged as a
 * failure, and the last list stays. */
void hf_source_set_empty(struct hf_source *source, const char *reason)
{
	if (source->pool->discover.allows_empty) {
		hf_source_set_members(source, NULL, 0, "");
		return;
	}
	hf_source_fail(source, reason);
	/* If the source has just replaced another one, its name may be mistyped. Keep waiting for a
	 * real answer then. */
	if (!source->info.is_inherited)
		record_answer(source, true);
}

void hf_source_fail(struct hf_source *source, const char *reason)
{
	if (!source->info.failing_since.ms)
		source->info.failing_since = hf_now();
	if (!store_error(source, reason))
		return;
	hf_warning("pool %s: %s does not report its members: %s; the last %u stay in use",
		   source->pool->name, source_name(source), reason, source->list->count);
}

/* Restores the list that is in force, because the new one can't be applied. */
void hf_source_rollback(struct hf_source *source, const char *reason)
{
	hf_endpoint_list_clear(source->list);
	*source->list = source->rollback_list;
	source->rollback_list = (struct hf_endpoint_list){ NULL, 0 };
	source->is_uncommitted = false;
	hf_source_fail(source, reason);
}
