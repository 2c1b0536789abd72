/* SPDX-License-Identifier: BSD-2-Clause */
/* The conversion of virtual servers' addresses to services. */
#ifndef HF_LBCTL_IMPORT_SERVICES_H
#define HF_LBCTL_IMPORT_SERVICES_H

#include "lbctl/import/model.h"

/* Names the pools. Removes addresses that can't be a service, and virtual servers without any. */
void hf_import_convert_services(struct hf_import *import);

#endif
