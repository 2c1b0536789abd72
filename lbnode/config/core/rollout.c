// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/rollout.h"

#include <ctype.h>
#include <sodium.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/config/core/following.h"
#include "lib/base/mix.h"
#include "lib/cluster/change_id.h"

#define GO_BACK_AGAIN_MS 10000

static uint64_t hash_bytes(const char *bytes, size_t length)
{
	static const unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast change";
	uint64_t hash;

	crypto_shorthash((unsigned char *)&hash, (const unsigned char *)bytes, length, key);
	return hash | 1;
}

/* Comments are left out of `lines`: templates put the host's name and the time there. */
struct hf_text_digests hf_text_digests_make(const char *text, size_t length, uint64_t shared)
{
	struct hf_text_digests digests = { hash_bytes(text, length), .shared = shared };
	const char *const end = text + length;

	for (const char *line = text, *next; line < end; line = next) {
		next = memchr(line, '\n', end - line) ?: end;
		while (line < next && isspace((unsigned char)*line))
			line++;
		if (line < next && *line != '#')
			digests.lines += hash_bytes(line, next - line);
		next += next < end;
	}
	return digests;
}

void hf_rollout_save(struct hf_rollout *r)
{
	r->calls.save(r->calls.context, &r->record);
}

uint64_t hf_rollout_latest(const struct hf_rollout *r)
{
	const uint64_t ruled = hf_ruling_find_latest(r->peers.poster.board).change;
	struct hf_applied_order order;

	hf_applied_read(r->peers.poster.board, &order);
	return MAX(MAX(ruled, order.change), r->record.change);
}

static uint64_t make_change_id(struct hf_rollout *r)
{
	return hf_change_after(hf_rollout_latest(r), hf_mix(++r->chance));
}

static struct hf_change_ruling read_ruling(const struct hf_rollout *r, uint64_t change)
{
	return hf_ruling_read(r->peers.poster.board, change);
}

/* Posts an operator's ruling, unless another node has done so. */
static void post_ruling(struct hf_rollout *r, struct hf_change_ruling ruling)
{
	const struct hf_change_ruling now = read_ruling(r, ruling.change);

	if (now.state != ruling.state || now.confirm_s != ruling.confirm_s ||
	    (ruling.digest && !now.digest))
		hf_ruling_post(&r->peers.poster, &ruling);
}

/* It names no isolation, so it can't be overruled. */
static void rule_done(struct hf_rollout *r, uint64_t change)
{
	post_ruling(r, (struct hf_change_ruling){ change, .state = HF_RULING_DONE });
}

/* The order of an apply may come before the apply itself. */
static bool is_skipping(const struct hf_rollout *r, struct hf_text_digests text)
{
	return r->ranked && (r->ranked != text.shared || r->text.shared != r->accepted.digest[1]);
}

/* Takes the text as that of a new change. During a trial, the way back stays the confirmed text. */
static void begin_change(struct hf_rollout *r, uint64_t change, uint64_t signature,
			 struct hf_text_digests text)
{
	const struct hf_change_record last = r->record;

	r->record = (struct hf_change_record){
		.change = change,
		.signature = signature,
		.text = text.bytes,
		.shared = text.shared,
		.former_text = last.is_on_trial ? last.former_text : r->text.bytes,
		.former_shared = last.is_on_trial ? last.former_shared : r->text.shared,
		.has_skipped =
			last.is_on_trial ? last.has_skipped : !signature && is_skipping(r, text),
		.is_applied = last.is_applied && text.shared == r->text.shared,
		.former_is_applied = last.is_on_trial ? last.former_is_applied : last.is_applied,
		.reached = last.reached,
	};
	r->text = text;
}

static uint64_t sign_edit(struct hf_text_digests from, struct hf_text_digests to)
{
	return hf_mix(to.lines - from.lines) | 1;
}

static void swap_texts(struct hf_rollout *r, struct hf_text_digests text)
{
	struct hf_change_record *own = &r->record;
	const bool was_applied = own->is_applied;

	own->is_applied = own->former_is_applied;
	own->former_is_applied = was_applied;
	own->former_text = own->text;
	own->former_shared = own->shared;
	own->text = text.bytes;
	own->shared = text.shared;
	own->is_undone = !own->is_undone;
	own->is_on_trial = own->is_confirmed_here = false;
	r->text = text;
}

