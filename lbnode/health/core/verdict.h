/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes all nodes agree on one **verdict**, up or down, for each backend. No I/O: all state is in
 * the replicated KV store (lib/cluster/kv_store.h), of which every node has a copy.
 *
 * Three nodes, the **checkers**, check a backend: those with the highest scores by rendezvous
 * hashing. A verdict is a counter that only rises, its incarnation. Even means up and odd means
 * down; 0 (up) needs no KV entry. A checker that disagrees with the verdict publishes its **vote**.
 * When more than half of the checkers disagree, any node that sees this increments the counter. As
 * a result:
 *
 *  - stores merge by keeping the greater number, so no leader is needed;
 *  - one node that can't reach a backend changes nothing, and neither does a tie;
 *  - new checkers have no vote yet, and accept the verdict;
 *  - after a partition the greater number wins; checkers that disagree vote again and correct it.
 *
 * A backend that joins a pool is down until a checker has seen it pass. Such a verdict has no
 * `since`, and one vote is enough to change it.
 *
 * A **tentative** verdict keeps new connections away, but may not end existing ones. The first
 * checker that has confirmed the failure (failover_delay.h) publishes it again without that mark.
 *
 * A verdict's cause decides whether a drained or removed backend keeps its flows. If such a backend
 * starts to fail in another way, checkers vote on that too, and a majority **revises** the cause.
 *
 * Votes expire, so a checker refreshes its vote while it differs from the verdict. A checker that
 * has died or stopped checking soon has no vote. Verdicts are refreshed long before they expire.
 *
 * Stamps are tenths of a second on the cluster's clock (lib/cluster/record.h). The *_build*()
 * functions only fill `out` with a KV entry; the caller publishes it.
 */
#ifndef HF_LBNODE_HEALTH_VERDICT_H
#define HF_LBNODE_HEALTH_VERDICT_H

#include "lbnode/health/core/failure.h"
#include "lib/cluster/kv_store.h"

#define HF_CHECKERS_MAX 3
#define HF_CAUSE_MAX	184 /* older releases read only the first 80 bytes of a cause */

/* In stamps: how long votes and verdicts are valid (TTL), and after how long they are published
 * again (REFRESH). */
#define HF_VOTE_TTL	   300
#define HF_VOTE_REFRESH	   100
#define HF_VERDICT_TTL	   (7U * 86400 * 10)
#define HF_VERDICT_REFRESH (86400U * 10)
/* In stamps: the TTL of the verdict on a backend that has joined its pool and has been up since. */
#define HF_JOINED_VERDICT_TTL (600U * 10)

struct hf_verdict {
	uint32_t incarnation;
	/* Time of the last change; 0: the backend has not gone down since it joined. */
	struct hf_stamp since;
	struct hf_stamp expires; /* when the KV entry expires */
	char cause[HF_CAUSE_MAX + 1];
	bool is_tentative;
};

static inline bool hf_verdict_is_up(const struct hf_verdict *verdict)
{
	return verdict->incarnation % 2 == 0;
}

/* Whether the backend has joined its pool, and no check has passed yet. */
static inline bool hf_verdict_awaits_first_pass(const struct hf_verdict *verdict)
{
	return !hf_verdict_is_up(verdict) && !verdict->since.tenths;
}

/* Whether the backend has joined its pool, and no check has passed or failed yet. */
bool hf_verdict_awaits_first_result(const struct hf_verdict *verdict);
/* Returns a verdict that the backend is not checked yet, with a higher incarnation than `old`. */
struct hf_verdict hf_verdict_make_initial(const struct hf_verdict *old, struct hf_stamp stamp);

/* Whether the verdict is in the KV store, and was published at `since` or later. */
bool hf_verdict_is_published_since(const struct hf_verdict *verdict, struct hf_stamp since);

/* Returns when the verdict last changed. For a backend that has only joined, returns when the
 * verdict was published. */
struct hf_stamp hf_verdict_start_time(const struct hf_verdict *verdict);

/* Whether the backend is down because it refuses connections. Then it can't serve, whatever the
 * check expects. */
bool hf_verdict_is_refusal(const struct hf_verdict *verdict);

/* One checker's own result for a backend. */
struct hf_vote {
	bool exists; /* false: the checker has no vote */
	bool up;
	bool is_tentative; /* a verdict that results from this vote is tentative too */
	struct hf_stamp expires;
	uint64_t version;
	char cause[HF_CAUSE_MAX + 1];
};

/* Returns the key of a pool member: a hash of the pool's name and the backend's identity. The key
 * is the same on all nodes, and does not depend on the backend's name. */
uint64_t hf_health_key(const char *pool, uint64_t identity);

/* Fills `out` with the IDs of the nodes that check a backend, and returns their number. That is
 * less than HF_CHECKERS_MAX only if there are fewer nodes. */
