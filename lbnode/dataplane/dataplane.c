// SPDX-License-Identifier: BSD-2-Clause
/*
 * Loads the BPF data plane, takes over the previous lbnode's flow table, and reads and writes the
 * maps and global variables, which bpf/maps/maps.h describes. hf_dataplane_open() is the entry
 * point.
 *
 * Maps are pinned in bpffs, so the data plane keeps forwarding while no lbnode runs. Data that must
 * change atomically is in a "table": an inner map of a BPF map of maps, which is replaced as a
 * whole.
 */
#include "lbnode/dataplane/dataplane.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/dataplane/backend_counts.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/dataplane/bpffs_tables.h"
#include "lbnode/plan/core/aes.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/features.h"
#include "lib/bpf/percpu.h"
#include "lib/packet/siphash.h"
#include "lb.skel.h"

static int log_load_error(int err)
{
	if (err == -ENOMEM || err == -E2BIG)
		hf_error("no memory for the BPF maps; lower tables.flows");
	else
		hf_error("the kernel refuses the BPF program: %s; --debug shows the reasons",
			 strerror(-err));
	return err;
}

struct lb_bpf *hf_dataplane_prepare(const uint64_t flow_key[2], uint32_t buckets, bool is_in_tc)
{
	const bool may_trace = !is_in_tc && hf_kernel_has_feature("tracing");
	struct lb_bpf *bpf = hf_program_open(is_in_tc);

	if (!bpf)
		return NULL;
	bpf->rodata->flow_key = (struct hf_sip_key){ flow_key[0], flow_key[1] };
	bpf->rodata->bucket_count = buckets;
	bpf->rodata->jiffy_us = hf_jiffy_us();
	hf_aes_init_tables(&bpf->rodata->aes_encrypt, &bpf->rodata->aes_decrypt);
	/* This call could only fail if the program were loaded already. */
	bpf_map__set_max_entries(bpf->maps.flows, buckets);
	/* The three tracepoint programs that count what devices did not send. */
	bpf_program__set_autoload(bpf->progs.holdfast_lost, may_trace);
	bpf_program__set_autoload(bpf->progs.holdfast_unsent, may_trace);
	bpf_program__set_autoload(bpf->progs.holdfast_exception, may_trace);
	return bpf;
}

/* A growing map is a hash map that starts small. When it is full, it gets a second, larger map: its
 * extension. */
static void prepare_growing_maps(struct hf_dataplane *dp)
{
	hf_growing_map_prepare_lru(dp->bpf->maps.fragments);
	/* The map `standings` has the member states: a backend's state in each of its pools. */
	dp->member_states = HF_GROWING_MAP_OF(dp->bpf, standings, HF_MAX_MEMBER_STATES);
	dp->server_ids = HF_GROWING_MAP_OF(dp->bpf, server_ids, HF_MAX_SERVER_IDS);
	dp->fragments = HF_GROWING_MAP_OF(dp->bpf, fragments, HF_MAX_DATAGRAMS);
	dp->more_counts = HF_GROWING_MAP_OF(dp->bpf, more_counts, HF_MAX_BACKENDS);
}

/* If the previous lbnode's flow table has the wanted size, the new program uses that same map. */
static int load_program(struct hf_dataplane *dp, const struct hf_dataplane_settings *settings,
			const struct hf_previous_flows *previous)
{
	bool is_same_size = previous->flows >= 0 && previous->buckets == settings->buckets;
	int err;

	dp->bpf = hf_dataplane_prepare(settings->flow_key, settings->buckets, settings->is_in_tc);
	if (!dp->bpf)
		return log_load_error(-errno);
	dp->bpf->rodata->limit_key =
		(struct hf_sip_key){ settings->limit_key[0], settings->limit_key[1] };
	hf_backend_counts_prepare(dp->bpf, settings->backends);
	prepare_growing_maps(dp);
	/* The map `marks` has the export states: when each flow table entry was sent to other
	 * nodes. */
	err = bpf_map__set_max_entries(dp->bpf->maps.marks, settings->buckets);
	if (!err && is_same_size)
		err = bpf_map__reuse_fd(dp->bpf->maps.flows, previous->flows);
	if (!err && is_same_size)
		err = bpf_map__reuse_fd(dp->bpf->maps.marks, previous->export_states);
	if (!err && previous->pin_queues >= 0)
		err = bpf_map__reuse_fd(dp->bpf->maps.pin_queues, previous->pin_queues);
	if (!err)
		err = lb_bpf__load(dp->bpf);
	return err ? log_load_error(err) : 0;
}

