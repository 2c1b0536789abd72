/* SPDX-License-Identifier: BSD-2-Clause */
/* Computes a node's packet rates from two samples of its counters (hf_gather_second_sample()). */
#ifndef HF_LBCTL_CLIENT_RATES_H
#define HF_LBCTL_CLIENT_RATES_H

#include "lbctl/client/cluster.h"

/* Returns the seconds between the two answers, by the uptime of the node's lbnode. 0: unknown,
 * because an answer is missing, or lbnode was restarted in between. */
double hf_node_sample_seconds(const struct hf_node *node);

struct hf_node_rates {
	double forwarded, dropped; /* packets per second */
	double lost;		   /* like `dropped`, but without denied clients and closed ports */
	/* The counter with the largest share of `lost`; NULL: no loss. */
	const Holdfast__Counter *top_loss_counter;
};

/* Returns false if the rates are unknown. */
bool hf_node_compute_rates(const struct hf_node *node, struct hf_node_rates *rates);

/* Returns NULL if there is no such counter. */
const Holdfast__Counter *hf_counter_find(const Holdfast__NodeFacts *lbnode, const char *name);
/* Returns the counter's growth per second, or 0 if it is unknown. */
double hf_counter_rate(const struct hf_node *node, const char *name);

/* Whether the counter counts dropped packets. */
bool hf_counter_is_drop(const Holdfast__Counter *counter);

#endif
