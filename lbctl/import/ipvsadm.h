/* SPDX-License-Identifier: BSD-2-Clause */
/* The parser of ipvsadm's rules. */
#ifndef HF_LBCTL_IMPORT_IPVSADM_H
#define HF_LBCTL_IMPORT_IPVSADM_H

#include "lbctl/import/model.h"

/* Parses `text`, the contents of the file `name`. */
void hf_import_ipvsadm(struct hf_import *import, const char *name, const char *text);

#endif
