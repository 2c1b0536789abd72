/* SPDX-License-Identifier: BSD-2-Clause */
/* Describes the drain of a node: who started it, and its progress. No I/O. */
#ifndef HF_LBCTL_CLIENT_DRAIN_STATE_H
#define HF_LBCTL_CLIENT_DRAIN_STATE_H

#include "proto/control.pb-c.h"

#define HF_DRAIN_TEXT 320

/* Returns `text`, such as "drained by alice 5 min ago: new kernel". The node must be draining. */
const char *hf_drain_text(const Holdfast__NodeFacts *facts, char text[HF_DRAIN_TEXT]);
#define HF_DRAINED_BY(facts) hf_drain_text(facts, (char[HF_DRAIN_TEXT]){ "" })

/* The same for a drain of VIPs, which may be NULL. It has no time, so that all nodes agree. */
const char *hf_vip_drain_text(const Holdfast__NodeDrain *drain, char text[HF_DRAIN_TEXT]);
#define HF_VIP_DRAINED_BY(drain) hf_vip_drain_text(drain, (char[HF_DRAIN_TEXT]){ "" })

/* Returns what the drain still waits for, or NULL if it is done. The texts are constants, so their
 * pointers can be compared. */
const char *hf_drain_pending_step(const Holdfast__NodeState *state);

/* Returns why flows may break if the drained node is stopped, or NULL if they do not. */
const char *hf_drain_risk(const Holdfast__NodeState *state);

#endif
