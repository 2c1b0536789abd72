/* SPDX-License-Identifier: BSD-2-Clause */
/* The doctor's checks: the host (host.c), key files (keys.c), the network (network.c) and its NICs
 * (nics.c), pools' tables (tables.c), the cluster (cluster.c), BIRD (bird.c). */
#ifndef HF_LBCTL_DOCTOR_H
#define HF_LBCTL_DOCTOR_H

#include <jansson.h>

#include "lbctl/client/cluster.h"
#include "lib/config/config.h"

enum hf_health { HF_HEALTH_GOOD, HF_HEALTH_DOUBTFUL, HF_HEALTH_BAD };

struct hf_findings {
	json_t *list; /* the findings, as --json prints them */
	bool is_bad;
};

/* Adds the result of one check. `remedy` is a command, a sentence (lib/base/text.h), or "". */
void hf_finding_add(struct hf_findings *findings, enum hf_health health, const char *subject,
		    const char *remedy, const char *format, ...)
	__attribute__((format(printf, 5, 6)));

/* In all checks, `config` is NULL if there is no valid configuration, and `facts` is NULL if lbnode
 * does not answer. */
void hf_doctor_host(struct hf_findings *findings, const struct hf_config *config);
void hf_doctor_network(struct hf_findings *findings, const struct hf_config *config,
		       const Holdfast__NodeFacts *facts, const struct hf_cluster *cluster);
void hf_doctor_nics(struct hf_findings *findings, const struct hf_config *config,
		    const Holdfast__NodeFacts *facts);
void hf_doctor_keys(struct hf_findings *findings, const struct hf_config *config);
void hf_doctor_tables(struct hf_findings *findings, const struct hf_config *config);
void hf_doctor_cluster(struct hf_findings *findings, const struct hf_config *config,
		       const struct hf_cluster *cluster);
void hf_doctor_bird(struct hf_findings *findings, const struct hf_config *config,
		    const struct hf_cluster *cluster);

#endif
