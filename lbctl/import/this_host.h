/* SPDX-License-Identifier: BSD-2-Clause */
/* What an import learns from the host on which it runs, and from the command line. */
#ifndef HF_LBCTL_IMPORT_THIS_HOST_H
#define HF_LBCTL_IMPORT_THIS_HOST_H

#include "lbctl/command.h"
#include "lbctl/import/diagnostics.h"

/* Prepares an import that is all zeros. `servers` are the values of --backend. Returns false, after
 * an error, if one is not an address. */
bool hf_import_init_from_host(struct hf_import *import, const struct hf_option_values *servers);

#endif
