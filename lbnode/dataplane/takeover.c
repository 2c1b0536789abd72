// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reads the previous lbnode's state from bpffs, so that a new lbnode can continue with it.
 * hf_takeover_open() adopts the flow table, if the map `layout` shows that its format and hash key
 * are compatible.
 *
 * Services, Maglev tables and the cluster's nodes are in "tables": inner maps of BPF maps of maps
 * (outer maps). An outer map gives only a table's kernel id. hf_takeover_find_tables() collects
 * these ids, and the other functions open the tables by them.
 */
#include "lbnode/dataplane/takeover.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/deferral.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/dataplane/bpffs_tables.h"
#include "lbnode/dataplane/hooks.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/dataplane/outer_map.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/array.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/packet/siphash.h"

struct hf_layout hf_takeover_own_layout(const uint64_t flow_key[2], uint32_t buckets)
{
	struct hf_sip_key key = { flow_key[0], flow_key[1] };
	struct hf_sip sip;

	hf_sip_init(&sip, key);
	hf_sip_update(&sip, 0);
	return (struct hf_layout){
		.version = HF_LAYOUT,
		.buckets = buckets,
		.key_fingerprint = hf_sip_final(&sip),
	};
}

void hf_takeover_close(struct hf_previous_flows *previous)
{
	if (previous->flows >= 0)
		close(previous->flows);
	if (previous->export_states >= 0)
		close(previous->export_states);
	if (previous->pin_queues >= 0)
		close(previous->pin_queues);
	previous->flows = previous->export_states = previous->pin_queues = -1;
}

/* Whether the previous flow table exists and is compatible. If so, stores its version and size in
 * *previous. `layout` and the descriptors in *previous may be negative errnos; -EINVAL means that
 * the map's values have another size. */
static bool check_layout(const char *instance, int layout, const struct hf_layout *wanted,
			 struct hf_previous_flows *previous)
{
	const bool is_other_version = layout == -EINVAL || previous->flows == -EINVAL ||
				      previous->export_states == -EINVAL;
	const char *reason = NULL;
	struct hf_layout found;

	/* There is no previous flow table, which needs no warning. */
	if (!is_other_version &&
	    (layout < 0 || previous->flows < 0 || previous->export_states < 0 ||
	     bpf_map_lookup_elem(layout, &(__u32){ 0 }, &found) < 0))
		return false;
	if (is_other_version || found.version < HF_LAYOUT_OLDEST || found.version > HF_LAYOUT)
		reason = "is of another layout version";
	else if (found.key_fingerprint != wanted->key_fingerprint)
		reason = "was filled under another cluster key";
	if (reason) {
		hf_warning("the pinned flow table of instance %s %s: starting with an empty one; "
			   "its flows go by their slots' choice, or by other nodes' records",
			   instance, reason);
		return false;
	}
	/* A map with two elements has the table's actual version in the second one. */
	bpf_map_lookup_elem(layout, &(__u32){ 1 }, &found);
	previous->version = found.version;
	previous->buckets = found.buckets;
	return true;
}

/* Calls adopt() for each of the previous lbnode's backends; an id without an encapsulation is
 * unused. Returns their number, or a negative errno. */
static int adopt_backends(const char *instance, hf_adopt_backend_callback adopt, void *context)
{
	int map = hf_bpffs_open_map(instance, "backends", sizeof(struct hf_backend)), count = 0;
	struct hf_backend *all;

	if (map < 0)
		return map;
	all = hf_bpf_array_read(map, HF_MAX_BACKENDS, sizeof(*all));
	close(map);
	if (!all)
		return -ENOMEM;
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++) {
		if (all[id].encapsulation == HF_ENCAP_NONE)
			continue;
		adopt(context, id, &all[id]);
		count++;
	}
	free(all);
	return count;
}

/* Opens the previous flow table if it is compatible, and adopts its backends. Returns whether there
 * were any backends. */
