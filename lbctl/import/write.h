/* SPDX-License-Identifier: BSD-2-Clause */
/* The output of an import: holdfast.yaml. */
#ifndef HF_LBCTL_IMPORT_WRITE_H
#define HF_LBCTL_IMPORT_WRITE_H

#include "lbctl/import/model.h"

/* Writes the result of hf_import_convert() as a configuration that `lbctl check` accepts. */
void hf_import_write(const struct hf_import *import, const char *source, FILE *out);

#endif
