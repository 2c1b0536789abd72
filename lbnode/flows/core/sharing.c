// SPDX-License-Identifier: BSD-2-Clause
/*
 * Exports pins (flow table entries). To export a pin is to give a copy, a record, to the daemon
 * syncd, which sends it to the flow's owner nodes. The export is repeated each minute, as a
 * refresh.
 *
 * The main entry point is hf_sharing_visit(), which the sweeper calls once a second. What it does
 * depends on the pin's origin, which is stored beside it:
 *
 *	UNSEEN   just made by the data plane; becomes LOCAL
 *	LOCAL    this node exports it, and refreshes its record
 *	RECORD   a replica of another node's pin; becomes LOCAL when a packet arrives
 *	LIST     from a backend's list of its connections; likewise
 *
 * Packets are detected by the pin's idle count. The sweeper raises it until the pin counts as
 * silent, and a packet resets it.
 */
#include "lbnode/flows/core/sharing.h"

#include <sys/param.h>

#include "lbnode/flows/core/cells.h"

#define POSTPONED_PASSES 12 /* passes of the sweeper; long enough for two connection lists */
#define REFRESH_S	 (HF_REFRESH_MS / 1000)
/* A pin is marked as silent this many seconds before its refresh. If it is no longer silent at the
 * refresh, a packet has arrived within HF_ACTIVE_AGE. */
#define MARK_SILENT_S 15
#define END_SEEN_MS   1500 /* the sweeper sees a connection's end within this time */

/* The record of a UDP flow that is not established yet lives for 20 s only. */
#define YOUNG_FLOW_AGE HF_AGE(HF_RECORD_LIFETIME.tenths - 20 * HF_STAMPS_PER_SECOND)

/* The idle count with which an expired pin becomes a replica. It then lasts for two refreshes by
 * another node. One is not enough: owners ignore the first refresh of a flow that has become
 * silent, because that record is backdated to before the previous one. */
#define IDLE_EXPIRED (HF_PIN_IDLE_EXPIRED - 9)

_Static_assert(HF_PIN_STATES - 1 <= HF_RECORD_STATE_MASK,
	       "a record has room for each state of a pin");
_Static_assert(HF_RECORD_CLOSED_STATES == (1 << HF_PIN_CLOSING | 1 << HF_PIN_RESET) &&
		       HF_RECORD_YOUNG_STATE == HF_PIN_UDP_NEW,
	       "syncd knows them");

static uint64_t flow_hash_of_cell(const struct hf_sharing *s, struct hf_cell cell)
{
	return hf_pin_flow_hash(cell.pin, (cell.address - &s->buckets[0].pin[0]) / HF_BUCKET_PINS,
				s->bucket_count);
}

/* Whether the pin's backend differs from the Maglev table's. Such a pin is exported first, since
 * other nodes can't guess it. */
static bool holds_exception(const struct hf_sharing *s, struct hf_cell cell)
{
	return s->callbacks->is_exception(s->context, flow_hash_of_cell(s, cell),
					  hf_pin_backend(cell.pin));
}

/* Only established flows are exported. In an overfull table they must also be assured (have had
 * packets more than a second apart), so that a flood does not spread to other nodes. */
static bool is_exportable(const struct hf_sharing *s, uint64_t pin)
{
	return (hf_pin_state(pin) == HF_PIN_ESTABLISHED || hf_pin_state(pin) == HF_PIN_UDP) &&
	       (hf_pin_is_assured(pin) || !s->is_under_pressure);
}

bool hf_sharing_is_replica(const struct hf_sharing *s, uint32_t bucket, uint32_t position,
			   uint64_t pin)
{
	return hf_export_state_unpack(s->export_states[bucket].cell[position], pin, s->now)
		       .origin == HF_ORIGIN_RECORD;
}

