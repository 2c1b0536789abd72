// SPDX-License-Identifier: BSD-2-Clause
#include "tests/xdp_harness.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lbnode/dataplane/backend_counts.h"
#include "lbnode/homes/core/summary.h"
#include "lbnode/plan/core/aes.h"
#include "lbnode/plan/core/filters.h"
#include "lbnode/plan/core/server_ids.h"
#include "lbnode/plan/core/service_drains.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/time.h"
#include "lib/bpf/percpu.h"
#include "lib/packet/flow_hash.h"
#include "lib/packet/returns.h"
#include "tests/frame.h"

#define MUST(condition, ...)                                                         \
	do {                                                                         \
		if (!(condition)) {                                                  \
			fprintf(stderr, "xdp_harness: %s:%d: ", __FILE__, __LINE__); \
			fprintf(stderr, __VA_ARGS__);                                \
			fprintf(stderr, ": %s\n", strerror(errno));                  \
			abort();                                                     \
		}                                                                    \
	} while (0)

bool harness_is_in_tc(void)
{
	return getenv("HF_TEST_TC");
}

size_t harness_shortest_frame(const uint8_t *frame)
{
	const uint16_t type = frame[12] << 8 | frame[13];

	if (harness_is_in_tc() && type == ETH_P_IP)
		return ETH_HLEN + sizeof(struct iphdr);
	return ETH_HLEN + (harness_is_in_tc() && type == ETH_P_IPV6 ? sizeof(struct ipv6hdr) : 0);
}

static void load_text(struct harness *h, const char *yaml)
{
	char path[] = "/tmp/hf-harness-XXXXXX";
	int fd = mkstemp(path);
	struct hf_config_error error;

	MUST(fd >= 0 && write(fd, yaml, strlen(yaml)) == (ssize_t)strlen(yaml), "write %s", path);
	close(fd);
	MUST(hf_config_load(path, &h->config, &error) == 0, "%s", error.text);
	unlink(path);
	for (uint32_t i = 0; hf_config_watched_file(h->config, i); i++)
		MUST(hf_config_merge_file(h->config, i, NULL, 0) == 0, "%s",
		     h->config->learned.faults[0].text);
	h->plan = hf_plan_of_config(h->config, NULL, HF_MS(0));
	MUST(h->plan, "plan");
}

void harness_end_turn(struct harness *h)
{
	++*(volatile uint32_t *)&h->bpf->data->epoch;
}

static void set(struct harness *h, struct bpf_map *map, uint32_t key, const void *value,
		size_t size)
{
	MUST(bpf_map__update_elem(map, &key, sizeof(key), value, size, 0) == 0, "update %s[%u]",
	     bpf_map__name(map), key);
	harness_end_turn(h);
}

static int make_array(uint32_t value_size, uint32_t count, uint32_t flags)
{
	LIBBPF_OPTS(bpf_map_create_opts, options, .map_flags = flags);
	int fd = bpf_map_create(BPF_MAP_TYPE_ARRAY, "table", 4, value_size, count, &options);

	MUST(fd >= 0, "make a table");
	return fd;
}

