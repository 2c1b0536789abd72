/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes all nodes agree on one verdict for each backend. No I/O: everything needed is on the notice
 * board (lib/cluster/kv_store.h), of which every node has a copy.
 *
 * Three nodes check a backend: those with the highest scores by rendezvous hashing. A **verdict**
 * is a number that only rises, its incarnation. Even numbers mean that the backend is up, odd ones
 * that it is down; 0, up, needs no notice. A checker that disagrees posts its **opinion** on the
 * board. When more than half of the checkers disagree, any node that sees it raises the number by
 * one. So
 *
 *  - boards merge by taking the greater number, and no node has to decide for the others;
 *  - one node that can't reach a backend changes nothing, and neither does a tie;
 *  - new checkers have no opinion yet, and accept the verdict;
 *  - after a partition the greater number wins. Checkers that know better post their opinions
 *    again, and so correct it at once.
 *
 * A backend that joins a pool is down until a checker has seen it answer. Such a verdict has no
 * `since`, and one opinion is enough to raise it.
 *
 * A verdict is **tentative** if it may keep new connections away, but may not end any. The first
 * checker that has proof (failover_delay.h) posts it again without that mark.
 *
 * The cause of a verdict decides whether a drained or removed backend keeps its flows. If such a
 * backend begins to fail in another way, checkers post that as opinions, too, and a majority
 * **revises** the cause.
 *
 * A checker repeats an opinion that differs from the verdict, because opinions expire. So a checker
 * that died, or stopped checking, soon has none. Verdicts are posted again long before they expire.
 *
 * Stamps are tenths of a second of the cluster's clock (lib/cluster/record.h).
 */
#ifndef HF_LBNODE_HEALTH_VERDICT_H
#define HF_LBNODE_HEALTH_VERDICT_H

#include "lbnode/health/core/failure.h"
#include "lib/cluster/kv_store.h"

#define HF_CHECKERS_MAX 3
#define HF_CAUSE_MAX	184 /* older releases read the first 80 bytes */

/* In stamps: how long each is valid, and after which time it is posted again. */
#define HF_VOTE_TTL	   300
#define HF_VOTE_REFRESH	   100
#define HF_VERDICT_TTL	   (7U * 86400 * 10)
#define HF_VERDICT_REFRESH (86400U * 10)
/* Of a backend that has joined and is up. */
#define HF_JOINED_VERDICT_TTL (600U * 10)

struct hf_verdict {
	uint32_t incarnation;
	struct hf_stamp since; /* stamp of the last change; 0: it was never down since it joined */
	struct hf_stamp expires; /* stamp */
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
bool hf_verdict_is_unchecked(const struct hf_verdict *verdict);
/* Returns such a verdict, which outranks `former`. */
struct hf_verdict hf_verdict_make_unchecked(const struct hf_verdict *old, struct hf_stamp stamp);

/* Whether the verdict is on the board, and was posted at that time or later. */
bool hf_verdict_is_published_since(const struct hf_verdict *verdict, struct hf_stamp since);

/* Returns the stamp of the last change or, for a backend that has only joined, of the verdict. */
struct hf_stamp hf_verdict_start_time(const struct hf_verdict *verdict);

/* Whether the backend refuses connections, so that it can't serve, whatever a check asks for. */
bool hf_verdict_is_refusal(const struct hf_verdict *verdict);

struct hf_vote {
	bool exists; /* false: the checker has none */
	bool up;
	bool is_tentative; /* so is the verdict that follows from it */
	struct hf_stamp expires;
	uint64_t version;
	char cause[HF_CAUSE_MAX + 1];
};

/* Returns the key of a pool's member, by the pool's name and the backend's identity. It is the same
 * on all nodes, and does not depend on the backend's name. */
uint64_t hf_health_key(const char *pool, uint64_t identity);

/* Fills `out` with the ids of the nodes that check a backend. Returns how many there are: fewer
 * than HF_CHECKERS_MAX only if there are fewer nodes. */
uint32_t hf_checkers_by_score(const uint64_t *nodes, uint32_t count, uint64_t key,
			      uint64_t out[HF_CHECKERS_MAX]);

/* Read from the board. What is not there is all 0. */
struct hf_verdict hf_verdict_read(const struct hf_kv_store *store, uint64_t key);
struct hf_vote hf_vote_read(const struct hf_kv_store *store, uint64_t key, uint64_t checker);

/* Nodes of release c0cc5437 pass a verdict for a penalty, and later post that the backend is on
 * trial. This node follows them, so that all have the same tables. */
bool hf_is_half_open_entry(const struct hf_kv_entry *entry);
bool hf_verdict_is_half_open(const struct hf_kv_store *store, uint64_t key,
			     const struct hf_verdict *verdict);

/* A notice, and room for the key and body that it points to. */
struct hf_health_kv_buf {
	struct hf_kv_entry entry;
	uint8_t key[17];
	uint8_t body[6 + HF_CAUSE_MAX];
};

/* A node says that it is the backend. With `through: local` it is then its only checker, with
 * direct routing it gets a tunnel, and as the one active server it holds the VIP. Reading returns
 * that node's id, or 0. The written notice still lacks its author and version. */
uint64_t hf_self_checker_read(const struct hf_kv_store *store, uint64_t key);
void hf_self_checker_build(struct hf_health_kv_buf *out, uint64_t key);

/* Writes the opinion of the node `self`; `cause` tells why the backend is down. `version` is the
 * cluster's clock in ms, and is raised above the former opinion's. Returns false if nothing needs
 * to be posted now. */
bool hf_vote_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store, uint64_t key,
		   uint64_t self, bool up, const char *cause, struct hf_stamp stamp,
		   uint64_t version);

