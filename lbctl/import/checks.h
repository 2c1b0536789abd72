/* SPDX-License-Identifier: BSD-2-Clause */
/* The parser of keepalived's checkers. */
#ifndef HF_LBCTL_IMPORT_CHECKS_H
#define HF_LBCTL_IMPORT_CHECKS_H

#include "lbctl/import/model.h"

/* Reads a checker of the target, which is a struct hf_real_server. */
void hf_import_checker(struct hf_import *import, void *target, const struct hf_statement *s);

#endif