/* As the agent does, it makes a summary only for a pool with homes, or for deferred pins. */
static void summarise(struct harness *h, uint32_t pool, const struct hf_slot *slots, uint32_t size)
{
	struct bpf_map *outer =
		hf_has_small_summary(size) ? h->bpf->maps.small_summaries : h->bpf->maps.summaries;
	struct hf_summary *summary;
	uint32_t id;
	int fd;

	if (bpf_map_lookup_elem(bpf_map__fd(outer), &pool, &id) == 0) {
		fd = bpf_map_get_fd_by_id(id);
	} else if (!slots[0].home && !h->bpf->bss->deferral.is_on) {
		return;
	} else {
		fd = make_array(hf_summary_bytes(size), 1, BPF_F_MMAPABLE);
		set(h, outer, pool, &fd, sizeof(fd));
	}
	summary = mmap(NULL, hf_summary_bytes(size), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	MUST(summary != MAP_FAILED, "map a summary");
	hf_summary_clear(summary, size);
	hf_summary_set_members(summary, slots, size);
	if (slots[0].home || !h->bpf->bss->deferral.is_on)
		hf_summary_update(summary, slots, size);
	else
		hf_summary_update_choices(summary, slots, size);
	munmap(summary, hf_summary_bytes(size));
	close(fd);
}

static void set_pool(struct harness *h, uint32_t i)
{
	const uint32_t size = h->config->pools[i].table_size;
	uint16_t *slots = calloc(size, sizeof(*slots));
	int fd = make_array(sizeof(struct hf_slot), size, BPF_F_INNER_MAP | BPF_F_MMAPABLE);
	struct hf_slot *table =
		mmap(NULL, size * sizeof(*table), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	MUST(slots && table != MAP_FAILED, "map a pool");
	MUST(hf_pool_table_build(slots, &h->plan->pools[i], h->backends, NULL) == 0,
	     "build a pool");
	for (uint32_t s = 0; s < size; s++)
		table[s] = (struct hf_slot){
			.backend = slots[s],
			.flags = h->config->pools[i].quic_count ? HF_SLOT_USES_SERVER_IDS : 0,
		};
	summarise(h, i, table, size);
	munmap(table, size * sizeof(*table));
	free(slots);
	set(h, h->bpf->maps.pools, i, &fd, sizeof(fd));
	close(fd);
}

static void set_filters(struct harness *h, const uint16_t *ids)
{
	const uint32_t count = hf_filters_count_cells(h->config);
	union hf_filter_cell *cells;
	int fd;

	hf_filters_set_flags(h->bpf->bss->has_filter, h->config, ids);
	if (!hf_filters_hash(h->config, ids))
		return;
	fd = make_array(sizeof(*cells), count, BPF_F_INNER_MAP | BPF_F_MMAPABLE);
	cells = mmap(NULL, count * sizeof(*cells), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	MUST(cells != MAP_FAILED, "map the lists of clients");
	hf_filters_build(cells, h->config, ids);
	munmap(cells, count * sizeof(*cells));
	set(h, h->bpf->maps.filters, 0, &fd, sizeof(fd));
	close(fd);
}

static void set_services(struct harness *h)
{
	struct hf_service_table *table = calloc(1, sizeof(*table));
	uint16_t ids[HF_MAX_SERVICES];
	int fd = make_array(sizeof(*table), 1, 0);
	__u32 zero = 0;

	MUST(table, "memory");
	for (uint32_t i = 0; i < HF_MAX_SERVICES; i++)
		ids[i] = i;
	set_filters(h, ids);
	MUST(hf_service_table_build(table, h->config, ids, ids) == 0, "build services");
	if (h->old_services) {
		struct hf_service_drains drains = { .count = 0 };

		MUST(hf_service_drains_update(&drains, h->old_services, table, HF_MS(0),
					      HF_MS(1)) == 0,
		     "drain services");
		hf_service_drains_keep_lists(table, h->config, ids);
		hf_service_drains_free(&drains);
	}
	hf_closed_vips_mark(table, NULL, h->config, &h->host);
	MUST(bpf_map_update_elem(fd, &zero, table, 0) == 0, "fill services");
	set(h, h->bpf->maps.services, 0, &fd, sizeof(fd));
	close(fd);
	free(table);
}

static void set_backend(struct harness *h, uint16_t id, uint32_t nexthop)
{
	const struct hf_backend_info *record = hf_backends_get(h->backends, id);
	const struct hf_config_node *node = &h->config->node;
	struct hf_backend entry = hf_backend_entry(
		record, record->address.family == 4 ? &node->source_ipv4 : &node->source_ipv6,
		nexthop);

	h->bpf->bss->has_returning_backends |= entry.return_support;
	h->bpf->bss->has_direct_backends |= hf_is_direct(entry.encapsulation);
	MUST(hf_backend_counts_add(h->bpf, &h->more_counts, id) == 0, "count a backend");
	set(h, h->bpf->maps.backends, id, &entry, sizeof(entry));
}

static void set_standings(struct harness *h, int64_t now)
{
	struct hf_pool_successor heirs[HF_CONFIG_POOLS_MAX];
	uint16_t ids[HF_CONFIG_POOLS_MAX];

	for (uint32_t i = 0; i < h->config->pool_count; i++) {
		ids[i] = i;
		h->bpf->bss->client_tags[i] = hf_client_tag_of_pool(&h->config->pools[i]);
		heirs[i] = (struct hf_pool_successor){ i, i };
	}
	MUST(hf_memberships_apply(h->memberships, h->plan, ids, h->backends, heirs,
				  h->config->pool_count, HF_MS(now)) == 0,
	     "memberships");
	hf_memberships_end_drains(h->memberships, HF_MS(now));
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++) {
		const struct hf_backend_info *record = hf_backends_get(h->backends, id);
		const struct hf_membership *of = hf_memberships_first(h->memberships, id);

		h->backends->info[id].has_per_pool_state = hf_memberships_has_state_other_than(
			h->memberships, id, hf_backend_member_state(record));
		for (; of; of = hf_memberships_next(h->memberships, of)) {
			uint32_t member_state = hf_membership_dataplane_entry(
				of, h->bpf->bss->client_tags[of->pool]);

			h->backends->info[id].has_per_pool_state |=
				!!(member_state & HF_RELEASES_CLIENTS);

			set(h, h->bpf->maps.standings, hf_member_state_key(of->pool, id),
			    &member_state, sizeof(member_state));
		}
	}
}

/* All key files hold the draft's key. */
static void set_names(struct harness *h)
{
	static const struct hf_pool_keys keys = {
		.quic = { [0 ... HF_CONFIG_QUIC_MAX - 1] = { 0x8f, 0x95, 0xf0, 0x92, 0x45, 0x76,
							     0x5f, 0x80, 0x25, 0x69, 0x34, 0xe5,
							     0x0c, 0x66, 0x20, 0x7f } },
		.cookie = { 1, 0, 0, 0, 0, 0, 0, 0, 2 },
	};
	uint16_t pool_ids[HF_CONFIG_POOLS_MAX];
	static const struct hf_server_ids none;
	struct hf_server_ids names;

	for (uint32_t i = 0; i < h->config->pool_count; i++) {
		const struct hf_quic_formats formats = hf_quic_formats(&h->config->pools[i], &keys);
		const struct hf_cookie_format cookie =
			hf_cookie_format(&h->config->pools[i], &keys);

		pool_ids[i] = i;
		if (h->config->pools[i].quic_count)
			set(h, h->bpf->maps.quic_formats, i, &formats, sizeof(formats));
		set(h, h->bpf->maps.cookie_formats, i, &cookie, sizeof(cookie));
	}
	MUST(hf_server_ids_build(&names, h->plan, pool_ids, h->backends, &none) == 0, "names");
	for (uint32_t i = 0; i < names.count; i++)
		MUST(bpf_map__update_elem(h->bpf->maps.server_ids, &names.entry[i].id,
					  sizeof(names.entry[i].id), &names.entry[i].backend,
					  sizeof(names.entry[i].backend), 0) == 0,
		     "name a backend");
	free(names.entry);
}

static void fill(struct harness *h, int64_t now)
{
	set_standings(h, now);
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++)
		if (hf_backends_get(h->backends, id)->state != HF_BACKEND_FREE)
			set_backend(h, id, HARNESS_NEXTHOP_BACK);
	for (uint32_t i = 0; i < h->config->pool_count; i++)
		set_pool(h, i);
	set_services(h);
	set_names(h);
}

void harness_let_answer(struct harness *h)
{
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++) {
		struct hf_backend_info *record = &h->backends->info[id];

		if (!hf_backend_exists(record) || record->supports_claims)
			continue;
		record->supports_claims = true;
		set_backend(h, id, HARNESS_NEXTHOP_BACK);
	}
}

