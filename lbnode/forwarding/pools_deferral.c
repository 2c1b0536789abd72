// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/pools_deferral.h"

#include <string.h>
#include <sys/param.h>

#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/homes/core/summary.h"
#include "lib/packet/flow_hash.h"

void hf_pools_suspend_deferral(struct hf_pools *p)
{
	hf_deferral_mark_all(p->dataplane->deferral);
	hf_dataplane_flush_pins(p->dataplane);
}

void hf_pools_configure_deferral(struct hf_pools *p, const struct hf_service_table *next)
{
	if (p->services && memcmp(p->services, next, sizeof(*next)) == 0)
		return;
	hf_pools_suspend_deferral(p);
	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		p->pool[id].can_defer_pins = false;
	for (const struct hf_service *s = next->cell; s < next->cell + HF_SERVICE_CELLS; s++)
		if (hf_can_defer_pins(s))
			p->pool[s->pool].can_defer_pins = true;
}

/* A pin does not show its pool, so it must have the choice of all that it may belong to. */
void hf_pools_mark_udp_exception(struct hf_pools *p, uint64_t flow_hash, uint64_t pin)
{
	const uint16_t backend = hf_pin_backend(pin);

	if (!p->dataplane->deferral->is_on ||
	    (hf_pin_state(pin) != HF_PIN_UDP && hf_pin_state(pin) != HF_PIN_UDP_NEW))
		return;
	for (const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);
	     member; member = hf_memberships_next(&p->memberships, member))
		if (p->pool[member->pool].can_defer_pins &&
		    hf_pools_choice(p, member->pool, hf_slot_hash(flow_hash)) != backend)
			hf_deferral_mark(p->dataplane->deferral, hf_pin_range(flow_hash));
}

static void mark_slot(struct hf_deferral *deferral, uint64_t slot, uint32_t size)
{
	const uint32_t end = howmany((slot + 1) * HF_PIN_RANGES, size);

	for (uint32_t range = slot * HF_PIN_RANGES / size; range < end; range++)
		hf_deferral_mark(deferral, range);
}

void hf_pools_mark_flagged_slots(struct hf_pools *p, uint16_t id)
{
	const struct installed_pool *pool = &p->pool[id];

	if (!p->dataplane->deferral->is_on || !pool->can_defer_pins || !pool->slots)
		return;
	for (uint32_t i = 0; i < pool->size; i++)
		if (pool->slots[i].flags)
			mark_slot(p->dataplane->deferral, i, pool->size);
}

/* While nodes differ, a record may name a backend that is not in its pool here. */
static bool has_differing_pool(const struct hf_pools *p)
{
	for (uint32_t id = 0; p->has_peers && id < p->homes->pool_end; id++)
		if (p->pool[id].can_defer_pins && hf_pools_differ(p, id))
			return true;
	return false;
}

void hf_pools_tick_deferral(struct hf_pools *p)
{
	if (p->dataplane->deferral->is_on && has_differing_pool(p))
		hf_deferral_mark_all(p->dataplane->deferral);
	hf_dataplane_flush_pins(p->dataplane);
}

/* The data plane may renew a mark at any time, hence the compare-and-swap. */
static void age_marks(struct hf_deferral *deferral)
{
	for (__u8 *mark = deferral->mark; mark < deferral->mark + HF_PIN_RANGES; mark++) {
		const __u8 cycles = __atomic_load_n(mark, __ATOMIC_RELAXED);

		if (cycles)
			__sync_bool_compare_and_swap(mark, cycles, cycles - 1);
	}
}

static uint64_t count_slots(const struct hf_pools *p)
{
	uint64_t slots = 0;

	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		slots += p->pool[id].can_defer_pins ? p->pool[id].size : 0;
	return slots;
}

/* Without homes, a summary would be empty. TCP does not read it in that mode. */
static void summarise_choices(const struct hf_pools *p, uint16_t id)
{
	const struct hf_pool_homes *pool = &p->homes->pool[id];

	if (p->pool[id].can_defer_pins && !pool->has_any_home &&
	    p->homes->modes[id] == HF_POOL_PINS_ALL)
		hf_summary_update_choices(pool->summary, pool->slots, pool->size);
}

void hf_pools_end_deferral_cycle(struct hf_pools *p, uint64_t pins)
{
	struct hf_deferral *deferral = p->dataplane->deferral;
	const bool is_on = hf_should_defer_pins(pins, count_slots(p), p->has_many_udp_pins);

	p->has_many_udp_pins = is_on;
	if (is_on != deferral->is_on) {
		hf_pools_suspend_deferral(p);
		__atomic_store_n(&deferral->is_on, is_on, __ATOMIC_SEQ_CST);
		return;
	}
	if (!is_on)
		return;
	age_marks(deferral);
	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		hf_pools_mark_flagged_slots(p, id);
		summarise_choices(p, id);
	}
}
