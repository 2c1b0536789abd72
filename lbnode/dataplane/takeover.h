/* SPDX-License-Identifier: BSD-2-Clause */
/* Takes over the state of the previous lbnode, which may have died at any moment, from its pinned
 * maps. */
#ifndef HF_LBNODE_TAKEOVER_H
#define HF_LBNODE_TAKEOVER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/bpffs_tables.h"

/* Describes what the pins of this lbnode's flow table mean. */
struct hf_layout hf_takeover_layout(const uint64_t flow_key[2], uint32_t buckets);

/* A former lbnode's flow table and its marks. */
struct hf_previous_flows {
	int flows, export_states; /* descriptors; -1: there are none */
	uint32_t buckets, version;
};

typedef void (*hf_adopt_backend_callback)(void *context, uint16_t id,
					  const struct hf_backend *entry);

/* Opens the former flow table and its marks, if their pins mean the same, whatever the size. If
 * they don't, that is logged. Then calls adopt() for each of the former lbnode's backends, since
 * pins name them by ids that only its map explains. Returns whether there were any. */
bool hf_takeover_open(const char *instance, const struct hf_layout *wanted,
		      struct hf_previous_flows *previous, hf_adopt_backend_callback adopt,
		      void *context);
void hf_takeover_close(struct hf_previous_flows *previous);

/* Finds the former lbnode's tables, but not those of pools that no service uses. If there was no
 * lbnode, all ids are 0. Returns 0 or a negative errno. */
int hf_takeover_find_tables(const char *instance, struct hf_table_ids *ids);

/* Copies the former lbnode's table of the cluster, by its id. 0 or a negative errno. */
int hf_takeover_cluster(const char *instance, uint32_t id, struct hf_cluster *cluster);

/* Copies a service table. `which`: HF_SERVICES_ACTIVE or HF_SERVICES_PREVIOUS. */
int hf_takeover_services(const char *instance, uint32_t table_key, struct hf_service_table *table);

/* Maps the *size slots of a pool, by its table's id. Returns the table's descriptor, or a
 * negative errno. The caller closes the one, and unmaps the others. */
int hf_takeover_slots(const char *instance, uint32_t id, struct hf_slot **slots, uint32_t *size);

/* Calls take() for each pool of the backends whose state was not the same in all of their pools. */
typedef void (*hf_member_state_callback)(void *context, uint16_t pool, uint16_t backend,
					 enum hf_pool_member_state member_state);
void hf_takeover_member_states(const char *instance, hf_member_state_callback callback,
			       void *context);

/* Opens the extension of a map (lib/packet/growing.h). -ENOENT: that map has not grown. */
int hf_takeover_extension(const char *instance, const char *outer_name);

/* Completes or undoes a takeover that was broken off. 0 or a negative errno, logged. */
int hf_takeover_recover(const char *instance);

#endif
