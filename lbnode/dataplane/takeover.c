// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/takeover.h"

#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lbnode/bpf/pin.h"
#include "lbnode/bpf/service_key.h"
#include "lib/bpf/array.h"
#include "lib/bpf/bpffs.h"
#include "lib/log.h"
#include "lib/packet/siphash.h"
#include "lib/bpf/xdp_link.h"

struct hf_layout hf_takeover_layout(const uint64_t flow_key[2], uint32_t buckets)
{
	struct hf_key key = { flow_key[0], flow_key[1] };
	struct hf_sip sip;

	hf_sip_start(&sip, key);
	hf_sip_word(&sip, 0);
	return (struct hf_layout){
		.version = HF_LAYOUT_OLDEST,
		.buckets = buckets,
		.key_fingerprint = hf_sip_end(&sip),
	};
}

static const char *difference(const struct hf_layout *found, const struct hf_layout *wanted)
{
	if (found->version < HF_LAYOUT_OLDEST || found->version > HF_LAYOUT)
		return "is of another layout version";
	if (found->key_fingerprint != wanted->key_fingerprint)
		return "was filled under another cluster key";
	return NULL;
}

static void close_all(const int *fds, int count)
{
	for (int i = 0; i < count; i++)
		if (fds[i] >= 0)
			close(fds[i]);
}

bool hf_takeover_open(const char *instance, const struct hf_layout *wanted,
		      struct hf_former *former)
{
	int layout = hf_bpffs_open_map(instance, "layout", sizeof(struct hf_layout));
	struct hf_layout found;
	const char *reason;
	__u32 zero = 0;

	former->flows = hf_bpffs_open_map(instance, "flows", sizeof(struct hf_bucket));
	former->marks = hf_bpffs_open_map(instance, "marks", sizeof(struct hf_marks));
	if (layout == -EINVAL || former->flows == -EINVAL || former->marks == -EINVAL)
		reason = "is of another layout version";
	else if (layout < 0 || former->flows < 0 || former->marks < 0 ||
		 bpf_map_lookup_elem(layout, &zero, &found) < 0)
		goto none;
	else
		reason = difference(&found, wanted);
	if (reason) {
		hf_warning("the pinned flow table of instance %s %s: starting with an empty one; "
			   "its flows go by their slots' choice, or by other nodes' records",
			   instance, reason);
		goto none;
	}
	bpf_map_lookup_elem(layout, &(__u32){ 1 }, &found);
	close(layout);
	former->version = found.version;
	former->buckets = found.buckets;
	return true;
none:
	close_all((const int[]){ layout, former->flows, former->marks }, 3);
	former->flows = former->marks = -1;
	return false;
}

