/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes sure that no statement of keepalived.conf is changed or dropped without a diagnostic.
 *
 * It is not enough that a statement was read, because later steps merge and limit values. So when
 * the pools are final, each statement is compared with them. It counts as carried over only if a
 * comparison finds its value there. All other statements are reported, also those that no code here
 * knows of. A diagnostic about a block that is left out stands for its contents.
 */
#ifndef HF_LBCTL_IMPORT_AUDIT_H
#define HF_LBCTL_IMPORT_AUDIT_H

#include "lbctl/import/diagnostics.h"

void hf_audit(struct hf_import *import);

#endif
