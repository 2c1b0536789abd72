/* SPDX-License-Identifier: BSD-2-Clause */
/* Divides the nodes' limits, on services and on addresses announced by ARP, among namespaces. A
 * namespace can't be displaced while it has no more than an equal share. Within a namespace, the
 * largest and then the youngest Services are left out. No I/O. */
#ifndef HF_FEED_QUOTA_H
#define HF_FEED_QUOTA_H

#include "feed/core/objects.h"

/* Marks the Services that exceed their namespace's share of Holdfast's limits, in `over_quota`.
 * Returns 0 or -ENOMEM. */
int hf_quota_apply(struct hf_view *view);

#endif
