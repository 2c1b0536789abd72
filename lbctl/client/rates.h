/* SPDX-License-Identifier: BSD-2-Clause */
/* Rates of a node, from two answers a moment apart (hf_gather_second_sample()). */
#ifndef HF_LBCTL_CLIENT_RATES_H
#define HF_LBCTL_CLIENT_RATES_H

#include "lbctl/client/cluster.h"

/* Returns the seconds between the two answers, by the uptime of the node's lbnode. 0: unknown,
 * because an answer is missing, or lbnode was restarted in between. */
double hf_node_sample_seconds(const struct hf_node *node);

struct hf_node_rates {
	double forwarded, dropped; /* packets a second */
	double lost;		   /* dropped, but not because a list denies their clients */
	/* The reason for most of those; NULL: there were none. */
	const Holdfast__Counter *top_loss_counter;
};

/* Returns false if the rates are unknown. */
bool hf_node_compute_rates(const struct hf_node *node, struct hf_node_rates *rates);

/* Returns NULL if there is no such counter. */
const Holdfast__Counter *hf_counter_find(const Holdfast__NodeFacts *lbnode, const char *name);
/* Returns the counter's growth per second, or 0 if it is unknown. */
double hf_counter_rate(const struct hf_node *node, const char *name);

/* Whether the counter is one of dropped packets. */
bool hf_counter_is_drop(const Holdfast__Counter *counter);

#endif
