/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether another node covers a VIP, that is, gets its traffic if this node withdraws it.
 * No I/O.
 *
 * Each node gossips whether routers accept its routes, and which VIPs it lacks
 * (lib/cluster/speakers.h). A node that announces a VIP only because nobody else does still reports
 * that it lacks the VIP. So two nodes never leave a VIP to each other for longer than gossip takes.
 *
 * Uncertainty is resolved in two ways. lbbgp withdraws a VIP as a precaution only with proof that
 * another node covers it. An operator's drain is overruled only with proof that no node does,
 * because the operator will stop syncd next.
 */
#ifndef HF_BGP_COVER_H
#define HF_BGP_COVER_H

#include "bgp/core/announce.h"
#include "lib/cluster/speakers.h"

/* Determines for each VIP whether another node announces it, and sets its `may_be_uncovered` and
 * `is_uncovered`. */
void hf_cover_update(struct hf_announcer *announcer, const struct hf_speakers *speakers);

/* Returns the VIPs that other nodes must not count on this node to announce, as a mask with one
 * hashed bit per VIP. A pool without backends does not count, because it affects all nodes. */
uint64_t hf_cover_lacking_vips(const struct hf_announcer *announcer);

#endif
