/* SPDX-License-Identifier: BSD-2-Clause */
/* The conversion of virtual servers to what Holdfast supports. */
#ifndef HF_LBCTL_IMPORT_CONVERT_H
#define HF_LBCTL_IMPORT_CONVERT_H

#include "lbctl/import/model.h"

/* Removes what Holdfast does not support, and adds diagnostics. Returns how many services
 * remain, or 0 if it refuses the input. */
uint32_t hf_import_convert(struct hf_import *import);

#endif
