// SPDX-License-Identifier: BSD-2-Clause
/*
 * Assigns 16-bit ids to the backends of the plan (the pools' current members). **Pins**, the
 * entries of the flow table, refer to backends by these ids, so an id can be reused only when no
 * pin has it. No I/O.
 *
 * hf_backends_apply() makes the plan's backends SERVING, and those that have left it or are out of
 * service DRAINING. hf_backends_on_sweep_done() runs after each **sweep**, a pass over the whole
 * flow table. It makes an id GONE when its drain has ended, and FREE once no pin has it.
 *
 * Backends are looked up by their **identity**, a hash of the address and of the pool's kind of
 * tunnel, which is the same on all nodes.
 */
#include "lbnode/plan/core/backends.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/plan/core/plan.h"

#define INDEX_SIZE (2 * HF_MAX_BACKENDS)

struct hf_backends *hf_backends_new(void)
{
	return calloc(1, sizeof(struct hf_backends));
}

void hf_backends_delete(struct hf_backends *backends)
{
	free(backends);
}

/* Only SERVING and DRAINING backends are in `id_by_identity`, a hash table with linear probing. */
bool hf_backend_exists(const struct hf_backend_info *info)
{
	return info->state == HF_BACKEND_SERVING || info->state == HF_BACKEND_DRAINING;
}

static void index_add(struct hf_backends *b, uint16_t id)
{
	uint32_t at = hf_backend_short_identity(b->info[id].identity) % INDEX_SIZE;

	while (b->id_by_identity[at] != HF_NO_BACKEND)
		at = (at + 1) % INDEX_SIZE;
	b->id_by_identity[at] = id;
	if (id >= b->id_end)
		b->id_end = id + 1;
}

static void index_rebuild(struct hf_backends *b)
{
	memset(b->id_by_identity, 0, sizeof(b->id_by_identity));
	for (uint32_t id = 1; id < b->id_end; id++)
		if (hf_backend_exists(&b->info[id]))
			index_add(b, id);
}

uint16_t hf_backends_id(const struct hf_backends *b, uint64_t identity)
{
	uint32_t at = hf_backend_short_identity(identity) % INDEX_SIZE;

	while (b->id_by_identity[at] != HF_NO_BACKEND &&
	       b->info[b->id_by_identity[at]].identity != identity)
		at = (at + 1) % INDEX_SIZE;
	return b->id_by_identity[at];
}

uint16_t hf_backends_find_by_short_identity(const struct hf_backends *b, uint32_t short_identity)
{
	uint32_t at = short_identity % INDEX_SIZE;

	while (b->id_by_identity[at] != HF_NO_BACKEND &&
	       hf_backend_short_identity(b->info[b->id_by_identity[at]].identity) != short_identity)
		at = (at + 1) % INDEX_SIZE;
	return b->id_by_identity[at];
}

/* Gives `id` to the backend that a BPF map entry describes, such as one that the previous lbnode
 * process left. The backend drains unless the next plan has it. */
void hf_backends_adopt(struct hf_backends *b, uint16_t id, const struct hf_backend *entry,
		       struct hf_ms now, struct hf_ms drain_timeout)
{
	struct hf_backend_info *info = &b->info[id];

	*info = (struct hf_backend_info){
		.state = HF_BACKEND_DRAINING,
		.identity = entry->identity,
		.drain_started = now,
		.drain_until = HF_MS(now.ms + drain_timeout.ms),
		.encapsulation = hf_backend_entry_encapsulation(entry),
		.gue_port = __builtin_bswap16(entry->gue_port),
		.lbhost = { .return_support = entry->return_support,
			    .is_unresponsive = entry->is_unresponsive },
	};
	info->address = hf_backend_entry_address(entry);
	index_add(b, id);
}

/* Assigns ids round robin, so that a freed one is not reused for as long as possible. Returns
 * HF_NO_BACKEND if none is free. */
static uint16_t next_free_id(struct hf_backends *b)
{
	for (uint32_t i = 0; i < HF_MAX_BACKENDS; i++) {
		b->last_assigned =
			b->last_assigned == HF_MAX_BACKENDS - 1 ? 1 : b->last_assigned + 1;
		if (b->info[b->last_assigned].state == HF_BACKEND_FREE)
			return b->last_assigned;
	}
	return HF_NO_BACKEND;
}