bool hf_takeover_open(const char *instance, const struct hf_layout *wanted,
		      struct hf_previous_flows *previous, hf_adopt_backend_callback adopt,
		      void *context)
{
	int layout = hf_bpffs_open_map(instance, "layout", sizeof(struct hf_layout));
	int backends = -ENOENT;

	previous->flows = hf_bpffs_open_map(instance, "flows", sizeof(struct hf_bucket));
	/* The map `marks` records when each flow was sent to other nodes. */
	previous->export_states =
		hf_bpffs_open_map(instance, "marks", sizeof(struct hf_bucket_export_state));
	previous->pin_queues =
		hf_bpffs_open_map(instance, "pin_queues", sizeof(struct hf_pin_queue));
	if (check_layout(instance, layout, wanted, previous))
		backends = adopt_backends(instance, adopt, context);
	if (layout >= 0)
		close(layout);
	/* The flow table is useless without the backends to which its ids refer. */
	if (backends < 0)
		hf_takeover_close(previous);
	return backends > 0;
}

/* Opens the table with this id, if its elements have `size` bytes; those of another release may
 * not. Returns a descriptor, and stores the number of elements in *count; or returns a negative
 * errno. */
static int open_inner(const char *instance, uint32_t id, uint32_t size, uint32_t *count)
{
	const int inner = id ? hf_bpffs_table_open(instance, id) : -ENOENT;
	struct bpf_map_info info = { 0 };
	__u32 length = sizeof(info);
	int err;

	if (inner < 0)
		return inner;
	err = bpf_obj_get_info_by_fd(inner, &info, &length);
	if (err || info.value_size != size) {
		close(inner);
		return err ? err : -EINVAL;
	}
	*count = info.max_entries;
	return inner;
}

/* Looks up the keys of `entries` in the outer map, and stores each table's id in ids[key]. A
 * missing outer map counts as empty. */
static int find_ids(const char *instance, const char *outer_name, struct hf_outer_entry *entries,
		    uint32_t count, uint32_t *ids)
{
	HF_AUTO_CLOSE int outer = hf_bpffs_open(instance, outer_name);
	const int err = outer < 0 ? outer : hf_outer_map_read(outer, entries, count);

	for (uint32_t i = 0; i < count && !err; i++)
		ids[entries[i].key] = entries[i].id;
	return err == -ENOENT ? 0 : err;
}

static int find_only_id(const char *instance, const char *outer_name, uint32_t *id)
{
	return find_ids(instance, outer_name, &(struct hf_outer_entry){ .key = 0 }, 1, id);
}

/* Opens a hash map's extension: the larger map that was added when it became full. */
int hf_takeover_open_extension(const char *instance, const char *outer_name)
{
	uint32_t id = 0;
	const int err = find_only_id(instance, outer_name, &id);

	if (err)
		return err;
	return id ? hf_bpffs_table_open(instance, id) : -ENOENT;
}

static int read_inner(const char *instance, uint32_t id, void *value, uint32_t size)
{
	HF_AUTO_CLOSE int inner = open_inner(instance, id, size, &(uint32_t){ 0 });

	return inner < 0 ? inner : bpf_map_lookup_elem(inner, &(__u32){ 0 }, value);
}

/* Marks the pools to which the service table with this id refers. */
static int mark_used_pools(const char *instance, uint32_t id, bool is_used[HF_MAX_POOLS])
{
	struct hf_service_table *table = malloc(sizeof(*table));
	const int err = table ? read_inner(instance, id, table, sizeof(*table)) : -ENOMEM;

	for (uint32_t i = 0; i < HF_SERVICE_CELLS && !err; i++)
		if (table->cell[i].protocol && table->cell[i].pool < HF_MAX_POOLS)
			is_used[table->cell[i].pool] = true;
	free(table);
	return err;
}

/* Finds the ids of the previous lbnode's tables. Look-ups in outer maps are slow, so only the pools
 * that a service uses are looked up. */
