// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/backends.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/plan/core/plan.h"

#define INDEX_CELLS (2 * HF_MAX_BACKENDS)

struct hf_backends *hf_backends_new(void)
{
	return calloc(1, sizeof(struct hf_backends));
}

void hf_backends_delete(struct hf_backends *backends)
{
	free(backends);
}

/* Only these records are in the index. */
bool hf_backend_exists(const struct hf_backend_record *record)
{
	return record->state == HF_BACKEND_SERVING || record->state == HF_BACKEND_DRAINING;
}

static void index_add(struct hf_backends *b, uint16_t id)
{
	uint32_t at = hf_backend_short_identity(b->record[id].identity) % INDEX_CELLS;

	while (b->index[at] != HF_NO_BACKEND)
		at = (at + 1) % INDEX_CELLS;
	b->index[at] = id;
	if (id >= b->end)
		b->end = id + 1;
}

static void index_rebuild(struct hf_backends *b)
{
	memset(b->index, 0, sizeof(b->index));
	for (uint32_t id = 1; id < b->end; id++)
		if (hf_backend_exists(&b->record[id]))
			index_add(b, id);
}

uint16_t hf_backends_id(const struct hf_backends *b, uint64_t identity)
{
	uint32_t at = hf_backend_short_identity(identity) % INDEX_CELLS;

	while (b->index[at] != HF_NO_BACKEND && b->record[b->index[at]].identity != identity)
		at = (at + 1) % INDEX_CELLS;
	return b->index[at];
}

uint16_t hf_backends_named(const struct hf_backends *b, uint32_t name)
{
	uint32_t at = name % INDEX_CELLS;

	while (b->index[at] != HF_NO_BACKEND &&
	       hf_backend_short_identity(b->record[b->index[at]].identity) != name)
		at = (at + 1) % INDEX_CELLS;
	return b->index[at];
}

void hf_backends_adopt(struct hf_backends *b, uint16_t id, const struct hf_backend *entry,
		       struct hf_ms now, struct hf_ms drain)
{
	struct hf_backend_record *record = &b->record[id];

	*record = (struct hf_backend_record){
		.state = HF_BACKEND_DRAINING,
		.identity = entry->identity,
		.drain_began = now,
		.drain_until = HF_MS(now.ms + drain.ms),
		.encapsulation = hf_backend_entry_encapsulation(entry),
		.gue_port = __builtin_bswap16(entry->gue_port),
		.host = { .returns = entry->return_support, .is_absent = entry->is_unresponsive },
	};
	record->address = hf_backend_entry_address(entry);
	index_add(b, id);
}

/* Assigns ids round robin, so that a freed one is not reused for as long as possible. Returns
 * HF_NO_BACKEND if none is free. */
static uint16_t next_free(struct hf_backends *b)
{
	for (uint32_t i = 0; i < HF_MAX_BACKENDS; i++) {
		b->last_given = b->last_given == HF_MAX_BACKENDS - 1 ? 1 : b->last_given + 1;
		if (b->record[b->last_given].state == HF_BACKEND_FREE)
			return b->last_given;
	}
	return HF_NO_BACKEND;
}

uint16_t hf_backends_add_draining(struct hf_backends *b, const struct hf_backend *entry,
				  struct hf_ms now, struct hf_ms until)
{
	uint16_t id = hf_backends_id(b, entry->identity);

	if (id == HF_NO_BACKEND && (id = next_free(b)) != HF_NO_BACKEND)
		hf_backends_adopt(b, id, entry, now, HF_MS(until.ms - now.ms));
	return id;
}

/* If a pool takes up or gives up GUE, its backends get other identities. One keeps its id, and so
 * its pins, unless it changes from one tunnel to the other. Returns that id, or HF_NO_BACKEND. */
static uint16_t rename_backend(struct hf_backends *b, const struct hf_config_pool *pool,
			       const struct hf_pool_member *m)
{
	const uint16_t id = hf_backends_at(b, &m->address, pool->encapsulation, pool->gue_port);
	struct hf_backend_record *record = &b->record[id];

	if (record->state != HF_BACKEND_DRAINING ||
	    (record->encapsulation != m->encapsulation &&
	     record->encapsulation != HF_CONFIG_DIRECT && m->encapsulation != HF_CONFIG_DIRECT))
		return HF_NO_BACKEND;
	record->identity = m->identity;
	record->gue_port = pool->gue_port;
	index_rebuild(b);
	return id;
}

