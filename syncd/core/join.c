// SPDX-License-Identifier: BSD-2-Clause
/* Joins the cluster through its seeds, contacts dead members again, and leaves the cluster after
 * this node's records are handed over. */
#include "syncd/core/join.h"

#include <errno.h>

#include "syncd/core/channel.h"
#include "syncd/core/exchange.h"
#include "syncd/core/fetch.h"
#include "syncd/core/handshake.h"
#include "syncd/core/membership.h"
#include "syncd/core/message.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"
#include "syncd/core/view.h"

void hf_readiness_set(struct hf_sync *s, enum hf_readiness readiness)
{
	bool ready = readiness >= HF_READY_FIRST && readiness <= HF_READY_TIMEOUT && s->serving;

	if (readiness != s->joiner.readiness) {
		s->joiner.readiness = readiness;
		s->joiner.readiness_since = s->now;
		/* Restarts anti-entropy, so that fetched records reach their owners even if this
		 * node does not become one. */
		hf_exchanges_restart(s);
		hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_READINESS });
	}
	s->clock.known |= ready;
	if (ready == s->self->facts.ready)
		return;
	s->self->facts.ready = ready;
	hf_self_changed(s);
	hf_view_schedule_update(s);
}

#define HELLO_INTERVAL	    HF_MILLISECONDS(200)
#define REVIVE_INTERVAL	    HF_MILLISECONDS(250)
#define MEMBER_LIST_TIMEOUT HF_SECONDS(2)
#define LEAVE_TIMEOUT	    HF_SECONDS(5)

static bool is_live_at(const struct hf_member *m, const struct hf_gossip_address *endpoint)
{
	return hf_member_is_live(m) && hf_endpoint_equal(&m->facts.endpoint, endpoint);
}

/* Returns whether a live member is at the seed's endpoint. `at_seed` caches the member found last
 * time. */
static bool has_member_at_seed(struct hf_sync *s, uint32_t seed)
{
	const struct hf_gossip_address *endpoint = &s->joiner.seeds[seed];
	const struct hf_member *m = hf_members_find(&s->members, s->joiner.at_seed[seed]);

	if (m && is_live_at(m, endpoint))
		return true;
	for (uint32_t i = 0; i < s->members.count; i++) {
		if (!is_live_at(s->members.all[i], endpoint))
			continue;
		s->joiner.at_seed[seed] = s->members.all[i]->identity.id;
		return true;
	}
	return false;
}

const struct hf_member *hf_sync_member_at(const struct hf_sync *s,
					  const struct hf_gossip_address *endpoint)
{
	const struct hf_member *found = NULL;

	for (uint32_t i = 0; i < s->members.count; i++) {
		const struct hf_member *m = s->members.all[i];
		const bool is_there = hf_endpoint_equal(&m->facts.endpoint, endpoint) ||
				      hf_endpoint_equal(&m->alias, endpoint);

		if (is_there && (!found || hf_member_is_live(m)))
			found = m;
	}
	return found;
}

bool hf_sync_is_stranger(const struct hf_sync *s, const struct hf_refusal *refusal)
{
	const struct hf_member *m = hf_sync_member_at(s, &refusal->from);

	if (m)
		return m->identity.id != refusal->sender;
	for (uint32_t i = 0; i < s->joiner.seed_count; i++)
		if (hf_endpoint_equal(&s->joiner.seeds[i], &refusal->from))
			return false;
	return true;
}

static void hello_to_seed(struct hf_sync *s, uint32_t seed)
{
	if (!has_member_at_seed(s, seed))
		hf_handshake_send_hello(s, &s->joiner.seeds[seed], NULL);
}

static void hello_to_seeds(struct hf_sync *s)
{
	if (s->joiner.first_contact.us != HF_NEVER || s->now.us < s->joiner.next_hello.us)
		return;
	for (uint32_t i = 0; i < s->joiner.seed_count; i++)
		hello_to_seed(s, i);
	s->joiner.next_hello = hf_time_after(s->now, HELLO_INTERVAL);
}

static struct hf_member *pick_dead_member(struct hf_sync *s)
{
	uint32_t n = s->members.count, start = hf_random_below(&s->random, n);

	if (n == s->members.live_count + 1)
		return NULL;
	for (uint32_t i = 0; i < n; i++) {
		struct hf_member *m = s->members.all[(start + i) % n];

		if (m->state == HF_MEMBER_DEAD)
			return m;
	}
	return NULL;
}

