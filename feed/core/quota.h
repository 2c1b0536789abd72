/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares the nodes' limits of services and of addresses by ARP among namespaces. None can be
 * displaced while it has no more than an equal share. Within a namespace, the largest and then the
 * youngest Services go without. No I/O. */
#ifndef HF_FEED_QUOTA_H
#define HF_FEED_QUOTA_H

#include "feed/core/objects.h"

/* Sets each Service's `no_room`. Returns 0 or -ENOMEM. */
int hf_quota_apply(struct hf_view *view);

#endif
