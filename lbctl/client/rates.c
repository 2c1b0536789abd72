// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/rates.h"

#include <string.h>
#include <sys/param.h>

#define DROP_PREFIX "drop_"

const Holdfast__Counter *hf_counter_find(const Holdfast__NodeFacts *lbnode, const char *name)
{
	HF_EACH (counter, lbnode, counters)
		if (strcmp(counter->name, name) == 0)
			return counter;
	return NULL;
}

bool hf_counter_is_drop(const Holdfast__Counter *c)
{
	return strncmp(c->name, DROP_PREFIX, strlen(DROP_PREFIX)) == 0;
}

double hf_node_sample_seconds(const struct hf_node *n)
{
	int64_t ms = 0;

	if (n->lbnode && n->second_sample && n->second_sample->lbnode)
		ms = (int64_t)(n->second_sample->lbnode->up_ms - n->lbnode->up_ms);
	return ms > 0 ? (double)ms / 1000 : 0;
}

/* Returns the growth per second of a counter in the node's later answer. */
static double growth_rate(const struct hf_node *n, const Holdfast__Counter *later)
{
	const Holdfast__Counter *before = hf_counter_find(n->lbnode, later->name);

	return (double)(int64_t)(later->count - (before ? before->count : 0)) /
	       hf_node_sample_seconds(n);
}

double hf_counter_rate(const struct hf_node *n, const char *name)
{
	const Holdfast__Counter *later;

	if (!hf_node_sample_seconds(n))
		return 0;
	later = hf_counter_find(n->second_sample->lbnode, name);
	return later ? growth_rate(n, later) : 0;
}

bool hf_node_compute_rates(const struct hf_node *n, struct hf_node_rates *rates)
{
	double max_rate = 0;

	*rates = (struct hf_node_rates){ .forwarded = 0 };
	if (!hf_node_sample_seconds(n))
		return false;
	HF_EACH (c, n->second_sample->lbnode, counters) {
		double rate = growth_rate(n, c);

		if (strcmp(c->name, "forwarded") == 0)
			rates->forwarded = rate;
		if (!hf_counter_is_drop(c))
			continue;
		rates->dropped += rate;
		if (strcmp(c->name, DROP_PREFIX "denied") == 0 ||
		    strcmp(c->name, DROP_PREFIX "no_service") == 0)
			continue;
		rates->lost += rate;
		rates->top_loss_counter = rate > max_rate ? c : rates->top_loss_counter;
		max_rate = MAX(max_rate, rate);
	}
	return true;
}