uint32_t hf_checkers_by_score(const uint64_t *nodes, uint32_t count, uint64_t member_key,
			      uint64_t out[HF_CHECKERS_MAX]);

/* Read a member's verdict, or one checker's vote, from the KV store. The result is all zeros if
 * there is none. */
struct hf_verdict hf_verdict_read(const struct hf_kv_store *store, uint64_t member_key);
struct hf_vote hf_vote_read(const struct hf_kv_store *store, uint64_t member_key, uint64_t checker);

/* Compatibility with release c0cc5437. Its nodes publish a penalty (ejection by passive health) as
 * a verdict, and later publish that the backend is half-open, so that it gets a small share of
 * connections. This node honours those entries, so that all nodes have the same tables. */
bool hf_is_half_open_entry(const struct hf_kv_entry *entry);
bool hf_verdict_is_half_open(const struct hf_kv_store *store, uint64_t member_key,
			     const struct hf_verdict *verdict);

/* A KV entry, with storage for the key and body that it points to. */
struct hf_health_kv_buf {
	struct hf_kv_entry entry;
	uint8_t key[17];
	uint8_t body[6 + HF_CAUSE_MAX];
};

/* A self-checker entry says that a node is itself the backend. That node is then the only checker
 * with `through: local`, gets a tunnel even with direct routing, and holds the VIP if it is the one
 * active server. Reading returns that node's ID, or 0. The caller sets a built entry's author and
 * version. */
uint64_t hf_self_checker_read(const struct hf_kv_store *store, uint64_t member_key);
void hf_self_checker_build(struct hf_health_kv_buf *out, uint64_t member_key);

/* Builds the vote of the node `self`; `cause` says why the backend is down. `version` is the
 * cluster's clock in ms, and is raised above that of the previous vote. Returns false if nothing
 * needs to be published now. */
bool hf_vote_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
		   uint64_t member_key, uint64_t self, bool up, const char *cause,
		   struct hf_stamp stamp, uint64_t version);

/* Like hf_vote_build(), for a checker that agrees that the backend is down. Builds a vote if the
 * checker sees another kind of failure than the verdict or its own previous vote has. */
bool hf_vote_build_revision(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			    uint64_t member_key, uint64_t self, const char *cause,
			    struct hf_stamp stamp, uint64_t version);
/* Whether most checkers vote for the kind of failure in `cause`, while the verdict has another
 * kind. */
bool hf_verdict_needs_revision(const struct hf_kv_store *store, uint64_t member_key,
			       const uint64_t *checkers, uint32_t count, const char *cause);

/* Marks a "down" vote or verdict that was just built as tentative. */
void hf_health_kv_mark_tentative(struct hf_health_kv_buf *out);

/* Builds the verdict that results from these checkers' votes. Returns false if nothing needs to be
 * published, because the verdict is unchanged and does not expire soon. `is_tentative` applies only
 * to a new "down" verdict. */
bool hf_verdict_build_from_votes(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 uint64_t member_key, const uint64_t *checkers, uint32_t count,
				 bool is_tentative, struct hf_stamp stamp);

/* Rebuilds a "down" verdict with this cause and without the tentative mark. Returns false if the
 * backend is up. */
bool hf_verdict_build_confirmed(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				uint64_t member_key, const char *cause, struct hf_stamp stamp);

/* Builds the verdict for a backend that has joined its pool: down until its first check passes. */
void hf_verdict_build_initial(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t member_key, struct hf_stamp stamp);

/* Rebuilds the verdict unchanged, with this stamp. Other nodes conclude from it that a check has
 * just passed. */
void hf_verdict_build_refresh(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t member_key, struct hf_stamp stamp);

/* Rebuilds the verdict on a backend that has joined, with the cause of its first failed check.
 * Returns false if the verdict already has a cause. */
bool hf_verdict_build_first_failure(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				    uint64_t member_key, const char *cause, struct hf_stamp stamp);

/* Builds an "up" verdict for a backend that nobody checks any more. Returns false if it was not
 * down. */
bool hf_verdict_build_forced_up(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				uint64_t member_key, struct hf_stamp stamp);

/* Rebuilds the verdict so that it expires within seconds, unless a checker refreshes it. Returns
 * false if it expires within minutes anyway. */
bool hf_verdict_build_expiring(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			       uint64_t member_key, struct hf_stamp stamp);

/* Rebuilds the verdict after the clock has jumped from `from` to `to`, so that it keeps its age.
 * Returns false if there is no verdict. */
bool hf_verdict_build_redated(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t member_key, struct hf_stamp from, struct hf_stamp to);

/* Whether a KV entry is a vote or a verdict. If so, sets *key to the key of the member that it is
 * about. */
bool hf_health_kv_member_key(const struct hf_kv_entry *entry, uint64_t *member_key);

#endif
