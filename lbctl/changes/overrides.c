// SPDX-License-Identifier: BSD-2-Clause
/* The commands that set and end overrides of backends. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/changes/decider.h"
#include "lbctl/changes/override_effects.h"
#include "lbctl/changes/targets.h"
#include "lib/base/log.h"

/* One node is enough, so a node that hangs delays nothing. But if none has answered, all may only
 * have been busy, and get the longer timeout. */
static struct hf_cluster *gather_with_decider(const struct hf_context *c, unsigned int parts)
{
	struct hf_cluster *cluster = hf_gather(c->instance, parts, NULL);

	if (hf_find_decider(cluster))
		return cluster;
	hf_cluster_free(cluster);
	return hf_gather_for_change(c->instance, parts, NULL);
}

/* An address may stand for several targets. None changes unless all can. */
static int set_overrides(const struct hf_context *c, const char *name,
			 struct hf_override_command command)
{
	HF_SCOPED_TARGETS targets = hf_targets_resolve(c->instance, name);
	HF_SCOPED_CLUSTER *cluster = gather_with_decider(c, HF_PART_FACTS);
	const bool is_guarded = !command.weight && strcmp(command.action, "activate") != 0;
	int status = HF_EXIT_OK;

	command.is_dry_run = true;
	for (uint32_t i = 0; is_guarded && targets.count > 1 && i < targets.count; i++)
		if (!hf_decide_override(c, cluster, targets.text[i], &command))
			return HF_EXIT_FAILED;
	command.is_dry_run = false;
	for (uint32_t i = 0; i < targets.count; i++)
		if (!hf_decide_override(c, cluster, targets.text[i], &command))
			status = HF_EXIT_FAILED;
	return status;
}

static bool is_ended_by(const Holdfast__OverrideState *o, const struct hf_context *c,
			const char *action)
{
	return strcmp(o->action, action) == 0 && strcmp(o->hold, c->hold ?: "") == 0;
}

/* A backend's address may resolve to several names, of which only some have the override. Keeps
 * those, if there are any. */
static void select_overridden(const struct hf_context *c, const char *action,
			      const Holdfast__Overrides *known, struct hf_targets *targets)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < targets->count; i++)
		HF_EACH (o, known, overrides)
			if (is_ended_by(o, c, action) && strcmp(o->target, targets->text[i]) == 0) {
				memmove(targets->text[kept++], targets->text[i],
					sizeof(targets->text[i]));
				break;
			}
	targets->count = kept ?: targets->count;
}

/* If the first target is a backend's former name, adds the targets to which its override has moved.
 * A script that drains a backend, applies an edit and undrains it, knows only the former name. An
 * override that was set under the new name is another decision, and stays. */
static void add_new_names(const struct hf_context *c, const char *action,
			  const Holdfast__Overrides *known, struct hf_targets *targets)
{
	HF_EACH (moved, known, moved) {
		if (!is_ended_by(moved, c, action) || strcmp(moved->target, targets->text[0]) != 0)
			continue;
		HF_EACH (o, known, overrides)
			if (is_ended_by(o, c, action) && o->set_at == moved->set_at &&
			    strcmp(o->author, moved->author) == 0)
				hf_targets_add(targets, o->target);
	}
}

static int end_overrides(const struct hf_context *c, const char *name, const char *action)
{
	const struct hf_override_command command = { action, .is_end = true };
	HF_SCOPED_TARGETS targets = hf_targets_resolve(c->instance, name);
	HF_SCOPED_CLUSTER *cluster = gather_with_decider(c, HF_PART_FACTS | HF_PART_OVERRIDES);
	const struct hf_node *decider = hf_find_decider(cluster);
	int status = HF_EXIT_OK;

	select_overridden(c, action, decider ? decider->overrides : NULL, &targets);
	add_new_names(c, action, decider ? decider->overrides : NULL, &targets);
	for (uint32_t i = 0; i < targets.count; i++) {
		const char *target = targets.text[i];
		const enum hf_decision decision = hf_decide_override(c, cluster, target, &command);

		if (!decision || !hf_report_what_stays(c, decider, target, action, decision))
			status = HF_EXIT_FAILED;
		else
			hf_wait_for_new_check(c, decider, target);
	}
	return status;
}

int hf_drain_backend(const struct hf_context *c, const char *name, bool drain)
{
	return drain ? set_overrides(c, name, (struct hf_override_command){ .action = "drain" })
		     : end_overrides(c, name, "drain");
}

int hf_command_disable(const struct hf_context *c)
{
	return set_overrides(c, c->args[0], (struct hf_override_command){ .action = "disable" });
}

int hf_command_enable(const struct hf_context *c)
{
	return end_overrides(c, c->args[0], "disable");
}

int hf_command_activate(const struct hf_context *c)
{
	return set_overrides(c, c->args[0], (struct hf_override_command){ .action = "activate" });
}

int hf_command_weight(const struct hf_context *c)
{
	char *end;
	unsigned long weight = strtoul(c->args[1], &end, 10);

	if (strcmp(c->args[1], "default") == 0)
		return end_overrides(c, c->args[0], "weight");
	if (*end || weight < 1 || weight > 65535) {
		hf_error("a weight is a number from 1 to 65535, or \"default\", not \"%s\"; to "
			 "give it no new flows: lbctl drain backend %s",
			 c->args[1], c->args[0]);
		return HF_EXIT_USAGE;
	}
	return set_overrides(c, c->args[0],
			     (struct hf_override_command){ "weight", .weight = (uint32_t)weight });
}
