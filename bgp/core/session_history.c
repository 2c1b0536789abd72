// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/session_history.h"

#include <stdlib.h>
#include <string.h>

#include "bgp/core/sessions.h"

/* BIRD computes its times anew for each reply, so they jitter. */
#define JITTER_MS 1000

/* BIRD's error text for a Cease notification with subcode 1 (RFC 4486). BIRD shows it only until
 * the next connection attempt fails. */
#define PREFIX_LIMIT "Received: Maximum number of prefixes reached"
#define BFD_FAILURE  "BFD session down"

static const struct hf_session *find_by_name(const struct hf_sessions *all, const char *name)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (strcmp(all->session[i].name, name) == 0)
			return &all->session[i];
	return NULL;
}

/* Returns whether the session has gone down since the previous poll. If it is up again already, its
 * changed `since_ms` shows the reset. */
static bool was_reset(const struct hf_session *s, const struct hf_session *previous)
{
	if (!previous->established || s->is_disabled || s->is_restarting)
		return false;
	return !s->established || (s->since_ms >= 0 && previous->since_ms >= 0 &&
				   abs(s->since_ms - previous->since_ms) > JITTER_MS);
}

static void add_reset(struct hf_session_history *h, struct hf_ms now)
{
	memmove(h->reset_at + 1, h->reset_at, (HF_RESETS_MAX - 1) * sizeof(*h->reset_at));
	h->reset_at[0] = h->unstable_at = now;
	h->resets += h->resets < HF_RESETS_MAX;
}

/* Returns whether BFD ended the session, or went down while the session stayed up. BFD that is down
 * after any other reset does not count, because the router may have been reconfigured without
 * BFD. */
static bool has_bfd_failed(const struct hf_session *s, const struct hf_session *previous)
{
	if (!s->established)
		return strstr(s->error, BFD_FAILURE);
	return previous && previous->established && !was_reset(s, previous) &&
	       previous->bfd == HF_BFD_UP && s->bfd == HF_BFD_DOWN;
}

static void update_session(struct hf_session *s, const struct hf_session *previous,
			   struct hf_ms now)
{
	struct hf_session_history *h = &s->history;

	if (previous)
		*h = previous->history;
	if (previous && was_reset(s, previous))
		add_reset(h, now);
	while (h->resets && now.ms - h->reset_at[h->resets - 1].ms >= HF_RESETS_WINDOW.ms)
		h->resets--;
	if (!previous || !s->established)
		h->unstable_at = now;
	h->is_stable = now.ms - h->unstable_at.ms >= HF_SESSION_STABLE.ms;
	h->hit_prefix_limit = !h->is_stable && !s->is_disabled &&
			      (h->hit_prefix_limit || strcmp(s->error, PREFIX_LIMIT) == 0);
	h->has_lost_bfd = s->bfd != HF_BFD_UP && (h->has_lost_bfd || has_bfd_failed(s, previous));
	h->has_exported |= s->channel[HF_IPV4].exported || s->channel[HF_IPV6].exported;
}

void hf_session_history_update(struct hf_sessions *all, const struct hf_sessions *previous,
			       struct hf_ms now)
{
	for (struct hf_session *s = all->session; s < all->session + all->count; s++)
		update_session(s, find_by_name(previous, s->name), now);
}

bool hf_session_lacks_bfd(const struct hf_session *s)
{
	return s->bfd == HF_BFD_DOWN && s->history.is_stable;
}
