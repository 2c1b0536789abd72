/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Imports a backend's list of TCP connections, which its agent sends, into the flow table. No I/O.
 *
 * A connection needs a pin (flow table entry) unless it is at its Maglev slot's home: the backend
 * to which the slot's unpinned packets go. For each connection, the import proposes to add, keep or
 * remove a pin, and flows/core/arbiter.h decides. A list is read completely before it changes any
 * pin, and is kept until the next one arrives. A quota limits how many pins one backend's list can
 * create.
 */
#ifndef HF_LBNODE_HOMES_LIST_IMPORT_H
#define HF_LBNODE_HOMES_LIST_IMPORT_H

#include "lbnode/flows/core/sweeper.h"
#include "lbnode/homes/core/all_homes.h"

/* The import of one list. The caller sets `homes`, `sharing` and `sweeper`. */
struct hf_list_import {
	struct hf_all_homes *homes;
	/* Gives access to the flow table, and replicates pins to other nodes. */
	struct hf_sharing *sharing;
	/* Scans the flow table; its counts determine the quota. */
	struct hf_sweeper *sweeper;

	uint16_t backend;
	struct hf_conn_list_request request;
	bool is_port_check; /* the answer is not used (agents.h) */
	struct hf_fetch_result result;
	/* The connections read so far. Those of pools without homes, where each connection gets a
	 * pin anyway, are stored apart. */
	struct hf_conn_list list, always_pinned_conns;
	struct hf_conn_tuples tuples;
	uint32_t tuples_max;
	/* Both as of the start of the import. The generation rises when any of the backend's pools
	 * changes. */
	uint32_t pools_generation, quota;
	uint32_t quota_used; /* entries that need a pin, or are duplicates */
	/* Bitmap by service id: the agent can see the service's sockets. */
	uint64_t visible_service_ids[HF_MAX_SERVICES / 64];
};

/* Starts an import if the backend's list is due, and returns whether it is. The caller then fetches
 * the list with import->request. */
bool hf_list_import_start(struct hf_list_import *import, uint16_t backend, struct hf_ms now);
/* Adds an entry of the list. Returns false if the list exceeds the backend's quota, or memory runs
 * out. */
bool hf_list_import_add(struct hf_list_import *import, const struct hf_conn_list_entry *entry);
/* Ends the import, and updates the pins if `error` is 0, which means that the list is complete.
 * Otherwise `error` is a negative errno. */
void hf_list_import_finish(struct hf_list_import *import, int error, struct hf_ms now);

/* If the backend has stopped sending lists, turns its last list into pins that are replicated to
 * other nodes. Call it about once a second. It uses only `homes`, `sharing` and `sweeper` of
 * `import`. */
void hf_list_import_replicate_last_list(const struct hf_list_import *import, uint16_t backend,
					struct hf_ms now);

/* Decides whether to ignore a record (another node's pin) from the time `as_of`, which says that a
 * connection is on the backend `other`, while this node has pinned it to `pinned`. Returns true if
 * `pinned` lists the connection, and a list that `other` made after `as_of` lacks it, or has only
 * an older one with the same ports. */
bool hf_lists_refute_record(const struct hf_agent_state *pinned, const struct hf_agent_state *other,
			    uint64_t flow_hash, struct hf_ms as_of);

#endif
