/* SPDX-License-Identifier: BSD-2-Clause */
/* Describes problems with the source from which a pool discovers its backends (a file, DNS or
 * holdfast-feed), for `lbctl status` and the metrics. */
#ifndef HF_LBNODE_CONTROL_DISCOVERY_PROBLEMS_H
#define HF_LBNODE_CONTROL_DISCOVERY_PROBLEMS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/format.h"
#include "proto/problem.pb-c.h"

struct hf_planner;

struct hf_discovery_problem {
	Holdfast__Problem code;
	char text[HF_FORMAT_SIZE], remedy[HF_FORMAT_SIZE];
};

/* Returns whether the pool with this index has a problem, and if so fills in *problem. */
bool hf_discovery_problem_find(const struct hf_planner *planner, uint32_t pool,
			       struct hf_discovery_problem *problem);

#endif
