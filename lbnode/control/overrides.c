// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/overrides.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/control/deferred_reply.h"
#include "lbnode/control/scratch.h"
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/outage_guard.h"
#include "lbnode/health/runner.h"
#include "lbnode/migration/core/overrides.h"
#include "lbnode/plan/core/plan.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define PAGE_ENTRIES 100 /* overrides in a reply */

/* The KV entries that a request has written, and the override that it has displaced. */
struct request_effect {
	/* The pointers are valid until the KV store changes. */
	const struct hf_kv_entry *entries[HF_REPLY_ENTRIES_MAX];
	uint32_t count;
	struct hf_override displaced; /* without an action: none */
};

static void add_entry(struct request_effect *effect, const struct hf_kv_entry *entry)
{
	if (entry && effect->count < HF_REPLY_ENTRIES_MAX)
		effect->entries[effect->count++] = entry;
}

static const struct hf_backend_status *find_in_pool(const struct hf_plan_pool *pool,
						    const char *target)
{
	const char *name = pool->config->name;

	if (target[0] != '+' && strncmp(target, name, strlen(name)) != 0)
		return NULL;
	for (uint32_t b = 0; b < hf_plan_total_backends(pool); b++)
		if (hf_override_names(target, name, pool->backends[b].member.name))
			return &pool->backends[b];
	return NULL;
}

/* Whether the target is a node, whose name lbctl has checked, or a backend of some pool. A removed
 * backend counts only with `include_removed`, or while it serves again as a fallback. */
static bool target_exists(const struct hf_plan *plan, const char *target, bool include_removed)
{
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
	for (int i = HF_OVERRIDE_DRAIN; i <= HF_OVERRIDE_WEIGHT; i++) {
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
		if (hf_outage_guard_has_failed(request->evidence, pool->config->name,
					       backend->member.name))
			return "nothing was changed, because it accepts no connections; start its "
			       "service, or add --allow-outage";
		hf_health_set_preferred(health, pool->config->name, &backend->member, hf_now());
		add_entry(effect,
			  hf_active_find_entry(hf_shared_store(shared), pool->config->name));
		hf_log_change(HF_LOG_NOTICE,
			      HF_FORMAT("backend %s of pool %s is preferred", backend->member.name,
					pool->config->name),
			      request->author, request->reason);
		error = NULL;
	}
	return error;
}

static bool is_end(const Holdfast__OverrideSet *request)
{
	return strcmp(request->action, "none") == 0;
}

/* Parses the override that the request sets or ends. `stamp` is the current time by the cluster's
 * clock. Returns NULL on success, or an error message. */
static const char *parse_override(const Holdfast__OverrideSet *request, struct hf_stamp stamp,
				  struct hf_override *override)
{
	const char *ended = request->ends[0] ? request->ends : "drain";

	*override = (struct hf_override){
		.weight = request->weight,
		.is_forced = request->allows_outage && hf_hold_node_of(request->target),
	};
	if (!parse_action(is_end(request) ? ended : request->action, &override->action))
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
	override->kv_kind = hf_override_kv_kind(override);
	if (request->seconds)
		override->expires.tenths = stamp.tenths + request->seconds * HF_STAMPS_PER_SECOND;
	snprintf(override->target, sizeof(override->target), "%s", request->target);
	if (strcmp(request->hold, HF_HOLD_PLAIN) != 0)
		snprintf(override->hold, sizeof(override->hold), "%s", request->hold);
	snprintf(override->author, sizeof(override->author), "%s", request->author);
	snprintf(override->reason, sizeof(override->reason), "%s", request->reason);
	return NULL;
}

static void log_override(const struct hf_override *o, bool has_ended)
{
	hf_log_change(HF_LOG_NOTICE,
		      HF_FORMAT("override: %s %s%s%s%s", o->target,
				hf_override_action_name(o->action),
				o->weight ? HF_FORMAT(" %u", o->weight) : "",
				o->hold[0] ? HF_FORMAT(" (hold %s)", o->hold) : "",
				has_ended ? " ended" : ""),
		      o->author, o->reason);
}

