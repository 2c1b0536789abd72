// SPDX-License-Identifier: BSD-2-Clause
/* Collects the results of the doctor's checks as JSON. */
#include "lbctl/doctor/findings.h"

#include <stdarg.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/system/pod.h"

static const char *const health_names[] = { "good", "doubtful", "bad" };

static bool has_finding(const struct hf_findings *findings, const char *text)
{
	const json_t *f;
	size_t i;

	json_array_foreach (findings->list, i, f)
		if (strcmp(hf_json_text(f, "text"), text) == 0)
			return true;
	return false;
}

void hf_finding_add(struct hf_findings *findings, enum hf_health health, const char *subject,
		    const char *remedy, const char *format, ...)
{
	/* If many backends (POOL/NAME) have the same problem, only the first one is reported. */
	bool is_reported_once = health != HF_HEALTH_GOOD && strchr(subject, '/');
	va_list arguments;
	HF_SCOPED char *text = NULL;

	va_start(arguments, format);
	text = hf_vformat_text(format, arguments);
	va_end(arguments);
	if (!is_reported_once || !has_finding(findings, text)) {
		json_array_append_new(findings->list,
				      json_pack("{s:o, s:s, s:s, s:o}", "about",
						hf_json_sanitized(subject), "state",
						health_names[health], "text", text, "remedy",
						hf_json_sanitized(HF_POD_REMEDY(remedy))));
		findings->is_bad |= health == HF_HEALTH_BAD;
	}
}