static void set_nexthops(struct harness *h)
{
	struct hf_nexthop n = {
		.ifindex = HARNESS_IFINDEX,
		.mtu = 1500,
		.macs = { 2, 0, 0, 0, 0, 0xbe, 2, 0, 0, 0, 0, 0x1b },
	};
	uint32_t lo = HARNESS_IFINDEX;

	set(h, h->bpf->maps.devices, HARNESS_IFINDEX, &lo, sizeof(lo));
	set(h, h->bpf->maps.nexthops, HARNESS_NEXTHOP_BACK, &n, sizeof(n));
	n.ifindex = HARNESS_OTHER_IFINDEX;
	set(h, h->bpf->maps.nexthops, HARNESS_NEXTHOP_OTHER, &n, sizeof(n));
	n.ifindex = HARNESS_IFINDEX;
	n.vlan_tags = 1;
	n.vlan[0].protocol = htons(0x8100);
	n.vlan[0].tci = htons(100);
	set(h, h->bpf->maps.nexthops, HARNESS_NEXTHOP_VLAN, &n, sizeof(n));
	n.vlan_tags = 2;
	n.vlan[0].protocol = htons(0x88a8);
	n.vlan[1].protocol = htons(0x8100);
	n.vlan[1].tci = htons(200);
	set(h, h->bpf->maps.nexthops, HARNESS_NEXTHOP_VLAN_TWICE, &n, sizeof(n));
}