/* Returns the decision in the override's entry. It has no action unless it is in force. */
static struct hf_override read_decision(const struct hf_shared_state *shared,
					const struct hf_override *override)
{
	struct hf_override_parts parts;

	hf_override_read_parts(hf_shared_store(shared), override, &parts);
	if (!hf_override_is_in_force(&parts.decision, hf_shared_stamp(shared, hf_now())))
		parts.decision.action = HF_OVERRIDE_NONE;
	return parts.decision;
}

/* An override can be ended after its backend has gone. A misspelt target has no entry, and an
 * override that has ended keeps its entry, so ending it twice succeeds. */
static bool is_known_target(const struct hf_plan *plan, const struct hf_shared_state *shared,
			    const Holdfast__OverrideSet *request, struct hf_override o)
{
	const struct hf_kv_entry *own = hf_override_find_entry(hf_shared_store(shared), &o);

	o.kv_kind = HF_KV_OVERRIDE;
	return request->is_known_elsewhere || target_exists(plan, o.target, true) ||
	       (is_end(request) && (own || hf_override_find_entry(hf_shared_store(shared), &o)));
}

/* Returns why the override must not be set, or NULL. A hold has one owner, since the first of two
 * deployments to finish would end it for both. */
static const char *find_refusal(const struct hf_health *health,
				const struct hf_shared_state *shared,
				const Holdfast__OverrideSet *request, const struct hf_override *o)
{
	const struct hf_override first = read_decision(shared, o);
	const struct hf_outage outage =
		hf_outage_guard_check(health, o, request->evidence, hf_now());

	if (first.action && o->hold[0] && strcmp(first.author, o->author) != 0)
		return hf_scratch_copy(HF_FORMAT("nothing was changed, because %s has the hold %s; "
						 "wait until it ends, or choose another name",
						 first.author, o->hold));
	if (!outage.pool || request->allows_outage)
		return NULL;
	if (!outage.server)
		return "nothing was changed, because no other node can take over; see `lbctl "
		       "nodes`, or add --allow-outage";
	return hf_scratch_copy(
		HF_FORMAT("nothing was changed, because %s is the last working backend of pool %s; "
			  "see `lbctl backends`, or add --allow-outage",
			  outage.server->name, outage.pool->name));
}

/* Returns the node whose drain keeps this override in force, or "". */
static const char *find_drained_node(const struct hf_health *health, const struct hf_override *o)
{
	return o->is_automatic && strcmp(o->reason, HF_DRAIN_WITH_NODE) == 0 &&
			       hf_health_find_node_drain(health, o->author)
		       ? o->author
		       : "";
}

/* An undrain that has nothing else to end also ends an automatic drain, unless that belongs to a
 * node's drain. The machine that has set it may never return. */
static int end_override(struct hf_health *health, const struct hf_kv_store *store,
			const struct hf_override *o, struct request_effect *effect)
{
	const struct hf_override automatic = hf_override_find_auto_drain(store, o->target);
	const int err = hf_health_end_override(health, o, hf_now());

	if (err || effect->displaced.action || o->action != HF_OVERRIDE_DRAIN || o->hold[0] ||
	    !automatic.action || find_drained_node(health, &automatic)[0])
		return err;
	effect->displaced = automatic;
	return hf_health_end_override(health, &automatic, hf_now());
}

/* Adds all entries that a command for this target and name may have written. */
static void add_entries(struct request_effect *effect, const struct hf_kv_store *store,
			struct hf_override o)
{
	static const uint8_t kinds[] = { HF_KV_DRAIN_OVERRIDE, HF_KV_WEIGHT_OVERRIDE,
					 HF_KV_OVERRIDE };

	for (size_t i = 0; i < sizeof(kinds); i++) {
		o.kv_kind = kinds[i];
		add_entry(effect, hf_override_find_entry(store, &o));
	}
}

/* Returns 0 or a negative errno. */
static int write_override(struct hf_health *health, const struct hf_shared_state *shared,
			  const Holdfast__OverrideSet *request, const struct hf_override *o,
			  struct request_effect *effect)
{
	const struct hf_kv_store *store = hf_shared_store(shared);
	int err = hf_migration_move_override(health, store, o, hf_now());

