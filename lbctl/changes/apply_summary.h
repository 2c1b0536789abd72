/* SPDX-License-Identifier: BSD-2-Clause */
/* Prints the summary of `lbctl apply` on a terminal: the changes, and one line with the result. */
#ifndef HF_LBCTL_APPLY_SUMMARY_H
#define HF_LBCTL_APPLY_SUMMARY_H

#include "lbctl/command.h"
#include "lib/config/config.h"

/* Applies context->applied, which was extracted from `config`, to the nodes. Returns the exit
 * status. */
int hf_apply_and_summarize(const struct hf_context *context, const struct hf_config *config);

#endif
