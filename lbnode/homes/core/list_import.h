/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Imports a backend's list of TCP connections into the flow table. Each connection becomes an offer
 * (a proposed change of its pin, or flow table entry) to the arbiter in flows/core/arbiter.h. A
 * list is read completely before it changes any pin, and is kept until the next one arrives. No
 * I/O.
 */
#ifndef HF_LBNODE_HOMES_LIST_IMPORT_H
#define HF_LBNODE_HOMES_LIST_IMPORT_H

#include "lbnode/flows/core/sweeper.h"
#include "lbnode/homes/core/all_homes.h"

/* The import of one list. The caller sets the first three fields. */
struct hf_list_import {
	struct hf_all_homes *homes;
	struct hf_sharing *sharing;
	struct hf_sweeper *sweeper;

	uint16_t backend;
	struct hf_conn_list_request request;
	struct hf_fetch_result result;
	struct hf_conn_list list, pinned_without_homes;
	uint32_t pools_generation, quota;
	uint32_t quota_used; /* entries that need a pin, or are duplicates */
	uint64_t visible_services[HF_MAX_SERVICES / 64];
};

/* Starts an import if the backend's list is due, and returns whether it is. The caller then fetches
 * the list with import->request. */
bool hf_list_import_begin(struct hf_list_import *import, uint16_t backend, struct hf_ms now);
/* Adds an entry of the list. Returns false if the list exceeds the backend's quota, or memory runs
 * out. */
bool hf_list_import_add(struct hf_list_import *import, const struct hf_conn_list_entry *entry);
/* Ends the import, and updates the pins if `error` is 0, which means that the list is complete.
 * Otherwise `error` is a negative errno. */
void hf_list_import_finish(struct hf_list_import *import, int error, struct hf_ms now);

/* If the backend has stopped sending lists, turns its last list into pins that are replicated to
 * other nodes. Call it about once a second. It uses only the first three fields of `import`. */
void hf_list_import_fall_back(const struct hf_list_import *import, uint16_t backend,
			      struct hf_ms now);

/* Returns whether their last lists show that the backend `own` has the connection, and that `other`
 * does not, although it had one with the same ports at the time `as_of`. */
bool hf_list_import_refutes(const struct hf_backend_host *pinned,
			    const struct hf_backend_host *other, uint64_t flow_hash,
			    struct hf_ms as_of);

#endif
