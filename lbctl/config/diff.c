// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/diff.h"

#include "lbctl/config/comparison.h"
#include "lbctl/config/decisions.h"
#include "lbctl/config/diff_active.h"
#include "lbctl/config/diff_checks.h"
#include "lbctl/config/diff_overrides.h"
#include "lbctl/config/diff_pools.h"
#include "lbctl/config/diff_services.h"
#include "lbctl/config/diff_values.h"
#include "lbctl/config/diff_vips.h"

static void diff_decisions(const struct hf_comparison *c)
{
	if (!c->old)
		return;
	hf_diff_overrides(c);
	hf_diff_active(c);
}

bool hf_changes_of_config(struct hf_changes *changes, const struct hf_cluster *cluster,
			  const struct hf_node *node, const struct hf_config *next)
{
	struct hf_comparison c;
	bool is_compared;

	if (!node->services || !node->backends)
		return false;
	is_compared = hf_comparison_init(&c, changes, cluster, node, next);
	if (is_compared) {
		hf_diff_services(&c);
		hf_diff_pools(&c);
		hf_diff_values(&c);
		if (c.old) {
			hf_diff_checks(&c);
			hf_diff_vips(&c);
		}
		diff_decisions(&c);
	}
	hf_comparison_destroy(&c);
	return is_compared;
}

void hf_changes_of_decisions(struct hf_changes *changes, const struct hf_node *node,
			     const struct hf_config *next)
{
	const struct hf_cluster single_node = { .nodes = (struct hf_node *)node, .count = 1 };
	struct hf_comparison c;

	if (hf_comparison_init(&c, changes, &single_node, node, next) && node->backends)
		diff_decisions(&c);
	hf_comparison_destroy(&c);
}
