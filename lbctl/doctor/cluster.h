/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks of the daemons and the cluster. */
#ifndef HF_LBCTL_DOCTOR_CLUSTER_H
#define HF_LBCTL_DOCTOR_CLUSTER_H

#include "lbctl/client/cluster.h"
#include "lbctl/doctor/findings.h"
#include "lib/config/config.h"

/* `config` is NULL if there is no valid configuration. */
void hf_doctor_cluster(struct hf_findings *findings, const struct hf_config *config,
		       const struct hf_cluster *cluster);

#endif
