/* SPDX-License-Identifier: BSD-2-Clause */
/* The results of the doctor's checks. */
#ifndef HF_LBCTL_DOCTOR_FINDINGS_H
#define HF_LBCTL_DOCTOR_FINDINGS_H

#include <jansson.h>
#include <stdbool.h>

enum hf_health { HF_HEALTH_GOOD, HF_HEALTH_DOUBTFUL, HF_HEALTH_BAD };

struct hf_findings {
	json_t *list; /* the findings, as --json prints them */
	bool is_bad;
};

/* Adds the result of one check. `remedy` is a command, a sentence (lib/base/text.h), or "". */
void hf_finding_add(struct hf_findings *findings, enum hf_health health, const char *subject,
		    const char *remedy, const char *format, ...)
	__attribute__((format(printf, 5, 6)));

#endif
