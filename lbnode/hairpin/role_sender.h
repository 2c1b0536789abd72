/* SPDX-License-Identifier: BSD-2-Clause */
/* Tells each backend's lbhost which services its host serves. */
#ifndef HF_LBNODE_HAIRPIN_ROLE_SENDER_H
#define HF_LBNODE_HAIRPIN_ROLE_SENDER_H

struct hf_backends;
struct hf_home_updater;
struct hf_planner;
struct hf_role_sender;

/* Returns NULL if out of memory. */
struct hf_role_sender *hf_role_sender_new(const struct hf_planner *planner,
					  const struct hf_backends *backends,
					  const struct hf_home_updater *home_updater);
/* The event loop must run between these two calls. */
void hf_role_sender_stop(struct hf_role_sender *sender);
void hf_role_sender_delete(struct hf_role_sender *sender);

/* Sends the roles that have changed. Call it 20 times a second. */
void hf_role_sender_tick(struct hf_role_sender *sender);

#endif
