/* SPDX-License-Identifier: BSD-2-Clause */
/* What `lbctl apply` prints on a terminal: what has changed, and one verdict. */
#ifndef HF_LBCTL_APPLY_SUMMARY_H
#define HF_LBCTL_APPLY_SUMMARY_H

#include "lbctl/command.h"
#include "lib/config/config.h"

/* Puts context->applied, which is from `config`, on the nodes. Returns the exit status. */
int hf_apply_and_summarize(const struct hf_context *context, const struct hf_config *config);

#endif