/* Sends a hello to one dead member, and to one seed that is not among the live members. */
static void hello_to_unreachable(struct hf_sync *s)
{
	struct hf_joiner *j = &s->joiner;
	struct hf_member *dead;

	if (s->now.us < j->next_revival.us)
		return;
	j->next_revival = hf_time_after(s->now, REVIVE_INTERVAL);
	dead = pick_dead_member(s);
	if (dead)
		hf_handshake_send_hello(s, &dead->facts.endpoint, dead);
	if (j->first_contact.us != HF_NEVER && j->seed_count)
		hello_to_seed(s, hf_random_below(&s->random, j->seed_count));
}

static bool seeds_have_answered(struct hf_sync *s)
{
	for (uint32_t i = 0; i < s->joiner.seed_count; i++)
		if (!has_member_at_seed(s, i))
			return false;
	return true;
}

static void joining_tick(struct hf_sync *s)
{
	struct hf_joiner *j = &s->joiner;
	int err;

	if (j->first_contact.us == HF_NEVER) {
		if (j->seed_count && s->now.us - j->began.us < s->settings.join_timeout.us)
			return;
	} else if (!s->convergence.was_equal &&
		   s->now.us - j->first_contact.us < MEMBER_LIST_TIMEOUT.us) {
		hf_wake_at(s, hf_time_after(j->first_contact, MEMBER_LIST_TIMEOUT));
		return;
	}
	err = hf_fetch_start(s);
	if (err == -ENOMEM)
		return;
	/* There is nobody to fetch records from, but wait for the silent seeds until the timeout:
	 * the running cluster may be there, and the nodes found so far may have just started
	 * too. */
	if (err == -ENOENT && s->now.us - j->began.us < s->settings.join_timeout.us &&
	    !seeds_have_answered(s)) {
		hf_wake_at(s, hf_time_after(j->began, s->settings.join_timeout));
		return;
	}
	hf_readiness_set(s, err ? HF_READY_FIRST : HF_FETCHING);
}

/* Returns whether other nodes have acknowledged all records that this node has queued or holds, so
 * that it can leave. */
static bool all_is_sent(const struct hf_sync *s)
{
	for (uint32_t i = 0; i < s->members.live_count; i++)
		if (hf_channel_pending(s->members.live[i]->channel))
			return false;
	return hf_exchanges_are_confirmed(s);
}

static void leaving_tick(struct hf_sync *s)
{
	struct hf_joiner *j = &s->joiner;

	if (s->now.us < j->leave_until.us && !all_is_sent(s)) {
		hf_wake_at(s, j->leave_until);
		return;
	}
	hf_self_mark_left(s);
	/* Announces the departure to more members than a usual rumour, because this node won't be
	 * there to repeat it. */
	for (uint32_t i = 0; i < s->members.live_count && i < HF_FAREWELLS; i++)
		hf_send_to_member(s, s->members.live[i], NULL);
	hf_readiness_set(s, HF_GONE);
}

/* Extends a wait that began at `since` and lasts for `length`. Returns its new beginning. */
static struct hf_us extend_wait(const struct hf_sync *s, struct hf_us since, struct hf_us length,
				struct hf_us due)
{
	if (since.us == HF_NEVER)
		return since;
	return HF_US(hf_extend_if_late(s, hf_time_after(since, length), due).us - length.us);
}

void hf_join_extend_deadlines(struct hf_sync *s, struct hf_us due)
{
	struct hf_joiner *j = &s->joiner;

	j->began = extend_wait(s, j->began, s->settings.join_timeout, due);
	j->first_contact = extend_wait(s, j->first_contact, MEMBER_LIST_TIMEOUT, due);
	if (j->readiness == HF_LEAVING)
		j->leave_until = hf_extend_if_late(s, j->leave_until, due);
}

void hf_join_tick(struct hf_sync *s)
{
	struct hf_joiner *j = &s->joiner;

	if (j->readiness == HF_GONE)
		return;
	hello_to_seeds(s);
	hello_to_unreachable(s);
	hf_wake_at(s, j->next_revival);
	if (j->first_contact.us == HF_NEVER && j->seed_count)
		hf_wake_at(s, j->next_hello);
	if (j->readiness == HF_JOINING)
		joining_tick(s);
	if (j->readiness == HF_LEAVING)
		leaving_tick(s);
}

void hf_sync_leave(struct hf_sync *s, struct hf_us now)
{
	s->now = now;
	if (s->joiner.readiness >= HF_LEAVING)
		return;
	hf_fetch_delete(s);
	hf_channels_flush_soon(s);
	s->joiner.leave_until = hf_time_after(s->now, LEAVE_TIMEOUT);
	hf_readiness_set(s, HF_LEAVING);
	hf_wake_at(s, s->now);
}