static bool is_known_to_owners(const struct hf_sharing *s, struct hf_cell cell)
{
	return (hf_pin_state(cell.pin) == HF_PIN_ESTABLISHED ||
		hf_pin_state(cell.pin) == HF_PIN_UDP) &&
	       hf_cell_get_info(s, cell).due != HF_DUE_FIRST;
}

/* Whether this node includes the pin's flow in its flow counts. Several nodes may have a pin for an
 * exported flow, so only the first owner of its shard (range of flow hashes) counts it. */
bool hf_sharing_is_counted_here(const struct hf_sharing *s, uint32_t bucket, uint32_t position,
				uint64_t pin)
{
	const struct hf_cell cell = { &s->buckets[bucket].pin[position], pin };

	if (hf_pin_is_closed(pin))
		return false;
	return !is_known_to_owners(s, cell) ||
	       !hf_shard_set_has(&s->counted_elsewhere,
				 hf_shard_of(hf_pin_flow_hash(pin, bucket, s->bucket_count)));
}

bool hf_cell_export_pin(struct hf_sharing *s, struct hf_cell cell, bool is_urgent,
			struct hf_age age)
{
	const struct hf_record record = {
		.key = flow_hash_of_cell(s, cell) | hf_pin_state(cell.pin) |
		       (is_urgent ? HF_RECORD_EXCEPTION : 0),
		.backend = s->callbacks->identity_of_backend(s->context, hf_pin_backend(cell.pin)),
	};

	/* The age 0 announces a new connection, so remember when it began. */
	if (!age.tenths && hf_pin_state(cell.pin) == HF_PIN_ESTABLISHED)
		hf_start_times_set(&s->start_times, record.key, s->now);
	return s->can_export && record.backend && s->callbacks->export(s->context, &record, age);
}

bool hf_cell_export(struct hf_sharing *s, struct hf_cell cell, struct hf_age age)
{
	return hf_cell_export_pin(s, cell, holds_exception(s, cell), age);
}

/* Returns by how much to backdate the pin's record. Of two records the newer one wins, so a new
 * flow's beats an active one's, and that beats a silent one's. */
static struct hf_age age_of_record(uint64_t pin, enum hf_export_due due)
{
	if (due == HF_DUE_FIRST && hf_pin_state(pin) == HF_PIN_UDP)
		return HF_AGE(0); /* even if it is silent, as a new UDP pin soon is */
	if (hf_pin_is_silent(pin))
		return HF_SILENT_AGE;
	return due == HF_DUE_FIRST ? HF_AGE(0) : HF_ACTIVE_AGE;
}

static enum hf_export_phase phase_of_local_pin(struct hf_export_info info)
{
	if (info.due == HF_DUE_FIRST)
		return HF_PHASE_FIRST_DUE;
	if (info.due || info.seconds_since_export >= REFRESH_S)
		return HF_PHASE_REFRESH_DUE;
	/* Dividing by 2 makes this a window of two seconds, since the sweeper's passes drift and
	 * may skip a second. */
	if (info.seconds_since_export / 2 == (REFRESH_S - MARK_SILENT_S) / 2)
		return HF_PHASE_MARK_DUE;
	return HF_PHASE_EXPORTED;
}

enum hf_export_phase hf_sharing_phase(struct hf_export_info info)
{
	if (info.origin == HF_ORIGIN_UNSEEN)
		return HF_PHASE_UNSEEN;
	if (info.origin == HF_ORIGIN_LOCAL)
		return phase_of_local_pin(info);
	if (info.origin == HF_ORIGIN_LIST)
		return HF_PHASE_LISTED;
	if (info.has_expired)
		return HF_PHASE_EXPIRED;
	return info.due ? HF_PHASE_REPLICA_DUE : HF_PHASE_REPLICA;
}