/* Like hf_vote_build(), for a checker that agrees that the backend is down. It posts if it sees
 * another kind of failure than the verdict, or than its former opinion. */
bool hf_vote_build_revision(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			    uint64_t key, uint64_t self, const char *cause, struct hf_stamp stamp,
			    uint64_t version);
/* Whether the verdict has another kind of failure than `cause`, and most checkers have that. */
bool hf_verdict_needs_revision(const struct hf_kv_store *store, uint64_t key,
			       const uint64_t *checkers, uint32_t count, const char *cause);

/* Marks an opinion or a verdict that has just been written, and says that the backend is down. */
void hf_health_kv_mark_tentative(struct hf_health_kv_buf *out);

/* Writes the verdict that follows from the opinions of these checkers. Returns false if nothing
 * needs to be posted: the verdict stays, and does not expire soon. `is_tentative` is for a new
 * verdict that the backend is down. */
bool hf_verdict_build_from_votes(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 uint64_t key, const uint64_t *checkers, uint32_t count,
				 bool is_tentative, struct hf_stamp stamp);

/* Writes the verdict again with this cause, and not as a tentative one. Returns false if the
 * backend is up. */
bool hf_verdict_build_confirmed(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				uint64_t key, const char *cause, struct hf_stamp stamp);

/* Writes that a backend has joined its pool, so that it serves after its first passed check. */
void hf_verdict_build_joined(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     uint64_t key, struct hf_stamp stamp);

/* Writes the verdict again with this stamp. That tells other nodes that a check has just passed. */
void hf_verdict_build_refresh(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t key, struct hf_stamp stamp);

/* Writes why a backend that has joined does not serve yet. Returns false if that is known. */
bool hf_verdict_build_first_failure(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				    uint64_t key, const char *cause, struct hf_stamp stamp);

/* Writes that a backend is up because nobody checks it any more. Returns false if it was not
 * down. */
bool hf_verdict_build_forced_up(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				uint64_t key, struct hf_stamp stamp);

/* Writes the verdict again so that it expires within seconds, unless a checker renews it. Returns
 * false if it expires within minutes anyway. */
bool hf_verdict_build_expiring(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			       uint64_t key, struct hf_stamp stamp);

/* Writes the verdict again, with the same age, because the clock has jumped. Returns false if there
 * is none. */
bool hf_verdict_build_redated(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t key, struct hf_stamp from, struct hf_stamp to);

/* Whether a notice is an opinion or a verdict. If so, *key is the key of the member it is about. */
bool hf_health_kv_member_key(const struct hf_kv_entry *entry, uint64_t *key);

#endif
