// SPDX-License-Identifier: BSD-2-Clause
/*
 * Handles lbctl's commands that set and list overrides: drains, weights and other administrative
 * states of backends. Overrides are entries in the gossiped key-value (KV) store, so they apply to
 * all nodes. Start at hf_overrides_answer_set().
 *
 * An override's target is "POOL/BACKEND", or "+/BACKEND" for all pools. A target has one ordinary
 * override, which the next one displaces, and which the action "none" ends.
 *
 * A target can also have holds. A hold is a drain with a name, so that several operators or tools
 * can each drain the target and end only their own drain. The target of a hold may also be a node.
 * An empty hold name stands for the ordinary override.
 */
#include "lbnode/control/overrides.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/control/deferred_reply.h"
#include "lbnode/control/scratch.h"
#include "lbnode/health/core/active.h"
#include "lbnode/health/runner.h"
#include "lbnode/plan/core/plan.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define PAGE_ENTRIES  100 /* overrides in a reply; far below the message size limit */
#define DISPLACED_MAX 8

/* The KV entries that a request has written, and the overrides that it has displaced. */
struct request_effect {
	/* The pointers are valid until the KV store changes. */
	const struct hf_kv_entry *entries[HF_REPLY_ENTRIES_MAX];
	uint32_t count;
	struct hf_override displaced[DISPLACED_MAX];
	uint32_t displaced_count;
};

static void add_entry(struct request_effect *effect, const struct hf_kv_entry *entry)
{
	if (entry && effect->count < HF_REPLY_ENTRIES_MAX)
		effect->entries[effect->count++] = entry;
}

/* Returns the pool's backend that the target names, or NULL. "+/web1" stands for web1 in any pool.
 */
static const struct hf_backend_status *find_in_pool(const struct hf_plan_pool *pool,
						    const char *target)
{
	const char *slash = strchr(target, '/'), *name = pool->config->name;
	size_t length = slash - target;

	if (target[0] != '+' && (strncmp(name, target, length) != 0 || name[length]))
		return NULL;
	for (uint32_t b = 0; b < hf_plan_total_backends(pool); b++)
		if (strcmp(pool->backends[b].member.name, slash + 1) == 0)
			return &pool->backends[b];
	return NULL;
}

/* Whether the target is a backend of some pool, or a node. A removed backend counts only with
 * `include_removed`, or while it serves again as a fallback. */
static bool target_exists(const struct hf_plan *plan, const char *target, bool include_removed)
{
	/* The target is a node. lbctl has already checked its name. */
	if (hf_hold_node_of(target))
		return true;
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_backend_status *backend = find_in_pool(&plan->pools[i], target);

		if (backend &&
		    (include_removed || !backend->member.is_removed || backend->is_fallback))
			return true;
	}
	return false;
}

static bool is_target_current(const struct hf_plan *plan, const char *target)
{
	return target_exists(plan, target, false);
}

static bool parse_action(const char *name, enum hf_override_action *action)
{
	for (int i = HF_OVERRIDE_NONE; i <= HF_OVERRIDE_WEIGHT; i++) {
		*action = (enum hf_override_action)i;
		if (strcmp(hf_override_action_name(*action), name) == 0)
			return true;
	}
	return false;
}

/* Makes the request's backend the preferred one in each of its pools that have `active: one`, where
 * only one backend serves at a time. Returns NULL on success, or an error message. */
static const char *activate_backend(const struct hf_plan *plan, struct hf_health *health,
				    const struct hf_shared_state *shared,
				    const Holdfast__OverrideSet *request,
				    struct request_effect *effect)
{
	const char *error =
		"no pool with `active: one` has this backend; `lbctl backends` lists them";

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];
		const struct hf_backend_status *backend = find_in_pool(pool, request->target);
		/* Read from the KV store, since the plan may lack an override that was set a moment
		 * ago. */
		struct hf_override latest;

		if (!backend || !pool->config->has_one_active)
			continue;
		latest = hf_health_find_override(health, pool->config->name, &backend->member);
		if (!hf_backend_is_up(backend) || hf_override_is_drain_or_disable(&latest))
			return "it is not up; `lbctl backends` says why";
		hf_health_set_preferred(health, pool->config->name, &backend->member, hf_now());
		add_entry(effect,
			  hf_active_find_entry(hf_shared_store(shared), pool->config->name));
		hf_notice("backend %s of pool %s is preferred, by %.120s%s%.120s",
			  backend->member.name, pool->config->name, request->author,
			  request->reason[0] ? ": " : "", request->reason);
		error = NULL;
	}
	return error;
}

/* Records the target's override with this hold name as displaced, if it is in force. */
static void add_displaced(struct request_effect *effect, const struct hf_shared_state *shared,
			  const char *target, const char *hold)
{
	const struct hf_kv_entry *entry = hf_hold_find_entry(hf_shared_store(shared), target, hold);
	struct hf_override_parts parts;

	if (entry && effect->displaced_count < DISPLACED_MAX &&
	    hf_override_decode_parts(entry, &parts) &&
	    hf_override_is_in_force(&parts.decision, hf_shared_stamp(shared, hf_now())))
		effect->displaced[effect->displaced_count++] = parts.decision;
}

