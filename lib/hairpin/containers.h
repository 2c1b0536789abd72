/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the interfaces by which containers reach their host. */
#ifndef HF_HAIRPIN_CONTAINERS_H
#define HF_HAIRPIN_CONTAINERS_H

#include "lib/hairpin/hairpin.h"

/* Calls `visit` for each bridge that has only virtual ports, and for each veth into another
 * namespace. Those over which `nics` receive are left out. So are a bridge's ports, unless
 * br_netfilter translates and reassembles their packets before the bridge has them. */
void hf_container_links_visit(struct hf_nic_names nics,
			      void (*visit)(void *context, uint32_t ifindex, bool is_port),
			      void *context);

#endif
