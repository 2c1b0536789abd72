/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares the nodes' limit of services among namespaces, so that no tenant can displace another. If
 * there are too many ports, the namespace with the most goes without its largest Services. No I/O.
 */
#ifndef HF_FEED_CORE_ROOM_H
#define HF_FEED_CORE_ROOM_H

#include "feed/core/objects.h"

/* Sets each Service's `has_room`. Returns 0 or -ENOMEM. */
int hf_room_share(struct hf_view *view);

#endif
