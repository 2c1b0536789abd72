/* SPDX-License-Identifier: BSD-2-Clause */
/* Chooses the addresses of Services. A Service keeps its address until it asks for another one that
 * it can have, or an edit gives it another Service's port. No I/O. */
#ifndef HF_FEED_CORE_ALLOCATE_H
#define HF_FEED_CORE_ALLOCATE_H

#include "feed/core/objects.h"
#include "lib/base/format.h"

/* One pass over the Services, during which the tables must not change. */
struct hf_allocation {
	struct hf_view *view;
	struct hf_address next[HF_RANGES_MAX]; /* all before it in the range are taken */
	char reason[HF_FORMAT_SIZE]; /* what is wrong with the last Service; "": nothing */
};

/* Indexes the addresses of workers, statuses and promises, until the tables change. */
void hf_address_uses_index(struct hf_view *view);
/* Returns the address's next holding after `holding`, or its first one after NULL. NULL: no more.
 */
const struct hf_address_use *hf_address_uses_next(const struct hf_view *view,
						  const struct hf_address *address,
						  const struct hf_address_use *use);

void hf_allocation_init(struct hf_allocation *allocation, struct hf_view *view);
/* Gives the Service a promise if its status is to change, and sets `why`. */
void hf_allocate(struct hf_allocation *allocation, struct hf_k8s_service *service);
/* Returns why the Service has no address, and makes no promise. */
const char *hf_allocation_explain(struct hf_allocation *allocation,
				  const struct hf_k8s_service *service);

#endif
