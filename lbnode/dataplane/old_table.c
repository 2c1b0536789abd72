// SPDX-License-Identifier: BSD-2-Clause
/*
 * Copies the entries of the previous lbnode's flow table into a table of another size. This runs
 * twice: before and after the new BPF program replaces the old one.
 *
 * An entry is called a pin: a 64-bit word with a part of the flow hash, a backend, a state and an
 * idle count (bpf/maps/pin.h). It lies in a cell of its flow's primary or alternate bucket. A
 * parallel array has each pin's export state, which records when it was sent to other nodes.
 */
#include "lbnode/dataplane/old_table.h"

#include <errno.h>

#include "lbnode/dataplane/kernel_table.h"

int hf_old_table_open(struct hf_old_table *old, int flows_fd, int export_states_fd, uint32_t count)
{
	*old = (struct hf_old_table){
		.buckets = hf_kernel_table_map(flows_fd, count * sizeof(*old->buckets)),
		.export_states =
			hf_kernel_table_map(export_states_fd, count * sizeof(*old->export_states)),
		.count = count,
	};
	if (old->buckets && old->export_states)
		return 0;
	hf_old_table_close(old);
	return -ENOMEM;
}

void hf_old_table_close(struct hf_old_table *old)
{
	hf_kernel_table_unmap(old->buckets, old->count * sizeof(*old->buckets));
	hf_kernel_table_unmap(old->export_states, old->count * sizeof(*old->export_states));
	*old = (struct hf_old_table){ .buckets = NULL };
}

/* Whether the old table's `pin` should replace `other`, the new table's pin for that flow. The
 * number of a pin's state rises as its flow proceeds. A tentative pin always loses: it is the new
 * program's guess for a flow that began after the first copy. */
static bool is_more_advanced(uint64_t pin, uint64_t other)
{
	return hf_pin_state(other) == HF_PIN_TENTATIVE || hf_pin_state(pin) > hf_pin_state(other);
}

static void copy_pin(uint64_t flow_hash, uint64_t pin, struct hf_export_state export_state,
		     struct hf_flow_table to, struct hf_bucket_export_state *export_states)
{
	__u64 found = 0, *cell = hf_flow_find(to, flow_hash, &found);
	uint64_t index;

	/* This flag describes the pin's place in the old table. */
	pin &= ~HF_PIN_IN_ALTERNATE;
	if (cell && !is_more_advanced(pin, found))
		return;
	if (cell)
		hf_pin_swap(cell, found, pin | (found & HF_PIN_IN_ALTERNATE));
	else
		hf_flow_put(to, flow_hash, pin);
	/* Find where the pin has ended up, to store its export state at the same index. */
	cell = hf_flow_find(to, flow_hash, &found);
	if (!cell)
		return;
	index = cell - (__u64 *)to.buckets;
	export_states[index / HF_BUCKET_PINS].cell[index % HF_BUCKET_PINS] = export_state;
}

/* Both tables are sorted by flow hash, so this reads and writes memory almost sequentially. */
void hf_old_table_copy(const struct hf_old_table *old, struct hf_flow_table to,
		       struct hf_bucket_export_state *export_states)
{
	for (uint32_t i = 0; i < old->count; i++)
		for (uint32_t j = 0; j < HF_BUCKET_PINS; j++) {
			uint64_t pin = hf_pin_read(&old->buckets[i].pin[j]);

			if (pin)
				copy_pin(hf_pin_flow_hash(pin, i, old->count), pin,
					 old->export_states[i].cell[j], to, export_states);
		}
}

/* For a table of layout version 2, whose idle counts are ambiguous. In the states of established
 * flows (HF_ASSURED_STATES), each count but 0 goes back to the start of the timeout. */
void hf_old_table_restart_timeouts(struct hf_flow_table table)
{
	__u64 *cell = table.buckets;

	for (uint64_t i = 0; i < (uint64_t)table.count * HF_BUCKET_PINS; i++) {
		const uint64_t pin = hf_pin_read(&cell[i]);

		if (HF_ASSURED_STATES >> hf_pin_state(pin) & 1 && pin & HF_PIN_IDLE_MASK)
			hf_pin_swap(&cell[i], pin, (pin & ~HF_PIN_IDLE_MASK) | HF_PIN_IDLE_SILENT);
	}
}
