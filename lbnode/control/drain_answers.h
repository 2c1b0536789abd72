/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl drain node` and `lbctl undrain node`: drains this node, and reports how far the
 * drain has progressed. The functions return false if their reply can't be sent. */
#ifndef HF_LBNODE_CONTROL_DRAIN_ANSWERS_H
#define HF_LBNODE_CONTROL_DRAIN_ANSWERS_H

#include "lbnode/control/answer.h"

struct hf_drain_answers_deps {
	const struct hf_planner *planner;
	const struct hf_backends *backends;
	const struct hf_home_updater *home_updater;
	const struct hf_path_probes *path_probes;
	const struct hf_l2_election *l2_election;
	const struct hf_sync_status *sync;
	const struct hf_lease_client *lease_client;
	struct hf_readiness *readiness;
	struct hf_own_backend *own_backend;
};

/* Replies with the node's state, which lbctl polls until the drain is complete. */
bool hf_answer_state(const struct hf_drain_answers_deps *deps, struct hf_connection *to);

/* Both functions reply with the node's state, as hf_answer_state() does. */
bool hf_answer_drain(const struct hf_drain_answers_deps *deps, const Holdfast__Drain *request,
		     struct hf_connection *to);
bool hf_answer_undrain(const struct hf_drain_answers_deps *deps, const Holdfast__Undrain *request,
		       struct hf_connection *to);

#endif
