/* SPDX-License-Identifier: BSD-2-Clause */
/* Says why a backend has its state, for `lbctl backends` and the status page. No I/O. */
#ifndef HF_LBCTL_CLIENT_BACKEND_TEXT_H
#define HF_LBCTL_CLIENT_BACKEND_TEXT_H

#include "lbctl/client/sums.h"

/* Returns why a drained or disabled backend would be down without that; otherwise NULL. */
const char *hf_backend_hidden_fault(const struct hf_backend_sum *backend);
/* Returns the reason, which may be empty: an override, a failed check, the member file or its role.
 * The caller frees it. */
char *hf_backend_explain(const struct hf_backend_sum *backend);

#endif
