/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the state of the previous lbnode from its BPF maps in bpffs, so that a new lbnode can
 * continue with it. The previous one may have died at any moment. A table is an inner map of a map
 * of maps, and is identified by its kernel id. `instance` is the name of lbnode's directory in
 * bpffs. */
#ifndef HF_LBNODE_TAKEOVER_H
#define HF_LBNODE_TAKEOVER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/bpffs_tables.h"

/* Returns the description of this lbnode's flow table: format version, size, and a fingerprint of
 * the hash key. */
struct hf_layout hf_takeover_own_layout(const uint64_t flow_key[2], uint32_t buckets);

/* The previous lbnode's flow table, and the parallel array that records when each entry was
 * exported to other nodes. */
struct hf_previous_flows {
	int flows, export_states, pin_queues; /* descriptors; negative: there are none */
	/* The table's size, and the version of its format. */
	uint32_t buckets, version;
};

typedef void (*hf_adopt_backend_callback)(void *context, uint16_t id,
					  const struct hf_backend *entry);

/* Opens the previous flow table and its export states, if their format and hash key match `wanted`.
 * The size may differ. Logs a mismatch. Then calls adopt() for each of the previous lbnode's
 * backends, because the table's entries refer to backends by that lbnode's ids. Returns whether
 * there were any backends. */
bool hf_takeover_open(const char *instance, const struct hf_layout *wanted,
		      struct hf_previous_flows *previous, hf_adopt_backend_callback adopt,
		      void *context);
void hf_takeover_close(struct hf_previous_flows *previous);

/* Finds the previous lbnode's tables, except those of pools that no service uses. If there was no
 * lbnode, all ids are 0. Returns 0 or a negative errno. */
int hf_takeover_find_tables(const char *instance, struct hf_table_ids *ids);

/* Copies the previous lbnode's table of the cluster's nodes, which has this id. Returns 0 or a
 * negative errno. */
int hf_takeover_read_cluster(const char *instance, uint32_t id, struct hf_cluster *cluster);

/* Copies a service table. `table_key` is HF_SERVICES_ACTIVE or HF_SERVICES_PREVIOUS. */
int hf_takeover_read_services(const char *instance, uint32_t table_key,
			      struct hf_service_table *table);

/* Maps the *size slots of the Maglev table with this id. Returns the table's descriptor, or a
 * negative errno. The caller closes the descriptor, and unmaps the slots. */
int hf_takeover_map_slots(const char *instance, uint32_t id, struct hf_slot **slots,
			  uint32_t *size);

/* A member state is a backend's state in one pool. hf_takeover_read_member_states() calls this for
 * each one that the previous lbnode stored, which it did for backends whose state differed between
 * their pools. */
typedef void (*hf_member_state_callback)(void *context, uint16_t pool, uint16_t backend,
					 enum hf_pool_member_state member_state);
void hf_takeover_read_member_states(const char *instance, hf_member_state_callback callback,
				    void *context);

/* Opens the extension of a hash map: the larger map that was added when it became full
 * (lib/packet/growing.h). `outer_name` is the map of maps that holds the extension. Returns a
 * descriptor, or -ENOENT if there is no extension. */
int hf_takeover_open_extension(const char *instance, const char *outer_name);

/* Completes or undoes a takeover that was interrupted. Returns 0, or logs and returns a negative
 * errno. */
int hf_takeover_recover(const char *instance);

#endif
