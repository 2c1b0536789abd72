/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Turns backends' lists into offers to the arbiter (flows/core/arbiter.h). A list is read whole
 * before it changes any pin, and is kept until the next one. No I/O.
 */
#ifndef HF_LBNODE_HOMES_LIST_IMPORT_H
#define HF_LBNODE_HOMES_LIST_IMPORT_H

#include "lbnode/flows/core/sweeper.h"
#include "lbnode/homes/core/all_homes.h"

/* One list that is being read. The caller sets the first three fields. */
struct hf_list_import {
	struct hf_all_homes *homes;
	struct hf_sharing *sharing;
	struct hf_sweeper *sweeper;

	uint16_t backend;
	struct hf_conn_list_request request;
	struct hf_fetch_result result;
	struct hf_conn_list list, pinned_without_homes;
	uint32_t generation, quota;
	uint32_t quota_used; /* entries that need a pin, or came before */
	uint64_t visible[HF_MAX_SERVICES / 64];
};

/* Whether the backend's list is due. Then the caller fetches it by listing->request. */
bool hf_list_import_begin(struct hf_list_import *import, uint16_t backend, struct hf_ms now);
/* Takes an entry. False: the list exceeds the backend's quota, or the memory. */
bool hf_list_import_add(struct hf_list_import *import, const struct hf_conn_list_entry *entry);
/* `error`: 0 if the list is complete, or a negative errno. */
void hf_list_import_finish(struct hf_list_import *import, int error, struct hf_ms now);

/* If the backend has stopped listing, pins its last list for records. Call it about once a second.
 * It uses only what the caller sets in `listing`. */
void hf_list_import_fall_back(const struct hf_list_import *import, uint16_t backend,
			      struct hf_ms now);

/* Whether their last lists show that `own` has the connection, and that `other` has not, although
 * it had one with the same ports at the time `then`. */
bool hf_list_import_refutes(const struct hf_backend_host *own, const struct hf_backend_host *other,
			    uint64_t flow_hash, struct hf_ms as_of);

#endif