	effect->displaced = read_decision(shared, o);
	if (!err)
		err = is_end(request) ? end_override(health, store, o, effect)
				      : hf_health_set_override(health, o, hf_now());
	if (err)
		return err;
	if (!is_end(request) && hf_hold_node_of(o->target))
		hf_outage_guard_drain_backends(health, hf_hold_node_of(o->target),
					       request->evidence, hf_now());
	if (!is_end(request) || effect->displaced.action)
		log_override(o, is_end(request));
	add_entries(effect, store, *o);
	return 0;
}

/* Sets or ends the override. Returns NULL on success, or an error message. */
static const char *change_override(const struct hf_plan *plan, struct hf_health *health,
				   const struct hf_shared_state *shared,
				   const Holdfast__OverrideSet *request,
				   struct request_effect *effect)
{
	struct hf_override o;
	const char *error = parse_override(request, hf_shared_stamp(shared, hf_now()), &o);
	int err;

	if (!error && !is_known_target(plan, shared, request, o))
		error = "there is no such backend; `lbctl backends` lists them";
	if (!error && !is_end(request))
		error = find_refusal(health, shared, request, &o);
	if (error || request->is_dry_run)
		return error;
	err = write_override(health, shared, request, &o, effect);
	if (err == -EINVAL)
		return "weights are 1 to 65535, and nodes can only be drained";
	return err ? "the cluster has no room for more notices; `lbctl overrides` lists overrides "
		     "that you can end"
		   : NULL;
}

/* Returns NULL on success, or an error message. */
static const char *execute_request(const struct hf_plan *plan, struct hf_health *health,
				   const struct hf_shared_state *shared,
				   const Holdfast__OverrideSet *request,
				   struct request_effect *effect)
{
	if (!hf_override_target_is_valid(request->target) && !hf_hold_node_of(request->target))
		return "the backend must be named POOL/BACKEND, or +/BACKEND for all pools";
	if (strcmp(request->action, "activate") == 0)
		return activate_backend(plan, health, shared, request, effect);
	return change_override(plan, health, shared, request, effect);
}

void hf_overrides_fill(const struct hf_plan *plan, const struct hf_health *health,
		       const struct hf_shared_state *shared, const struct hf_override *override,
		       Holdfast__OverrideState *to)
{
	struct hf_stamp stamp = hf_shared_stamp(shared, hf_now());

	to->target = (char *) override->target;
	to->action = (char *)hf_override_action_name(override->action);
	to->weight = override->weight;
	to->hold = (char *) override->hold;
	to->author = (char *) override->author;
	to->reason = (char *) override->reason;
	to->set_at = override->set_at;
	to->drained_node = (char *)find_drained_node(health, override);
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
	if (!error && effect.displaced.action)
		hf_overrides_fill(plan, check_runner->health, replies->shared, &effect.displaced,
				  HF_APPEND(&body, displaced, HF_NEW(override_state)));
	if (!error && !request->is_dry_run)
		return hf_defer_result(replies, body, effect.entries, effect.count, to);
	body.error = (char *)(error ?: "");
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

bool hf_overrides_answer_list(const struct hf_plan *plan, const struct hf_health *health,
			      const struct hf_shared_state *shared, uint32_t start,
			      struct hf_connection *to)
{
	Holdfast__Overrides body = HOLDFAST__OVERRIDES__INIT;
	struct hf_override overrides[PAGE_ENTRIES], *next_free = overrides;
	const struct hf_kv_entry *entry;
	uint32_t index = 0;
	uint64_t cursor = 0;

	/* Skip the entries of earlier pages, without decoding them. An override that is not
	 * used is overwritten by the next one. */
	while (next_free < overrides + PAGE_ENTRIES &&
	       (entry = hf_kv_next(hf_shared_store(shared), &cursor))) {
		const bool is_due = hf_kv_is_override(entry->key[0]) && index++ >= start;
		const enum listing listing =
			is_due ? read_for_list(plan, entry, next_free) : NOT_LISTED;
		Holdfast__OverrideState *state;

		if (listing == NOT_LISTED)
			continue;
		state = HF_NEW(override_state);
		hf_overrides_fill(plan, health, shared, next_free++, state);
		if (listing == LISTED_AS_MOVED)
			HF_APPEND(&body, moved, state);
		else
			HF_APPEND(&body, overrides, state);
	}
	body.next = next_free == overrides + PAGE_ENTRIES ? index : 0;
	return hf_connection_send(to, HF_ANSWER(OVERRIDES, overrides, &body)) == 0;
}