/* Exports a local pin if an export or its refresh is due. Returns false if that failed. */
bool hf_cell_export_if_due(struct hf_sharing *s, struct hf_cell cell)
{
	const struct hf_export_info info = hf_cell_get_info(s, cell);
	const enum hf_export_phase phase = phase_of_local_pin(info);
	const struct hf_ms client_timeout =
		hf_sharing_client_timeout(s, flow_hash_of_cell(s, cell), cell.pin);
	bool is_exception;

	if (client_timeout.ms)
		return hf_cell_export_client_if_due(s, cell, client_timeout);
	/* Shortly before the refresh, mark the pin as silent, to detect further packets. */
	if (phase == HF_PHASE_MARK_DUE)
		hf_cell_mark_silent(cell);
	if (phase == HF_PHASE_MARK_DUE || phase == HF_PHASE_EXPORTED)
		return true;
	is_exception = holds_exception(s, cell);
	if (phase == HF_PHASE_REFRESH_DUE && s->credit != HF_CREDIT_AMPLE && !is_exception)
		return false;
	if (!hf_cell_export_pin(s, cell, is_exception, age_of_record(cell.pin, info.due)))
		return false;
	hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_NOTHING);
	hf_cell_mark_silent(cell);
	s->counters[info.due ? HF_SHARING_RECORDS_EXPORTED : HF_SHARING_RECORDS_REFRESHED]++;
	s->counters[HF_SHARING_RECORDS_EXCEPTIONS] += info.due && is_exception;
	return true;
}

/* Exports the pin if it is an exception whose export is due. Returns false if syncd had no
 * capacity. */
bool hf_cell_export_if_exception(struct hf_sharing *s, struct hf_cell cell)
{
	struct hf_export_info info;

	if (!is_exportable(s, cell.pin))
		return true;
	info = hf_cell_get_info(s, cell);
	/* The export also fails if the backend has no identity for records. That is no lack of
	 * capacity. */
	return !info.due || info.origin == HF_ORIGIN_RECORD || !holds_exception(s, cell) ||
	       hf_cell_export_if_due(s, cell) ||
	       !s->callbacks->identity_of_backend(s->context, hf_pin_backend(cell.pin));
}

/* Handles a pin from a record or a connection list. It becomes local as soon as a packet has reset
 * its idle count. Until then, it is exported only on request. */
static void visit_imported(struct hf_sharing *s, struct hf_cell cell, struct hf_export_info info)
{
	if ((cell.pin & HF_PIN_IDLE_MASK) < HF_PIN_IDLE_SILENT)
		hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_AGAIN);
	else if (info.due && s->credit == HF_CREDIT_AMPLE &&
		 hf_cell_export_pin(s, cell, false, HF_SILENT_AGE))
		hf_cell_set_info(s, cell, HF_ORIGIN_RECORD, HF_DUE_NOTHING);
}

/* Returns the age for the record of a connection's end. That record must lose against the next
 * connection from the same port, so it is backdated by up to END_SEEN_MS. */
static struct hf_age age_of_closed_record(const struct hf_sharing *s, struct hf_export_info before)
{
	int64_t ms = END_SEEN_MS;

	/* But it must beat its own connection's last record. That record's time is known only to
	 * the second, so assume the end of that second, plus a margin of 100 ms. */
	if (before.origin == HF_ORIGIN_LOCAL && !before.due)
		ms = MIN(ms, (before.seconds_since_export - 1LL) * 1000 + s->now.ms % 1000 - 100);
	return HF_AGE(MAX(ms, 0) * HF_STAMPS_PER_SECOND / 1000);
}

/*
 * Handles the pin of a connection that its client has closed or reset. Closing invalidates the
 * export state, so the origin is UNSEEN at the first visit, and the earlier state is read through
 * `as_open`.
 *
 * Later visits are for a client that has closed only its own direction, and keeps sending ACKs. If
 * its pin is assured and not silent, its record is refreshed as that of an open connection.
 */