static void zero_array(const struct bpf_map *map)
{
	bool per_cpu = bpf_map__type(map) == BPF_MAP_TYPE_PERCPU_ARRAY;
	uint32_t count = bpf_map__max_entries(map), size = bpf_map__value_size(map);
	void *zeros =
		calloc(count, per_cpu ? (size + 7) / 8 * 8 * libbpf_num_possible_cpus() : size);
	uint32_t *keys = calloc(count, sizeof(*keys));

	MUST(zeros && keys, "memory");
	for (uint32_t i = 0; i < count; i++)
		keys[i] = i;
	MUST(bpf_map_update_batch(bpf_map__fd(map), keys, zeros, &count, NULL) == 0, "zero %s",
	     bpf_map__name(map));
	free(keys);
	free(zeros);
}

static void zero_mapped(const struct bpf_map *map)
{
	size_t size = (size_t)bpf_map__max_entries(map) * bpf_map__value_size(map);
	void *all = mmap(NULL, size, PROT_WRITE, MAP_SHARED, bpf_map__fd(map), 0);

	MUST(all != MAP_FAILED, "map %s", bpf_map__name(map));
	memset(all, 0, size);
	munmap(all, size);
}

static void empty_hash(const struct bpf_map *map)
{
	uint64_t key[4];

	while (bpf_map_get_next_key(bpf_map__fd(map), NULL, key) == 0)
		bpf_map_delete_elem(bpf_map__fd(map), key);
}

static int ignore(void *context, void *data, size_t size)
{
	(void)context;
	(void)data;
	(void)size;
	return 0;
}

static void empty_ring(const struct bpf_map *map)
{
	struct ring_buffer *ring = ring_buffer__new(bpf_map__fd(map), ignore, NULL, NULL);

	MUST(ring && ring_buffer__consume(ring) >= 0, "empty %s", bpf_map__name(map));
	ring_buffer__free(ring);
}

/* Linux 6.1 waits for a grace period after each deletion, of nothing, too. */
/* A harness fills them from the first place on; each look costs late versions of Linux 6.1 a grace
 * period. */
static void empty_outer(const struct bpf_map *map)
{
	for (uint32_t i = 0, inner; bpf_map_lookup_elem(bpf_map__fd(map), &i, &inner) == 0; i++)
		bpf_map_delete_elem(bpf_map__fd(map), &i);
}

/* As just loaded. */
static void empty_maps(struct lb_bpf *bpf)
{
	struct bpf_map *map;

	bpf_object__for_each_map (map, bpf->obj) {
		switch (bpf_map__type(map)) {
		case BPF_MAP_TYPE_ARRAY:
			if (!bpf_map__is_internal(map))
				zero_mapped(map);
			break;
		case BPF_MAP_TYPE_PERCPU_ARRAY:
			zero_array(map);
			break;
		case BPF_MAP_TYPE_ARRAY_OF_MAPS:
			empty_outer(map);
			break;
		case BPF_MAP_TYPE_HASH:
		case BPF_MAP_TYPE_PERCPU_HASH:
		case BPF_MAP_TYPE_LRU_HASH:
			empty_hash(map);
			break;
		case BPF_MAP_TYPE_RINGBUF:
			empty_ring(map);
			break;
		default:
			break;
		}
	}
}

/* Most of a test's time would go into making and emptying maps, one entry after the other. */
static void make_maps_handy(struct lb_bpf *bpf)
{
	struct bpf_map *map;

	bpf_object__for_each_map (map, bpf->obj)
		if (bpf_map__type(map) == BPF_MAP_TYPE_ARRAY)
			bpf_map__set_map_flags(map, bpf_map__map_flags(map) | BPF_F_MMAPABLE);
}

