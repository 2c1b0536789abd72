/* SPDX-License-Identifier: BSD-2-Clause */
/* Implements the callbacks of scripts.h with this host's files and processes. */
#ifndef HF_LBCTL_IMPORT_SCRIPT_HOST_H
#define HF_LBCTL_IMPORT_SCRIPT_HOST_H

#include "lbctl/import/scripts.h"

extern const struct hf_script_host hf_local_script_host;

#endif
