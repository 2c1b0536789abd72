/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes all nodes agree on one **verdict**, up or down, for each backend. No I/O: all state is in
 * the key-value (KV) store that all nodes replicate (lib/cluster/kv_store.h).
 *
 * Up to three nodes, the **checkers**, run a backend's health checks. A verdict is a counter that
 * only rises, its **incarnation**. Even means up and odd means down; 0 (up) needs no KV entry. A
 * checker that disagrees with the verdict publishes its **vote**. When more than half of the
 * checkers disagree, one that sees this increments the counter. As a result:
 *  - stores merge by keeping the greater number, so no leader is needed;
 *  - one node that can't reach a backend changes nothing, and neither does a tie;
 *  - new checkers have no vote yet, and accept the verdict;
 *  - after a partition the greater number wins; checkers that disagree vote again and correct it.
 *
 * A backend that joins a pool gets an **initial** verdict: down, until one checker sees it pass.
 *
 * The *_build*() functions only fill `out` with a KV entry; the caller publishes it. Their `stamp`
 * is the current time on the cluster's clock.
 */
#ifndef HF_LBNODE_HEALTH_VERDICT_H
#define HF_LBNODE_HEALTH_VERDICT_H

#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/health/core/failure.h"
#include "lbnode/health/core/member_kv.h"

#define HF_CHECKERS_MAX 3

/* In tenths of a second: how long votes and verdicts are valid (TTL), and after how long they are
 * published again (REFRESH). The short TTL of votes removes those of a checker that has died. */
#define HF_VOTE_TTL	   300
#define HF_VOTE_REFRESH	   100
#define HF_VERDICT_TTL	   (7U * 86400 * 10)
#define HF_VERDICT_REFRESH (86400U * 10)
/* In tenths of a second: the shorter TTL of the "up" verdict that follows an initial one. It is
 * needed only until all nodes know the new backend. */
#define HF_JOINED_VERDICT_TTL (600U * 10)

struct hf_verdict {
	uint32_t incarnation;
	/* When the verdict last changed. It is 0 in an initial verdict, and in the "up" verdict
	 * that follows. */
	struct hf_stamp since;
	/* Those of the KV entry. */
	struct hf_stamp expires;
	uint64_t version;
	/* The failure, if the backend is down. */
	struct hf_cause cause;
	/* A tentative "down" verdict keeps new connections away, but ends no existing ones, since
	 * the failure may be brief. The first checker that is sure (failover_delay.c) publishes it
	 * again as final. */
	bool is_tentative;
};

static inline bool hf_verdict_is_up(const struct hf_verdict *verdict)
{
	return verdict->incarnation % 2 == 0;
}

/* Whether the backend is new in its pool, and no check has passed yet. Checks may have failed. */
static inline bool hf_verdict_awaits_first_pass(const struct hf_verdict *verdict)
{
	return !hf_verdict_is_up(verdict) && !verdict->since.tenths;
}

/* Whether the backend is down for a cause that needs no check (server.h). */
static inline bool hf_verdict_is_about_server(const struct hf_verdict *verdict)
{
	return !hf_verdict_is_up(verdict) && (verdict->cause.code == HF_CAUSE_PORTS_CLOSED ||
					      verdict->cause.code == HF_CAUSE_HOST_SILENT);
}

/* Whether the backend is new in its pool, and no check has finished yet. */
bool hf_verdict_awaits_first_result(const struct hf_verdict *verdict);
/* Returns an initial verdict (down, "not checked yet") that supersedes `old`. */
struct hf_verdict hf_verdict_make_initial(const struct hf_verdict *old, struct hf_stamp stamp);

/* Whether the verdict is in the KV store, and was published at `since` or later. */
bool hf_verdict_is_published_since(const struct hf_verdict *verdict, struct hf_stamp since);

/* Returns when the verdict last changed or, if its `since` is 0, when it was published. */
struct hf_stamp hf_verdict_start_time(const struct hf_verdict *verdict);

/* One checker's own result for a backend. */
struct hf_vote {
	bool exists; /* false: the checker has no vote */
	bool up;
	bool is_tentative; /* a verdict that results from this vote is tentative too */
	struct hf_stamp expires;
	uint64_t version;
	struct hf_cause cause;
};

/* Returns the `member_key` of a backend: a hash of its pool's name and its identity (a hash of its
 * tunnel endpoint). It is the same on all nodes, and does not depend on the backend's name. */
uint64_t hf_health_key(const char *pool, uint64_t identity);

