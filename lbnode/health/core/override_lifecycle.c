// SPDX-License-Identifier: BSD-2-Clause
/*
 * Creates, merges and ends overrides (override.h).
 *
 * An operator's disable shares its entry with any `auto_drain` that a node sets by itself. That
 * node may not know the latest decision, and so may overwrite it with an older one.
 * hf_overrides_merge() repairs this on any node that knows the later decision.
 *
 * Overrides expire by the cluster's shared clock, whose times are stamps (tenths of a second). That
 * clock may be wrong. So review_overrides() ends an override only if this node has seen it expire,
 * or if the clock can be trusted. If the clock jumps, it shifts the overrides' times too.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

#define CLOCK_JUMP_MS ((uint64_t)HF_CLOCK_JUMP * HF_STAMP_MS)

/* Returns when the override expired or, if it has not, when it was set. */
struct hf_stamp hf_overrides_last_change(const struct hf_override *o, struct hf_stamp stamp)
{
	if (o->expires.tenths && o->expires.tenths <= stamp.tenths)
		return o->expires;
	return HF_STAMP((MAX(o->set_at, HF_STAMP_EPOCH_MS) - HF_STAMP_EPOCH_MS) / HF_STAMP_MS);
}

/* Updates the index, and makes backends whose drain has ended wait for a new health check.
 * Call it when the KV store has accepted an entry with these parts. Returns 0 or -ENOMEM. */
static int on_override_changed(struct hf_health *h, const struct hf_override_parts *parts,
			       struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	const struct hf_stamp changed =
		HF_STAMP(MAX(hf_overrides_last_change(&parts->decision, stamp).tenths,
			     hf_overrides_last_change(&parts->auto_drain, stamp).tenths));
	const struct hf_override *any = hf_override_any_part(parts);
	const int err = hf_override_index_update(&h->overrides, h->store, any);

	h->latest_version =
		MAX(h->latest_version, MAX(parts->decision.version, parts->auto_drain.version));
	if (!hf_hold_node_of(any->target))
		hf_undrain_handle_override(h, any, changed, now);
	return err;
}

/* After a start, processes the overrides that have ended in the last few minutes, since this node
 * has missed those events. */
void hf_overrides_replay_ended(struct hf_health *h, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;

	for (uint64_t cursor = 0; (entry = hf_kv_next(h->store, &cursor));)
		if (hf_override_decode_parts(entry, &parts) &&
		    !hf_override_any_part(&parts)->action &&
		    hf_stamp_age(hf_overrides_last_change(hf_override_any_part(&parts), stamp),
				 stamp)
				    .tenths < HF_JOINED_VERDICT_TTL)
			on_override_changed(h, &parts, now);
}

/* Publishes the parts in place of the entry `old`, which may be NULL. Returns 0 or a negative
 * errno. The entry is deterministic, so nodes that make the same correction publish the same
 * bytes. */
int hf_overrides_publish(struct hf_health *h, const struct hf_override_parts *parts,
			 const struct hf_kv_entry *old, uint64_t author, struct hf_ms now)
{
	struct hf_override_kv_buf buf;

	if (!hf_override_encode(&buf, parts, hf_shared_stamp(h->shared, now)))
		return -EINVAL;
	buf.entry.author = author;
	buf.entry.version = MAX(MAX(parts->decision.version, parts->auto_drain.version),
				old ? old->version + 1 : 0);
	if (hf_shared_put_and_send(h->shared, &buf.entry) == HF_KV_PUT_FULL)
		return -ENOSPC;
	h->summary.last_override_time = now;
	h->callbacks.on_change(h->context);
	return on_override_changed(h, parts, now);
}

/* Whether both overrides are of one kind and name, and may apply to the same machine: their
 * targets have the same backend name, or they record the same address. */
static bool may_affect_same_server(const struct hf_override *a, const struct hf_override *b)
{
	const char *backend_a = strchr(a->target, '/'), *backend_b = strchr(b->target, '/');

	return a->kv_kind == b->kv_kind && strcmp(a->hold, b->hold) == 0 &&
	       (strcmp(backend_a ?: a->target, backend_b ?: b->target) == 0 ||
		(a->server && a->server == b->server));
}

static uint64_t stored_version(const struct hf_kv_store *store, const struct hf_override *o)
{
	const struct hf_kv_entry *entry = hf_override_find_entry(store, o);

	return entry ? entry->version : 0;
}