uint16_t hf_backends_add_draining(struct hf_backends *b, const struct hf_backend *entry,
				  struct hf_ms now, struct hf_ms until)
{
	uint16_t id = hf_backends_id(b, entry->identity);

	if (id == HF_NO_BACKEND && (id = next_free_id(b)) != HF_NO_BACKEND)
		hf_backends_adopt(b, id, entry, now, HF_MS(until.ms - now.ms));
	return id;
}

/* If a pool starts or stops using GUE, its members get new identities. Finds the backend with the
 * member's old identity, and gives it the new one, so that it keeps its id and its pins. Returns
 * that id, or HF_NO_BACKEND. */
static uint16_t change_identity(struct hf_backends *b, const struct hf_config_pool *pool,
				const struct hf_pool_member *m)
{
	const uint16_t id =
		hf_backends_find_by_address(b, &m->address, pool->encapsulation, pool->gue_port);
	/* If there is no such backend, this is the entry of HF_NO_BACKEND, which is always FREE. */
	struct hf_backend_info *info = &b->info[id];

	/* A backend that another pool uses is SERVING by now, and keeps its identity. So does one
	 * whose packets would move from one kind of tunnel to the other. */
	if (info->state != HF_BACKEND_DRAINING ||
	    (info->encapsulation != m->encapsulation && info->encapsulation != HF_CONFIG_DIRECT &&
	     m->encapsulation != HF_CONFIG_DIRECT))
		return HF_NO_BACKEND;
	info->identity = m->identity;
	info->gue_port = pool->gue_port;
	index_rebuild(b);
	return id;
}

/* Returns the member's id, and assigns one if it has none. Returns HF_NO_BACKEND if no id is
 * free. */
static uint16_t assign_id(struct hf_backends *b, const struct hf_config_pool *pool,
			  const struct hf_pool_member *member)
{
	uint16_t id = hf_backends_id(b, member->identity) ?: change_identity(b, pool, member);

	if (id == HF_NO_BACKEND && (id = next_free_id(b)) != HF_NO_BACKEND) {
		b->info[id] = (struct hf_backend_info){
			.identity = member->identity,
			.address = member->address,
			.gue_port = pool->gue_port,
		};
		index_add(b, id);
	}
	/* If the backend is already SERVING for another pool and the two disagree, direct routing
	 * wins, since the backend may be unable to decapsulate. */
	if (id != HF_NO_BACKEND &&
	    (b->info[id].state != HF_BACKEND_SERVING || member->encapsulation == HF_CONFIG_DIRECT))
		b->info[id].encapsulation = member->encapsulation;
	return id;
}

static int mark_serving(struct hf_backends *b, const struct hf_config_pool *pool,
			const struct hf_backend_status *usable)
{
	uint16_t id = assign_id(b, pool, &usable->member);
	struct hf_backend_info *info = &b->info[id];

	if (id == HF_NO_BACKEND)
		return -ENOSPC;
	/* A backend counts as down only if none of its pools can use it. */
	info->is_down = hf_backend_is_unused(usable) &&
			(info->state != HF_BACKEND_SERVING || info->is_down);
	info->state = HF_BACKEND_SERVING;
	return 0;
}

/* Drains a backend that an operator has taken out of service. If its drain is over and it has lost
 * its id, it gets no new one. */
static int drain_backend(struct hf_backends *b, const struct hf_config_pool *pool,
			 const struct hf_backend_status *usable, struct hf_ms now)
{
	uint16_t id = hf_backends_id(b, usable->member.identity);
	struct hf_backend_info *info;

	if (id == HF_NO_BACKEND && usable->drain_left.ms <= 0 &&
	    !(b->admits_overdue && usable->state == HF_USABLE_DRAINED))
		return 0;
	id = assign_id(b, pool, &usable->member);
	if (id == HF_NO_BACKEND)
		return -ENOSPC;
	info = &b->info[id];
	if (info->state == HF_BACKEND_SERVING) /* the backend serves in another pool */
		return 0;
	if (info->state != HF_BACKEND_DRAINING)
		info->drain_started = now;
	info->state = HF_BACKEND_DRAINING;
	info->drain_until.ms = now.ms + usable->drain_left.ms;
	return 0;
}

/* Keeps an id for a removed backend that can still become a fallback, which means that it serves
 * again if its pool has no other usable backend. Does nothing if no id is free. */
