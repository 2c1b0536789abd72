/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The homes of one pool's slots (docs/internals/connections.md). A **slot** is a Maglev bucket, its
 * **choice** is the backend for new flows, and its **home** is the backend that has its TCP
 * connections without a **pin** (flow table entry). No I/O.
 *
 * Invariant: a TCP connection is at its slot's home, or it has a pin. So new connections need no
 * pin while the home is the choice; the slot is then **settled**. A home moves only after the old
 * home is **reconciled**: the connections that stay there are pinned, from its connection list
 * (hosts.h).
 *
 * Each node moves its own homes. A node that lags behind could skip a home, and would miss that
 * backend's connections. So all new connections get pins unless the same slots wait to move on all
 * nodes. Slots whose home can't be reconciled don't count, or one backend would force pins for all.
 * Instead, the unreconciled backends are then tried for each packet that no other backend accepts.
 *
 * A pool is **stable** once all nodes have had the same table and services for it for
 * HF_POOL_STABLE_MS.
 */
#ifndef HF_LBNODE_SETTLE_HOMES_H
#define HF_LBNODE_SETTLE_HOMES_H

#include "lbnode/homes/core/hosts.h"

/* This delay covers SYNs in flight, and handshakes by SYN cookies, which have no socket yet. */
#define HF_POOL_STABLE_MS 1000

/* Whether all nodes have the same table. */
enum hf_table_agreement {
	HF_TABLES_DIFFER, /* the tables differ, or it is not known */
	HF_TABLES_AGREE,
	/* Tables agree, but an older node needs all flows pinned and replicated. */
	HF_NODES_OUTDATED,
};

struct hf_homes {
	struct hf_slot *slots; /* the installed table, owned by the caller; NULL: none */
	uint32_t size;
	bool is_by_client; /* clients' addresses select the slots, not flows */
	bool has_tcp;	   /* the pool has a stateful TCP service */
	bool allows_homes; /* the pool's configuration allows homes */
	bool has_any_home;
	struct hf_summary *summary; /* the installed summary (summary.h); NULL: none */
	uint64_t pending_digest;    /* digest of the slots that wait for a connection list */
	/* The old service table uses the pool; flows of the pool have got other slots
	 * (all_homes.h). */
	bool is_in_old_services, has_remapped_flows;
	uint32_t unlisted_count; /* number of backends that are tried besides those in the slots */
	uint32_t service_bits;	 /* a bit for each TCP service, as in struct hf_listed_conn */
	enum hf_table_agreement agreement; /* set by hf_all_homes_on_pool_change() */
	struct hf_ms stable_at;
	uint32_t generation; /* sequence number of the pool's last change */
	bool is_stable;
	bool do_homes_agree; /* set by the caller: the same slots wait on all nodes */
	/* False makes hf_homes_move() visit all slots. The caller clears it when the slots or the
	 * configuration change, or a backend has sent its first connection list. */
	bool is_up_to_date;

	/* The remaining fields are private to homes.c. */
	bool has_pending_home; /* some home waits to be reconciled */
	uint32_t seen_change_count, seen_loss_count;
};

/* Returns whether the pool's connections should rely on homes, and not on a pin each. */
bool hf_homes_are_active(const struct hf_homes *homes);

bool hf_homes_is_reconciled(const struct hf_homes *homes, const struct hf_hosts *hosts,
			    uint16_t backend);

/* Moves the homes that can move, and marks the backends that the other slots wait for. Returns
 * false at once if nothing has changed since the last call. */
bool hf_homes_move(struct hf_homes *homes, struct hf_hosts *hosts);

enum hf_pool_mode hf_homes_mode(const struct hf_homes *homes);

/* Returns a digest of the slots whose home waits to move, which nodes compare; 0 if there are
 * none. */
uint64_t hf_homes_digest(const struct hf_homes *homes);

/* Returns a text that says why the pool's new TCP flows to the backend get pins; "" if they get
 * none in settled slots. */
const char *hf_homes_pin_reason(const struct hf_homes *homes, const struct hf_hosts *hosts,
				uint16_t backend);

#endif
