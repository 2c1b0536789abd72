/* SPDX-License-Identifier: BSD-2-Clause */
/* The part of the audit (audit.h) for keepalived's VRRP statements. */
#ifndef HF_LBCTL_IMPORT_AUDIT_VRRP_H
#define HF_LBCTL_IMPORT_AUDIT_VRRP_H

#include "lbctl/import/diagnostics.h"

/* Marks the statements that are carried over. */
void hf_audit_vrrp(struct hf_import *import);

#endif