int hf_takeover_find_tables(const char *instance, struct hf_table_ids *ids)
{
	struct hf_outer_entry services[] = { { .key = HF_SERVICES_ACTIVE },
					     { .key = HF_SERVICES_PREVIOUS } };
	struct hf_outer_entry pools[HF_MAX_POOLS];
	bool is_used[HF_MAX_POOLS] = { false };
	uint32_t count = 0;
	int err;

	memset(ids, 0, sizeof(*ids));
	err = find_only_id(instance, "cluster", &ids->cluster);
	if (!err)
		err = find_only_id(instance, "standings_extension", &ids->member_states);
	if (!err)
		err = find_only_id(instance, "more_counts_extension", &ids->more_counts);
	if (!err)
		err = find_ids(instance, "services", services, HF_SERVICE_TABLES, ids->services);
	for (uint32_t i = 0; i < HF_SERVICE_TABLES && !err; i++)
		if (ids->services[i])
			err = mark_used_pools(instance, ids->services[i], is_used);
	for (uint32_t pool = 0; pool < HF_MAX_POOLS; pool++)
		if (is_used[pool])
			pools[count++] = (struct hf_outer_entry){ .key = pool };
	return err ? err : find_ids(instance, "pools", pools, count, ids->pools);
}

int hf_takeover_read_cluster(const char *instance, uint32_t id, struct hf_cluster *cluster)
{
	return read_inner(instance, id, cluster, sizeof(*cluster));
}

int hf_takeover_read_services(const char *instance, uint32_t table_key,
			      struct hf_service_table *table)
{
	struct hf_outer_entry entry = { .key = table_key };
	uint32_t ids[HF_SERVICE_TABLES] = { 0 };
	const int err = find_ids(instance, "services", &entry, 1, ids);

	return err ? err : read_inner(instance, ids[table_key], table, sizeof(*table));
}

int hf_takeover_map_slots(const char *instance, uint32_t id, struct hf_slot **slots, uint32_t *size)
{
	int table = open_inner(instance, id, sizeof(**slots), size);

	if (table < 0)
		return table;
	*slots = hf_kernel_table_map(table, *size * sizeof(**slots));
	if (*slots)
		return table;
	close(table);
	return -ENOMEM;
}

/* A key has the pool's id in its upper 16 bits, and the backend's in the lower ones. */
static void read_member_states(int map, hf_member_state_callback callback, void *context)
{
	__u32 key, member_state;
	int err = map < 0 ? map : bpf_map_get_next_key(map, NULL, &key);

	for (; !err; err = bpf_map_get_next_key(map, &key, &key))
		if ((__u16)key != HF_NO_BACKEND &&
		    bpf_map_lookup_elem(map, &key, &member_state) == 0)
			callback(context, key >> 16, key, member_state & ~HF_RELEASES_CLIENTS);
}

/* Reads the map `standings`, which has the state of a backend in each of its pools. */
void hf_takeover_read_member_states(const char *instance, hf_member_state_callback callback,
				    void *context)
{
	HF_AUTO_CLOSE int base = hf_bpffs_open_map(instance, "standings", sizeof(__u32));
	HF_AUTO_CLOSE int extension = hf_takeover_open_extension(instance, "standings_extension");

	read_member_states(base, callback, context);
	read_member_states(extension, callback, context);
}

/* Cleans up after an lbnode that died during its own takeover, when its program was staged: pinned
 * in bpffs beside the one that it was to replace. If the staged program already runs on an
 * interface, the takeover is completed, otherwise it is undone. Either way, all interfaces run the
 * same program before any bpffs pin is removed. */
int hf_takeover_recover(const char *instance)
{
	int staged = hf_bpffs_open_staged(instance, HF_PROGRAM_BPFFS_PIN);
	int err;

	if (staged >= 0 && hf_node_hooks_is_running(instance, staged)) {
		hf_node_hooks_switch_to(instance, staged);
		err = hf_bpffs_commit(instance, HF_PROGRAM_BPFFS_PIN);
	} else {
		err = hf_bpffs_rollback(instance);
	}
	if (staged >= 0)
		close(staged);
	return err;
}
