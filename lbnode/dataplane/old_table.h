/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies the entries of the previous lbnode's flow table, if that table has another size than the
 * new one. An entry is called a pin, and its export state records when it was sent to other nodes.
 * The previous BPF program keeps adding pins until the new one has replaced it. So the pins are
 * copied once before the switch, and once more after it.
 */
#ifndef HF_LBNODE_OLD_TABLE_H
#define HF_LBNODE_OLD_TABLE_H

#include "lbnode/bpf/maps/flow_table.h"

struct hf_old_table {
	struct hf_bucket *buckets; /* NULL: no old table is open */
	struct hf_bucket_export_state *export_states;
	uint32_t count; /* number of elements in both arrays */
};

/* Maps both BPF arrays into memory. The descriptors stay the caller's. Returns 0 or a negative
 * errno. */
int hf_old_table_open(struct hf_old_table *old, int flows_fd, int export_states_fd, uint32_t count);
/* May be called even if nothing is open. */
void hf_old_table_close(struct hf_old_table *old);

/* Copies the pins that the table `to` lacks, or has only in an earlier state, and their export
 * states. Does nothing if no old table is open. */
void hf_old_table_copy(const struct hf_old_table *old, struct hf_flow_table to,
		       struct hf_bucket_export_state *export_states);

/* Restarts the pins' timeouts in a table of layout version 2. That version has two encodings of a
 * pin's idle time, and the table does not show which one was used. */
void hf_old_table_restart_timeouts(struct hf_flow_table table);

#endif