/* The file has gone back, but neither the record nor the ruling has reached the disk. An amendment
 * outranks no ruling that has been made since. */
static void recall_rollback(struct hf_rollout *r, struct hf_text_digests text)
{
	struct hf_change_ruling ruling = read_ruling(r, r->record.change);

	swap_texts(r, text);
	if (ruling.state && ruling.version <= r->record.ruled)
		hf_ruling_amend(&r->peers.poster, &ruling,
				r->record.is_undone ? HF_RULING_UNDONE : HF_RULING_DONE);
}

void hf_rollout_start(struct hf_rollout *r, const struct hf_rollout_calls *calls,
		      struct hf_poster poster, const struct hf_change_record *stored,
		      struct hf_text_digests before, struct hf_text_digests text, uint64_t seed,
		      struct hf_ms now)
{
	struct hf_change_record *own = &r->record;

	*r = (struct hf_rollout){
		.calls = *calls, .record = *stored, .text = text, .chance = seed
	};
	hf_node_membership_init(&r->peers, poster, now);
	hf_applied_read(poster.board, &r->accepted);
	if (own->is_on_trial && own->former_text == text.bytes)
		swap_texts(r, text);
	else if (own->unrecorded == HF_UNRECORDED_ROLLBACK && own->former_text == text.bytes)
		recall_rollback(r, text);
	own->is_on_trial = false;
	own->unrecorded = HF_UNRECORDED_NONE;
	if (own->text != text.bytes && before.bytes && before.bytes != text.bytes) {
		r->text = before;
		begin_change(r, make_change_id(r), sign_edit(before, text), text);
		rule_done(r, own->change);
		own->was_found = true;
		own->is_applied |= stored->unrecorded == HF_UNRECORDED_APPLY;
	} else if (own->text != text.bytes) {
		/* An older release has made the last change, or a power cut has lost its record. */
		*own = (struct hf_change_record){ .text = text.bytes,
						  .shared = text.shared,
						  .reached = stored->reached };
		own->was_found = own->is_applied = stored->unrecorded == HF_UNRECORDED_APPLY;
	}
	hf_rollout_save(r);
}

bool hf_rollout_admit(const struct hf_rollout *r, struct hf_reload_order *order, uint64_t staged)
{
	const bool is_trial = staged == r->latest.digest && staged != r->ranked;

	order->catches_up = !order->change && !order->confirm_s && !order->announces && staged &&
			    (staged == r->wanted || staged == r->ranked);
	if (order->catches_up) {
		order->change = is_trial ? r->latest.change : r->accepted.change;
		order->confirm_s = is_trial ? r->latest.confirm_s : 0;
	}
	order->is_applied = order->catches_up || (staged && order->change);
	return order->confirm_s && !r->record.is_on_trial;
}

static void end_trial(struct hf_rollout *r)
{
	r->trial = 0;
	r->record.is_on_trial = false;
	r->calls.drop_way_back(r->calls.context);
}

static void note_catch_up(struct hf_rollout *r)
{
	const struct hf_applied_order *order = &r->accepted;

	if (order->change != r->record.change)
		return;
	r->record.is_undone = order->is_undone;
	r->record.has_skipped = r->record.former_shared != order->digest[1];
}

/* A reload of all nodes without a trial also confirms the one before it. An apply replaces it. */
static bool confirms_trial(const struct hf_rollout *r, const struct hf_reload_order *order)
{
	return r->trial && order->change && order->change != r->trial && !order->confirm_s &&
	       !order->goes_back && !order->is_applied;
}

/* Services are reloaded for many reasons, and one that finds the same file decides nothing. */
static bool leaves_trial_running(const struct hf_rollout *r, const struct hf_reload_order *order,
				 struct hf_text_digests text)
{
	return r->trial && text.bytes == r->text.bytes && !order->change && !order->confirm_s &&
	       !order->announces && !order->goes_back;
}

static void rule_on_reload(struct hf_rollout *r, const struct hf_reload_order *order,
			   uint64_t change)
{
	struct hf_change_ruling trial = { change, HF_RULING_ON_TRIAL,
					  .confirm_s = order->confirm_s };

	if (order->announces) {
		trial.isolation = hf_node_membership_isolation(&r->peers);
		trial.digest = r->text.shared;
		trial.former = r->record.change == change ? r->record.former_shared : 0;
	}
	if (order->confirm_s)
		post_ruling(r, trial);
	else
		rule_done(r, change);
}

