/* SPDX-License-Identifier: BSD-2-Clause */
/* Allocates the addresses of Services. A Service keeps its address until it requests another
 * available one, or an edit gives it another Service's port. No I/O. */
#ifndef HF_FEED_CORE_ALLOCATE_H
#define HF_FEED_CORE_ALLOCATE_H

#include "feed/core/objects.h"
#include "lib/base/format.h"

/* One pass over the Services, during which the tables must not change. */
struct hf_allocation {
	struct hf_view *view;
	/* For each range: all addresses before this one are in use. */
	struct hf_address next[HF_RANGES_MAX];
	char reason[HF_FORMAT_SIZE]; /* what is wrong with the last Service; "": nothing */
};

/* Builds the index of addresses in use: those of workers and API servers, those in Services'
 * statuses, and those allocated but not written yet. The index is valid until the tables change. */
void hf_address_uses_index(struct hf_view *view);
/* Returns the address's next use after `use`, or its first use if that is NULL. Returns NULL at the
 * end. */
const struct hf_address_use *hf_address_uses_next(const struct hf_view *view,
						  const struct hf_address *address,
						  const struct hf_address_use *use);

void hf_allocation_init(struct hf_allocation *allocation, struct hf_view *view);
/* Allocates addresses if the Service's status must change. They are stored as its "promise" until
 * the status is written. Sets `reason` if there is a problem. */
void hf_allocate(struct hf_allocation *allocation, struct hf_k8s_service *service);
/* Returns why the Service has no address. Allocates nothing. */
const char *hf_allocation_explain(struct hf_allocation *allocation,
				  const struct hf_k8s_service *service);

#endif