static void *mmap_array(struct bpf_map *map, size_t bytes)
{
	void *mapped = hf_kernel_table_map(bpf_map__fd(map), bytes);

	if (!mapped)
		hf_error("can't map %s, %zu bytes: %s; lower tables.flows", bpf_map__name(map),
			 bytes, strerror(errno));
	return mapped;
}

/* Maps the flow table, its export states and lbnode's own counters into memory, and sets the
 * pointers to the program's global variables. */
static int map_shared_state(struct hf_dataplane *dp)
{
	dp->flows = mmap_array(dp->bpf->maps.flows, sizeof(*dp->flows) * dp->buckets);
	dp->export_states =
		mmap_array(dp->bpf->maps.marks, sizeof(*dp->export_states) * dp->buckets);
	dp->sharing_counters =
		mmap_array(dp->bpf->maps.sharing, sizeof(uint64_t) * HF_SHARING_COUNTER_END);
	dp->pool_modes = dp->bpf->bss->pool_modes;
	dp->pin_ranges = &dp->bpf->bss->pin_ranges;
	dp->deferral = &dp->bpf->bss->deferral;
	dp->unreconciled_backends = dp->bpf->bss->unreconciled_backends;
	dp->returning_backends = &dp->bpf->bss->returning_backends;
	dp->has_filter = dp->bpf->bss->has_filter;
	dp->wanted_reports = dp->bpf->bss->wanted_reports;
	dp->has_failed_over = dp->bpf->bss->has_failed_over;
	dp->do_tables_differ = dp->bpf->bss->do_tables_differ;
	dp->client_tags = dp->bpf->bss->client_tags;
	dp->ever_visible_services = dp->bpf->bss->ever_visible_services;
	return dp->flows && dp->export_states && dp->sharing_counters ? 0 : -ENOMEM;
}

static int update_entry(struct bpf_map *map, uint32_t key, const void *value, size_t size)
{
	int err;

	__atomic_thread_fence(__ATOMIC_RELEASE); /* the entry may refer to what was just written */
	err = bpf_map__update_elem(map, &key, sizeof(key), value, size, BPF_ANY);
	if (err)
		hf_error("can't write entry %u of the map %s: %s", key, bpf_map__name(map),
			 strerror(-err));
	return err;
}

static int remove_entry(struct bpf_map *map, uint32_t key)
{
	return bpf_map__delete_elem(map, &key, sizeof(key), 0);
}

/* Attaches the tracepoint programs that count the packets which devices refuse to send. */
static void attach_loss_counters(struct hf_dataplane *dp)
{
	const struct bpf_program *const programs[] = { dp->bpf->progs.holdfast_lost,
						       dp->bpf->progs.holdfast_unsent,
						       dp->bpf->progs.holdfast_exception };
	struct bpf_map_info info = { 0 };
	__u32 length = sizeof(info);
	struct stat netns = { 0 };

	bpf_obj_get_info_by_fd(bpf_map__fd(dp->bpf->maps.devices), &info, &length);
	stat("/proc/self/ns/net", &netns);
	/* Tracepoints fire for the whole machine. These two values let the programs recognise this
	 * data plane's events. */
	dp->bpf->bss->devices_id = info.id;
	dp->bpf->bss->own_namespace = (uint32_t)netns.st_ino;
	for (size_t i = 0; i < sizeof(programs) / sizeof(programs[0]); i++) {
		dp->loss_links[i] = bpf_program__attach(programs[i]);
		if (!dp->loss_links[i])
			hf_warning("can't count what devices refuse to send: %s", strerror(errno));
	}
}