/* Returns the highest version among the entries that the new override `o` must supersede. */
static uint64_t find_version_to_supersede(const struct hf_health *h, const struct hf_override *o)
{
	const char *backend = strchr(o->target, '/');
	uint64_t last = stored_version(h->store, o);
	struct hf_override in_all_pools = *o;
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;

	if (backend) {
		snprintf(in_all_pools.target, sizeof(in_all_pools.target), "+%s", backend);
		last = MAX(last, stored_version(h->store, &in_all_pools));
	}
	/* A version is normally the time of creation, so `o` supersedes older entries anyway. The
	 * whole store is searched only if some version lies in the future, or if `o` is for all
	 * pools. */
	if (o->target[0] != '+' && h->latest_version <= o->set_at)
		return last;
	for (uint64_t cursor = 0; (entry = hf_kv_next(h->store, &cursor));)
		if (entry->version > last && entry->version + HF_KV_VERSION_STEP > o->set_at &&
		    hf_override_decode_parts(entry, &parts) &&
		    may_affect_same_server(o, hf_override_any_part(&parts)))
			last = entry->version;
	return last;
}

static bool outlasts(const struct hf_override *a, const struct hf_override *b)
{
	return !a->expires.tenths || (b->expires.tenths && a->expires.tenths >= b->expires.tenths);
}

/* A drain or disable that is set again keeps its start, so that flows get no more time. Another
 * author can only prolong it, and a repetition without a reason keeps the first one. */
static void merge_repetition(struct hf_override *next, const struct hf_override *first,
			     struct hf_stamp now)
{
	const bool is_same_author = strcmp(next->author, first->author) == 0;
	const bool keeps_first = !is_same_author && outlasts(first, next);

	next->set_at = first->set_at;
	next->is_forced |= first->is_forced;
	if (next->expires.tenths)
		next->renewed_at = now;
	if (keeps_first) {
		next->renewed_at = first->renewed_at;
		next->expires = first->expires;
		memcpy(next->author, first->author, sizeof(next->author));
	}
	if (keeps_first || (is_same_author && !next->reason[0]))
		memcpy(next->reason, first->reason, sizeof(next->reason));
}

/* Dates an override or a tombstone, and publishes it in its entry. */
static int put_override(struct hf_health *h, struct hf_override o, struct hf_ms now)
{
	struct hf_override_parts parts;
	struct hf_override *part = o.is_automatic ? &parts.auto_drain : &parts.decision;

	if (!hf_override_is_valid(&o))
		return -EINVAL;
	hf_override_read_parts(h->store, &o, &parts);
	o.server = h->members ? hf_config_target_address_hash(h->members->config, o.target) : 0;
	o.is_moved = false;
	o.set_at = hf_shared_version_now(h->shared, now);
	o.version = hf_kv_version_after(find_version_to_supersede(h, &o), o.set_at);
	o.replaces = MAX(parts.decision.version, 1);
	if (hf_override_is_drain_or_disable(&o) && o.action == part->action && !o.is_automatic &&
	    hf_override_is_in_force(part, hf_shared_stamp(h->shared, now)))
		merge_repetition(&o, part, hf_shared_stamp(h->shared, now));
	*part = o;
	return hf_overrides_publish(h, &parts, hf_override_find_entry(h->store, &o),
				    hf_shared_self_id(h->shared), now);
}

int hf_health_set_override(struct hf_health *h, const struct hf_override *override,
			   struct hf_ms now)
{
	struct hf_override o = *override;

	o.kv_kind = hf_override_kv_kind(override);
	return o.action ? put_override(h, o, now) : -EINVAL;
}

int hf_health_end_override(struct hf_health *h, const struct hf_override *override,
			   struct hf_ms now)
{
	struct hf_override tombstone = *override;

	tombstone.kv_kind = hf_override_kv_kind(override);
	tombstone.action = HF_OVERRIDE_NONE;
	tombstone.expires.tenths = 0;
	return put_override(h, tombstone, now);
}

/* Whether the entry would be encoded differently at `stamp`: another part is in force, or the entry
 * has another expiry. */
static bool needs_reencoding(const struct hf_kv_entry *entry, const struct hf_override_parts *parts,
			     struct hf_stamp stamp)
{
	struct hf_override_kv_buf expected;
	struct hf_override effective, expected_part;