static void visit_closed(struct hf_sharing *s, struct hf_cell cell, struct hf_export_info info)
{
	const struct hf_cell as_open = { cell.address,
					 hf_pin_with_state(cell.pin, HF_PIN_ESTABLISHED) };

	if (info.origin == HF_ORIGIN_UNSEEN) {
		const struct hf_export_info before = hf_cell_get_info(s, as_open);

		/* Export the end if other nodes have a record of the connection. If that fails, the
		 * next visit tries again. */
		if (before.due != HF_DUE_FIRST && before.origin != HF_ORIGIN_LIST &&
		    !hf_cell_export_pin(s, cell, false, age_of_closed_record(s, before)))
			return;
		/* The data plane no longer trusts a pin that is closed and silent
		 * (hf_pin_is_obsolete()). */
		hf_cell_mark_silent(cell);
	} else if (hf_pin_is_silent(cell.pin) || !hf_pin_is_assured(cell.pin) ||
		   (info.origin == HF_ORIGIN_LOCAL &&
		    (info.seconds_since_export < REFRESH_S ||
		     !hf_cell_export(s, as_open, HF_ACTIVE_AGE)))) {
		return;
	}
	hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_NOTHING);
}

/* Exports the pin if that is due. hf_sharing_visit_need() must cover each case that has work. */
void hf_sharing_visit(struct hf_sharing *s, uint32_t bucket, uint32_t position, struct hf_ms now)
{
	const struct hf_cell cell = hf_cell_read(s, bucket, position);
	struct hf_export_info info;

	s->now = now;
	if (hf_pin_is_closed(cell.pin))
		visit_closed(s, cell, hf_cell_get_info(s, cell));
	if (!is_exportable(s, cell.pin))
		return;
	info = hf_cell_get_info(s, cell);
	if (!s->can_export && info.origin != HF_ORIGIN_RECORD)
		return;
	if (info.origin == HF_ORIGIN_UNSEEN)
		hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_FIRST);
	/* `info` is still the state from before this visit. So a new pin waits for the next pass,
	 * unless it is an exception. */
	if (info.origin >= HF_ORIGIN_RECORD)
		visit_imported(s, cell, info);
	else if (info.origin == HF_ORIGIN_LOCAL || holds_exception(s, cell))
		hf_cell_export_if_due(s, cell);
}

void hf_sharing_nodes_changed(struct hf_sharing *s, struct hf_ms now)
{
	s->takeover_deadline.ms = now.ms + HF_REPLICA_TIMEOUT_MS;
}

/* Returns the idle count from which a replica's refresh is overdue. */
static uint64_t overdue_idle(bool has_expired)
{
	return has_expired ? HF_PIN_IDLE_EXPIRED - 1 : HF_IDLE_OVERDUE;
}

static bool is_refresh_overdue(const struct hf_sharing *s, struct hf_cell cell)
{
	const uint64_t idle = cell.pin & HF_PIN_IDLE_MASK;

	/* The first test only saves reading the export state. */
	return idle >= HF_IDLE_OVERDUE &&
	       idle >= overdue_idle(hf_cell_get_info(s, cell).has_expired);
}

/* Makes a replica this node's own pin if nodes have changed lately, its refresh is overdue, and
 * this node is an owner. The node that refreshed it has probably left. The pin becomes unassured,
 * and so is evicted first, because its flow may have ended unseen. */
void hf_sharing_take_over_refresh(struct hf_sharing *s, uint32_t bucket, uint32_t position)
{
	const struct hf_cell cell = hf_cell_read(s, bucket, position);

	if (s->now.ms >= s->takeover_deadline.ms || !is_refresh_overdue(s, cell) ||
	    hf_pin_is_closed(cell.pin) || !hf_sharing_is_replica(s, bucket, position, cell.pin) ||
	    !hf_shard_set_has(&s->owned, hf_shard_of(flow_hash_of_cell(s, cell))))
		return;
	if (hf_pin_swap(cell.address, cell.pin,
			hf_pin_with_idle(cell.pin, HF_PIN_IDLE_UNASSURED + 1)))
		hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_AGAIN);
}