/* Adopts the previous lbnode's flow table. A table of the same size is used as it is, and one of
 * another size is copied. */
static void adopt_old_flow_table(struct hf_dataplane *dp, const struct hf_previous_flows *previous)
{
	const struct hf_flow_table flows = { dp->flows, dp->buckets };

	if (previous->buckets != dp->buckets &&
	    hf_old_table_open(&dp->old_table, previous->flows, previous->export_states,
			      previous->buckets))
		hf_warning("can't map the flow table of the previous lbnode: its flows go by "
			   "their slots' choice, or by other nodes' records");
	hf_old_table_copy(&dp->old_table, flows, dp->export_states);
	/* The idle counts in a table of layout version 2 are ambiguous. */
	if (previous->version == 2)
		hf_old_table_restart_timeouts(flows);
}

/* Copies the entries that the previous program has added to its own flow table since the first
 * copy. */
void hf_dataplane_end_takeover(struct hf_dataplane *dp)
{
	hf_old_table_copy(&dp->old_table, (struct hf_flow_table){ dp->flows, dp->buckets },
			  dp->export_states);
	hf_old_table_close(&dp->old_table);
}

static int load_and_map(struct hf_dataplane *dp, const struct hf_dataplane_settings *settings,
			const struct hf_previous_flows *previous, struct hf_layout layout)
{
	int err = load_program(dp, settings, previous);

	if (!err)
		err = map_shared_state(dp);
	/* The ring buffers: `held` carries packets, `questions` queries about unknown flows, and
	 * `claims` messages from backends. */
	if (!err)
		err = hf_rings_open(&dp->rings, bpf_map__fd(dp->bpf->maps.held),
				    bpf_map__fd(dp->bpf->maps.questions),
				    bpf_map__fd(dp->bpf->maps.claims));
	if (err)
		return err;
	if (previous->flows >= 0)
		adopt_old_flow_table(dp, previous);
	if (bpf_program__autoload(dp->bpf->progs.holdfast_lost))
		attach_loss_counters(dp);
	else if (!settings->is_in_tc)
		hf_warning("can't count what devices refuse to send: the kernel forbids BPF "
			   "tracing; boot without lockdown=confidentiality");
	/* The filter `pin_ranges` lets packets skip the flow table. It knows nothing of that
	 * table's entries yet, so make all packets read it. */
	hf_mark_all_pin_ranges(dp->pin_ranges);
	/* This defers nothing, but makes packets flush what the previous program has queued. */
	hf_deferral_mark_all(dp->deferral);
	dp->deferral->is_on = true;
	return update_entry(dp->bpf->maps.layout, 0, &layout, sizeof(layout));
}

void hf_dataplane_close(struct hf_dataplane *dp)
{
	if (!dp)
		return;
	if (dp->attachment.bpf) { /* nobody would flush the queue of a quiet CPU */
		dp->deferral->is_on = false;
		hf_dataplane_flush_pins(dp);
	}
	if (dp->bpf) {
		hf_dataplane_advance_epoch(dp); /* an attached program keeps forwarding */
		/* Only a running lbnode can fragment oversized packets. */
		dp->bpf->bss->lacks_fragmenter = true;
	}
	hf_attachment_close(&dp->attachment);
	hf_old_table_close(&dp->old_table);
	hf_kernel_table_unmap(dp->flows, sizeof(*dp->flows) * dp->buckets);
	hf_kernel_table_unmap(dp->export_states, sizeof(*dp->export_states) * dp->buckets);
	hf_kernel_table_unmap(dp->sharing_counters, sizeof(uint64_t) * HF_SHARING_COUNTER_END);
	if (dp->resender.fd >= 0)
		close(dp->resender.fd);
	for (size_t i = 0; i < sizeof(dp->loss_links) / sizeof(dp->loss_links[0]); i++)
		bpf_link__destroy(dp->loss_links[i]);
	hf_rings_close(&dp->rings);
	hf_growing_map_close(&dp->member_states);
	hf_growing_map_close(&dp->server_ids);
	hf_growing_map_close(&dp->fragments);
	hf_growing_map_close(&dp->more_counts);
	lb_bpf__destroy(dp->bpf);
	free(dp);
}

