// SPDX-License-Identifier: BSD-2-Clause
/* Encodes votes and verdicts as entries of the KV store, and counts the votes. */
#include "lbnode/health/core/verdict.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/text.h"

/* After a cause's text and its NUL come a byte that is 1 if the failure is tentative, and the code.
 * That has its high bit set, because 0.5.0 takes any bytes 0 and 1 in a row for "tentative". */
#define CODE_FLAG 0x80

static const struct hf_cause no_cause;

static uint64_t hash(const void *bytes, size_t length)
{
	static const unsigned char hash_key[crypto_shorthash_KEYBYTES] = "holdfast health";
	uint64_t result;

	crypto_shorthash((unsigned char *)&result, bytes, length, hash_key);
	return result;
}

uint64_t hf_health_key(const char *pool, uint64_t identity)
{
	unsigned char text[8 + 64];
	size_t length = strnlen(pool, 64);

	memcpy(text, &identity, 8);
	memcpy(text + 8, pool, length);
	return hash(text, 8 + length);
}

static uint64_t rendezvous_score(uint64_t node, uint64_t member_key)
{
	const uint64_t both[2] = { node, member_key };

	return hash(both, sizeof(both));
}

/* Fills `out` with the nodes that have the highest scores, and returns their number. */
uint32_t hf_checkers_by_score(const uint64_t *nodes, uint32_t count, uint64_t member_key,
			      uint64_t out[HF_CHECKERS_MAX])
{
	/* The best nodes so far, in descending order of score. The extra element receives the node
	 * that drops out. */
	uint64_t scores[HF_CHECKERS_MAX + 1], best[HF_CHECKERS_MAX + 1];
	uint32_t found = 0;

	for (uint32_t i = 0; i < count; i++) {
		uint64_t node_score = rendezvous_score(nodes[i], member_key);
		uint32_t at = found < HF_CHECKERS_MAX ? found++ : HF_CHECKERS_MAX;

		for (; at && node_score > scores[at - 1]; at--) {
			scores[at] = scores[at - 1];
			best[at] = best[at - 1];
		}
		scores[at] = node_score;
		best[at] = nodes[i];
	}
	memcpy(out, best, found * sizeof(*out));
	return found;
}

/* The node is the author of an entry without a body. */
uint64_t hf_self_checker_read(const struct hf_kv_store *store, uint64_t member_key)
{
	const struct hf_kv_entry *entry =
		hf_member_kv_find(store, HF_KV_SELF_CHECKER, member_key, 0);

	return entry ? entry->author : 0;
}

void hf_self_checker_publish(struct hf_shared_state *shared, uint64_t member_key, struct hf_ms now)
{
	const struct hf_member_kv_key key = { HF_KV_SELF_CHECKER, member_key, 0 };

	if (hf_self_checker_read(hf_shared_store(shared), member_key) != hf_shared_self_id(shared))
		hf_shared_publish(shared, hf_member_kv_entry(&key, "", 0, HF_STAMP(0)), now);
}

uint16_t hf_cause_encode(uint8_t *out, const struct hf_cause *cause, bool is_tentative)
{
	const size_t length = strnlen(cause->text, HF_CAUSE_MAX);
	const uint8_t trailer[HF_CAUSE_TRAILER_SIZE] = { 0, is_tentative, CODE_FLAG | cause->code };

	memcpy(out, cause->text, length);
	memcpy(out + length, trailer, sizeof(trailer));
	return length + sizeof(trailer);
}

/* Returns the cause at `offset` in the entry's body. Its text comes from another node and is shown
 * in terminals, so it is made printable. A code of a later release counts as HF_CAUSE_OTHER. */
