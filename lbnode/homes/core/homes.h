/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The homes of one pool's slots (docs/internals/connections.md). No I/O.
 *
 * Invariant: a TCP connection is at its slot's home, or it has a pin. So new connections need no
 * pin while the home is the slot's choice, and a home moves only when it is cleared (hosts.h). Each
 * node moves its own homes. One that lags behind could skip a home, and would miss its connections.
 * So all new ones get pins unless the same slots wait on all nodes. Slots whose home is stuck don't
 * count, or one backend would cost pins for all. Instead, backends that are not cleared are then
 * tried for each packet that no other one has.
 *
 * A pool is *calm* once all nodes have had the same table and services for it for
 * HF_POOL_STABLE_MS.
 */
#ifndef HF_LBNODE_SETTLE_HOMES_H
#define HF_LBNODE_SETTLE_HOMES_H

#include "lbnode/homes/core/hosts.h"

/* For SYNs that are on their way, and for handshakes by SYN cookies, which have no socket yet. */
#define HF_POOL_STABLE_MS 1000

enum hf_table_agreement {
	HF_TABLES_DIFFER, /* or nobody can tell */
	HF_TABLES_AGREE,
	HF_NODES_OUTDATED, /* they agree, but a node needs records of all flows */
};

struct hf_homes {
	struct hf_slot *slots; /* the caller's table in force; NULL: there is none */
	uint32_t size;
	bool is_by_client; /* clients' addresses select the slots, not flows */
	bool has_tcp;	   /* the pool has a TCP service that keeps flows */
	bool are_enabled;  /* by its configuration */
	bool has_any_home;
	struct hf_summary *summary;		     /* in force; NULL: there is none */
	uint64_t pending_digest;		     /* digest of the slots that wait for a list */
	bool is_in_old_services, has_remapped_flows; /* see all_homes.h */
	uint32_t unlisted_count; /* how many backends are tried besides those of slots */
	uint32_t service_bits;	 /* a bit for each TCP service, as in struct hf_listed_conn */
	enum hf_table_agreement agreement; /* see hf_all_homes_on_pool_change() */
	struct hf_ms stable_at;
	uint32_t generation; /* of its last change */
	bool is_stable;
	bool do_homes_agree; /* set by the caller: the same slots wait on all nodes */
	/* The caller clears it when the slots or the configuration change, or a member has listed
	 * for the first time. */
	bool is_up_to_date;

	/* The rest is homes.c's own. */
	bool has_pending_home; /* some home */
	uint32_t seen_progress, seen_losses;
};

/* Whether the pool's connections are to be kept by homes, and not by a pin each. */
bool hf_homes_are_active(const struct hf_homes *homes);

bool hf_homes_is_reconciled(const struct hf_homes *homes, const struct hf_hosts *hosts,
			    uint16_t backend);

/* Moves the homes that can move, and marks the backends that the others wait for. Returns false at
 * once if nothing has happened since the last time. */
bool hf_homes_move(struct hf_homes *homes, struct hf_hosts *hosts);

enum hf_pool_mode hf_homes_mode(const struct hf_homes *homes);

/* What nodes compare: a digest of the slots that wait. 0: none does. */
uint64_t hf_homes_digest(const struct hf_homes *homes);

/* Why new TCP flows of the pool to the backend get pins; "": in settled slots they don't. */
const char *hf_homes_pin_reason(const struct hf_homes *homes, const struct hf_hosts *hosts,
				uint16_t backend);

#endif
