/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies the pins of a former lbnode's flow table that has another size than this one's, with their
 * marks. The former program keeps pinning flows until this lbnode's has replaced it, so they are
 * copied once before that, and once more after it.
 */
#ifndef HF_LBNODE_OLD_TABLE_H
#define HF_LBNODE_OLD_TABLE_H

#include "lbnode/bpf/maps/flow_table.h"

struct hf_old_table {
	struct hf_bucket *buckets; /* NULL: there is none */
	struct hf_bucket_export_state *export_states;
	uint32_t count; /* of both */
};

/* Maps both. It does not keep the descriptors, which stay the caller's. Returns 0 or a negative
 * errno. */
int hf_old_table_open(struct hf_old_table *old, int flows_fd, int export_states_fd, uint32_t count);
/* It may be called if nothing is open. */
void hf_old_table_close(struct hf_old_table *old);

/* Copies the pins that the table `to`, whose marks are `marks`, lacks; none if nothing is open. */
void hf_old_table_copy(const struct hf_old_table *old, struct hf_flow_table to,
		       struct hf_bucket_export_state *export_states);

/* Starts the time-outs of a table of version 2 again. Its idle counts have one of two meanings, and
 * nothing tells which. */
void hf_old_table_restart_timeouts(struct hf_flow_table table);

#endif