/* Collects the overrides that the new one displaces, so that lbctl can show them. */
static void find_displaced(struct request_effect *effect, const struct hf_plan *plan,
			   const struct hf_shared_state *shared, const struct hf_override *override)
{
	const char *slash_and_backend = strchr(override->target, '/');

	add_displaced(effect, shared, override->target, override->hold);
	/* A hold, or the end of an override, affects only the entry of the same target and name. */
	if (override->hold[0] || override->action == HF_OVERRIDE_NONE)
		return;
	/* A backend's overrides for one pool and for all pools are separate entries, but only the
	 * newer one takes effect. So each kind also displaces the other. */
	if (override->target[0] != '+')
		add_displaced(effect, shared, HF_FORMAT("+%s", slash_and_backend), "");
	for (uint32_t i = 0; override->target[0] == '+' && i < plan->config->pool_count; i++)
		add_displaced(effect, shared,
			      HF_FORMAT("%s%s", plan->config->pools[i].name, slash_and_backend),
			      "");
}

/* Parses the request into *override. `stamp` is the current time by the cluster's clock. Returns
 * NULL on success, or an error message. */
static const char *parse_override(const Holdfast__OverrideSet *request, struct hf_stamp stamp,
				  struct hf_override *override)
{
	*override =
		(struct hf_override){ .weight = request->weight, .is_forced = request->is_forced };
	if (!parse_action(request->action, &override->action))
		return "the action must be drain, disable, weight or none";
	if (!hf_override_text_is_valid(request->author))
		return "the author must be printable UTF-8 of at most 120 bytes";
	if (!hf_override_text_is_valid(request->reason))
		return "the reason must be printable UTF-8 of at most 120 bytes";
	if (request->hold[0] && !hf_hold_name_is_valid(request->hold))
		return "the name of the hold is not valid";
	if (request->seconds > HF_OVERRIDE_SECONDS_MAX)
		return "it can last 31536000 seconds (a year) at most; for longer, change the "
		       "configuration";
	if (request->seconds && override->action != HF_OVERRIDE_NONE)
		override->expires.tenths = stamp.tenths + request->seconds * HF_STAMPS_PER_SECOND;
	snprintf(override->target, sizeof(override->target), "%s", request->target);
	snprintf(override->hold, sizeof(override->hold), "%s", request->hold);
	snprintf(override->author, sizeof(override->author), "%s", request->author);
	snprintf(override->reason, sizeof(override->reason), "%s", request->reason);
	return NULL;
}

static void log_override(const struct hf_override *override)
{
	hf_notice("override: %s %s%s%s, by %s%s%s", override->target,
		  hf_override_action_name(override->action),
		  override->action == HF_OVERRIDE_WEIGHT ? HF_FORMAT(" %u", override->weight) : "",
		  override->hold[0] ? HF_FORMAT(" (hold %s)", override->hold) : "",
		  override->author, override->reason[0] ? ": " : "", override->reason);
}

/* Checks a request whose target is in no pool. Returns NULL if it is allowed, or an error
 * message. */
static const char *check_unknown_target(const struct hf_shared_state *shared,
					const struct hf_override *override)
{
	const struct hf_kv_entry *entry =
		hf_hold_find_entry(hf_shared_store(shared), override->target, override->hold);
	struct hf_override existing;

	/* Such a request may only end an override. If it ends a hold, that hold must have an entry,
	 * so that a misspelt target fails. An ended hold keeps its entry, so ending it twice
	 * succeeds. */
	if (override->action != HF_OVERRIDE_NONE || (override->hold[0] && !entry))
		return "there is no such backend; `lbctl backends` lists them";
	/* The backend was renamed, and the hold is still in force under the new name. */
	if (override->hold[0] && hf_override_decode(entry, &existing) && existing.is_moved)
		return "an edit has renamed it, and its holds with it; `lbctl overrides` lists "
		       "them";
	return NULL;
}

/* Sets the override. Returns NULL on success, or an error message. */
static const char *set_override(const struct hf_plan *plan, struct hf_health *health,
				const struct hf_shared_state *shared,
				const Holdfast__OverrideSet *request, struct request_effect *effect)
{
	struct hf_override override;
	const char *error = parse_override(request, hf_shared_stamp(shared, hf_now()), &override);
	int err;

	/* `is_known_elsewhere`: lbctl has found the backend on another node, so this node need not
	 * have it. */
	if (!error && !request->is_known_elsewhere &&
	    !target_exists(plan, override.target, override.action != HF_OVERRIDE_NONE))
		error = check_unknown_target(shared, &override);
	if (error)
		return error;
	find_displaced(effect, plan, shared, &override);
	err = hf_health_set_override(health, &override, hf_now());
	if (err == -EINVAL)
		return "weights are 1 to 65535";
	if (err)
		return "the cluster has no room for more notices; `lbctl overrides` lists "
		       "overrides that you can end";
	log_override(&override);
	add_entry(effect,
		  hf_hold_find_entry(hf_shared_store(shared), override.target, override.hold));
	return NULL;
}