static struct hf_cause read_cause(const struct hf_kv_entry *entry, uint16_t offset,
				  bool *is_tentative)
{
	const size_t length =
		strnlen((const char *)entry->body + offset, entry->body_length - offset);
	const uint8_t *trailer = entry->body + offset + length;
	struct hf_cause cause = { .code = HF_CAUSE_OTHER };

	snprintf(cause.text, sizeof(cause.text), "%.*s", (int)length, entry->body + offset);
	hf_text_sanitize(cause.text);
	if (offset + length + HF_CAUSE_TRAILER_SIZE > entry->body_length)
		return cause;
	*is_tentative = trailer[1] == 1;
	if ((trailer[2] ^ CODE_FLAG) < HF_CAUSE_CODES)
		cause.code = trailer[2] ^ CODE_FLAG;
	return cause;
}

void hf_vote_mark_tentative(struct hf_health_kv_buf *out)
{
	/* A vote that is withdrawn has no body. */
	if (out->entry.body_length)
		out->body[out->entry.body_length - 2] = 1;
}

/* A verdict's body has `since` (4 bytes) and the cause. Its version has the incarnation in the
 * upper 32 bits, and the stamp of publication in the lower. */
struct hf_verdict hf_verdict_read(const struct hf_kv_store *store, uint64_t member_key)
{
	const struct hf_kv_entry *entry = hf_member_kv_find(store, HF_KV_VERDICT, member_key, 0);
	struct hf_verdict verdict = { 0 };

	if (!entry || entry->body_length < HF_VERDICT_CAUSE_OFFSET)
		return verdict;
	verdict.incarnation = entry->version >> 32;
	verdict.expires = entry->expires;
	verdict.version = entry->version;
	memcpy(&verdict.since, entry->body, 4);
	verdict.cause = read_cause(entry, HF_VERDICT_CAUSE_OFFSET, &verdict.is_tentative);
	return verdict;
}

bool hf_verdict_awaits_first_result(const struct hf_verdict *verdict)
{
	return hf_verdict_awaits_first_pass(verdict) && verdict->cause.code == HF_CAUSE_NOT_CHECKED;
}

/* A vote's body has 1 for up or 0 for down (1 byte), and the cause. It is empty once the checker
 * has withdrawn its vote. */
struct hf_vote hf_vote_read(const struct hf_kv_store *store, uint64_t member_key, uint64_t checker)
{
	const struct hf_kv_entry *entry = hf_member_kv_find(store, HF_KV_VOTE, member_key, checker);
	struct hf_vote vote = { 0 };

	if (!entry)
		return vote;
	vote.version = entry->version;
	if (entry->body_length < 1)
		return vote;
	vote.exists = true;
	vote.up = entry->body[0];
	vote.expires.tenths = entry->expires.tenths;
	vote.cause = read_cause(entry, HF_VOTE_CAUSE_OFFSET, &vote.is_tentative);
	return vote;
}

/* Returns when the verdict was reached; for an initial verdict, when it was published. Returns 0
 * for a time in the future, which comes from a wrong clock. */
static struct hf_stamp earliest_valid_vote_time(const struct hf_verdict *verdict,
						struct hf_stamp stamp)
{
	const struct hf_stamp start = hf_verdict_awaits_first_pass(verdict)
					      ? HF_STAMP(verdict->expires.tenths - HF_VERDICT_TTL)
					      : verdict->since;

	return start.tenths <= stamp.tenths ? start : HF_STAMP(0);
}

/* Like hf_vote_read(), but ignores an opposing vote that is older than the verdict. A verdict can
 * arrive before the votes that led to it, and the checkers' earlier votes must not overturn it. */
static struct hf_vote read_current_vote(const struct hf_kv_store *store, uint64_t member_key,
					uint64_t checker, const struct hf_verdict *verdict,
					struct hf_stamp stamp)
{
	struct hf_vote vote = hf_vote_read(store, member_key, checker);

	/* A vote was published HF_VOTE_TTL before it expires. */
	if (vote.up != hf_verdict_is_up(verdict) &&
	    vote.expires.tenths < earliest_valid_vote_time(verdict, stamp).tenths + HF_VOTE_TTL)
		vote.exists = false;
	return vote;
}

