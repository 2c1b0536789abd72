/* SPDX-License-Identifier: BSD-2-Clause */
/* The part of the audit (audit.h) for keepalived's virtual servers. */
#ifndef HF_LBCTL_IMPORT_AUDIT_SERVERS_H
#define HF_LBCTL_IMPORT_AUDIT_SERVERS_H

#include "lbctl/import/diagnostics.h"

/* Marks the statements that are carried over. */
void hf_audit_servers(struct hf_import *import);

#endif
