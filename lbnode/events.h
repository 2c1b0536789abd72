/* SPDX-License-Identifier: BSD-2-Clause */
/* lbnode's event dispatcher. It passes each event on to the components (parts.h) that must react to
 * it. Events are signals, timers, netlink notifications, messages from syncd (the gossip daemon),
 * and callbacks of the components themselves. */
#ifndef HF_LBNODE_EVENTS_H
#define HF_LBNODE_EVENTS_H

#include "lib/net/address.h"

struct hf_parts;
struct hf_plan;

/* Starts and stops the handling of signals, netlink notifications and the periodic tick. */
int hf_events_start(struct hf_parts *parts);
void hf_events_stop(struct hf_parts *parts);

/* Starts and stops the connection to syncd, and the handling of its messages. */
int hf_events_start_syncd(struct hf_parts *parts);
void hf_events_stop_syncd(struct hf_parts *parts);

/* Callbacks that are handed to components. Their context argument is the struct hf_parts. A plan is
 * the current set of pools, backends and weights; it is applied when the data plane's tables have
 * been built from it. */
void hf_on_plan_input_changed(void *parts);
void hf_on_plan_applied(void *parts, const struct hf_plan *plan);
void hf_on_configured(void *parts);
void hf_on_backends_learned(void *parts);
void hf_on_vips_changed(void *parts);
void hf_on_vips_drained(void *parts, const struct hf_prefix *vips);

#endif
