/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out, before an edit is loaded, which services will depend on something untried. */
#ifndef HF_LBCTL_CHANGES_EDIT_RISK_H
#define HF_LBCTL_CHANGES_EDIT_RISK_H

#include "lbctl/config/comparison.h"

struct hf_edit_risk {
	/* Some service gets another check, or is not known to keep a server that answers. */
	bool is_uncertain;
	uint32_t longest_timeout_ms; /* of these services' checks */
	/* For each service of the node: only servers that it loses have answered a probe. */
	bool *needs_probe;
};

/* Probes the services that lose a server. The caller provides risk->needs_probe. */
void hf_edit_risk_assess(struct hf_edit_risk *risk, const char *instance,
			 const struct hf_comparison *edit);

#endif