/* Returns the member's id, a new one if it has none; HF_NO_BACKEND: none is free. */
static uint16_t give_id(struct hf_backends *b, const struct hf_config_pool *pool,
			const struct hf_pool_member *member)
{
	uint16_t id = hf_backends_id(b, member->identity) ?: rename_backend(b, pool, member);

	if (id == HF_NO_BACKEND && (id = next_free(b)) != HF_NO_BACKEND) {
		b->record[id] = (struct hf_backend_record){
			.identity = member->identity,
			.address = member->address,
			.gue_port = pool->gue_port,
		};
		index_add(b, id);
	}
	/* If its pools disagree it gets no tunnel, since it may have nothing that would open one.
	 */
	if (id != HF_NO_BACKEND && (b->record[id].state != HF_BACKEND_SERVING ||
				    member->encapsulation == HF_CONFIG_DIRECT))
		b->record[id].encapsulation = member->encapsulation;
	return id;
}

static int serve(struct hf_backends *b, const struct hf_config_pool *pool,
		 const struct hf_usable *usable)
{
	uint16_t id = give_id(b, pool, &usable->member);
	struct hf_backend_record *record = &b->record[id];

	if (id == HF_NO_BACKEND)
		return -ENOSPC;
	/* It is not idle if one of its pools can use it. */
	record->idle = hf_usable_is_unused(usable) &&
		       (record->state != HF_BACKEND_SERVING || record->idle);
	record->state = HF_BACKEND_SERVING;
	return 0;
}

/* Drains a backend that an operator has taken out. If its drain is over, it gets no new id. */
static int drain_backend(struct hf_backends *b, const struct hf_config_pool *pool,
			 const struct hf_usable *usable, struct hf_ms now)
{
	uint16_t id = hf_backends_id(b, usable->member.identity);
	struct hf_backend_record *record;

	if (id == HF_NO_BACKEND && usable->drain_left.ms <= 0)
		return 0;
	id = give_id(b, pool, &usable->member);
	if (id == HF_NO_BACKEND)
		return -ENOSPC;
	record = &b->record[id];
	if (record->state == HF_BACKEND_SERVING) /* in another pool */
		return 0;
	if (record->state != HF_BACKEND_DRAINING)
		record->drain_began = now;
	record->state = HF_BACKEND_DRAINING;
	record->drain_until.ms = now.ms + usable->drain_left.ms;
	return 0;
}

/* Keeps the id of a removed backend that may serve again, if an id is free. */
static void reserve_backend(struct hf_backends *b, const struct hf_config_pool *pool,
			    const struct hf_pool_member *member)
{
	const uint16_t id = hf_backends_id(b, member->identity) ?: give_id(b, pool, member);

	if (id == HF_NO_BACKEND)
		return;
	if (b->record[id].state == HF_BACKEND_FREE)
		b->record[id].state = HF_BACKEND_DRAINING;
	b->record[id].is_reserved = true;
}

/* The order in which members are applied. A backend that serves one pool is not renamed for
 * another, and does not drain, whatever its state there. */
enum round { KNOWN, NEW, OUT, REMOVED, ROUNDS };

static int apply_pool(struct hf_backends *b, const struct hf_plan_pool *pool, enum round round,
		      struct hf_ms now)
{
	const struct hf_usable *u = pool->backends;
	int err = 0;

	for (; u < pool->backends + pool->backend_count && !err; u++)
		if (hf_usable_is_out_of_service(u))
			err = round == OUT ? drain_backend(b, pool->config, u, now) : 0;
		else if (round == NEW || (round == KNOWN && hf_backends_id(b, u->member.identity)))
			err = serve(b, pool->config, u);
	for (; round == REMOVED && u < pool->backends + hf_plan_total(pool); u++)
		if (u->can_be_fallback)
			reserve_backend(b, pool->config, &u->member);
	return err;
}

/* Makes all backends drain, for at most `drain` from now on. The plan is applied after this, and
 * may change it. */