/* Returns NULL on success, or an error message. */
static const char *execute_request(const struct hf_plan *plan, struct hf_health *health,
				   const struct hf_shared_state *shared,
				   const Holdfast__OverrideSet *request,
				   struct request_effect *effect)
{
	if (!hf_override_target_is_valid(request->target) &&
	    !(request->hold[0] && hf_hold_node_of(request->target)))
		return "the backend must be named POOL/BACKEND, or +/BACKEND for all pools";
	if (strcmp(request->action, "activate") == 0)
		return activate_backend(plan, health, shared, request, effect);
	return set_override(plan, health, shared, request, effect);
}

void hf_overrides_fill(const struct hf_plan *plan, const struct hf_shared_state *shared,
		       const struct hf_override *override, Holdfast__OverrideState *to)
{
	struct hf_stamp stamp = hf_shared_stamp(shared, hf_now());

	to->target = (char *) override->target;
	to->action = (char *)hf_override_action_name(override->action);
	to->weight = override->weight;
	to->hold = (char *) override->hold;
	to->author = (char *) override->author;
	to->reason = (char *) override->reason;
	to->set_at = override->set_at;
	to->seconds_left =
		override->expires.tenths
			? (override->expires.tenths - stamp.tenths + HF_STAMPS_PER_SECOND - 1) /
				  HF_STAMPS_PER_SECOND
			: 0;
	to->unknown = !is_target_current(plan, override->target);
}

bool hf_overrides_answer_set(const struct hf_plan *plan, struct hf_check_runner *check_runner,
			     struct hf_reply_queue *replies, const Holdfast__OverrideSet *request,
			     struct hf_connection *to)
{
	Holdfast__Result body = HOLDFAST__RESULT__INIT;
	struct request_effect effect = { .count = 0 };
	const char *error =
		execute_request(plan, check_runner->health, replies->shared, request, &effect);

	/* The override may have changed which health checks are due. */
	hf_check_runner_reschedule(check_runner);
	for (uint32_t i = 0; !error && i < effect.displaced_count; i++)
		hf_overrides_fill(plan, replies->shared, &effect.displaced[i],
				  HF_APPEND(&body, displaced, HF_NEW(override_state)));
	if (!error)
		return hf_defer_result(replies, body, effect.entries, effect.count, to);
	body.error = (char *)error;
	return hf_connection_send(to, HF_ANSWER(RESULT, result, &body)) == 0;
}

enum listing { NOT_LISTED, LISTED_IN_FORCE, LISTED_AS_MOVED };

/* Reads the override that an entry adds to the list. When a backend is renamed, its override is
 * copied to the new name. The original counts as in force while this node's configuration has the
 * old name. If another server gets that name, the original is the entry's `displaced` part, and is
 * listed until the next decision under that name. */
static enum listing read_for_list(const struct hf_plan *plan, const struct hf_kv_entry *entry,
				  struct hf_override *override)
{
	struct hf_override_parts parts;

	if (!hf_override_decode(entry, override))
		return NOT_LISTED;
	if (override->action != HF_OVERRIDE_NONE)
		return override->is_moved && !is_target_current(plan, override->target)
			       ? LISTED_AS_MOVED
			       : LISTED_IN_FORCE;
	if (!hf_override_decode_parts(entry, &parts) ||
	    parts.displaced.action == HF_OVERRIDE_NONE ||
	    parts.displaced.set_at != parts.decision.set_at)
		return NOT_LISTED;
	*override = parts.displaced;
	return LISTED_AS_MOVED;
}

bool hf_overrides_answer_list(const struct hf_plan *plan, const struct hf_shared_state *shared,
			      uint32_t start, struct hf_connection *to)
{
	Holdfast__Overrides body = HOLDFAST__OVERRIDES__INIT;
	struct hf_override overrides[PAGE_ENTRIES], *next_free = overrides;
	const struct hf_kv_entry *entry;
	uint32_t index = 0;
	uint64_t cursor = 0;

	/* Count the listable overrides, and skip those of earlier pages. An override that is not
	 * used is overwritten by the next one. */
	while (next_free < overrides + PAGE_ENTRIES &&
	       (entry = hf_kv_next(hf_shared_store(shared), &cursor))) {
		const enum listing listing = read_for_list(plan, entry, next_free);
		Holdfast__OverrideState *state;

		if (listing == NOT_LISTED || index++ < start)
			continue;
		state = HF_NEW(override_state);
		hf_overrides_fill(plan, shared, next_free++, state);
		if (listing == LISTED_AS_MOVED)
			HF_APPEND(&body, moved, state);
		else
			HF_APPEND(&body, overrides, state);
	}
	body.next = next_free == overrides + PAGE_ENTRIES ? start + PAGE_ENTRIES : 0;
	return hf_connection_send(to, HF_ANSWER(OVERRIDES, overrides, &body)) == 0;
}