/* For visit_closed(). */
static enum hf_visit_need closed_pin_need(enum hf_export_phase phase, uint8_t status)
{
	const bool is_active = hf_pin_is_assured(status) && !hf_pin_is_silent(status);
	const bool has_recent_record = phase == HF_PHASE_EXPORTED || phase == HF_PHASE_MARK_DUE;

	return phase == HF_PHASE_UNSEEN || (is_active && !has_recent_record) ? HF_VISIT_NEEDED
									     : HF_VISIT_NOT_NEEDED;
}

/* For hf_sharing_take_over_refresh(). A replica needs that when it has just become overdue; it
 * keeps that idle count for 18 s. Most that get older are of shards that this node no longer owns.
 * But a request for another export makes an expired pin an ordinary replica, which is overdue
 * sooner. */
static enum hf_visit_need takeover_need(const struct hf_sharing *s, enum hf_export_phase phase,
					uint8_t status)
{
	const uint64_t idle = status & HF_PIN_IDLE_MASK;
	const uint64_t overdue = overdue_idle(phase == HF_PHASE_EXPIRED);

	if (phase < HF_PHASE_REPLICA || s->now.ms >= s->takeover_deadline.ms || idle < overdue)
		return HF_VISIT_NOT_NEEDED;
	if (idle == overdue)
		return HF_VISIT_NEEDED;
	return phase == HF_PHASE_REPLICA_DUE ? HF_VISIT_WITH_AMPLE_CREDIT : HF_VISIT_NOT_NEEDED;
}

/* For the rest of hf_sharing_visit(). */
static enum hf_visit_need open_pin_need(const struct hf_sharing *s, enum hf_export_phase phase,
					uint8_t status)
{
	const bool is_imported = phase >= HF_PHASE_LISTED;

	if (!is_exportable(s, status) || (!s->can_export && phase < HF_PHASE_REPLICA))
		return HF_VISIT_NOT_NEEDED;
	if (phase == HF_PHASE_UNSEEN || (phase == HF_PHASE_MARK_DUE && !hf_pin_is_silent(status)) ||
	    (is_imported && (status & HF_PIN_IDLE_MASK) < HF_PIN_IDLE_SILENT))
		return HF_VISIT_NEEDED;
	if (phase == HF_PHASE_FIRST_DUE)
		return HF_VISIT_WITH_ANY_CREDIT;
	if (s->can_export && (phase == HF_PHASE_REFRESH_DUE || phase == HF_PHASE_REPLICA_DUE))
		return HF_VISIT_WITH_AMPLE_CREDIT;
	return HF_VISIT_NOT_NEEDED;
}

enum hf_visit_need hf_sharing_visit_need(const struct hf_sharing *s, enum hf_export_phase phase,
					 uint8_t status)
{
	if (hf_pin_is_closed(status))
		return closed_pin_need(phase, status);
	return takeover_need(s, phase, status) | open_pin_need(s, phase, status);
}

/* Returns the replacement for a pin that has timed out, or 0. The flow may have moved to another
 * node. So an owner turns its local pin into a replica, which that node's refresh can renew. */
uint64_t hf_sharing_expire(struct hf_sharing *s, uint32_t bucket, uint32_t position, uint64_t pin)
{
	const struct hf_cell cell = { &s->buckets[bucket].pin[position], pin };
	const struct hf_export_info expired = { HF_ORIGIN_RECORD, .has_expired = true };

	if (!is_exportable(s, pin) || hf_cell_get_info(s, cell).origin != HF_ORIGIN_LOCAL ||
	    !hf_shard_set_has(&s->owned, hf_shard_of(flow_hash_of_cell(s, cell)))) {
		hf_cell_clear_info(s, cell);
		return 0;
	}
	*hf_cell_export_state(s, cell) = hf_export_state_pack(expired, pin, s->now);
	return hf_pin_with_idle(pin, IDLE_EXPIRED);
}

/* Schedules the export of a pin from a connection list, because its backend has stopped sending
 * lists. */
