/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reads and writes BPF maps of maps (outer maps), many entries at a time. Each entry holds an inner
 * map, called a table. All access to the data plane's outer maps belongs here.
 *
 * Linux waits for an RCU grace period, some 10 to 30 ms, after each write to a map of maps. Linux
 * 6.1 also waits after each look-up, even of an empty entry, and after each entry of a batch.
 * Threads that wait at the same time share a grace period. So these functions give each entry its
 * own thread, and wait about once for every HF_OUTER_MAP_THREADS entries.
 *
 * Both functions try all entries, and return 0 or the negative errno of one that failed. They don't
 * log.
 */
#ifndef HF_LBNODE_OUTER_MAP_H
#define HF_LBNODE_OUTER_MAP_H

#include <stdint.h>

#define HF_OUTER_MAP_THREADS 256

struct hf_outer_entry {
	uint32_t key;
	int table;   /* for writing: a descriptor, or -1 to empty the entry */
	uint32_t id; /* the kernel's id of the table that was read; 0: the entry is empty */
	/* The result for this entry: 0 or a negative errno. */
	int err;
};

int hf_outer_map_read(int map, struct hf_outer_entry *entries, uint32_t count);
/* On return, no packet uses a table that was replaced. */
int hf_outer_map_write(int map, struct hf_outer_entry *entries, uint32_t count);

#endif