/* The verifier takes seconds: what it has passed is kept for the process's next harness. */
static struct {
	struct lb_bpf *bpf;
	uint32_t buckets;
} kept;

static struct lb_bpf *load(uint32_t buckets, uint32_t backends)
{
	struct lb_bpf *bpf = kept.bpf;

	kept.bpf = NULL;
	if (bpf && kept.buckets == buckets &&
	    bpf_map__max_entries(bpf->maps.connections) >= backends) {
		empty_maps(bpf);
		memset(bpf->bss->pool_modes, 0, sizeof(bpf->bss->pool_modes));
		memset(&bpf->bss->pin_ranges, 0, sizeof(bpf->bss->pin_ranges));
		memset(&bpf->bss->deferral, 0, sizeof(bpf->bss->deferral));
		memset(bpf->bss->returning_backends.of_pool, 0,
		       sizeof(bpf->bss->returning_backends.of_pool));
		bpf->bss->pool_tries_until = bpf->bss->oversized_until = 0;
		bpf->bss->unreported_until = 0;
		memset(bpf->bss->unreconciled_backends, 0, sizeof(bpf->bss->unreconciled_backends));
		memset(bpf->bss->flow_history, 0, sizeof(bpf->bss->flow_history));
		memset(bpf->bss->tunnel_sources, 0, sizeof(bpf->bss->tunnel_sources));
		memset(bpf->bss->ever_visible_services, 0, sizeof(bpf->bss->ever_visible_services));
		bpf->bss->has_returning_backends = bpf->bss->has_direct_backends = false;
		bpf->bss->has_backends_on_link = false;
		bpf->bss->backend_interface = bpf->bss->lbnode_heartbeat_ms = 0;
		return bpf;
	}
	lb_bpf__destroy(bpf);
	bpf = hf_program_open(harness_is_in_tc());
	MUST(bpf, "open the BPF object");
	bpf->rodata->flow_key.k0 = HARNESS_KEY0;
	bpf->rodata->flow_key.k1 = HARNESS_KEY1;
	bpf->rodata->limit_key.k0 = HARNESS_KEY1;
	bpf->rodata->limit_key.k1 = HARNESS_KEY0;
	bpf->rodata->bucket_count = buckets;
	bpf->rodata->jiffy_us = hf_jiffy_us();
	hf_aes_init_tables(&bpf->rodata->aes_encrypt, &bpf->rodata->aes_decrypt);
	bpf_map__set_max_entries(bpf->maps.flows, buckets);
	bpf_map__set_max_entries(bpf->maps.marks, buckets);
	hf_backend_counts_prepare(bpf, backends);
	make_maps_handy(bpf);
	MUST(lb_bpf__load(bpf) == 0, "load the BPF object (as root?)");
	bpf->bss->realtime_offset_ms = hf_wall_clock_offset();
	return bpf;
}

void harness_open(struct harness *h, const char *yaml, uint32_t buckets)
{
	memset(h, 0, sizeof(*h));
	h->buckets = buckets;
	load_text(h, yaml);
	h->backends = hf_backends_new();
	h->memberships = calloc(1, sizeof(struct hf_memberships));
	MUST(h->backends && h->memberships &&
		     hf_backends_apply(h->backends, h->plan, HF_MS(0)) == 0,
	     "backends");
	h->bpf = load(buckets, h->backends->id_end);
	h->more_counts = HF_GROWING_MAP_OF(h->bpf, more_counts, HF_MAX_BACKENDS);
	h->fragments = HF_GROWING_MAP_OF(h->bpf, fragments, HF_MAX_DATAGRAMS);
	h->flows = mmap(NULL, sizeof(*h->flows) * buckets, PROT_READ | PROT_WRITE, MAP_SHARED,
			bpf_map__fd(h->bpf->maps.flows), 0);
	MUST(h->flows != MAP_FAILED, "map the flow table");
	set_nexthops(h);
	fill(h, 0);
}

void harness_plan(struct harness *h, int64_t now)
{
	MUST(hf_backends_apply(h->backends, h->plan, HF_MS(now)) == 0, "backends");
	fill(h, now);
}

void harness_apply(struct harness *h, const char *yaml)
{
	hf_plan_delete(h->plan);
	hf_config_free(h->config);
	load_text(h, yaml);
	harness_plan(h, 0);
}

