/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks of the size of pools' Maglev tables. */
#ifndef HF_LBCTL_DOCTOR_TABLES_H
#define HF_LBCTL_DOCTOR_TABLES_H

#include "lbctl/doctor/findings.h"
#include "lib/config/config.h"

/* `config` is NULL if there is no valid configuration. */
void hf_doctor_tables(struct hf_findings *findings, const struct hf_config *config);

#endif
