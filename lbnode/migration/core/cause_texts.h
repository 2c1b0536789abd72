/* SPDX-License-Identifier: BSD-2-Clause */
/* Up to 0.5.0, verdicts and votes have only the text of their cause, and no code. No I/O. */
#ifndef HF_LBNODE_MIGRATION_CAUSE_TEXTS_H
#define HF_LBNODE_MIGRATION_CAUSE_TEXTS_H

#include "lbnode/health/core/failure.h"

/* Returns the cause for which 0.5.0 sends this text. */
struct hf_cause hf_migration_parse_cause(const char *text);

#endif
