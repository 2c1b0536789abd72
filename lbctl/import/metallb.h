/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns MetalLB's resources into values for the Helm chart. No I/O. */
#ifndef HF_LBCTL_IMPORT_METALLB_H
#define HF_LBCTL_IMPORT_METALLB_H

#include <jansson.h>

#include "lbctl/import/diagnostics.h"

/* Converts the MetalLB resources in `text` to Helm values, a new object that always has `pools`.
 * The values are incomplete if a diagnostic has refused anything. */
json_t *hf_import_metallb(struct hf_import *import, const char *file, const char *text);

#endif
