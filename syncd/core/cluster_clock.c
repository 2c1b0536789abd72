// SPDX-License-Identifier: BSD-2-Clause
/* Keeps this node's copy of the cluster's clock in step with the other members. Stamps are times by
 * that clock, in tenths of a second. */
#include "syncd/core/cluster_clock.h"

#include <stdlib.h>
#include <sys/param.h>

#include "syncd/core/channel.h"
#include "syncd/core/membership.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

#define ADVANCE_PERIOD HF_SECONDS(60)
#define WARN_INTERVAL  HF_SECONDS(60)
/* Wall clocks that are closer than this agree. */
#define WALL_SKEW_MAX (60 * HF_STAMPS_PER_SECOND)
/* How far the cluster's clock may drift from the wall clocks before it is reset. The limit is
 * generous, because a reset makes all nodes resend their flow records. */
#define DRIFT_MAX	    (300 * HF_STAMPS_PER_SECOND)
#define WALL_CHECK_INTERVAL HF_SECONDS(1)
/* After a stall, received datagrams may be stale for this long: the time to drain a full socket
 * buffer. */
#define BACKLOG_READ_TIME HF_SECONDS(1)

static void set_clock(struct hf_sync *s, struct hf_stamp clock)
{
	s->clock.base = clock;
	s->clock.set_at = s->now;
}

/* Makes this node's copy of the cluster's clock jump by `step` tenths of a second. Shifts the
 * timestamps of all records too, so that their ages stay the same. */
static void step_clock(struct hf_sync *s, int64_t step)
{
	set_clock(s, HF_STAMP(hf_stamp_now(s).tenths + step));
	for (uint32_t i = 0; i < s->members.count; i++) {
		s->members.all[i]->clock_ahead -= step;
		hf_channel_shift_stamps(s->members.all[i]->channel, step);
	}
	hf_record_store_shift(s->store, step);
	hf_kv_expire(s->kv.store, hf_stamp_now(s));
	s->expired_until = hf_stamp_now(s).tenths / HF_STAMPS_PER_SECOND;
	hf_self_renew_boot_id(s);
	/* A jump forward is too large for drift, so report it as a pause of this machine. */
	if (step > 0)
		hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_NEW_BOOT_ID });
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_CLOCK_SET,
					       .reason = step > 0 ? "forward" : "back" });
}

/* Catches up with a clock that is slightly ahead, as normal drift makes it. Returns false if this
 * node's clock has already been advanced too far within the last minute. */
static bool advance_clock(struct hf_sync *s, int64_t ahead)
{
	if (s->now.us - s->clock.advanced_since.us >= ADVANCE_PERIOD.us) {
		s->clock.advanced_since = s->now;
		s->clock.advanced_tenths = 0;
	}
	if (s->clock.advanced_tenths + ahead > HF_CLOCK_SKEW_MAX)
		return false;
	s->clock.advanced_tenths += ahead;
	set_clock(s, HF_STAMP(hf_stamp_now(s).tenths + ahead));
	return true;
}

/* Returns the offset, in tenths of a second, from this node's clock to the nearest clock of a
 * majority that is far ahead or far behind. Returns 0 if there is no such majority. In a tie, the
 * side that is ahead wins. */
static int64_t find_majority_offset(const struct hf_sync *s)
{
	int64_t nearest_ahead = INT64_MAX, nearest_behind = INT64_MIN;
	uint32_t all = 1, ahead = 0, behind = 0;

	for (uint32_t i = 0; i < s->members.live_count; i++) {
		const struct hf_member *m = s->members.live[i];

		if (!m->clock_known)
			continue;
		all++;
		if (m->clock_ahead > HF_CLOCK_SKEW_MAX) {
			ahead++;
			nearest_ahead = MIN(nearest_ahead, m->clock_ahead);
		} else if (m->clock_ahead < -HF_CLOCK_SKEW_MAX) {
			behind++;
			nearest_behind = MAX(nearest_behind, m->clock_ahead);
		}
	}
	if (2 * ahead >= all)
		return nearest_ahead;
	return 2 * behind > all ? nearest_behind : 0;
}

/* Returns whether the wall clocks of this node and of all live members agree. If so, *ahead is how
 * far the latest of them is ahead of the cluster's clock. */
static bool wall_clocks_agree(const struct hf_sync *s, int64_t *ahead)
{
	uint32_t earliest = hf_wall_time_at(&s->self->wall, s->now).tenths, latest = earliest;

	for (uint32_t i = 0; i < s->members.live_count && earliest; i++) {
		const uint32_t wall = hf_wall_time_at(&s->members.live[i]->wall, s->now).tenths;

		earliest = MIN(earliest, wall);
		latest = MAX(latest, wall);
	}
	*ahead = (int64_t)latest - hf_stamp_now(s).tenths;
	return earliest && latest - earliest <= WALL_SKEW_MAX;
}