	return hf_override_encode(&expected, parts, stamp) &&
	       hf_override_decode(entry, &effective) &&
	       hf_override_decode(&expected.entry, &expected_part) &&
	       (effective.action != expected_part.action ||
		effective.is_automatic != expected_part.is_automatic ||
		entry->expires.tenths != expected.entry.expires.tenths);
}

/* Whether `later` replaces `own` with a different effect, although its author did not know of
 * `own`. Versions less than HF_KV_VERSION_STEP apart belong to the same decision. */
static bool is_conflicting_write(const struct hf_override *own, const struct hf_override *later)
{
	return later->replaces && later->replaces + HF_KV_VERSION_STEP <= own->version &&
	       later->version >= own->version + HF_KV_VERSION_STEP &&
	       (later->action != own->action || later->weight != own->weight);
}

/*
 * Merges a received entry into the store, and returns whether it is new.
 *
 * An unexpired entry that has the wrong part in force is left to the periodic review_overrides().
 * If it were corrected here, nodes whose clocks differ would correct each other in an endless loop.
 */
bool hf_overrides_merge(struct hf_health *h, const struct hf_kv_entry *entry, struct hf_ms now)
{
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	const struct hf_kv_entry *stored = hf_kv_find(h->store, entry->key, entry->key_length);
	struct hf_override_parts local, received, *newer, *older;
	bool is_new;

	if (!hf_override_decode_parts(entry, &received))
		return hf_shared_put(h->shared, entry) == HF_KV_PUT_STORED;
	if (!stored || !hf_override_decode_parts(stored, &local))
		local = received;
	if (hf_override_is_in_force(&local.decision, stamp) &&
	    is_conflicting_write(&local.decision, &received.decision))
		h->summary.conflict =
			(struct hf_override_conflict){ h->summary.conflict.count + 1,
						       local.decision, received.decision };
	is_new = hf_shared_put(h->shared, entry) == HF_KV_PUT_STORED;
	stored = hf_kv_find(h->store, entry->key, entry->key_length);
	newer = is_new ? &received : &local;
	older = is_new ? &local : &received;
	/* If the entry that lost has the later decision, publish the winner again with that
	 * decision. */
	if (stored && older->decision.version > newer->decision.version) {
		newer->decision = older->decision;
		newer->displaced = older->displaced;
		hf_overrides_publish(h, newer, stored, stored->author, now);
	} else if (stored && !hf_kv_entry_is_current(stored, stamp) &&
		   needs_reencoding(stored, newer, stamp)) {
		/* The entry has expired, but another of its parts must now take effect or stay as a
		 * tombstone. */
		hf_overrides_publish(h, newer, stored, stored->author, now);
	} else if (is_new) {
		on_override_changed(h, newer, now);
	}
	return is_new;
}

/* Returns the time from which the expiry was counted, in ms since 1970. */
static uint64_t dated_at(const struct hf_override *o)
{
	return o->renewed_at.tenths ? hf_stamp_to_ms(o->renewed_at) : o->set_at;
}

static bool is_dated_in_future(const struct hf_override *o, struct hf_stamp stamp)
{
	return MAX(dated_at(o), o->set_at) > hf_stamp_to_ms(stamp) + CLOCK_JUMP_MS;
}

static void shift_stamp(struct hf_stamp *stamp, int64_t by_stamps)
{
	if (stamp->tenths)
		stamp->tenths = MIN(MAX(stamp->tenths + by_stamps, 1), UINT32_MAX);
}

/* Shifts the override's times by `by_stamps` tenths of a second. */
static void redate(struct hf_override *o, int64_t by_stamps)
{
	o->set_at = MAX((int64_t)o->set_at + by_stamps * HF_STAMP_MS, (int64_t)HF_STAMP_EPOCH_MS);
	shift_stamp(&o->expires, by_stamps);
	shift_stamp(&o->renewed_at, by_stamps);
	o->version += HF_VERSION_BUMP_REDATED;
}

/* How the cluster's clock has moved since this node last reviewed the overrides. */
struct clock_change {
	struct hf_stamp from, to;
	bool is_jump;	       /* the clock was set; no real time has passed */
	bool is_clock_trusted; /* the clock is no longer likely to be corrected */
};

