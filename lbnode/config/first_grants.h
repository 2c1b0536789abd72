/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_LBNODE_FIRST_GRANTS_H
#define HF_LBNODE_FIRST_GRANTS_H

#include "lib/config/config.h"

/* Grants each service file that has no limit, and that another user than root writes, the VIPs that
 * it has now (lib/config/address_grant.h). So they stay served, and it can take no others. Call it
 * when the configuration is in force. Errors are logged. */
void hf_first_grants_write(const struct hf_config *config);

#endif
