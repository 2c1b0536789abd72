/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads what the data plane sends to the agent through the kernel's ring buffers: fragments that
 * must wait (flows/held.h), questions about unknown flows, and backends' claims.
 */
#ifndef HF_LBNODE_RINGS_H
#define HF_LBNODE_RINGS_H

#include <stdint.h>

#include "lbnode/bpf/types.h"
#include "lbnode/bpf/vip_probe_types.h"
#include "lib/packet/returns.h"

struct hf_rings;

/* Maps the rings. The maps' descriptors stay the caller's. NULL: it failed, which is logged. */
struct hf_rings *hf_rings_open(int held, int questions, int claims);
/* NULL is fine. */
void hf_rings_close(struct hf_rings *rings);

/* Returns a descriptor that is readable while there are questions or claims. It belongs to the
 * rings. */
int hf_rings_questions_fd(const struct hf_rings *rings);
/* Calls ask() or claim() for each of them, with a pointer that is valid during the call. Calls
 * publish() if other nodes need the pin of this digest at once. */
void hf_rings_take_questions(struct hf_rings *rings,
			     void (*ask)(void *context, const struct hf_question *question),
			     void (*claim)(void *context, const struct hf_claimed *claim),
			     void (*publish)(void *context, uint64_t digest), void *context);

/* Probes that have come back are taken with them. This must be called first. */
void hf_rings_give_probes_to(struct hf_rings *rings,
			     void (*take)(void *context, const struct hf_return_probe *probe),
			     void *context);
/* So are probes for VIPs that have arrived. */
void hf_rings_give_vip_probes_to(struct hf_rings *rings,
				 void (*take)(void *context, const struct hf_vip_probe *probe),
				 void *context);

/* The same for held fragments. */
int hf_rings_held_fd(const struct hf_rings *rings);
/* Calls take() for at most `most` fragments, and returns their number. */
uint32_t hf_rings_take_held(struct hf_rings *rings, uint32_t most,
			    void (*take)(void *context, const struct hf_held *fragment),
			    void *context);

#endif