/* Finds the tables that the previous lbnode used, and removes all other tables from bpffs. Such
 * tables are left by an lbnode that failed to start. */
static void find_previous_tables(struct hf_dataplane *dp, const char *instance)
{
	const int err = hf_takeover_find_tables(instance, &dp->previous_tables);

	if (err)
		hf_warning("can't read the previous lbnode's tables: %s; removed services stop "
			   "draining; "
			   "change no pool until `lbctl status` says fine",
			   strerror(-err));
	else
		hf_bpffs_tables_prune(instance, &dp->previous_tables);
}

int hf_dataplane_open(struct hf_dataplane **dataplane, const struct hf_dataplane_settings *settings,
		      hf_adopt_backend_callback adopt, void *context)
{
	struct hf_layout layout = hf_takeover_own_layout(settings->flow_key, settings->buckets);
	struct hf_dataplane *dp;
	struct hf_previous_flows previous;
	int err;

	err = hf_bpffs_make_dir(settings->instance);
	if (!err)
		err = hf_takeover_recover(settings->instance);
	if (err)
		return err;
	dp = calloc(1, sizeof(*dp));
	if (!dp)
		return -ENOMEM;
	find_previous_tables(dp, settings->instance);
	dp->buckets = settings->buckets;
	memcpy(dp->secret, settings->secret, sizeof(dp->secret));
	hf_resender_open(&dp->resender);
	err = hf_attachment_open(&dp->attachment, settings->instance);
	if (!err) {
		dp->took_over =
			hf_takeover_open(settings->instance, &layout, &previous, adopt, context);
		err = load_and_map(dp, settings, &previous, layout);
		hf_takeover_close(&previous);
	}
	if (err) {
		hf_dataplane_close(dp);
		return err;
	}
	dp->attachment.bpf = dp->bpf;
	*dataplane = dp;
	return 0;
}

uint64_t hf_dataplane_read_counter(const struct hf_dataplane *dp, uint32_t counter)
{
	uint64_t sum = 0;

	hf_percpu_sum(bpf_map__fd(dp->bpf->maps.counters), counter, &sum, 1);
	return sum;
}

struct hf_traffic hf_dataplane_backend_traffic(const struct hf_dataplane *dp, uint16_t id)
{
	return hf_backend_counts_traffic(bpf_map__fd(dp->bpf->maps.backend_traffic),
					 hf_overflow_fds_of(&dp->more_counts), id);
}

struct hf_conn_counters hf_dataplane_backend_connections(const struct hf_dataplane *dp, uint16_t id)
{
	return hf_backend_counts_connections(bpf_map__fd(dp->bpf->maps.connections),
					     hf_overflow_fds_of(&dp->more_counts), id);
}

/* In these two, the batch fails if some ids are beyond the array (backend_counts.h). */
void hf_dataplane_read_traffic(const struct hf_dataplane *dp, uint16_t first, uint32_t count,
			       struct hf_traffic *sums)
{
	if (hf_percpu_sum_range(bpf_map__fd(dp->bpf->maps.backend_traffic), first, count,
				(uint64_t *)sums, sizeof(*sums) / sizeof(uint64_t)) == 0)
		return;
	for (uint32_t i = 0; i < count; i++)
		sums[i] = hf_dataplane_backend_traffic(dp, first + i);
}

void hf_dataplane_read_connections(const struct hf_dataplane *dp, uint16_t first, uint32_t count,
				   struct hf_conn_counters *sums)
{
	if (hf_percpu_sum_range(bpf_map__fd(dp->bpf->maps.connections), first, count,
				(uint64_t *)sums, sizeof(*sums) / sizeof(uint64_t)) == 0)
		return;
	for (uint32_t i = 0; i < count; i++)
		sums[i] = hf_dataplane_backend_connections(dp, first + i);
}

