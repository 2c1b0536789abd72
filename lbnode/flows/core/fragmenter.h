/* SPDX-License-Identifier: BSD-2-Clause */
/* Fragments an IPv4 packet that does not fit its tunnel, as a router does (RFC 791 section 3.2).
 * The packet may be a fragment itself, or small enough to stay as it is. No I/O. */
#ifndef HF_LBNODE_FLOWS_FRAGMENTER_H
#define HF_LBNODE_FLOWS_FRAGMENTER_H

#include <stdbool.h>

#include "lbnode/bpf/maps/types.h"

/* Calls take() for each fragment, in order. False: the packet is invalid, or has "don't fragment",
 * or the tunnel has no room for fragments. */
bool hf_make_fragments(const struct hf_oversized *packet,
		       void (*emit)(void *context, const struct hf_held_packet *fragment),
		       void *context);

#endif
