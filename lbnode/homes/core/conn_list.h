/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend's list of TCP connections, as lbhost, the agent on that backend, reports them. The list
 * is stored as a hash set, keyed by the hash of each connection's addresses and ports (the flow
 * hash). The node uses it to decide which connections need a pin (flow table entry). No I/O. */
#ifndef HF_LBNODE_HOMES_CONN_LIST_H
#define HF_LBNODE_HOMES_CONN_LIST_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/arbiter.h"
#include "lib/base/time.h"

struct hf_listed_conn {
	uint64_t flow_hash : 56; /* the flow hash without its lowest byte; 0: the cell is empty */
	/* Bit number of the service, from hf_service_bit_number(). */
	uint64_t service_bit_number : 5;
	/* Whether the connection needs a pin, and of which kind: an enum hf_offer_kind
	 * (flows/core/arbiter.h), minus HF_OFFER_EXCEPTION so that it fits. */
	uint64_t packed_offer : 3;
	uint32_t idle_ms; /* how long the connection had been idle when the list was made */
} __attribute__((packed));

/* Returns the service's bit number in 32-bit sets of services. Several services may share one. */
static inline uint32_t hf_service_bit_number(const struct hf_service *service)
{
	return service->is_draining ? 0 : service->id % 32;
}

/* An open-addressing hash table; all zero if empty. The cells are ordered by flow hash like the
 * flow table's buckets, so iterating over them walks that table sequentially. */
struct hf_conn_list {
	struct hf_listed_conn *cell;
	uint32_t size, count;
	/* When lbhost made the list, by this node's clock. */
	struct hf_ms as_of;
	uint32_t ticket; /* random number that identifies the lbhost process that sent the list */
};

void hf_conn_list_free(struct hf_conn_list *list);

/* Returns the connection's entry, or NULL. `flow_hash` lacks its lowest byte, as in struct
 * hf_listed_conn. */
const struct hf_listed_conn *hf_conn_list_find(const struct hf_conn_list *list, uint64_t flow_hash);

/* Adds an entry, or replaces the one with the same flow hash. Returns false if out of memory. */
bool hf_conn_list_add(struct hf_conn_list *list, struct hf_listed_conn entry);

/* Looks up `entry`, a connection of `list`, in `other`, another backend's list. Returns
 * HF_PINNED_LIST_LACKS if `other` does not have it. Otherwise returns whether the client was last
 * active earlier (_OLDER) or later (_NEWER) in `other`. A tie counts as _NEWER. */
enum hf_pinned_list hf_conn_list_compare(const struct hf_conn_list *list,
					 const struct hf_listed_conn *entry,
					 const struct hf_conn_list *other);

#endif
