// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/override_effects.h"

#include <string.h>
#include <unistd.h>

#include "lbctl/client/override_text.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "proto/hold.h"

#define NEW_CHECK_TIMEOUT_MS 1000
#define POLL_MS		     20

/* Whether two targets of overrides can mean the same backend: they are equal, or they are
 * "POOL/NAME" and "+/NAME" (all pools) with the same NAME. */
static bool targets_overlap(const char *a, const char *b)
{
	const char *x = strchr(a, '/'), *y = strchr(b, '/');

	return strcmp(a, b) == 0 || (x && y && strcmp(x, y) == 0 && (a[0] == '+' || b[0] == '+'));
}

static struct hf_cluster *gather_from(const struct hf_context *c, const struct hf_node *n,
				      unsigned int parts)
{
	return hf_gather(c->instance, parts, n->local ? HF_HERE : n->name);
}

/* Returns whether it has printed any. */
static bool print_drains_of_list(const struct hf_context *c, const struct hf_node *n,
				 const char *target, bool is_expected)
{
	bool has_any = false;

	HF_EACH (b, n->backends, backends) {
		if (!hf_override_names(target, b->pool, b->name) || !b->is_listed_as_drained)
			continue;
		hf_change_report(c, is_expected, target,
				 "still in force: the configuration or source of pool %s marks it "
				 "as drained",
				 b->pool);
		has_any = true;
	}
	return has_any;
}

bool hf_report_what_stays(const struct hf_context *c, const struct hf_node *decider,
			  const char *target, const char *action, enum hf_decision decision)
{
	HF_SCOPED_CLUSTER *now = gather_from(c, decider, HF_PART_OVERRIDES | HF_PART_BACKENDS);
	const bool is_weight = strcmp(action, "weight") == 0;
	const bool is_expected = decision == HF_DECISION_MADE || c->hold;
	bool is_hindered = false;

	HF_EACH_NODE (n, now) {
		HF_EACH (o, n->overrides, overrides) {
			const bool hinders = is_weight == (o->weight != 0);

			if (!targets_overlap(target, o->target))
				continue;
			hf_change_report(c, is_expected || !hinders, o->target,
					 "still in force: %s; `%s` ends it",
					 HF_OVERRIDE_DESCRIBED(o), HF_OVERRIDE_REMEDY(o));
			is_hindered |= hinders;
		}
		is_hindered |= !is_weight && print_drains_of_list(c, n, target, is_expected);
	}
	return is_expected || !is_hindered;
}

/* Returns a backend of the target that waits for a check, or NULL. */
static const Holdfast__BackendState *find_waiting(const struct hf_cluster *cluster,
						  const char *target)
{
	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (b->awaits_check && hf_override_names(target, b->pool, b->name))
				return b;
	return NULL;
}

void hf_wait_for_new_check(const struct hf_context *c, const struct hf_node *decider,
			   const char *target)
{
	for (const int64_t deadline = hf_now().ms + NEW_CHECK_TIMEOUT_MS;; usleep(POLL_MS * 1000)) {
		HF_SCOPED_CLUSTER *cluster = gather_from(c, decider, HF_PART_BACKENDS);
		const Holdfast__BackendState *b = find_waiting(cluster, target);

		if (b && hf_now().ms < deadline)
			continue;
		if (b && b->failed_checks)
			hf_warning("%s/%s has failed its new check: %s; `lbctl wait up backend "
				   "%s/%s` waits until it passes",
				   b->pool, b->name, b->check_cause, b->pool, b->name);
		return;
	}
}