struct hf_traffic hf_dataplane_service_traffic(const struct hf_dataplane *dp, uint16_t id)
{
	struct hf_traffic sum;

	hf_percpu_sum(bpf_map__fd(dp->bpf->maps.service_traffic), id, (uint64_t *)&sum,
		      sizeof(sum) / sizeof(uint64_t));
	return sum;
}

struct hf_conn_counters hf_dataplane_service_connections(const struct hf_dataplane *dp, uint16_t id)
{
	struct hf_conn_counters sum;

	/* The BPF map of the services' connection counters is named `service_answers`. */
	hf_percpu_sum(bpf_map__fd(dp->bpf->maps.service_answers), id, (uint64_t *)&sum,
		      sizeof(sum) / sizeof(uint64_t));
	return sum;
}

uint64_t hf_dataplane_service_denials(const struct hf_dataplane *dp, uint16_t id)
{
	uint64_t sum = 0;

	hf_percpu_sum(bpf_map__fd(dp->bpf->maps.service_denials), id, &sum, 1);
	return sum;
}

/* Copies at most `max` entries of the per-CPU flow caches (the map `recent`), taking one from each
 * CPU in rotation. An entry without a family is empty. */
uint32_t hf_dataplane_read_flow_cache(const struct hf_dataplane *dp, struct hf_cached_flow *flows,
				      uint32_t max)
{
	int cpus = libbpf_num_possible_cpus();
	struct hf_flow_cache *all = cpus > 0 ? calloc(cpus, sizeof(*all)) : NULL;
	uint32_t count = 0, zero = 0;

	if (!all || bpf_map_lookup_elem(bpf_map__fd(dp->bpf->maps.recent), &zero, all) < 0)
		cpus = 0;
	for (int i = 0; i < cpus * HF_FLOW_CACHE_SIZE && count < max; i++) {
		const struct hf_cached_flow *f = &all[i % cpus].flow[i / cpus];

		if (f->family)
			flows[count++] = *f;
	}
	free(all);
	return count;
}

/* Whether the datagram's first fragment has been forwarded. `split_length` is set while it still
 * waits for lbnode to split it. */
bool hf_dataplane_has_datagram(struct hf_dataplane *dp, uint64_t datagram_key)
{
	struct hf_datagram_entry entry;

	return hf_growing_map_get(&dp->fragments, &datagram_key, &entry) == 0 &&
	       !entry.split_length;
}

/* Runs the data plane on a fragment that lbnode has queued or made, and sends the result. */
void hf_dataplane_reinject(struct hf_dataplane *dp, const struct hf_held_packet *fragment)
{
	hf_resend(&dp->resender, dp->bpf->progs.holdfast_held, fragment);
}

void hf_dataplane_flush_pins(struct hf_dataplane *dp)
{
	const int err = hf_program_flush_pins(dp->bpf);

	if (err)
		hf_debug("can't write deferred pins: %s", strerror(-err));
}

/* If the map has grown, pins its extension in bpffs, so that other processes can read it. *id is
 * the map's field in dp->tables, and is 0 until the extension is pinned. */
static int bpffs_pin_extension(struct hf_dataplane *dp, const struct hf_growing_map *map,
			       uint32_t *id)
{
	int err;

	if (!map->extension || *id)
		return 0;
	err = hf_bpffs_table_pin(dp->attachment.instance, map->extension, id);
	if (err)
		*id = 0; /* the next call tries again */
	return err;
}