int hf_takeover_backends(const char *instance,
			 void (*adopt)(void *context, uint16_t id, const struct hf_backend *entry),
			 void *context)
{
	int former = hf_bpffs_open_map(instance, "backends", sizeof(struct hf_backend)), count = 0;
	struct hf_backend *all;

	if (former < 0)
		return former;
	all = hf_array_read(former, HF_MAX_BACKENDS, sizeof(*all));
	close(former);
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

/* Opens the table at `key` of an outer map, if its elements have this `size`. A table of another
 * layout would not fit. Returns a descriptor, and stores the number of elements in *count; or
 * returns a negative errno. */
static int open_inner(const char *instance, const char *outer_name, __u32 key, uint32_t size,
		      uint32_t *count)
{
	int outer = hf_bpffs_open(instance, outer_name), inner, err;
	struct bpf_map_info info = { 0 };
	__u32 id = 0, length = sizeof(info);

	if (outer < 0)
		return outer;
	err = bpf_map_lookup_elem(outer, &key, &id);
	close(outer);
	inner = err ? err : bpf_map_get_fd_by_id(id);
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

static int read_inner(const char *instance, const char *outer_name, __u32 key, void *value,
		      uint32_t size)
{
	uint32_t count = 0;
	int inner = open_inner(instance, outer_name, key, size, &count), err;
	__u32 zero = 0;

	if (inner < 0)
		return inner;
	err = bpf_map_lookup_elem(inner, &zero, value);
	close(inner);
	return err;
}

int hf_takeover_cluster(const char *instance, struct hf_cluster *cluster)
{
	return read_inner(instance, "cluster", 0, cluster, sizeof(*cluster));
}

/* Returns the descriptor of the pool's table, or -1. Maps its slots, and stores their number in
 * *size. */
static int open_slots(const char *instance, uint16_t pool, struct hf_slot **slots, uint32_t *size)
{
	void *mapped;
	int table;

	*size = 0;
	table = open_inner(instance, "pools", pool, sizeof(struct hf_slot), size);
	if (table < 0)
		return -1;
	mapped = mmap(NULL, *size * sizeof(struct hf_slot), PROT_READ | PROT_WRITE, MAP_SHARED,
		      table, 0);
	if (mapped != MAP_FAILED) {
		*slots = mapped;
		return table;
	}
	close(table);
	return -1;
}

static void take_standings(const char *instance, uint16_t former, const struct hf_config_pool *pool,
			   const struct hf_pool_takers *takers, void *context)
{
	int standings = hf_bpffs_open_map(instance, "standings", sizeof(__u32));
	__u32 key, standing;
	int err = standings < 0 ? standings : bpf_map_get_next_key(standings, NULL, &key);

	for (; !err; err = bpf_map_get_next_key(standings, &key, &key))
		if (key >> 16 == former && (__u16)key != HF_NO_BACKEND &&
		    bpf_map_lookup_elem(standings, &key, &standing) == 0)
			takers->standing(context, pool, key, standing);
	if (standings >= 0)
		close(standings);
}

static bool take_pool(const char *instance, const struct hf_config_pool *pool, uint16_t former,
		      const struct hf_pool_takers *takers, void *context)
{
	struct hf_slot *slots;
	uint32_t size;
	int table = open_slots(instance, former, &slots, &size);

	if (table < 0)
		return false;
	close(table);
	if (size != pool->table_size) {
		munmap(slots, size * sizeof(*slots));
		return false;
	}
	take_standings(instance, former, pool, takers, context);
	takers->slots(context, pool, former, slots);
	return true;
}

static bool has_service(const struct hf_config *config, const struct hf_service *service)
{
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		const struct hf_service key = hf_service_key(s);

		if (key.ports == service->ports && key.vip_bits == service->vip_bits &&
		    key.family == service->family &&
		    memcmp(key.address, service->address, sizeof(key.address)) == 0 &&
		    (s->protocol == service->protocol || s->protocol == HF_PROTOCOL_ALL))
			return true;
	}
	return false;
}

static void take_pools_of(const char *instance, const struct hf_service_table *table,
			  const struct hf_pool_takers *takers, void *context)
{
	bool done[HF_MAX_POOLS] = { false };

	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *s = &table->cell[i];
		struct hf_slot *slots;
		uint32_t size;
		int pool;

		if (!s->protocol || s->pool >= HF_MAX_POOLS || done[s->pool])
			continue;
		done[s->pool] = true;
		pool = open_slots(instance, s->pool, &slots, &size);
		if (pool < 0)
			continue;
		takers->pool(context, s->pool, pool, slots, size);
		close(pool);
	}
}

/* Takes services that were removed before the restart and still drain, or that the restart removes.
 * Then it gives `table` away. */
static void take_other_services(const char *instance, const struct hf_config *config,
				struct hf_service_table *table, const struct hf_pool_takers *takers,
				void *context)
{
	take_pools_of(instance, table, takers, context);
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
		if (table->cell[i].protocol && !has_service(config, &table->cell[i]))
			takers->service(context, &table->cell[i]);
	if (read_inner(instance, "services", HF_SERVICES_FORMER, table, sizeof(*table)) == 0)
		take_pools_of(instance, table, takers, context);
	takers->services(context, table);
}

/* A pool is recognised by the services that use it. */
void hf_takeover_pools(const char *instance, const struct hf_config *config,
		       const struct hf_pool_takers *takers, void *context)
{
	struct hf_service_table *table = malloc(sizeof(*table));
	bool *done = calloc(config->pool_count, sizeof(*done));
	bool good = table && done &&
		    read_inner(instance, "services", HF_SERVICES_NOW, table, sizeof(*table)) == 0;

	for (uint32_t i = 0; good && i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		const struct hf_config_pool *pool = &config->pools[s->pool];
		const struct hf_service key = hf_service_key(s), *former;

		former = hf_service_same(table, &key);
		if (former && !done[s->pool])
			done[s->pool] = take_pool(instance, pool, former->pool, takers, context);
	}
	if (good)
		take_other_services(instance, config, table, takers, context);
	else
		free(table);
	free(done);
}

static uint32_t program_id(int fd)
{
	struct bpf_prog_info info = { 0 };
	__u32 length = sizeof(info);

	return fd >= 0 && bpf_obj_get_info_by_fd(fd, &info, &length) == 0 ? info.id : 0;
}

/* An agent that died during its takeover has left it incomplete. If its program already runs on an
 * interface, the takeover is completed, otherwise it is undone. Either way, all links run one
 * program before any pin is removed. */
int hf_takeover_recover(const char *instance)
{
	int staged = hf_bpffs_open_staged(instance, HF_PROGRAM_PIN);
	uint32_t id = program_id(staged);
	int err;

	if (id && hf_xdp_runs(instance, id)) {
		hf_xdp_update_all(instance, staged);
		err = hf_bpffs_commit(instance, HF_PROGRAM_PIN);
	} else {
		err = hf_bpffs_rollback(instance);
	}
	if (staged >= 0)
		close(staged);
	return err;
}
