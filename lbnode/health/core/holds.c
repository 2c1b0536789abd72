// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/holds.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

/* Returns the index of the first hold that is not before the one with this target and name. */
static uint32_t lower_bound(const struct hf_holds *holds, const char *target, const char *name)
{
	uint32_t low = 0, high = holds->count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;
		const struct hf_override *o = &holds->all[middle];

		if ((strcmp(o->target, target) ?: strcmp(o->hold, name)) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool has_target(const struct hf_holds *holds, uint32_t i, const char *target)
{
	return i < holds->count && strcmp(holds->all[i].target, target) == 0;
}

int hf_holds_update(struct hf_holds *holds, const struct hf_board *board, const char *target,
		    const char *name)
{
	const struct hf_notice *notice = hf_hold_notice_of(board, target, name);
	const uint32_t at = lower_bound(holds, target, name);
	struct hf_override hold, *all = holds->all;

	if (has_target(holds, at, target) && strcmp(all[at].hold, name) == 0)
		memmove(all + at, all + at + 1, (--holds->count - at) * sizeof(*all));
	if (!notice || !hf_override_read(notice, &hold) || hold.action == HF_OVERRIDE_NONE)
		return 0;
	all = realloc(all, (holds->count + 1) * sizeof(*all));
	if (!all)
		return -ENOMEM;
	memmove(all + at + 1, all + at, (holds->count++ - at) * sizeof(*all));
	all[at] = hold;
	holds->all = all;
	return 0;
}

/* Either may be NULL. */
static const struct hf_override *choose_hold(const struct hf_override *a,
					     const struct hf_override *b)
{
	if (!a || !b)
		return a ?: b;
	if (a->is_forced != b->is_forced)
		return a->is_forced ? a : b;
	return a->set_at <= b->set_at ? a : b;
}

const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target)
{
	const struct hf_override *found = NULL;

	for (uint32_t i = lower_bound(holds, target, ""); has_target(holds, i, target); i++)
		found = choose_hold(found, &holds->all[i]);
	return found;
}

struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_board *board, const char *pool,
					  const char *backend)
{
	const struct hf_override plain = hf_override_find(board, pool, backend);
	const struct hf_override *hold;

	if (!holds->count || (hf_override_takes_out(&plain) && !plain.is_automatic))
		return plain;
	hold = choose_hold(hf_holds_find(holds, HF_FORMAT("%s/%s", pool, backend)),
			   hf_holds_find(holds, HF_FORMAT("+/%s", backend)));
	return hold ? *hold : plain;
}