void hf_rollout_reloaded(struct hf_rollout *r, const struct hf_reload_order *order,
			 struct hf_text_digests text, struct hf_ms now)
{
	const struct hf_change_record last = r->record;
	const uint64_t change = order->change ?: make_change_id(r);
	const bool is_changed = text.bytes != r->text.bytes || last.is_on_trial;
	const bool is_continued = last.is_unannounced && last.is_on_trial && order->change &&
				  text.shared == last.shared;

	if (leaves_trial_running(r, order, text))
		return;
	r->record.is_on_trial &= !order->goes_back;
	if (confirms_trial(r, order))
		rule_done(r, r->trial);
	if (is_changed) {
		begin_change(r, change, order->change ? 0 : sign_edit(r->text, text), text);
		r->record.is_unannounced =
			order->confirm_s && (order->announces || order->catches_up || is_continued);
	}
	r->record.is_applied |= order->is_applied;
	if (order->catches_up && order->change)
		note_catch_up(r);
	else if (is_changed || order->confirm_s)
		rule_on_reload(r, order, change);
	if ((order->announces || is_continued) && !order->confirm_s)
		hf_following_announce(r, change);
	r->record.is_on_trial = is_changed && order->confirm_s;
	if (!r->record.is_on_trial)
		end_trial(r);
	if (order->confirm_s) {
		r->trial = change;
		r->trial_until.ms = now.ms + order->confirm_s * INT64_C(1000);
		r->calls.tell(r->calls.context, HF_NEWS_ON_TRIAL);
	}
	hf_rollout_save(r);
}

bool hf_rollout_confirm(struct hf_rollout *r, uint64_t change)
{
	struct hf_change_record *own = &r->record;

	if (!change && !r->trial)
		return false;
	if (change || (own->change == r->trial && own->signature))
		rule_done(r, change ?: r->trial);
	/* Nodes that were reloaded one by one have a change each. */
	if (change && r->trial)
		rule_done(r, r->trial);
	own->is_confirmed_here |= own->change == r->trial;
	r->is_asked = change && change == own->change;
	end_trial(r);
	hf_rollout_save(r);
	return true;
}

bool hf_rollout_rule(struct hf_rollout *r, uint64_t change, uint64_t signature, bool undoes)
{
	struct hf_change_ruling ruling = { change, undoes ? HF_RULING_UNDONE : HF_RULING_DONE,
					   .isolation = hf_node_membership_isolation(&r->peers) };
	struct hf_change_record *own = &r->record;

	post_ruling(r, ruling);
	if (own->change != change && (!signature || own->signature != signature))
		return false;
	ruling.change = own->change;
	/* This node may have turned without a ruling, at its start. */
	if (own->is_undone != undoes && read_ruling(r, own->change).version <= own->ruled)
		hf_ruling_post(&r->peers.poster, &ruling);
	post_ruling(r, ruling);
	r->is_asked = !undoes;
	own->ruled = r->go_back_again.ms = 0;
	return true;
}

static void note_ruled(struct hf_rollout *r)
{
	r->record.ruled = read_ruling(r, r->record.change).version;
	hf_rollout_save(r);
}

/* The text that it had before is not the one that the cluster returns to. */
static void catch_up_again(struct hf_change_record *own)
{
	own->reached.version = own->reached.change = 0;
}

/* Only nodes that an operator has asked do this. One that learns of the confirmation much later
 * could outrank what has been applied since. */
static void announce_if_asked(struct hf_rollout *r)
{
	if (r->is_asked && r->record.is_unannounced && !r->record.is_undone)
		hf_following_announce(r, r->record.change);
	r->is_asked = false;
}

/* A ruling that has come meanwhile is followed in the next turn. */
void hf_rollout_went_back(struct hf_rollout *r, struct hf_text_digests text)
{
	swap_texts(r, text);
	end_trial(r);
	if (r->record.has_skipped && r->record.is_undone)
		catch_up_again(&r->record);
	announce_if_asked(r);
	hf_rollout_save(r);
}

void hf_rollout_stayed(struct hf_rollout *r, bool may_pass, struct hf_ms now)
{
	r->go_back_again.ms = now.ms + GO_BACK_AGAIN_MS;
	if (may_pass)
		return;
	end_trial(r);
	note_ruled(r);
}

