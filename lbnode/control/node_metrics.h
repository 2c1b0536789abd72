/* SPDX-License-Identifier: BSD-2-Clause */
/* Serves metrics (docs/operation/monitoring.md) at the address in the configuration. If that fails,
 * a warning is logged. */
#ifndef HF_LBNODE_NODE_METRICS_H
#define HF_LBNODE_NODE_METRICS_H

struct hf_parts;

int hf_node_metrics_start(struct hf_parts *parts);
void hf_node_metrics_stop(struct hf_parts *parts);

#endif