/* Whether the vote is not yet due for a refresh. */
static bool is_fresh(const struct hf_vote *vote, struct hf_stamp stamp)
{
	return vote->expires.tenths > stamp.tenths + HF_VOTE_TTL - HF_VOTE_REFRESH;
}

static void build_vote(struct hf_health_kv_buf *out, uint64_t member_key, uint64_t self, bool up,
		       const struct hf_cause *cause, struct hf_stamp stamp, uint64_t version)
{
	const uint16_t length = hf_cause_encode(out->body + HF_VOTE_CAUSE_OFFSET, cause, false);

	out->key = (struct hf_member_kv_key){ HF_KV_VOTE, member_key, self };
	out->body[0] = up;
	out->entry = hf_member_kv_entry(&out->key, out->body, HF_VOTE_CAUSE_OFFSET + length,
					HF_STAMP(stamp.tenths + HF_VOTE_TTL));
	out->entry.version = version;
	out->entry.author = self;
}

bool hf_vote_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
		   uint64_t member_key, uint64_t self, bool up, const struct hf_cause *cause,
		   struct hf_stamp stamp, uint64_t version)
{
	struct hf_verdict verdict = hf_verdict_read(store, member_key);
	bool disagrees = up != hf_verdict_is_up(&verdict);
	/* A checker that agrees with the verdict must also withdraw an opposing vote that is older
	 * than the verdict, because a node whose clock is behind still counts it. */
	struct hf_vote own_vote =
		disagrees ? read_current_vote(store, member_key, self, &verdict, stamp)
			  : hf_vote_read(store, member_key, self);

	/* A checker that agrees with the verdict publishes nothing, except to withdraw an earlier
	 * opposing vote. It never publishes an agreeing vote: a node that receives the next verdict
	 * before the votes behind it would count that vote as opposing. */
	if (!disagrees && (!own_vote.exists || own_vote.up == up))
		return false;
	if (own_vote.exists && own_vote.up == up && is_fresh(&own_vote, stamp))
		return false;
	build_vote(out, member_key, self, up, up || !disagrees ? &no_cause : cause, stamp,
		   MAX(version, own_vote.version + 1));
	if (!disagrees)
		out->entry.body_length = 0; /* withdraws the vote */
	return true;
}

static bool is_same_failure(const struct hf_cause *a, const struct hf_cause *b)
{
	return hf_failure_classify(a) == hf_failure_classify(b);
}

/* Builds a "down" vote that proposes a new cause for a "down" verdict. That is needed if this node
 * sees another kind of failure than the verdict, or than its own previous vote. */
bool hf_vote_build_for_cause(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     uint64_t member_key, uint64_t self, const struct hf_cause *cause,
			     struct hf_stamp stamp, uint64_t version)
{
	const struct hf_verdict verdict = hf_verdict_read(store, member_key);
	const struct hf_vote own_vote = hf_vote_read(store, member_key, self);
	const bool has_voted_down = own_vote.exists && !own_vote.up;
	const bool is_outdated = has_voted_down && !is_same_failure(&own_vote.cause, cause);
	const bool is_due = !is_same_failure(&verdict.cause, cause) &&
			    !(has_voted_down && is_fresh(&own_vote, stamp));

	if (hf_verdict_is_up(&verdict) || (!is_outdated && !is_due))
		return false;
	build_vote(out, member_key, self, false, cause, stamp, MAX(version, own_vote.version + 1));
	return true;
}

/* Whether a majority votes for the kind of failure in `cause`, while the verdict has another
 * kind. */
bool hf_verdict_needs_new_cause(const struct hf_kv_store *store, uint64_t member_key,
				const uint64_t *checkers, uint32_t count,
				const struct hf_cause *cause)
{
	const struct hf_verdict verdict = hf_verdict_read(store, member_key);
	uint32_t same_cause_votes = 0;

	if (hf_verdict_is_up(&verdict) || is_same_failure(&verdict.cause, cause))
		return false;
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_vote vote = hf_vote_read(store, member_key, checkers[i]);

		same_cause_votes += vote.exists && !vote.up && is_same_failure(&vote.cause, cause);
	}
	return 2 * same_cause_votes > count;
}

