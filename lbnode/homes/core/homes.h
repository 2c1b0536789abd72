/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lets most TCP connections of a pool go without a **pin** (flow table entry), and still survive a
 * change of the pool. No I/O. See docs/internals/connections.md.
 *
 * Each slot (Maglev bucket) names two backends: its **choice** gets new connections, and its
 * **home** gets packets that have no pin. The invariant is that a connection is at its slot's home,
 * or has a pin. So while the home is the choice, the slot is **settled**, and new connections need
 * no pin.
 *
 * When the choice changes, hf_homes_move() lets the home follow in three steps:
 * 1. The pool becomes **stable**: all nodes have had the same table and services for a moment, so
 *    none sends new connections to the old home.
 * 2. The old home is **reconciled**: its agent lists its connections, and they get pins (agents.h).
 * 3. The choice becomes the home.
 */
#ifndef HF_LBNODE_HOMES_HOMES_H
#define HF_LBNODE_HOMES_HOMES_H

#include "lbnode/homes/core/agents.h"

/* After this delay, a connection list includes all connections that the old table led to. It covers
 * SYNs in flight, and handshakes by SYN cookies, which have no socket yet. */
#define HF_POOL_STABLE_MS 1000

/* Whether all nodes have the same table. */
enum hf_table_agreement {
	HF_TABLES_DIFFER, /* the tables differ, or it is not known */
	HF_TABLES_AGREE,
};

struct hf_pool_homes {
	struct hf_slot *slots; /* the installed table, owned by the caller; NULL: none */
	uint32_t size;
	bool has_client_affinity; /* the client's address selects the slot, not the flow hash */
	uint32_t client_tag;	  /* bpf/maps/client_pin.h; 0: nodes do not remember clients */
	bool has_tcp;		  /* the pool has a stateful TCP service */
	bool can_have_homes;	  /* the configuration and the services allow homes */
	/* Some slot has a home now, so connections without pins may exist. */
	bool has_any_home;
	struct hf_summary *summary; /* the fast path's compact copy of the table; NULL: none */
	uint64_t pending_digest;    /* hash of the slots whose home waits for a connection list */
	/* While the old service table is retained (all_homes.h): whether that table uses the pool,
	 * and whether some of the pool's flows now hash to other slots. */
	bool is_in_old_services, has_remapped_flows;
	/* Backends that may have connections which no list has shown. */
	uint32_t unreconciled_count;
	uint32_t service_bits; /* a bit for each TCP service, as in struct hf_listed_conn */
	enum hf_table_agreement agreement; /* set by hf_all_homes_on_pool_change() */
	/* When the pool became stable, or will if nothing changes. */
	struct hf_ms stable_at;
	uint32_t generation; /* sequence number of the pool's last change */
	bool is_stable;
	/* Set by the caller: the same slots wait to move on all nodes. */
	bool do_pending_moves_agree;
	/* False makes hf_homes_move() visit all slots. The caller clears it when the slots or the
	 * configuration change, or a backend has sent its first connection list. */
	bool are_homes_current;

	/* The remaining fields are private to homes.c. */
	bool has_pending_move; /* some home waits to be reconciled */
	/* The counters of struct hf_agents when the slots were last visited. */
	uint32_t seen_change_count, seen_given_up_count;
};

/* Returns whether the pool is stable, and a list made since then has reconciled the backend. */
bool hf_homes_is_reconciled(const struct hf_pool_homes *pool, const struct hf_agents *agents,
			    uint16_t backend);

/* Moves the homes that can move. Sets `blocks_home_move` for the backends that the other slots wait
 * for. Returns whether it visited the slots, which it skips if nothing has changed since the last
 * call. */
bool hf_homes_move(struct hf_pool_homes *pool, struct hf_agents *agents);

/* Returns which of the pool's TCP connections the data plane must pin: all, all new ones, or none
 * in settled slots. */
enum hf_pool_mode hf_homes_mode(const struct hf_pool_homes *pool);

/* Returns a hash of the slots whose home waits to move, which nodes compare. It is 0 if the pool
 * has homes and none waits, or if it does not allow homes. */
uint64_t hf_homes_pending_digest(const struct hf_pool_homes *pool);

/* Returns a text that says why the pool's new TCP flows to the backend get pins; "" if they get
 * none in settled slots. */
const char *hf_homes_pin_reason(const struct hf_pool_homes *pool, const struct hf_agents *agents,
				uint16_t backend);

#endif