void harness_apply_and_drain(struct harness *h, const char *yaml)
{
	static struct hf_service_table old_services;
	static const uint16_t ids[HF_MAX_SERVICES];
	const struct hf_config *old_config = h->config;

	MUST(hf_service_table_build(&old_services, old_config, ids, ids) == 0, "build services");
	hf_plan_delete(h->plan);
	load_text(h, yaml);
	MUST(hf_config_inherit_lists(h->config, old_config, NULL) == 0, "inherit lists");
	hf_config_free(old_config);
	h->old_services = &old_services;
	harness_plan(h, 0);
	h->old_services = NULL;
}

void harness_set_down(struct harness *h, uint32_t backend, bool down)
{
	h->plan->pools[0].backends[backend].weight = down ? 0 : HF_CONFIG_WEIGHT_DEFAULT;
	h->plan->pools[0].backends[backend].state = down ? HF_USABLE_DOWN : HF_USABLE_UP;
	harness_plan(h, 0);
}

void harness_close(struct harness *h)
{
	munmap(h->flows, sizeof(*h->flows) * h->buckets);
	hf_growing_map_close(&h->more_counts);
	hf_growing_map_close(&h->fragments);
	lb_bpf__destroy(kept.bpf);
	kept.bpf = h->bpf;
	kept.buckets = h->buckets;
	hf_backends_delete(h->backends);
	free(h->memberships->all);
	free(h->memberships);
	hf_plan_delete(h->plan);
	hf_config_free(h->config);
}

void harness_set_mtu(struct harness *h, uint16_t mtu)
{
	uint32_t key = HARNESS_NEXTHOP_BACK;
	struct hf_nexthop n;

	MUST(bpf_map_lookup_elem(bpf_map__fd(h->bpf->maps.nexthops), &key, &n) == 0, "next hop");
	n.mtu = mtu;
	set(h, h->bpf->maps.nexthops, key, &n, sizeof(n));
}

void harness_forgive(struct harness *h)
{
	zero_mapped(h->bpf->maps.limits);
	zero_array(h->bpf->maps.second_chances);
	empty_ring(h->bpf->maps.questions);
}

static uint64_t as_established(uint64_t pin)
{
	if (hf_pin_state(pin) == HF_PIN_UDP_NEW)
		return hf_pin_with_state(pin, HF_PIN_UDP);
	return hf_pin_state(pin) == HF_PIN_TENTATIVE ? hf_pin_with_state(pin, HF_PIN_ESTABLISHED)
						     : pin;
}

