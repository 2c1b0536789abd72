/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks of the network. */
#ifndef HF_LBCTL_DOCTOR_NETWORK_H
#define HF_LBCTL_DOCTOR_NETWORK_H

#include "lbctl/client/cluster.h"
#include "lbctl/doctor/findings.h"
#include "lib/config/config.h"

/* `config` is NULL if there is no valid configuration, and `facts` is NULL if lbnode does not
 * answer. */
void hf_doctor_network(struct hf_findings *findings, const struct hf_config *config,
		       const Holdfast__NodeFacts *facts, const struct hf_cluster *cluster);

#endif