int hf_dataplane_set_backend(struct hf_dataplane *dp, uint16_t id, const struct hf_backend *backend)
{
	const uint32_t source = hf_address_hash(backend->source);
	const int err = hf_backend_counts_add(dp->bpf, &dp->more_counts, id);

	if (err)
		hf_warning("can't count the packets of backend %u: %s", id, strerror(-err));
	bpffs_pin_extension(dp, &dp->more_counts, &dp->tables.more_counts);
	/* These flags are never cleared. They let the data plane skip the code for kinds of
	 * backends that it has never had. A returning backend sends back packets of connections
	 * that it lacks. */
	dp->bpf->bss->has_returning_backends |= backend->return_support;
	dp->bpf->bss->has_direct_backends |= hf_is_direct(backend->encapsulation);
	dp->bpf->bss->has_backends_on_link |= backend->is_on_link;
	/* Record the tunnel's source address, to which the backend sends such packets. */
	if (backend->nexthop)
		dp->bpf->bss->tunnel_sources[source % HF_SOURCE_CELLS] = source;
	return update_entry(dp->bpf->maps.backends, id, backend, sizeof(*backend));
}

int hf_dataplane_set_member_state(struct hf_dataplane *dp, uint16_t pool, uint16_t backend,
				  uint32_t member_state)
{
	const __u32 key = hf_member_state_key(pool, backend), value = member_state;
	const int err = hf_growing_map_put(&dp->member_states, &key, &value);

	if (err)
		hf_error("can't write the map standings: %s", strerror(-err));
	return err ? err : bpffs_pin_extension(dp, &dp->member_states, &dp->tables.member_states);
}

static void prune_member_states_in(int fd,
				   bool (*is_stale)(void *context, uint16_t pool, uint16_t backend),
				   void *context)
{
	__u32 key, next;
	int err = bpf_map_get_next_key(fd, NULL, &next);

	while (!err) {
		key = next;
		err = bpf_map_get_next_key(fd, &key, &next);
		/* A key has the pool's id in its upper 16 bits, and the backend's in the lower
		 * ones. */
		if (is_stale(context, key >> 16, key))
			bpf_map_delete_elem(fd, &key);
	}
}

void hf_dataplane_prune_member_states(struct hf_dataplane *dp,
				      bool (*is_stale)(void *context, uint16_t pool,
						       uint16_t backend),
				      void *context)
{
	prune_member_states_in(bpf_map__fd(dp->member_states.base), is_stale, context);
	if (dp->member_states.extension)
		prune_member_states_in(dp->member_states.extension, is_stale, context);
}

int hf_dataplane_set_quic_formats(struct hf_dataplane *dp, uint16_t pool,
				  const struct hf_quic_formats *formats)
{
	if (formats)
		return update_entry(dp->bpf->maps.quic_formats, pool, formats, sizeof(*formats));
	remove_entry(dp->bpf->maps.quic_formats, pool);
	return 0;
}

int hf_dataplane_set_cookie_format(struct hf_dataplane *dp, uint16_t pool,
				   const struct hf_cookie_format *format)
{
	return update_entry(dp->bpf->maps.cookie_formats, pool, format, sizeof(*format));
}

/* Called after each iteration of the event loop. A new epoch invalidates the data plane's cached
 * decisions; 0 is skipped, because it marks an invalid cache entry. Also shows that lbnode is
 * alive, and removes replaced tables from bpffs. */
void hf_dataplane_advance_epoch(struct hf_dataplane *dp)
{
	__u32 next = dp->bpf->data->epoch + 1;

	__atomic_store_n(&dp->bpf->data->epoch, next ? next : 1, __ATOMIC_RELEASE);
	dp->bpf->bss->lbnode_heartbeat_ms = hf_now().ms;
	dp->bpf->bss->lacks_fragmenter = dp->resender.fd < 0;
	/* Until the commit, the previous lbnode's tables are still needed for a rollback. */
	if (dp->has_new_tables && dp->attachment.is_committed)
		hf_bpffs_tables_prune(dp->attachment.instance, &dp->tables);
	dp->has_new_tables &= !dp->attachment.is_committed;
}

void hf_dataplane_update_time(struct hf_dataplane *dp)
{
	*(volatile __u32 *)&dp->bpf->bss->realtime_offset_ms = hf_wall_clock_offset();
}

