/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Resolves names in a separate, unprivileged process (lib/daemon/child.h), because answers may be
 * forged and lbnode runs as root. The process runs while there are names to follow, and is
 * restarted if it dies.
 */
#ifndef HF_LBNODE_DISCOVERY_RESOLVER_H
#define HF_LBNODE_DISCOVERY_RESOLVER_H

#include "lib/discovery/endpoint_list.h"
#include "proto/lookup.pb-c.h"

/* The name (argv[0]) by which lbnode starts itself as that process. */
#define HF_RESOLVER_NAME "lbnode-resolver"

/* The main function of that process. Returns the exit status. */
int hf_resolver_main(void);

/* Lists the addresses and weights for a message. The list points into `found`, and the caller frees
 * it. Returns NULL without memory. */
Holdfast__ResolvedAddress **hf_resolved_encode(const struct hf_endpoint *endpoints, uint32_t count);
/* Reads one of them. Returns false if it can't be a member. */
bool hf_resolved_decode(const Holdfast__ResolvedAddress *from, struct hf_endpoint *endpoint);

#endif
