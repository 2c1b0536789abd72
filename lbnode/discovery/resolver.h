/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Resolves DNS names in a separate, unprivileged process (lib/daemon/child.h), because answers may
 * be forged and lbnode runs as root. The process runs while there are names to watch, and is
 * restarted if it dies.
 */
#ifndef HF_LBNODE_DISCOVERY_RESOLVER_H
#define HF_LBNODE_DISCOVERY_RESOLVER_H

#include "lib/discovery/endpoint_list.h"
#include "proto/lookup.pb-c.h"

/* The name (argv[0]) under which lbnode executes itself to become the resolver process. */
#define HF_RESOLVER_NAME "lbnode-resolver"

/* The main function of the resolver process. Returns the exit status. */
int hf_resolver_main(void);

/* Converts addresses and weights to a list for a protobuf message. The caller frees the list with
 * free(). It points into `endpoints`, which must outlive it. Returns NULL if out of memory. */
Holdfast__ResolvedAddress **hf_resolved_encode(const struct hf_endpoint *endpoints, uint32_t count);
/* Converts one address of a protobuf message to an endpoint. Returns false if it is not valid as a
 * pool member. */
bool hf_resolved_decode(const Holdfast__ResolvedAddress *from, struct hf_endpoint *endpoint);

#endif