int hf_dataplane_set_server_id(void *dataplane, const struct hf_server_id *id, const __u32 *backend)
{
	struct hf_growing_map *map = &((struct hf_dataplane *)dataplane)->server_ids;
	int err = 0;

	if (backend)
		err = hf_growing_map_put(map, id, backend);
	else
		hf_growing_map_remove(map, id);
	if (err)
		hf_error("can't write the map server_ids: %s", strerror(-err));
	return err;
}

int hf_dataplane_set_nexthop(struct hf_dataplane *dp, uint32_t id, const struct hf_nexthop *nexthop)
{
	dp->resender.nexthops[id] = *nexthop;
	dp->resender.nexthop_count = MAX(dp->resender.nexthop_count, id + 1);
	return update_entry(dp->bpf->maps.nexthops, id, nexthop, sizeof(*nexthop));
}

/* Changes *nexthop so that the kernel sends its frames. Their MAC addresses are replaced by a mark
 * with the next hop's id, from which a tc program restores `real_macs` (bpf/hot/by_kernel.h). */
void hf_dataplane_send_by_kernel(const struct hf_dataplane *dp, uint32_t id, uint32_t ifindex,
				 struct hf_nexthop *nexthop)
{
	struct hf_kernel_mark mark = { .nexthop = { id, id >> 8 } };

	memcpy(mark.secret, dp->secret, sizeof(mark.secret));
	nexthop->ifindex = ifindex | HF_BY_KERNEL;
	nexthop->vlan_tags = 0;
	memcpy(nexthop->real_macs, nexthop->macs, sizeof(nexthop->real_macs));
	memcpy(nexthop->macs, &mark, sizeof(nexthop->macs));
}

/* For a while after this, the data plane distrusts its searches for unknown flows. */
static void record_node_change(struct hf_dataplane *dp)
{
	dp->bpf->bss->nodes_changed_ns = (uint64_t)hf_now().ms * 1000000;
}

void hf_dataplane_set_node_count(struct hf_dataplane *dp, uint32_t count)
{
	if (count != dp->node_count)
		record_node_change(dp);
	dp->node_count = count;
}

/* `bits` has the services whose sockets the backend's agent has ever seen. */
void hf_dataplane_set_ever_visible(struct hf_dataplane *dp, uint16_t backend, uint32_t bits)
{
	dp->ever_visible_services[backend] = bits;
}

void hf_dataplane_set_unreachable_nodes(struct hf_dataplane *dp, uint32_t count)
{
	if (count > dp->unreachable_nodes)
		record_node_change(dp);
	dp->unreachable_nodes = count;
}

void hf_dataplane_set_may_peer_lack_lbnode(struct hf_dataplane *dp, bool may_peer_lack_lbnode)
{
	dp->bpf->bss->may_peer_lack_lbnode = may_peer_lack_lbnode;
}

/* For a node that is also a backend. The arguments are ifindexes: of the interface that receives
 * its tunnel packets, and of the two ends of its veth pair. */
void hf_dataplane_set_own_backend(struct hf_dataplane *dp, uint32_t interface, uint32_t node_link,
				  uint32_t host_link)
{
	dp->bpf->bss->backend_interface = interface;
	dp->bpf->bss->node_link_ifindex = node_link;
	dp->bpf->bss->host_link_ifindex = host_link;
}

uint32_t hf_dataplane_pop_longest_too_big(struct hf_dataplane *dp, uint32_t *sender)
{
	*sender = dp->bpf->bss->too_big_sender;
	return __atomic_exchange_n(&dp->bpf->bss->longest_too_big, 0, __ATOMIC_RELAXED);
}

void hf_dataplane_set_macs(struct hf_dataplane *dp, const uint64_t macs[HF_MACS_MAX])
{
	/* Each address is written atomically, but the list is not. Until the loop ends, the data
	 * plane may see a mix of old and new addresses. */
	for (int i = 0; i < HF_MACS_MAX; i++)
		*(volatile __u64 *)&dp->bpf->bss->macs[i] = macs[i];
}