void hf_sharing_schedule_listed_export(struct hf_sharing *s, uint32_t bucket, uint32_t position)
{
	const struct hf_cell cell = hf_cell_read(s, bucket, position);

	if (hf_cell_get_info(s, cell).origin == HF_ORIGIN_LIST)
		hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_AGAIN);
}

/* For a new pin that its backend's next connection list will probably make unnecessary. Counts down
 * POSTPONED_PASSES, and returns true while the export waits. */
bool hf_sharing_postpone_export(struct hf_sharing *s, uint32_t bucket, uint32_t position)
{
	const struct hf_cell cell = hf_cell_read(s, bucket, position);
	struct hf_export_info info = hf_cell_get_info(s, cell);

	if (info.origin == HF_ORIGIN_UNSEEN)
		info.postponed_passes = POSTPONED_PASSES;
	if (!info.postponed_passes || hf_pin_is_closed(cell.pin))
		return false;
	info.postponed_passes--;
	*hf_cell_export_state(s, cell) = hf_export_state_pack(info, cell.pin, s->now);
	return true;
}

/* Exports the flow's pin at once, as that of a new flow. */
void hf_sharing_export_now(struct hf_sharing *s, uint64_t flow_hash, struct hf_ms now)
{
	const struct hf_cell cell = hf_cell_find(s, flow_hash);

	s->now = now;
	if (hf_pin_state(cell.pin) == HF_PIN_UDP_NEW) {
		hf_cell_export_pin(s, cell, true, YOUNG_FLOW_AGE);
		return;
	}
	if (hf_sharing_client_timeout(s, flow_hash, cell.pin).ms) {
		hf_cell_export_if_due(s, cell);
		return;
	}
	if (!cell.address || !hf_cell_export_pin(s, cell, true, HF_AGE(0)))
		return;
	hf_cell_set_info(s, cell, HF_ORIGIN_LOCAL, HF_DUE_NOTHING);
	hf_cell_mark_silent(cell);
	s->counters[HF_SHARING_RECORDS_EXPORTED]++;
}

/* Queues a new connection for an export after HF_EARLY_EXPORT_MS, ahead of the sweeper. If the
 * queue is full, the sweeper exports it. */
void hf_sharing_queue_early_export(struct hf_sharing *s, uint64_t flow_hash, struct hf_ms now)
{
	if (s->early_tail - s->early_head == HF_EARLY_MAX)
		return;
	s->early[s->early_tail % HF_EARLY_MAX].flow_hash = flow_hash;
	s->early[s->early_tail++ % HF_EARLY_MAX].due.ms = now.ms + HF_EARLY_EXPORT_MS;
}

/* Marks the pin of a queued new connection as established, if it has a state from before that
 * connection. It may still be tentative (a guess), or closed, because the record of the previous
 * connection's end arrived just after the SYN. */
static void reopen_pin(const struct hf_sharing *s, struct hf_cell cell)
{
	if (!cell.address)
		return;
	if (hf_pin_state(cell.pin) == HF_PIN_TENTATIVE ||
	    (hf_pin_is_closed(cell.pin) && hf_cell_get_info(s, cell).origin == HF_ORIGIN_RECORD))
		hf_pin_swap(cell.address, cell.pin,
			    hf_pin_with_state(cell.pin, HF_PIN_ESTABLISHED));
}

void hf_sharing_export_early(struct hf_sharing *s, struct hf_ms now)
{
	while (s->early_head != s->early_tail &&
	       s->early[s->early_head % HF_EARLY_MAX].due.ms <= now.ms) {
		const uint64_t flow_hash = s->early[s->early_head++ % HF_EARLY_MAX].flow_hash;

		reopen_pin(s, hf_cell_find(s, flow_hash));
		if (is_exportable(s, hf_sharing_lookup_pin(s, flow_hash)))
			hf_sharing_export_now(s, flow_hash, now);
	}
}

uint64_t hf_sharing_lookup_pin(const struct hf_sharing *s, uint64_t flow_hash)
{
	return hf_cell_find(s, flow_hash).pin;
}
