/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts the state of a cluster to JSON, as documented in docs/reference/commands.md. */
#ifndef HF_LBCTL_CLIENT_CLUSTER_JSON_H
#define HF_LBCTL_CLIENT_CLUSTER_JSON_H

#include <jansson.h>

#include "lbctl/client/cluster.h"

/* Each returns a new JSON value, which the caller releases. */
json_t *hf_json_of_cluster(const struct hf_cluster *cluster);
json_t *hf_json_of_overrides(const Holdfast__Overrides *overrides);
/* Returns an object with the error of each program that did not answer. */
json_t *hf_json_of_errors(const struct hf_node *node);
/* Returns a list of lbnode's versions, each with the nodes that run it. */
json_t *hf_json_of_versions(const struct hf_cluster *cluster);

/* Returns a string, or null for "". */
json_t *hf_json_or_null(const char *text);

#endif