/* Also a node that has restarted, or was confirmed alone, sees to it that a trial has an end. */
static void watch_trial(struct hf_rollout *r, struct hf_ms now)
{
	const uint64_t change = r->trial ?: r->record.change;
	struct hf_change_ruling ruling = read_ruling(r, change);
	const bool is_kept = change == r->record.change && r->record.is_confirmed_here;

	if (ruling.state == HF_RULING_ON_TRIAL && !r->trial && r->watched != change)
		r->trial_until.ms = now.ms + ruling.confirm_s * INT64_C(1000) + HF_LAPSE_MS;
	r->watched = r->trial ? 0 : change;
	if (ruling.state == HF_RULING_ON_TRIAL && now.ms >= r->trial_until.ms) {
		hf_ruling_amend(&r->peers.poster, &ruling,
				is_kept ? HF_RULING_DONE : HF_RULING_LAPSED);
		r->is_asked = is_kept;
	}
	if (r->trial && ruling.state == HF_RULING_DONE) {
		end_trial(r);
		hf_rollout_save(r);
		r->calls.tell(r->calls.context, HF_NEWS_CONFIRMED_ELSEWHERE);
	} else if (!r->record.is_on_trial &&
		   (hf_ruling_undoes(&ruling) || now.ms >= r->trial_until.ms)) {
		r->trial = 0;
	}
}

static bool is_to_be_undone(const struct hf_change_record *own,
			    const struct hf_change_ruling *ruling)
{
	if (ruling->state == HF_RULING_ON_TRIAL ||
	    (ruling->state == HF_RULING_LAPSED && own->is_confirmed_here))
		return own->is_undone;
	return hf_ruling_undoes(ruling);
}

/* Judges a rollback that its author has made alone. It only returns to what the cluster has had, so
 * it needs less evidence than a new file. Returns false if it is not followed, or not yet. */
static bool judge_ruling(struct hf_rollout *r, struct hf_change_ruling *ruling, struct hf_ms now)
{
	const bool was_never_heard = ruling->isolation == HF_ISOLATION_SINCE_START;

	if (ruling->isolation == HF_ISOLATION_NONE || ruling->author == r->peers.self ||
	    ruling->state == HF_RULING_ON_TRIAL)
		return true;
	if (!r->peers.heard)
		return false;
	if (is_to_be_undone(&r->record, ruling) == r->record.is_undone ||
	    hf_node_membership_accepts(
		    &r->peers, ruling->author,
		    was_never_heard ? HF_ISOLATION_SINCE_START : HF_ISOLATION_IN_SERVICE, now)) {
		hf_ruling_amend(&r->peers.poster, ruling, ruling->state);
		return true;
	}
	post_ruling(r, (struct hf_change_ruling){ ruling->change,
						  .state = r->record.is_undone ? HF_RULING_UNDONE
									       : HF_RULING_DONE });
	r->calls.tell(r->calls.context, HF_NEWS_HAS_OVERRULED);
	return false;
}

/* Returns whether this node must go back. Its own timer needs no ruling, which a board may lack. */
static bool follow_ruling(struct hf_rollout *r, struct hf_ms now)
{
	struct hf_change_record *own = &r->record;
	struct hf_change_ruling ruling = read_ruling(r, own->change);

	if (own->is_on_trial && now.ms >= r->trial_until.ms)
		return true;
	if (ruling.version <= own->ruled || !judge_ruling(r, &ruling, now))
		return false;
	if (is_to_be_undone(own, &ruling) != own->is_undone) {
		if (!hf_change_needs_source(own))
			return true;
		own->is_undone = !own->is_undone;
		catch_up_again(own);
	}
	note_ruled(r);
	return false;
}

enum hf_rollout_step hf_rollout_turn(struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now)
{
	watch_trial(r, now);
	if (!follow_ruling(r, now))
		announce_if_asked(r);
	else if (now.ms >= r->go_back_again.ms)
		return HF_ROLLOUT_GO_BACK;
	return hf_following_turn(r, staged_at, now) ? HF_ROLLOUT_FETCH : HF_ROLLOUT_REST;
}

uint64_t hf_rollout_left_ms(const struct hf_rollout *r, struct hf_ms now)
{
	return r->trial ? MAX(r->trial_until.ms - now.ms, 1) : 0;
}
