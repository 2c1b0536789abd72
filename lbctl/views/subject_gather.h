/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches what concerns some subjects, at a cost that does not grow with the other pools. */
#ifndef HF_LBCTL_SUBJECT_GATHER_H
#define HF_LBCTL_SUBJECT_GATHER_H

#include "lbctl/command.h"
#include "lbctl/views/subject.h"

/* Like hf_gather(), but for a backend or service only the services and backends of its pools.
 * `parts` must include both. Without `needs_whole_pools`, other backends are left out, too. */
struct hf_cluster *hf_subjects_gather(const struct hf_context *context, unsigned int parts,
				      enum hf_subject_kind kind, const char *name,
				      bool needs_whole_pools);

#endif
