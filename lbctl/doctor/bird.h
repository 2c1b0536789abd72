/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks of BIRD. */
#ifndef HF_LBCTL_DOCTOR_BIRD_H
#define HF_LBCTL_DOCTOR_BIRD_H

#include "lbctl/client/cluster.h"
#include "lbctl/doctor/findings.h"
#include "lib/config/config.h"

/* `config` is NULL if there is no valid configuration. */
void hf_doctor_bird(struct hf_findings *findings, const struct hf_config *config,
		    const struct hf_cluster *cluster);

#endif
