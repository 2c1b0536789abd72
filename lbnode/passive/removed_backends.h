/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks removed backends that fail their check whether they still have their UDP sockets. The answer
 * decides whether their UDP flows move (health/core/weights.c). */
#ifndef HF_LBNODE_PASSIVE_REMOVED_BACKENDS_H
#define HF_LBNODE_PASSIVE_REMOVED_BACKENDS_H

#include "lbnode/passive/passive.h"

/* Passes what the last reports show to health, and requests the next ones. Call it every second. */
void hf_removed_backends_check_ports(struct hf_passive *passive,
				     const struct hf_passive_deps *deps);

#endif