static void reserve_backend(struct hf_backends *b, const struct hf_config_pool *pool,
			    const struct hf_pool_member *member)
{
	const uint16_t id = hf_backends_id(b, member->identity) ?: assign_id(b, pool, member);

	if (id == HF_NO_BACKEND)
		return;
	if (b->info[id].state == HF_BACKEND_FREE)
		b->info[id].state = HF_BACKEND_DRAINING;
	b->info[id].may_become_fallback = true;
}

/* Members are applied in four passes over all pools. Serving members that already have an id come
 * first, so that change_identity() can't take that id for another pool's member. The remaining
 * serving members follow. Members that are out of service or removed come last, so that a backend
 * does not drain while it serves in any pool. */
enum pass { PASS_SERVING_WITH_ID, PASS_ALL_SERVING, PASS_OUT_OF_SERVICE, PASS_REMOVED, PASS_COUNT };

static int apply_pool(struct hf_backends *b, const struct hf_plan_pool *pool, enum pass pass,
		      struct hf_ms now)
{
	const struct hf_backend_status *u = pool->backends;
	int err = 0;

	for (; u < pool->backends + pool->backend_count && !err; u++)
		if (hf_backend_is_out_of_service(u))
			err = pass == PASS_OUT_OF_SERVICE ? drain_backend(b, pool->config, u, now)
							  : 0;
		else if (pass == PASS_ALL_SERVING ||
			 (pass == PASS_SERVING_WITH_ID && hf_backends_id(b, u->member.identity)))
			err = mark_serving(b, pool->config, u);
	/* The pool's removed backends follow its first `backend_count` in the same array. */
	for (; pass == PASS_REMOVED && u < pool->backends + hf_plan_total_backends(pool); u++)
		if (u->is_fallback_candidate)
			reserve_backend(b, pool->config, &u->member);
	return err;
}

/* Makes all backends drain, for at most `drain_timeout` from now on. The plan is applied
 * afterwards, and makes its own backends serve again. */
static void drain_all(struct hf_backends *b, struct hf_ms now, struct hf_ms drain_timeout)
{
	const struct hf_ms end = HF_MS(now.ms + drain_timeout.ms);

	for (uint32_t id = 1; id < b->id_end; id++) {
		struct hf_backend_info *info = &b->info[id];

		info->may_become_fallback = false;
		if (info->state == HF_BACKEND_SERVING) {
			info->is_down = false;
			info->state = HF_BACKEND_DRAINING;
			info->drain_started = now;
			info->drain_until = end;
		} else if (info->drain_until.ms > end.ms) {
			info->drain_until = end;
		}
	}
}

/* What hf_backends_apply() needs for a rollback. It has only the ids in use, since all of them
 * would be 6 MB to copy for each plan. */
struct snapshot {
	uint16_t last_assigned;
	uint32_t id_end;
	bool has_cookie_pool;
	struct hf_backend_info info[];
};

static struct snapshot *create_snapshot(const struct hf_backends *b)
{
	struct snapshot *saved = malloc(sizeof(*saved) + b->id_end * sizeof(b->info[0]));

	if (!saved)
		return NULL;
	*saved = (struct snapshot){ b->last_assigned, b->id_end, b->has_cookie_pool };
	memcpy(saved->info, b->info, b->id_end * sizeof(b->info[0]));
	return saved;
}

static void restore_snapshot(struct hf_backends *b, const struct snapshot *saved)
{
	memset(b->info, 0, b->id_end * sizeof(b->info[0]));
	memcpy(b->info, saved->info, saved->id_end * sizeof(b->info[0]));
	b->last_assigned = saved->last_assigned;
	b->id_end = saved->id_end;
	b->has_cookie_pool = saved->has_cookie_pool;
	index_rebuild(b);
}

/* Updates all ids and states from a new plan. On failure, rolls back and returns a negative
 * errno. */
int hf_backends_apply(struct hf_backends *b, const struct hf_plan *plan, struct hf_ms now)
{
	struct snapshot *saved = create_snapshot(b);
	int err = 0;

	if (!saved)
		return -ENOMEM;
	drain_all(b, now, HF_MS(plan->config->timeouts.drain_ms));
	b->admits_overdue = !b->id_end && !plan->config->timeouts.drain_limit_ms;
	b->has_cookie_pool = false;
	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		b->has_cookie_pool |= plan->config->pools[p].cookie_bits > 0;
	for (enum pass pass = PASS_SERVING_WITH_ID; pass < PASS_COUNT; pass++)
		for (uint32_t p = 0; p < plan->config->pool_count && !err; p++)
			err = apply_pool(b, &plan->pools[p], pass, now);
	if (err)
		restore_snapshot(b, saved);
	free(saved);
	return err;
}