int hf_dataplane_add_device(struct hf_dataplane *dp, uint32_t ifindex)
{
	return update_entry(dp->bpf->maps.devices, ifindex, &ifindex, sizeof(ifindex));
}

int hf_dataplane_add_bond_member(struct hf_dataplane *dp, uint32_t ifindex, uint32_t bond)
{
	return update_entry(dp->bpf->maps.bond_members, ifindex, &bond, sizeof(bond));
}

static int write_tables(const struct bpf_map *map, struct hf_outer_entry *entries, uint32_t count)
{
	const int err = hf_outer_map_write(bpf_map__fd(map), entries, count);

	if (err)
		hf_error("can't write the map %s: %s", bpf_map__name(map), strerror(-err));
	return err;
}

/* Installs tables, and pins them in bpffs first, so that the next lbnode can open them. Stores
 * their kernel ids in `ids`, the map's array in dp->tables. */
static int write_tables_with_bpffs_pins(struct hf_dataplane *dp, const struct bpf_map *map,
					uint32_t *ids, struct hf_outer_entry *entries,
					uint32_t count)
{
	int err = 0;

	for (struct hf_outer_entry *e = entries; e < entries + count && !err; e++) {
		dp->has_new_tables = true;
		e->id = 0;
		if (e->table >= 0)
			err = hf_bpffs_table_pin(dp->attachment.instance, e->table, &e->id);
	}
	if (err)
		return err;
	err = write_tables(map, entries, count);
	for (const struct hf_outer_entry *e = entries; e < entries + count; e++)
		if (!e->err)
			ids[e->key] = e->id;
	return err;
}

int hf_dataplane_set_cluster(struct hf_dataplane *dp, const struct hf_cluster *cluster)
{
	HF_AUTO_CLOSE int table =
		hf_kernel_table_create_single("cluster_table", cluster, sizeof(*cluster));
	struct hf_outer_entry entry = { .table = table };

	if (table < 0)
		return table;
	return write_tables_with_bpffs_pins(dp, dp->bpf->maps.cluster, &dp->tables.cluster, &entry,
					    1);
}

int hf_dataplane_set_pools(struct hf_dataplane *dp, struct hf_outer_entry *entries, uint32_t count)
{
	return write_tables_with_bpffs_pins(dp, dp->bpf->maps.pools, dp->tables.pools, entries,
					    count);
}

/* Installs summaries: compact copies of the pools' Maglev tables. */
int hf_dataplane_set_summaries(struct hf_dataplane *dp, bool are_small,
			       struct hf_outer_entry *entries, uint32_t count)
{
	return write_tables(are_small ? dp->bpf->maps.small_summaries : dp->bpf->maps.summaries,
			    entries, count);
}

int hf_dataplane_set_services(struct hf_dataplane *dp, uint32_t table_key, int table)
{
	struct hf_outer_entry entry = { .key = table_key, .table = table };

	return write_tables_with_bpffs_pins(dp, dp->bpf->maps.services, dp->tables.services, &entry,
					    1);
}

int hf_dataplane_set_filters(struct hf_dataplane *dp, int table)
{
	return write_tables(dp->bpf->maps.filters, &(struct hf_outer_entry){ .table = table }, 1);
}

int hf_dataplane_clear_service(struct hf_dataplane *dp, uint16_t id)
{
	int cpus = libbpf_num_possible_cpus(), err;
	struct hf_conn_counters *zeros = cpus > 0 ? calloc(cpus, sizeof(*zeros)) : NULL;

	if (!zeros)
		return -ENOMEM;
	err = update_entry(dp->bpf->maps.service_answers, id, zeros, cpus * sizeof(*zeros));
	if (!err) /* the values of service_traffic are smaller, so the buffer is large enough */
		err = update_entry(dp->bpf->maps.service_traffic, id, zeros,
				   cpus * sizeof(struct hf_traffic));
	free(zeros);
	return err;
}
