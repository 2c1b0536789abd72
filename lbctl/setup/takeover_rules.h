/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides when each step of a takeover (takeover.h) is complete. No I/O. */
#ifndef HF_LBCTL_TAKEOVER_RULES_H
#define HF_LBCTL_TAKEOVER_RULES_H

#include <jansson.h>

#include "lbctl/client/cluster.h"

#define HF_TAKEOVER_PARTS (HF_PART_FACTS | HF_PART_BACKENDS | HF_PART_SERVICES)

/* Each function returns a text that says what is still missing, which the caller frees; or NULL.
 * Each includes the conditions of the functions before it. */
char *hf_takeover_lacks_node(const struct hf_cluster *cluster);
char *hf_takeover_lacks_backend(const struct hf_cluster *cluster);
char *hf_takeover_lacks_forwarding(const struct hf_cluster *cluster);
char *hf_takeover_lacks_holder(const struct hf_cluster *cluster);

/* Whether the other server has gone back to keepalived. */
bool hf_takeover_is_abandoned(const struct hf_cluster *cluster);

/* Whether this probe report (views/probe.h) shows that a backend in service has answered `node`.
 * With `may_refuse`, meant for a service on all ports, a refused connection counts, too. */
bool hf_takeover_is_answered(const json_t *report, const struct hf_node *node, bool may_refuse);

#endif
