/* SPDX-License-Identifier: BSD-2-Clause */
/* What `lbctl describe` says about a subject, as JSON. The text is printed from this. No I/O. */
#ifndef HF_LBCTL_DESCRIPTION_H
#define HF_LBCTL_DESCRIPTION_H

#include "lbctl/asking/logs.h"
#include "lbctl/views/status.h"
#include "lbctl/views/subject.h"

/* Returns an object without the fields that are empty or unknown (docs/lbctl.md). It has the last
 * `changes` lines of the logs that are about the subject. `now` is in ms since 1970. */
json_t *hf_describe(const struct hf_subject *subject, const struct hf_status *status,
		    const struct hf_events *logs, uint32_t changes, int64_t now);

#endif
