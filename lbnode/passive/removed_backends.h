/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks removed backends that fail their check whether they still have their UDP sockets. The answer
 * decides whether their UDP flows move (health/core/weights.c). */
#ifndef HF_LBNODE_PASSIVE_REMOVED_BACKENDS_H
#define HF_LBNODE_PASSIVE_REMOVED_BACKENDS_H

#include "lbnode/passive/passive.h"

struct hf_removed_backends_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_home_updater *home_updater;
	struct hf_passive *passive;
	struct hf_health *health;
};

/* Passes what the last reports show to health, and requests the next ones. Call it every second. */
void hf_removed_backends_check_ports(const struct hf_removed_backends_deps *deps);

#endif
