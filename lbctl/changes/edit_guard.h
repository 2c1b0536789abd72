/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the harm that an edit of the configuration would certainly do, before any node gets it.
 * No I/O. */
#ifndef HF_LBCTL_CHANGES_EDIT_GUARD_H
#define HF_LBCTL_CHANGES_EDIT_GUARD_H

#include "lbctl/config/comparison.h"

/* Returns why the edit is refused, which the caller frees; or NULL. `comparison` must have both
 * configurations, and its node HF_PART_BACKENDS. */
char *hf_edit_guard_check(const struct hf_comparison *comparison);

#endif
