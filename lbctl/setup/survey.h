/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the file of the keepalived that runs on this host, and looks for what else depends on its
 * VIPs (dependents.h). It changes nothing. */
#ifndef HF_LBCTL_SURVEY_H
#define HF_LBCTL_SURVEY_H

#include "lbctl/command.h"
#include "lbctl/import/diagnostics.h"

struct hf_survey {
	const char *path, *id; /* as for `keepalived -f` and `-i`; NULL: detect them */
	struct hf_import import;
	uint32_t services;
};

/* Imports the running keepalived's configuration into survey->import, with diagnostics about what
 * else depends on its VIPs. Returns false after an error. In any case the caller frees
 * survey->import. */
bool hf_survey_run(struct hf_survey *survey, const struct hf_option_values *other_servers);

#endif