void harness_establish(struct harness *h)
{
	for (uint32_t i = 0; i < h->buckets; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			h->flows[i].pin[j] = as_established(h->flows[i].pin[j]);
}

void harness_put_cluster(struct harness *h, const struct hf_cluster *cluster)
{
	int fd = make_array(sizeof(*cluster), 1, 0);
	__u32 zero = 0;

	MUST(bpf_map_update_elem(fd, &zero, cluster, 0) == 0, "fill the cluster");
	set(h, h->bpf->maps.cluster, 0, &fd, sizeof(fd));
	close(fd);
}

void harness_set_cluster(struct harness *h, struct hf_cluster *cluster)
{
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (cluster->peer[i].encapsulation)
			cluster->peer[i].nexthop = HARNESS_NEXTHOP_BACK;
	harness_put_cluster(h, cluster);
}

/* The caller unmaps them. */
static struct hf_slot *map_slots(struct harness *h, uint32_t pool)
{
	struct hf_slot *slots;
	__u32 table;
	int fd;

	MUST(bpf_map_lookup_elem(bpf_map__fd(h->bpf->maps.pools), &pool, &table) == 0, "pool");
	fd = bpf_map_get_fd_by_id(table);
	slots = mmap(NULL, h->config->pools[pool].table_size * sizeof(*slots),
		     PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	MUST(slots != MAP_FAILED, "map the slots");
	close(fd);
	return slots;
}

void harness_fill_slots(struct harness *h, struct hf_slot slot)
{
	const uint32_t size = h->config->pools[0].table_size;
	struct hf_slot *slots = map_slots(h, 0);

	for (uint32_t i = 0; i < size; i++)
		slots[i] = slot;
	summarise(h, 0, slots, size);
	munmap(slots, size * sizeof(slot));
	harness_end_turn(h);
}

void harness_set_slots(struct harness *h, uint16_t choice, uint16_t previous)
{
	harness_fill_slots(h, (struct hf_slot){ .backend = choice, .previous = previous });
}

void harness_set_host_facts(struct harness *h, uint16_t id, struct hf_lbhost_flags facts)
{
	h->backends->info[id].lbhost = facts;
	set_backend(h, id, HARNESS_NEXTHOP_BACK);
}

void harness_set_host(struct harness *h, uint16_t id, bool returns, bool lists)
{
	harness_set_host_facts(h, id,
			       (struct hf_lbhost_flags){ .visible_services = lists ? UINT32_MAX : 0,
							 .return_support = returns,
							 .has_conn_list = lists,
							 .reports_health = lists });
}

void harness_settle(struct harness *h)
{
	for (uint32_t pool = 0; pool < h->config->pool_count; pool++) {
		const uint32_t size = h->config->pools[pool].table_size;
		struct hf_slot *slots = map_slots(h, pool);

		for (uint32_t i = 0; i < size; i++)
			slots[i].home = slots[i].backend;
		summarise(h, pool, slots, size);
		munmap(slots, size * sizeof(*slots));
		h->bpf->bss->pool_modes[pool] = HF_POOL_SKIPS_PINS;
	}
	for (uint32_t id = 1; id < h->backends->id_end; id++)
		harness_set_host(h, id, true, true);
}

void harness_defer_pins(struct harness *h)
{
	h->bpf->bss->deferral.is_on = true;
	for (uint32_t pool = 0; pool < h->config->pool_count; pool++) {
		const uint32_t size = h->config->pools[pool].table_size;
		struct hf_slot *slots = map_slots(h, pool);

		summarise(h, pool, slots, size);
		munmap(slots, size * sizeof(*slots));
	}
}

void harness_flush_pins(struct harness *h)
{
	MUST(hf_program_flush_pins(h->bpf) == 0, "flush the pins");
}

uint16_t harness_backend_id(const struct harness *h, const char *pool, const char *backend)
{
	for (uint32_t p = 0; p < h->config->pool_count; p++) {
		const struct hf_plan_pool *in = &h->plan->pools[p];

		if (strcmp(in->config->name, pool) != 0)
			continue;
		for (uint32_t b = 0; b < in->backend_count; b++)
			if (strcmp(in->backends[b].member.name, backend) == 0)
				return hf_backends_id(h->backends, in->backends[b].member.identity);
	}
	return HF_NO_BACKEND;
}

void harness_set_nexthop(struct harness *h, const char *pool, const char *backend, uint32_t nexthop)
{
	set_backend(h, harness_backend_id(h, pool, backend), nexthop);
}

uint32_t harness_run(struct harness *h, const void *packet, size_t length, void *out,
		     size_t *out_length)
{
	struct hf_frame_run run = { packet, length, 0, out, *out_length };
	const int action = hf_program_run(h->bpf->progs.holdfast, &run);

	MUST(action >= 0, "run a packet of %zu bytes", length);
	*out_length = run.out_length;
	return action;
}

uint64_t harness_digest(const struct frame *f)
{
	struct hf_packet packet;

	frame_read(f, &packet);
	return hf_flow_hash(&packet, (struct hf_sip_key){ HARNESS_KEY0, HARNESS_KEY1 });
}

uint64_t harness_counter(const struct harness *h, enum hf_counter counter)
{
	uint64_t sum;

	MUST(hf_percpu_sum(bpf_map__fd(h->bpf->maps.counters), counter, &sum, 1) == 0, "counter");
	return sum;
}

static struct hf_traffic traffic(const struct bpf_map *map, uint32_t id)
{
	struct hf_traffic sum;

	MUST(hf_percpu_sum(bpf_map__fd(map), id, (uint64_t *)&sum, sizeof(sum) / 8) == 0,
	     "read traffic");
	return sum;
}

struct hf_traffic harness_service_traffic(const struct harness *h, uint32_t id)
{
	return traffic(h->bpf->maps.service_traffic, id);
}

struct hf_traffic harness_backend_traffic(const struct harness *h, uint16_t id)
{
	return hf_backend_counts_traffic(bpf_map__fd(h->bpf->maps.backend_traffic),
					 hf_overflow_fds_of(&h->more_counts), id);
}
