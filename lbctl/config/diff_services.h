/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes services. */
#ifndef HF_LBCTL_CONFIG_DIFF_SERVICES_H
#define HF_LBCTL_CONFIG_DIFF_SERVICES_H

#include "lbctl/config/comparison.h"

void hf_diff_services(const struct hf_comparison *c);

/* Writes a service without its pool, such as "203.0.113.10 port 80 tcp". */
#define HF_SERVICE_TEXT 96
char *hf_service_text(const struct hf_config_service *service, char text[HF_SERVICE_TEXT]);

#endif