/* Returns by how many tenths of a second this node's clock must jump, or 0. Goes by the wall clocks
 * if all of them agree, and otherwise by the majority of members. */
static int64_t find_step(const struct hf_sync *s)
{
	int64_t ahead;

	if (!wall_clocks_agree(s, &ahead))
		return find_majority_offset(s);
	return llabs(ahead) > HF_CLOCK_SKEW_MAX / 2 ? ahead : 0;
}

/* Resets the cluster's clock to the members' wall clocks, if these agree and it is more than
 * DRIFT_MAX away. Skipped while this node is cut off from all other members, because its own wall
 * clock may be wrong. */
static void correct_by_wall_clocks(struct hf_sync *s)
{
	int64_t ahead;

	if (!s->clock.known || s->now.us < s->clock.next_wall_check.us ||
	    (!s->members.live_count && s->members.count > 1))
		return;
	s->clock.next_wall_check = hf_time_after(s->now, WALL_CHECK_INTERVAL);
	if (wall_clocks_agree(s, &ahead) && llabs(ahead) > DRIFT_MAX)
		step_clock(s, ahead);
}

void hf_sync_set_wall_clock(struct hf_sync *s, struct hf_stamp wall, struct hf_us now)
{
	s->now = now;
	/* A wall clock before the epoch of timestamps reads as 1. That is certainly wrong, so store
	 * 0, which means unknown. */
	s->self->wall = (struct hf_wall_reading){ wall.tenths > 1 ? wall : HF_STAMP(0), now };
	correct_by_wall_clocks(s);
}

static void warn_of_clock(struct hf_sync *s, struct hf_member *from)
{
	if (from->clock_warned.us && s->now.us - from->clock_warned.us < WARN_INTERVAL.us)
		return;
	/* Don't report the first time: this node may not know the other members' times yet. */
	if (from->clock_warned.us)
		hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_CLOCK, .member = from });
	from->clock_warned = s->now;
}

void hf_clock_on_late_tick(struct hf_sync *s, struct hf_us due)
{
	int64_t stalled = (s->now.us - due.us) / HF_STAMP_US;

	if (stalled < HF_STAMPS_PER_SECOND)
		return;
	if (s->now.us >= s->clock.backlog_until.us)
		s->clock.backlog_from =
			hf_stamp_before(hf_stamp_at(s, due), HF_AGE(HF_CLOCK_SKEW_MAX));
	s->clock.backlog_until = hf_time_after(s->now, BACKLOG_READ_TIME);
}

/* Whether a datagram with this time may have waited in the socket while this node was stalled. */
static bool is_backlog(const struct hf_sync *s, struct hf_stamp clock)
{
	return s->now.us < s->clock.backlog_until.us &&
	       clock.tenths >= s->clock.backlog_from.tenths &&
	       clock.tenths < hf_stamp_now(s).tenths;
}

/* Returns whether a datagram was reordered, because its clock reading is older than the member's
 * last one. A member's clock never goes back without a new boot ID. */
static bool is_reordered(const struct hf_member *from, struct hf_stamp clock)
{
	return from->clock_known && clock.tenths < from->clock.tenths;
}

int64_t hf_clock_offset(const struct hf_member *member)
{
	if (!member->clock_known || llabs(member->clock_ahead) <= HF_CLOCK_SKEW_MAX)
		return 0;
	return member->clock_ahead;
}

void hf_clock_update(struct hf_sync *s, struct hf_member *from, struct hf_stamp clock)
{
	int64_t step;

	if (!clock.tenths)
		return;
	if (!s->clock.known) {
		set_clock(s, clock);
		s->clock.known = true;
		/* Expires KV entries by the adopted clock. Health verdicts stamped by this node's
		 * previous clock may lie in the future, and would then win over newer ones. */
		hf_kv_expire(s->kv.store, clock);
		return;
	}
	/* After a stall, datagrams may be read before the late tick runs. */
	hf_clock_on_late_tick(s, s->deadline);
	if (is_backlog(s, clock) || is_reordered(from, clock))
		return;
	from->clock = clock;
	from->clock_ahead = (int64_t)clock.tenths - hf_stamp_now(s).tenths;
	from->clock_known = true;
	if (from->clock_ahead <= 0 && from->clock_ahead >= -HF_CLOCK_SKEW_MAX)
		return;
	if (from->clock_ahead > 0 && from->clock_ahead <= HF_CLOCK_SKEW_MAX &&
	    advance_clock(s, from->clock_ahead)) {
		from->clock_ahead = 0;
		return;
	}
	step = find_step(s);
	if (step)
		step_clock(s, step);
	else
		warn_of_clock(s, from);
}
