/* SPDX-License-Identifier: BSD-2-Clause */
/* Fragments an IPv4 packet that does not fit its tunnel, as a router does (RFC 791 section 3.2).
 * The packet may be a fragment itself, or small enough to stay as it is. No I/O. */
#ifndef HF_LBNODE_FLOWS_FRAGMENTER_H
#define HF_LBNODE_FLOWS_FRAGMENTER_H

#include <stdbool.h>

#include "lbnode/bpf/maps/types.h"

/* Calls emit() for each fragment, in order. Returns false if the packet is invalid, has "don't
 * fragment", or if the tunnel's MTU is too small for fragments. */
bool hf_make_fragments(const struct hf_oversized *packet,
		       void (*emit)(void *context, const struct hf_held_packet *fragment),
		       void *context);

#endif
