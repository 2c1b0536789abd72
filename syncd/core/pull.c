// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/pull.h"

#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"

#define PULL_EVERY HF_MILLISECONDS(250)

void hf_pull_ask(struct hf_sync *s, struct hf_member *from)
{
	Holdfast__StatePull pull = HOLDFAST__STATE_PULL__INIT;

	if (s->now.us < s->knowledge.next_pull.us)
		return;
	s->knowledge.next_pull = hf_after(s->now, PULL_EVERY);
	/* The digests cover live members only. A new node also needs the others, so it asks for
	 * all. */
	if (s->knowledge.was_equal) {
		pull.groups.data = (uint8_t *)s->members.group;
		pull.groups.len = sizeof(s->members.group);
	}
	hf_send(s, from, &pull.base);
}

/* Whether the asker has the same digest of the member's group as this node. */
static bool knows_group(const struct hf_sync *s, const Holdfast__StatePull *pull,
			const struct hf_member *m)
{
	uint32_t group = hf_member_group(m);
	uint64_t theirs;

	if (pull->groups.len != sizeof(s->members.group))
		return false;
	memcpy(&theirs, pull->groups.data + group * sizeof(theirs), sizeof(theirs));
	return theirs == s->members.group[group];
}

bool hf_pulls_too_soon(const struct hf_sync *s, struct hf_us *last, struct hf_us every)
{
	if (last->us && s->now.us - last->us < every.us / 2)
		return true;
	*last = s->now;
	return false;
}

void hf_pull_answer(struct hf_sync *s, struct hf_member *asker, const Holdfast__StatePull *pull)
{
	uint32_t i = 0;

	if (hf_pulls_too_soon(s, &asker->pulled, PULL_EVERY))
		return;
	while (i < s->members.count) {
		struct hf_rumour_page page = { .count = 0 };
		size_t room = hf_body_room(s);

		while (i < s->members.count &&
		       (knows_group(s, pull, s->members.all[i]) ||
			hf_rumour_add(&page, s->members.all[i], true, &room)))
			i++;
		if (page.count)
			hf_send_rumours(s, asker, &page);
	}
}
