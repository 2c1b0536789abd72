// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/override_effects.h"

#include <string.h>
#include <unistd.h>

#include "lbctl/client/override_text.h"
#include "lbctl/each.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define NEW_CHECK_TIMEOUT_MS 1000
#define POLL_MS		     20

bool hf_target_has_backend(const char *target, const Holdfast__BackendState *b)
{
	return strcmp(target, HF_FORMAT("%s/%s", target[0] == '+' ? "+" : b->pool, b->name)) == 0;
}

char *hf_describe_displaced(const Holdfast__OverrideSet *set, const Holdfast__Result *result)
{
	const bool has_ended = strcmp(set->action, "none") == 0;
	char *text = NULL;

	HF_EACH (o, result, displaced)
		if (strcmp(o->target, set->target) != 0)
			hf_append_text(&text, "; while it lasts, it hides the override of %s (%s)",
				       o->target, HF_OVERRIDE_DESCRIBED(o));
		else
			hf_append_text(&text, "; it %s: %s", has_ended ? "was" : "replaces",
				       HF_OVERRIDE_DESCRIBED(o));
	return text;
}

/* Whether two targets of overrides can mean the same backend: they are equal, or they are
 * "POOL/NAME" and "+/NAME" (all pools) with the same NAME. */
static bool targets_overlap(const char *a, const char *b)
{
	const char *x = strchr(a, '/'), *y = strchr(b, '/');

	return strcmp(a, b) == 0 || (x && y && strcmp(x, y) == 0 && (a[0] == '+' || b[0] == '+'));
}

uint32_t hf_print_remaining_overrides(const struct hf_context *c,
				      const Holdfast__Overrides *overrides, const char *target)
{
	uint32_t count = 0;

	HF_EACH (o, overrides, overrides) {
		if (!targets_overlap(target, o->target) ||
		    (strcmp(target, o->target) == 0 && strcmp(o->hold, c->hold ?: "") == 0))
			continue;
		hf_change_report(c, true, o->target, "still in force: %s; `%s` ends it",
				 HF_OVERRIDE_DESCRIBED(o), HF_OVERRIDE_REMEDY(o));
		count++;
	}
	return count;
}

static bool is_up(const Holdfast__BackendState *b)
{
	return hf_backend_is(b, HF_USABLE_UP) || hf_backend_is(b, HF_USABLE_STARTING);
}

/* Whether the backend has a drain or disable that its state does not show yet. The state is updated
 * a moment after the override is set, and a script's next command can come sooner. */
static bool is_about_to_leave(const struct hf_node *n, const Holdfast__BackendState *b)
{
	HF_EACH (o, n->overrides, overrides)
		if (!o->weight && hf_target_has_backend(o->target, b) &&
		    (!b->override || o->set_at > b->override->set_at))
			return true;
	return false;
}

static bool has_other_up(const struct hf_node *n, const Holdfast__BackendState *leaving)
{
	HF_EACH (b, n->backends, backends)
		if (b != leaving && is_up(b) && strcmp(b->pool, leaving->pool) == 0 &&
		    !is_about_to_leave(n, b))
			return true;
	return false;
}

static bool has_fallback(const struct hf_node *n, const char *pool)
{
	HF_EACH (b, n->backends, removed)
		if (b->may_fall_back && strcmp(b->pool, pool) == 0)
			return true;
	return false;
}

void hf_warn_of_last_backend(const struct hf_node *before, const char *target)
{
	HF_EACH (b, before->backends, backends)
		if ((is_up(b) || b->weight) && hf_target_has_backend(target, b) &&
		    !has_other_up(before, b))
			hf_warning("%s was the last usable backend of pool %s, so %s; see `lbctl "
				   "backends --pool %s`",
				   b->name, b->pool,
				   has_fallback(before, b->pool)
					   ? "backends that its source has dropped serve again"
					   : "new connections to that pool fail",
				   b->pool);
}

/* Returns a backend of the target that waits for a check, or NULL. */
static const Holdfast__BackendState *find_waiting(const struct hf_cluster *local,
						  const char *target)
{
	HF_EACH_NODE (n, local)
		HF_EACH (b, n->backends, backends)
			if (b->awaits_check && hf_target_has_backend(target, b))
				return b;
	return NULL;
}

void hf_wait_for_new_check(const struct hf_context *c, const char *target)
{
	for (const int64_t deadline = hf_now().ms + NEW_CHECK_TIMEOUT_MS;; usleep(POLL_MS * 1000)) {
		HF_SCOPED_CLUSTER *local = hf_gather(c->instance, HF_PART_BACKENDS, HF_HERE);
		const Holdfast__BackendState *b = find_waiting(local, target);

		if (b && hf_now().ms < deadline)
			continue;
		if (b && b->failed_checks)
			hf_warning("%s/%s has failed its new check: %s; `lbctl wait up backend "
				   "%s/%s` waits until it passes",
				   b->pool, b->name, b->check_cause, b->pool, b->name);
		return;
	}
}
