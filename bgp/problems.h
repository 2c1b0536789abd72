/* SPDX-License-Identifier: BSD-2-Clause */
/* Describes problems between this node and its BGP peers: what is wrong, and what to do. */
#ifndef HF_BGP_PROBLEMS_H
#define HF_BGP_PROBLEMS_H

#include "bgp/core/announce.h"
#include "bgp/core/driver.h"
#include "lib/config/config.h"
#include "proto/problem.pb-c.h"

#define HF_PROBLEMS_MAX 32
#define HF_PROBLEM_SIZE 320

struct hf_problems {
	Holdfast__Problem code[HF_PROBLEMS_MAX];
	char text[HF_PROBLEMS_MAX][HF_PROBLEM_SIZE];
	uint32_t count;
};

void hf_problems_add(struct hf_problems *problems, Holdfast__Problem code, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Replaces the list with the problems of BIRD and its exports. While the TUN device is down, BIRD
 * exports nothing. */
void hf_problems_of_bird(struct hf_problems *problems, const struct hf_config_bgp *config,
			 const struct hf_driver *driver, bool device_is_up);

/* Adds the problems with the lease and with VIPs. */
void hf_problems_of_vips(struct hf_problems *problems, const struct hf_announcer *announcer,
			 const char *not_ready_reason, struct hf_ms now);

/* Logs each new problem, and logs a line when the last problem is gone. */
void hf_problems_log(const struct hf_problems *previous, const struct hf_problems *current);

#endif
