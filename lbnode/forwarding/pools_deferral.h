/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns deferred pins on and off, and maintains their invariant (bpf/maps/deferral.h). */
#ifndef HF_LBNODE_POOLS_DEFERRAL_H
#define HF_LBNODE_POOLS_DEFERRAL_H

#include "lbnode/forwarding/pools.h"

/* Defers no more pins until the sweeper has seen all of them again, and writes the queued ones.
 * Call it before a change that may turn pins into exceptions. */
void hf_pools_suspend_deferral(struct hf_pools *pools);

/* Call it before `next` is installed as the service table. */
void hf_pools_configure_deferral(struct hf_pools *pools, const struct hf_service_table *next);

/* Call it for each pin that lbnode writes, and for each one that the sweeper visits. */
void hf_pools_mark_udp_exception(struct hf_pools *pools, uint64_t flow_hash, uint64_t pin);

/* Call it when slots of the pool with this id have got flags. */
void hf_pools_mark_flagged_slots(struct hf_pools *pools, uint16_t id);

/* Call it on each tick, before the sweeper. */
void hf_pools_tick_deferral(struct hf_pools *pools);

/* Call it after each cycle of the sweeper, with the number of UDP pins. */
void hf_pools_end_deferral_cycle(struct hf_pools *pools, uint64_t pins);

#endif