/* Shifts the override's times by the clock's jump, and returns whether it did. */
static bool adjust_for_jump(struct hf_override *o, const struct clock_change *clock_change)
{
	/* A jump forward could expire overrides that were in force. A jump back leaves some dated
	 * in the future. */
	const bool is_affected = clock_change->to.tenths > clock_change->from.tenths
					 ? hf_override_is_in_force(o, clock_change->from)
					 : is_dated_in_future(o, clock_change->to);

	/* An override that already lay in the future of the old clock was dated by another
	 * clock. */
	if (!is_affected || is_dated_in_future(o, clock_change->from))
		return false;
	redate(o, (int64_t)clock_change->to.tenths - clock_change->from.tenths);
	return true;
}

/* Turns an expired override into a tombstone, or moves one that is dated in the future to the
 * present. Returns whether it changed the override. */
static bool adjust_for_elapsed_time(struct hf_override *o, const struct clock_change *clock_change)
{
	if (clock_change->is_clock_trusted && is_dated_in_future(o, clock_change->to)) {
		const uint64_t now = hf_stamp_to_ms(clock_change->to), start = MIN(o->set_at, now);

		redate(o, -(int64_t)(MAX(dated_at(o), now) - now) / HF_STAMP_MS);
		o->set_at = start;
		return true;
	}
	/* A tombstone is final. So with an untrusted clock, only an override that this node has
	 * seen in force becomes one. */
	if (o->action == HF_OVERRIDE_NONE || hf_override_is_in_force(o, clock_change->to) ||
	    !(clock_change->is_clock_trusted || hf_override_is_in_force(o, clock_change->from)))
		return false;
	o->action = HF_OVERRIDE_NONE;
	o->version += HF_VERSION_BUMP_EXPIRED;
	return true;
}

/* Makes the next review happen no later than the override's expiry. */
static void schedule_review(struct hf_health *h, const struct hf_override *o)
{
	if (o->action && o->expires.tenths)
		h->review.due.tenths = MIN(h->review.due.tenths, o->expires.tenths);
}

static uint64_t digest_overrides(const struct hf_health *h)
{
	return hf_kv_kind_digest(h->store, HF_KV_OVERRIDE) +
	       hf_kv_kind_digest(h->store, HF_KV_DRAIN_OVERRIDE) +
	       hf_kv_kind_digest(h->store, HF_KV_WEIGHT_OVERRIDE);
}

/* Adjusts all overrides to the clock, and publishes those that have changed. */
static void review_overrides(struct hf_health *h, const struct clock_change *clock_change,
			     struct hf_ms now)
{
	bool (*adjust)(struct hf_override *, const struct clock_change *) =
		clock_change->is_jump ? adjust_for_jump : adjust_for_elapsed_time;
	struct hf_override_parts parts;
	const struct hf_kv_entry *entry;

	h->review = (struct hf_override_review){
		.digest = digest_overrides(h),
		.due = HF_STAMP(clock_change->is_jump ? 0 : UINT32_MAX),
		.was_clock_trusted = clock_change->is_clock_trusted,
	};
	/* Replacing an entry is safe here: it keeps its position in the iteration. */
	for (uint64_t cursor = 0; (entry = hf_kv_next(h->store, &cursor));) {
		bool has_changed;

		if (!hf_override_decode_parts(entry, &parts))
			continue;
		has_changed = adjust(&parts.decision, clock_change);
		has_changed |= adjust(&parts.auto_drain, clock_change);
		has_changed |= adjust(&parts.displaced, clock_change);
		schedule_review(h, &parts.decision);
		schedule_review(h, &parts.auto_drain);
		schedule_review(h, &parts.displaced);
		if (has_changed || needs_reencoding(entry, &parts, clock_change->to))
			hf_overrides_publish(h, &parts, entry, entry->author, now);
	}
	h->overrides_reviewed_at = clock_change->to;
}

void hf_overrides_tick(struct hf_health *h, struct hf_ms now)
{
	const struct clock_change clock_change = {
		.from = h->overrides_reviewed_at,
		.to = hf_shared_stamp(h->shared, now),
		.is_clock_trusted = hf_shared_is_clock_trusted(h->shared, now) &&
				    !hf_health_has_lost_cluster(h),
	};

	/* A review decodes every override, and there may be many thousands. */
	if (clock_change.to.tenths >= h->review.due.tenths ||
	    clock_change.is_clock_trusted != h->review.was_clock_trusted ||
	    digest_overrides(h) != h->review.digest)
		review_overrides(h, &clock_change, now);
	h->overrides_reviewed_at = clock_change.to;
}

void hf_overrides_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now)
{
	review_overrides(
		h, &(struct clock_change){ from, hf_shared_stamp(h->shared, now), .is_jump = true },
		now);
}
