/* SPDX-License-Identifier: BSD-2-Clause */
/* The conversion of virtual servers' addresses to services. */
#ifndef HF_LBCTL_IMPORT_SERVICES_H
#define HF_LBCTL_IMPORT_SERVICES_H

#include "lbctl/import/model.h"

/* Names the pools. Removes addresses that can't be a service, and virtual servers without any.
 * Returns false, with a diagnostic, if the input is refused for having far too many. */
bool hf_import_convert_services(struct hf_import *import);

/* Leaves out a virtual server whose addresses have become services. */
void hf_import_leave_out(struct hf_import *import, struct hf_virtual_server *server);

/* Whether the address belongs to a service that is not left out. */
bool hf_import_is_vip(const struct hf_import *import, const struct hf_address *address);

#endif
