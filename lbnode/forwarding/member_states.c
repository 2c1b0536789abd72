// SPDX-License-Identifier: BSD-2-Clause
/* A backend in several pools may have another state (active, down, draining) in each. This file
 * writes such states into a map of the data plane. Only changes cost system calls. */
#include "lbnode/forwarding/internal.h"
#include "lbnode/forwarding/pools_clients.h"
#include "lbnode/forwarding/pools_internal.h"

/* The entries that the map needs, and how many of them it had already. */
struct entry_counts {
	uint32_t needed, existing;
};

static int write_state(struct hf_forwarding *f, struct hf_membership *member,
		       struct entry_counts *counts)
{
	const uint32_t state = hf_pools_member_entry(f->pools, member);
	int err = 0;

	counts->needed++;
	counts->existing += member->written_state_plus_1 != 0;
	if (member->written_state_plus_1 != state + 1)
		err = hf_dataplane_set_member_state(f->dataplane, member->pool, member->backend,
						    state);
	member->written_state_plus_1 = err ? 0 : state + 1;
	return err;
}

/* Writes the backend's states if they differ, and only then sets the flag in its entry that makes
 * the data plane read them. */
static int write_states_of_backend(struct hf_forwarding *f, uint16_t id,
				   struct entry_counts *counts)
{
	struct hf_memberships *memberships = &f->pools->memberships;
	struct hf_backend_info *info = &f->backends->info[id];
	const bool states_differ = hf_memberships_has_state_other_than(
					   memberships, id, hf_backend_member_state(info)) ||
				   hf_pools_flags_release(f->pools, id);
	int err = 0;

	for (uint32_t i = memberships->first[id]; i && !err; i = memberships->all[i].next)
		if (states_differ)
			err = write_state(f, &memberships->all[i], counts);
		else
			memberships->all[i].written_state_plus_1 = 0;
	if (err)
		return err;
	info->has_per_pool_state = states_differ;
	return hf_forwarding_update_backend(f, id);
}

static bool is_entry_stale(void *context, uint16_t pool, uint16_t backend)
{
	const struct hf_forwarding *f = context;
	struct hf_memberships *memberships = &f->pools->memberships;
	const struct hf_membership *member = hf_memberships_find(memberships, pool, backend);

	if (member && hf_backends_get(f->backends, backend)->has_per_pool_state)
		return false;
	if (member)
		memberships->all[member - memberships->all].written_state_plus_1 = 0;
	return true;
}

int hf_member_states_write(struct hf_forwarding *f)
{
	struct entry_counts counts = { 0 };
	int err = 0;

	for (uint32_t id = 1; id < f->backends->id_end && !err; id++)
		if (hf_backend_exists(hf_backends_get(f->backends, id)))
			err = write_states_of_backend(f, id, &counts);
	if (err || !f->is_member_state_count_known || counts.existing != f->member_state_count)
		hf_dataplane_prune_member_states(f->dataplane, is_entry_stale, f);
	f->member_state_count = counts.needed;
	f->is_member_state_count_known = !err;
	return err;
}
