/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend's list of TCP connections, as its lbhost agent reports them, stored as a hash set of
 * flow hashes. No I/O. */
#ifndef HF_LBNODE_HOMES_CONN_LIST_H
#define HF_LBNODE_HOMES_CONN_LIST_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/arbiter.h"
#include "lib/base/time.h"

#define HF_IDLE_UNKNOWN UINT32_MAX

struct hf_listed_conn {
	uint64_t flow_hash : 56; /* the flow hash without its lowest byte; 0: the cell is empty */
	uint64_t service : 5;	 /* bit number of the service, from hf_listed_service() */
	uint64_t offer : 3;	 /* how to pin it: enum hf_offer_kind minus HF_OFFER_EXCEPTION */
	uint32_t idle_ms;	 /* how long the connection had been idle when the list was made */
} __attribute__((packed));

static inline uint32_t hf_listed_service(const struct hf_service *service)
{
	return service->id % 32;
}

/* An open-addressing hash table; all zero if empty. The cells are in the same order as the flow
 * table. */
struct hf_conn_list {
	struct hf_listed_conn *cell;
	uint32_t size, count;
	struct hf_ms as_of;
	uint32_t ticket; /* identifies the lbhost process that sent the list */
};

void hf_conn_list_free(struct hf_conn_list *list);

/* Returns the connection's entry, or NULL. `flow_hash` lacks its lowest byte, as in struct
 * hf_listed_conn. */
const struct hf_listed_conn *hf_conn_list_find(const struct hf_conn_list *list, uint64_t flow_hash);

/* Adds an entry, or replaces the one with the same flow hash. Returns false if out of memory. */
bool hf_conn_list_add(struct hf_conn_list *list, struct hf_listed_conn entry);

/* Returns whether `other`, another backend's list, has the connection `entry` of `list`, and which
 * of the two was active last. A known idle time beats an unknown one, and `other` wins a tie. */
enum hf_pinned_list hf_conn_list_compare(const struct hf_conn_list *list,
					 const struct hf_listed_conn *entry,
					 const struct hf_conn_list *other);

#endif
