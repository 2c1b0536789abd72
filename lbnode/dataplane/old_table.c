// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/old_table.h"

#include <errno.h>

#include "lbnode/dataplane/kernel_table.h"

int hf_old_table_open(struct hf_old_table *old, int flows, int marks, uint32_t count)
{
	*old = (struct hf_old_table){
		.buckets = hf_kernel_table_map(flows, count * sizeof(*old->buckets)),
		.marks = hf_kernel_table_map(marks, count * sizeof(*old->marks)),
		.count = count,
	};
	if (old->buckets && old->marks)
		return 0;
	hf_old_table_close(old);
	return -ENOMEM;
}

void hf_old_table_close(struct hf_old_table *old)
{
	hf_kernel_table_unmap(old->buckets, old->count * sizeof(*old->buckets));
	hf_kernel_table_unmap(old->marks, old->count * sizeof(*old->marks));
	*old = (struct hf_old_table){ .buckets = NULL };
}

/* The number of a flow's state rises as the flow goes on. A pin that was adopted after the table
 * was copied is a guess. */
static bool knows_more(uint64_t pin, uint64_t than)
{
	return hf_pin_state(than) == HF_PIN_TENTATIVE || hf_pin_state(pin) > hf_pin_state(than);
}

static void copy_pin(uint64_t flow_hash, uint64_t pin, struct hf_export_state mark,
		     struct hf_flow_table to, struct hf_bucket_export_state *marks)
{
	__u64 found = 0, *cell = hf_flow_find(to, flow_hash, &found);
	uint64_t at;

	pin &= ~HF_PIN_IN_ALTERNATE;
	if (cell && !knows_more(pin, found))
		return;
	if (cell)
		hf_pin_swap(cell, found, pin | (found & HF_PIN_IN_ALTERNATE));
	else
		hf_flow_put(to, flow_hash, pin);
	cell = hf_flow_find(to, flow_hash, &found);
	if (!cell)
		return;
	at = cell - (__u64 *)to.buckets;
	marks[at / HF_BUCKET_PINS].cell[at % HF_BUCKET_PINS] = mark;
}

/* Both tables are in the order of the flows' digests, so neighbours stay neighbours. */
void hf_old_table_copy(const struct hf_old_table *old, struct hf_flow_table to,
		       struct hf_bucket_export_state *marks)
{
	for (uint32_t i = 0; i < old->count; i++)
		for (uint32_t j = 0; j < HF_BUCKET_PINS; j++) {
			uint64_t pin = hf_pin_read(&old->buckets[i].pin[j]);

			if (pin)
				copy_pin(hf_pin_flow_hash(pin, i, old->count), pin,
					 old->marks[i].cell[j], to, marks);
		}
}

void hf_old_table_renew(struct hf_flow_table table)
{
	__u64 *cell = table.buckets;

	for (uint64_t i = 0; i < (uint64_t)table.count * HF_BUCKET_PINS; i++) {
		const uint64_t pin = hf_pin_read(&cell[i]);

		if (HF_FIRM_STATES >> hf_pin_state(pin) & 1 && pin & HF_PIN_IDLE_MASK)
			hf_pin_swap(&cell[i], pin, (pin & ~HF_PIN_IDLE_MASK) | HF_PIN_IDLE_SILENT);
	}
}