uint16_t hf_backends_find_by_address(const struct hf_backends *b, const struct hf_address *address,
				     enum hf_config_encapsulation encapsulation, uint16_t gue_port)
{
	uint16_t id = hf_backends_id(b, hf_backend_identity(address, encapsulation, gue_port));

	if (id != HF_NO_BACKEND)
		return id;
	/* Try the other kind of tunnel. Direct routing has the same identity as IPIP. */
	encapsulation = encapsulation == HF_CONFIG_GUE ? HF_CONFIG_IPIP : HF_CONFIG_GUE;
	return hf_backends_id(b, hf_backend_identity(address, encapsulation, gue_port));
}

uint16_t hf_backends_find_in_pool_of(const struct hf_backends *b, uint16_t sibling_id,
				     const struct hf_address *address, uint16_t gue_port)
{
	/* The sibling's identity shows whether its pool uses GUE. Its `encapsulation` does not,
	 * since that may differ from the pool's. */
	const struct hf_backend_info *sibling = &b->info[sibling_id];
	const bool is_gue =
		sibling->identity != hf_backend_identity(&sibling->address, HF_CONFIG_IPIP, 0);

	return hf_backends_find_by_address(b, address, is_gue ? HF_CONFIG_GUE : HF_CONFIG_IPIP,
					   gue_port);
}

enum hf_pool_member_state hf_backend_member_state(const struct hf_backend_info *info)
{
	if (info->state != HF_BACKEND_SERVING)
		return HF_IN_POOL_DRAINING;
	return info->is_down ? HF_IN_POOL_DOWN : HF_IN_POOL_ACTIVE;
}

const struct hf_backend_info *hf_backends_get(const struct hf_backends *b, uint16_t id)
{
	return &b->info[id];
}

uint32_t hf_backends_count_in_use(const struct hf_backends *b, uint32_t first, uint32_t max)
{
	uint32_t count = 0;

	while (count < max && first + count < b->id_end &&
	       b->info[first + count].state != HF_BACKEND_FREE)
		count++;
	return count;
}

void hf_backends_hold(struct hf_backends *b, uint16_t id, struct hf_ms until)
{
	b->info[id].held_until = until;
}

void hf_backends_set_may_lack_pins(struct hf_backends *b, bool may_lack_pins)
{
	b->may_lack_pins = may_lack_pins;
}

void hf_backends_set_lbhost_flags(struct hf_backends *b, uint16_t id, struct hf_lbhost_flags flags)
{
	b->info[id].lbhost = flags;
}

void hf_backends_set_supports_claims(struct hf_backends *b, uint16_t id)
{
	b->info[id].supports_claims = true;
}

/* A drain ends at its timeout, or earlier if a whole sweep that began during the drain found no
 * pins. That proves the end only while every flow has a pin on this node. Flows that are routed by
 * TCP cookies need none. */
static bool has_drain_ended(const struct hf_backends *b, const struct hf_backend_info *info,
			    uint32_t pin_count, struct hf_ms sweep_start, struct hf_ms now)
{
	return now.ms >= info->drain_until.ms ||
	       (!b->may_lack_pins && !b->has_cookie_pool && pin_count == 0 &&
		sweep_start.ms > info->drain_started.ms);
}

void hf_backends_on_sweep_done(struct hf_backends *b, const uint32_t *pin_counts,
			       struct hf_ms sweep_start, struct hf_ms now,
			       void (*on_gone)(void *context, uint16_t id), void *context)
{
	bool changed = false;

	for (uint32_t id = 1; id < b->id_end; id++) {
		struct hf_backend_info *info = &b->info[id];

		if (info->state == HF_BACKEND_GONE && pin_counts[id] == 0) {
			info->state = HF_BACKEND_FREE;
		} else if (info->state == HF_BACKEND_DRAINING && !info->may_become_fallback &&
			   now.ms >= info->held_until.ms &&
			   has_drain_ended(b, info, pin_counts[id], sweep_start, now)) {
			info->state = HF_BACKEND_GONE;
			changed = true;
			on_gone(context, id);
		}
	}
	if (changed)
		index_rebuild(b);
}
