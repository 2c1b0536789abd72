/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks of the host. */
#ifndef HF_LBCTL_DOCTOR_HOST_H
#define HF_LBCTL_DOCTOR_HOST_H

#include "lbctl/doctor/findings.h"
#include "lib/config/config.h"

/* `config` is NULL if there is no valid configuration. */
void hf_doctor_host(struct hf_findings *findings, const struct hf_config *config);

#endif
