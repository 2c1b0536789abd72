/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend's list of connections, as a set of digests. No I/O. */
#ifndef HF_LBNODE_HOMES_CONN_LIST_H
#define HF_LBNODE_HOMES_CONN_LIST_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/arbiter.h"
#include "lib/base/time.h"

#define HF_IDLE_UNKNOWN UINT32_MAX

struct hf_listed_conn {
	uint64_t flow_hash : 56; /* without its lowest byte; 0: the cell is empty */
	uint64_t service : 5;	 /* hf_listed_service(): the number of its hf_service_bit() */
	uint64_t offer : 3;	 /* enum hf_offer_kind, from HF_OFFER_EXCEPTION on */
	uint32_t idle_ms;	 /* in ms, when the list was taken */
} __attribute__((packed));

static inline uint32_t hf_listed_service(const struct hf_service *service)
{
	return service->id % 32;
}

/* All zero if it is empty. The cells are in the order of the flow table. */
struct hf_conn_list {
	struct hf_listed_conn *cell;
	uint32_t size, count;
	struct hf_ms as_of;
	uint32_t ticket; /* tells the backend's lbhosts apart */
};

void hf_conn_list_free(struct hf_conn_list *list);

/* Returns NULL if the list lacks the connection. `digest` is as in struct hf_listed_conn. */
const struct hf_listed_conn *hf_conn_list_find(const struct hf_conn_list *list, uint64_t flow_hash);

/* Replaces an entry with the same digest. False: there is no memory. */
bool hf_conn_list_add(struct hf_conn_list *list, struct hf_listed_conn entry);

/* What `other` says about a connection of `list`. A known time beats an unknown one, and `other`
 * wins a tie. */
enum hf_pinned_list hf_conn_list_compare(const struct hf_conn_list *list,
					 const struct hf_listed_conn *entry,
					 const struct hf_conn_list *other);

#endif