/* Returns the verdict's TTL. It is short for a new backend that has come up and stayed up: a
 * missing verdict means up too, so the entry is needed only until all nodes know the backend. */
static uint32_t verdict_ttl(const struct hf_verdict *verdict)
{
	return verdict->since.tenths || !hf_verdict_is_up(verdict) ? HF_VERDICT_TTL
								   : HF_JOINED_VERDICT_TTL;
}

static struct hf_stamp published_at(const struct hf_verdict *verdict)
{
	return HF_STAMP(verdict->expires.tenths - verdict_ttl(verdict));
}

struct hf_stamp hf_verdict_start_time(const struct hf_verdict *verdict)
{
	return verdict->since.tenths ? verdict->since : published_at(verdict);
}

void hf_verdict_build(struct hf_health_kv_buf *out, uint64_t member_key,
		      const struct hf_verdict *verdict, struct hf_stamp stamp)
{
	const uint16_t length =
		hf_cause_encode(out->body + HF_VERDICT_CAUSE_OFFSET, &verdict->cause,
				verdict->is_tentative && !hf_verdict_is_up(verdict));

	out->key = (struct hf_member_kv_key){ HF_KV_VERDICT, member_key, 0 };
	memcpy(out->body, &verdict->since, sizeof(verdict->since));
	out->entry = hf_member_kv_entry(&out->key, out->body, HF_VERDICT_CAUSE_OFFSET + length,
					HF_STAMP(stamp.tenths + verdict_ttl(verdict)));
	out->entry.version =
		MAX((uint64_t)verdict->incarnation << 32 | stamp.tenths, verdict->version + 1);
}

bool hf_verdict_from_votes(struct hf_verdict *verdict, const struct hf_kv_store *store,
			   uint64_t member_key, const uint64_t *checkers, uint32_t count,
			   bool is_tentative, struct hf_stamp stamp)
{
	/* Allow one second, since the clock of the verdict's author may be slightly ahead. */
	const struct hf_stamp latest = HF_STAMP(stamp.tenths + HF_STAMPS_PER_SECOND);
	const struct hf_verdict old = *verdict = hf_verdict_read(store, member_key);
	const bool awaits_first_pass = hf_verdict_awaits_first_pass(&old);
	uint32_t opposing_votes = 0;

	for (uint32_t i = 0; i < count; i++) {
		const struct hf_vote vote =
			read_current_vote(store, member_key, checkers[i], &old, latest);

		if (!vote.exists || vote.up == hf_verdict_is_up(&old))
			continue;
		opposing_votes++;
		verdict->cause = vote.cause;
		is_tentative |= vote.is_tentative;
	}
	/* An entry is refreshed unless it is meant to expire. */
	if (2 * opposing_votes <= count && !(awaits_first_pass && opposing_votes))
		return old.incarnation && verdict_ttl(&old) == HF_VERDICT_TTL &&
		       old.expires.tenths <= stamp.tenths + HF_VERDICT_TTL - HF_VERDICT_REFRESH;
	verdict->incarnation++;
	verdict->since = awaits_first_pass ? HF_STAMP(0) : stamp;
	verdict->is_tentative = is_tentative;
	return true;
}

bool hf_verdict_is_published_since(const struct hf_verdict *verdict, struct hf_stamp since)
{
	return verdict->expires.tenths && published_at(verdict).tenths >= since.tenths;
}

/* Returns an initial verdict, with the next odd incarnation after that of `old`. */
struct hf_verdict hf_verdict_make_initial(const struct hf_verdict *old, struct hf_stamp stamp)
{
	return (struct hf_verdict){
		.incarnation = old->incarnation + (hf_verdict_is_up(old) ? 1 : 2),
		.expires = HF_STAMP(stamp.tenths + HF_VERDICT_TTL),
		.cause = hf_cause_make(HF_CAUSE_NOT_CHECKED, ""),
	};
}