/* The same for a pool, or another name. */
static inline uint64_t hf_name_key(const char *name)
{
	return hf_health_key(name, 0);
}

/* Fills `out` with the IDs of the nodes that check a backend, and returns their number. They have
 * the highest scores by rendezvous hashing. */
uint32_t hf_checkers_by_score(const uint64_t *nodes, uint32_t count, uint64_t member_key,
			      uint64_t out[HF_CHECKERS_MAX]);

/* Return the verdict on a backend, or the vote of one of its checkers. The result is all zeros if
 * the KV store has none. */
struct hf_verdict hf_verdict_read(const struct hf_kv_store *store, uint64_t member_key);
struct hf_vote hf_vote_read(const struct hf_kv_store *store, uint64_t member_key, uint64_t checker);

static inline bool hf_stored_verdict_is_up(const struct hf_kv_store *store, uint64_t member_key)
{
	return hf_verdict_read(store, member_key).incarnation % 2 == 0;
}

/* Where the cause is in an entry's body, and how many bytes follow its text. */
#define HF_VERDICT_CAUSE_OFFSET 4
#define HF_VOTE_CAUSE_OFFSET	1
#define HF_CAUSE_TRAILER_SIZE	3

/* Writes a cause as it is in an entry's body, and returns its length. */
uint16_t hf_cause_encode(uint8_t *out, const struct hf_cause *cause, bool is_tentative);

/* A KV entry, with storage for the key and body that it points to. */
struct hf_health_kv_buf {
	struct hf_kv_entry entry;
	struct hf_member_kv_key key;
	uint8_t body[HF_VERDICT_CAUSE_OFFSET + HF_CAUSE_MAX + HF_CAUSE_TRAILER_SIZE];
};

/*
 * A machine can be both a node and a backend. With `through: local`, it runs its own health check,
 * and announces that in a **self-checker** entry. The entry tells other nodes which node the
 * backend is, so that they can:
 *
 *  - leave its checks to that node;
 *  - reach it through a tunnel, even if the pool uses direct routing;
 *  - let it announce the VIP while it is the active backend of an active/standby pool.
 *
 * Returns the ID of that node, or 0 if there is no such entry.
 */
uint64_t hf_self_checker_read(const struct hf_kv_store *store, uint64_t member_key);
/* Publishes that the backend is this node, unless the store says so already. */
void hf_self_checker_publish(struct hf_shared_state *shared, uint64_t member_key, struct hf_ms now);

/* Builds the vote of this node, whose ID is `self`. `cause` says why the backend is down, and may
 * be NULL if it is up. `version` is the cluster's clock in ms; the vote gets a higher one if its
 * predecessor requires that. Returns false if nothing needs to be published now. */
bool hf_vote_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
		   uint64_t member_key, uint64_t self, bool up, const struct hf_cause *cause,
		   struct hf_stamp stamp, uint64_t version);

/* Builds a vote for a new cause of a "down" verdict, with the parameters of hf_vote_build(). The
 * cause matters because a drained or removed backend keeps its flows only while it still answers.
 * Returns false unless `cause` is another kind of failure (failure.h) than that in the verdict, or
 * in this node's previous vote. */
bool hf_vote_build_for_cause(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     uint64_t member_key, uint64_t self, const struct hf_cause *cause,
			     struct hf_stamp stamp, uint64_t version);
/* Whether a majority of the checkers vote for the kind of failure in `cause`, while the verdict has
 * another kind. */
bool hf_verdict_needs_new_cause(const struct hf_kv_store *store, uint64_t member_key,
				const uint64_t *checkers, uint32_t count,
				const struct hf_cause *cause);

/* Marks a "down" vote that was just built as tentative. */
void hf_vote_mark_tentative(struct hf_health_kv_buf *out);

/* Sets *verdict to the one that results from these checkers' votes. Returns false if nothing needs
 * to be published, because it is unchanged and does not expire soon. `is_tentative` applies only to
 * a new "down" verdict. */
bool hf_verdict_from_votes(struct hf_verdict *verdict, const struct hf_kv_store *store,
			   uint64_t member_key, const uint64_t *checkers, uint32_t count,
			   bool is_tentative, struct hf_stamp stamp);

/* Builds the entry of a verdict that is published at `stamp`, with a version above its own. */
void hf_verdict_build(struct hf_health_kv_buf *out, uint64_t member_key,
		      const struct hf_verdict *verdict, struct hf_stamp stamp);

#endif