static void drain_all(struct hf_backends *b, struct hf_ms now, struct hf_ms drain)
{
	const struct hf_ms end = HF_MS(now.ms + drain.ms);

	for (uint32_t id = 1; id < b->end; id++) {
		struct hf_backend_record *record = &b->record[id];

		record->is_reserved = false;
		if (record->state == HF_BACKEND_SERVING) {
			record->idle = false;
			record->state = HF_BACKEND_DRAINING;
			record->drain_began = now;
			record->drain_until = end;
		} else if (record->drain_until.ms > end.ms) {
			record->drain_until = end;
		}
	}
}

int hf_backends_apply(struct hf_backends *b, const struct hf_plan *plan, struct hf_ms now)
{
	struct hf_backends *before = malloc(sizeof(*before));
	int err = 0;

	if (!before)
		return -ENOMEM;
	memcpy(before, b, sizeof(*before));
	drain_all(b, now, HF_MS(plan->config->timeouts.drain_ms));
	b->has_cookies = false;
	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		b->has_cookies |= plan->config->pools[p].cookie_bits > 0;
	for (enum round round = KNOWN; round < ROUNDS; round++)
		for (uint32_t p = 0; p < plan->config->pool_count && !err; p++)
			err = apply_pool(b, &plan->pools[p], round, now);
	if (err)
		memcpy(b, before, sizeof(*b));
	free(before);
	return err;
}

uint16_t hf_backends_at(const struct hf_backends *b, const struct hf_address *address,
			enum hf_config_encapsulation encapsulation, uint16_t gue_port)
{
	uint16_t id = hf_backends_id(b, hf_backend_identity(address, encapsulation, gue_port));

	if (id != HF_NO_BACKEND)
		return id;
	encapsulation = encapsulation == HF_CONFIG_GUE ? HF_CONFIG_IPIP : HF_CONFIG_GUE;
	return hf_backends_id(b, hf_backend_identity(address, encapsulation, gue_port));
}

uint16_t hf_backends_in_pool_of(const struct hf_backends *b, uint16_t member,
				const struct hf_address *address, uint16_t gue_port)
{
	/* Its identity tells its pool's encapsulation, which may differ from its own. */
	const struct hf_backend_record *known = &b->record[member];
	const bool is_gue =
		known->identity != hf_backend_identity(&known->address, HF_CONFIG_IPIP, 0);

	return hf_backends_at(b, address, is_gue ? HF_CONFIG_GUE : HF_CONFIG_IPIP, gue_port);
}

enum hf_pool_member_state hf_backend_member_state(const struct hf_backend_record *record)
{
	if (record->state != HF_BACKEND_SERVING)
		return HF_IN_POOL_DRAINING;
	return record->idle ? HF_IN_POOL_DOWN : HF_IN_POOL_ACTIVE;
}

const struct hf_backend_record *hf_backends_record(const struct hf_backends *b, uint16_t id)
{
	return &b->record[id];
}

void hf_backends_set_shared(struct hf_backends *b, bool shared)
{
	b->shared = shared;
}

void hf_backends_set_host(struct hf_backends *b, uint16_t id, struct hf_host_facts host)
{
	b->record[id].host = host;
}

void hf_backends_note_greeting(struct hf_backends *b, uint16_t id)
{
	b->record[id].answers = true;
}

static bool drain_is_over(const struct hf_backends *b, const struct hf_backend_record *record,
			  uint32_t pins, struct hf_ms began, struct hf_ms now)
{
	return now.ms >= record->drain_until.ms ||
	       (!b->shared && !b->has_cookies && pins == 0 && began.ms > record->drain_began.ms);
}

void hf_backends_swept(struct hf_backends *b, const uint32_t *pins, struct hf_ms began,
		       struct hf_ms now, void (*gone)(void *context, uint16_t id), void *context)
{
	bool changed = false;

	for (uint32_t id = 1; id < b->end; id++) {
		struct hf_backend_record *record = &b->record[id];

		if (record->state == HF_BACKEND_GONE && pins[id] == 0) {
			record->state = HF_BACKEND_FREE;
		} else if (record->state == HF_BACKEND_DRAINING && !record->is_reserved &&
			   drain_is_over(b, record, pins[id], began, now)) {
			record->state = HF_BACKEND_GONE;
			changed = true;
			gone(context, id);
		}
	}
	if (changed)
		index_rebuild(b);
}
