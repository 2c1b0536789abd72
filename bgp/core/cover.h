/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether another node covers a VIP: takes its traffic if this node withdraws it. No I/O.
 *
 * Each node gossips whether routers hear it, and which VIPs it lacks (lib/cluster/speakers.h). A
 * node that has a VIP only because nobody else does still says that it lacks it. So two nodes never
 * leave a VIP to each other for longer than gossip takes.
 *
 * Doubts go different ways. lbbgp's own precautions need proof that another node covers the VIP. A
 * drain is overruled only by proof that none does, because an operator goes on to stop syncd.
 */
#ifndef HF_BGP_COVER_H
#define HF_BGP_COVER_H

#include "bgp/core/announce.h"
#include "lib/cluster/speakers.h"

/* Sets `is_alone` and `is_needed` of all VIPs. */
void hf_cover_update(struct hf_announcer *announcer, const struct hf_speakers *speakers);

/* Returns the bits of the VIPs for which others must not count on this node. A lack of backends is
 * left out, because all nodes have that. */
uint64_t hf_cover_lacking_vips(const struct hf_announcer *announcer);

#endif
