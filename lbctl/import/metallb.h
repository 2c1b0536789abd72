/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns MetalLB's resources into values for the Helm chart. No I/O. */
#ifndef HF_LBCTL_IMPORT_METALLB_H
#define HF_LBCTL_IMPORT_METALLB_H

#include <jansson.h>

#include "lbctl/import/diagnostics.h"

/* Returns new values, which always have `pools`. They are incomplete if anything was refused. */
json_t *hf_import_metallb(struct hf_import *import, const char *file, const char *text);

#endif
