// SPDX-License-Identifier: BSD-2-Clause
/*
 * Runs the daemon: starts it, reloads its configuration, and leaves the cluster at the end.
 *
 * If syncd is started as root, it binds the gossip socket as root, and then becomes a user without
 * rights, since it is the one program that reads bytes from other nodes.
 */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/system/groups.h"
#include "lib/daemon/handle.h"
#include "lib/cluster/keys.h"
#include "lib/base/log.h"
#include "lib/daemon/command_line.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/signals.h"
#include "lib/daemon/metrics_server.h"
#include "lib/daemon/preflight.h"
#include "lib/cluster/stamp.h"
#include "lib/daemon/user.h"
#include "lib/socket/program.h"
#include "lib/base/step.h"
#include "lib/version.h"
#include "syncd/daemon_state.h"
#include "syncd/node_socket.h"
#include "syncd/seed_listener.h"
#include "syncd/seeds.h"
#include "syncd/streams.h"
#include "syncd/udp.h"

#define JOIN_TIMEOUT	 HF_SECONDS(5)
#define SNAPSHOT_TIMEOUT HF_SECONDS(30)
/* The number of records that a node may hold, per flow in its own table. With R owners for each
 * shard, a node holds about R times as many records as it has flows. The rest is for the time when
 * other nodes are down. */
#define RECORDS_PER_FLOW 4
/* Bytes that fit Ethernet's MTU over IPv6. */
#define DATAGRAM_USUAL 1452
/* Any routable address (from RFC 5737): only used to look up the route, and nothing is sent
 * there. */
static const struct hf_gossip_address route_probe_target = {
	{ .word = { 0x010200c0 }, .family = 4 }, 9
};

struct daemon {
	struct hf_syncd syncd;
	struct hf_daemon_options options;
	struct hf_gossip_address endpoint;
	struct hf_signals signals;
	uv_timer_t timer;     /* fires at the gossip core's next deadline */
	uv_prepare_t prepare; /* runs before the loop waits */
	struct hf_udp udp;
	struct hf_streams streams;
	struct hf_node_socket nodes;
	struct hf_seeds seeds;
	struct hf_seed_listener seed_listener;
	struct hf_metrics_server metrics;
	bool stopping;
	/* CLOCK_REALTIME minus CLOCK_BOOTTIME, in ms. It changes when the wall clock is set. */
	int64_t wall_ahead;
};

static int read_keys(const struct hf_config *config, struct hf_seal_keys *keys)
{
	struct hf_key_ring ring;
	char error[512];
	int err;

	if (config->cluster.insecure) {
		hf_warning("cluster.insecure: anyone can read and forge gossip; for trials only");
		hf_key_ring_insecure(&ring);
	} else {
		err = hf_key_ring_read(config->cluster.key_file, &ring, error, sizeof(error));
		if (err) {
			hf_error("%s", error);
			return err;
		}
		if (hf_key_file_is_readable_by(config->cluster.key_file, HF_GROUP_READERS))
			hf_warning("members of the group " HF_GROUP_READERS
				   " can read the cluster key, and so join the cluster as a node; "
				   "`chown root:" HF_GROUP_KEY " %s`",
				   config->cluster.key_file);
	}
	keys->count = ring.count;
	for (uint32_t i = 0; i < ring.count; i++) {
		uint8_t id[16];

		hf_key_derive(&ring.key[i], HF_KEY_GOSSIP, keys->key[i].bytes,
			      sizeof(keys->key[i].bytes));
		hf_key_derive(&ring.key[i], HF_KEY_ID, id, sizeof(id));
		keys->key[i].id = id[0];
	}
	sodium_memzero(&ring, sizeof(ring));
	return 0;
}

/* Fallback for finding this node's gossip address when no other seed has a route: uses the source
 * address of the default route. A node that is its own only seed needs no default route, and uses
 * its seed address. */
static int find_default_route(const struct hf_config *config, struct hf_seed_route *route)
{
	const bool is_only_seed = route->own_count && config->cluster.seed_count == 1;
	int err = hf_udp_find_route(&route_probe_target, &route->source, &route->datagram_size);

	route->datagram_size = DATAGRAM_USUAL;
	if ((err || !hf_address_is_routable(&route->source)) && is_only_seed) {
		route->source = route->own[0];
		return 0;
	}
	return err;
}

/* Finds the address at which others reach this node. If none is configured, it is the source
 * address of the route to a seed, or else of the default route. */
static int find_endpoint(struct daemon *d, struct hf_seed_route *route)
{
	int err = hf_seeds_find_route(d->syncd.config, route);

	if (err)
		err = find_default_route(d->syncd.config, route);
	d->endpoint.port = d->syncd.config->cluster.port;
	d->endpoint.address = d->syncd.config->node.gossip_address;
	if (d->endpoint.address.family)
		return 0;
	if (err || !hf_address_is_routable(&route->source)) {
		hf_error("can't find the address at which others reach this node: %s; set "
			 "node.gossip_address",
			 err ? strerror(-err) : "there is no route");
		return err ? err : -EADDRNOTAVAIL;
	}
	d->endpoint.address = route->source;
	return 0;
}

/* Called when another node contacts this one at its address in cluster.seeds, while it gossips at a
 * different address. Moves gossip to the seed address, unless the cluster already knows the current
 * one. */
static void on_hello_at_seed(void *context, const struct hf_gossip_address *from, int fd)
{
	struct daemon *d = context;
	const struct hf_gossip_address *seed = &d->seed_listener.endpoint;
	uint32_t datagram = DATAGRAM_USUAL;
	struct hf_address source;

	if (!hf_sync_is_uncontacted(d->syncd.sync)) {
		hf_warning("the node at %s can't join by the seed %s, because the cluster knows "
			   "this node at %s; put that address first in its cluster.seeds",
			   HF_ENDPOINT_STR(&from->address, from->port),
			   HF_ENDPOINT_STR(&seed->address, seed->port),
			   HF_ENDPOINT_STR(&d->endpoint.address, d->endpoint.port));
		return;
	}
	if (hf_streams_move(&d->streams, seed) < 0)
		return;
	hf_udp_replace(&d->udp, fd);
	hf_udp_find_route(from, &source, &datagram);
	d->endpoint = *seed;
	hf_sync_set_endpoint(d->syncd.sync, seed, datagram, hf_now_us());
	hf_seeds_reload(&d->seeds);
	hf_notice("now gossiping at the seed %s, because the node at %s looks for this one there",
		  HF_ENDPOINT_STR(&seed->address, seed->port),
		  HF_ENDPOINT_STR(&from->address, from->port));
}

static void listen_at_own_seed(struct daemon *d, const struct hf_seed_route *route)
{
	const struct hf_config *config = d->syncd.config;
	const struct hf_address *seed = hf_seeds_find_unserved(config, route, &d->endpoint.address);

	if (!seed || config->node.gossip_address.family)
		return;
	d->seed_listener = (struct hf_seed_listener){ .syncd = &d->syncd,
						      .endpoint = { *seed, d->endpoint.port },
						      .on_hello = on_hello_at_seed,
						      .context = d };
	hf_seed_listener_open(&d->seed_listener);
}

/* Warns if the unprivileged user can't read the key file or the configuration, since a reload would
 * then fail. */
static void check_files(const struct daemon *d)
{
	const char *path = d->syncd.config->cluster.key_file;

	if (path && access(path, R_OK) < 0)
		hf_warning("syncd's user can't read %s, so a reload will fail; `chgrp` it to that "
			   "user's group, and `chmod 640` it",
			   path);
	if (access(d->options.config_path, R_OK) < 0)
		hf_warning("syncd's user can't read %s, so a reload will fail; add that user to "
			   "the group " HF_GROUP_CONFIG,
			   d->options.config_path);
}

static int create_core(struct daemon *d, const struct hf_seal_keys *keys, uint32_t datagram)
{
	struct hf_sync_output output = hf_node_socket_output(&d->nodes);
	struct hf_sync_settings settings = {
		.name = d->syncd.config->node.name,
		.version = HF_VERSION,
		.endpoint = d->endpoint,
		.cluster = hf_sync_cluster_id(d->syncd.config->cluster.name),
		.replicas = d->syncd.config->cluster.owners,
		.weight = d->syncd.config->node.weight,
		.datagram_size = datagram,
		.max_records = (uint64_t)d->syncd.config->flows * RECORDS_PER_FLOW,
		.stamp = hf_stamp_from_wall_clock(),
		.join_timeout = JOIN_TIMEOUT,
		.snapshot_timeout = SNAPSHOT_TIMEOUT,
	};

	output.udp = &d->udp;
	output.datagram = hf_udp_send;
	output.unfragmented_datagram = hf_udp_send_unfragmented;
	output.streams = &d->streams;
	output.fetch = hf_streams_fetch;
	randombytes_buf(&settings.boot_id, sizeof(settings.boot_id));
	randombytes_buf(&settings.seed, sizeof(settings.seed));
	randombytes_buf(settings.token_key, sizeof(settings.token_key));
	settings.boot_id |= 1; /* a boot ID must not be 0 */
	d->syncd.sync = hf_sync_new(&settings, keys, &output, hf_now_us());
	if (!d->syncd.sync)
		hf_error("out of memory");
	return d->syncd.sync ? 0 : -ENOMEM;
}

/* A jump of the wall clock by more than this suggests that the machine was restored from a VM
 * snapshot, so syncd takes a new boot ID. That is harmless if an operator has only set the
 * clock. */
#define WALL_LEAP_MS 2000
static void check_wall_clock(struct daemon *d)
{
	struct timespec wall, running;
	int64_t ahead;

	clock_gettime(CLOCK_REALTIME, &wall);
	clock_gettime(CLOCK_BOOTTIME, &running);
	ahead = (wall.tv_sec - running.tv_sec) * 1000 + (wall.tv_nsec - running.tv_nsec) / 1000000;
	if (d->wall_ahead && llabs(ahead - d->wall_ahead) > WALL_LEAP_MS)
		hf_sync_renew_boot_id(d->syncd.sync, hf_now_us());
	d->wall_ahead = ahead;
	hf_sync_set_wall_clock(d->syncd.sync, hf_stamp_from_wall_clock(), hf_now_us());
}

static void on_core_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("doing periodic work");
	struct daemon *d = timer->data;

	check_wall_clock(d);
	hf_sync_tick(d->syncd.sync, hf_now_us());
}

/* Runs before the event loop blocks: flushes output to local clients, stops the loop once this node
 * has left the cluster, and sets the timer to the core's deadline. */
static void before_waiting(uv_prepare_t *prepare)
{
	struct daemon *d = prepare->data;
	const struct hf_sync *sync = d->syncd.sync;
	int64_t wait;

	hf_node_socket_flush(&d->nodes);
	if (d->stopping && sync->joiner.readiness == HF_GONE)
		uv_stop(&d->syncd.loop);
	uv_update_time(&d->syncd.loop);
	wait = sync->deadline.us - hf_now_us().us;
	if (sync->deadline.us == HF_NEVER)
		uv_timer_stop(&d->timer);
	else
		uv_timer_start(&d->timer, on_core_timer, wait > 0 ? (wait + 999) / 1000 : 0, 0);
}

static const struct hf_fixed_key fixed_keys[] = {
	HF_FIXED_TEXT("cluster.name", cluster.name),
	HF_FIXED_VALUE("cluster.port", cluster.port),
	HF_FIXED_VALUE("cluster.owners", cluster.owners),
	HF_FIXED_VALUE("node.name", node.name),
	HF_FIXED_VALUE("node.gossip_address", node.gossip_address),
	HF_FIXED_VALUE("tables.flows", flows),
	HF_FIXED_VALUE("metrics", metrics),
	{ .name = NULL },
};

static void apply_config(struct daemon *d, const struct hf_config *next,
			 const struct hf_seal_keys *keys)
{
	const struct hf_member_facts *f = &d->syncd.sync->self->facts;

	hf_config_free(d->syncd.config);
	d->syncd.config = next;
	d->syncd.sync->keys = *keys;
	hf_seeds_reload(&d->seeds);
	hf_sync_set_self(d->syncd.sync, f->config, f->tables, next->node.weight,
			 d->syncd.sync->serving, hf_now_us());
	hf_info("reloaded: %u keys, %u seeds", keys->count, next->cluster.seed_count);
}

static int reload_config(void *context, bool is_dry_run)
{
	struct daemon *d = context;
	const struct hf_config *next = NULL;
	struct hf_seal_keys keys;
	int err = hf_config_load_or_log(d->options.config_path, &next);

	if (err)
		return err;
	if (!hf_config_may_reload(d->options.config_path, fixed_keys, d->syncd.config, next))
		err = -EINVAL;
	if (!err)
		err = read_keys(next, &keys);
	if (!err && !is_dry_run)
		apply_config(d, next, &keys);
	else
		hf_config_free(next);
	sodium_memzero(&keys, sizeof(keys));
	return err;
}

/* `syncd` is the first member of a struct daemon, so the pointers are equal. */
static const char *reload_all(struct hf_syncd *syncd, bool is_dry_run)
{
	return hf_run_reload(reload_config, syncd, is_dry_run, syncd->reload_error);
}

static void on_reload(void *context)
{
	reload_all(context, false);
}

/* Handles the stop signal: starts to hand this node's records over to other nodes and to leave the
 * cluster. A second signal stops at once. */
static void leave_cluster(void *context)
{
	struct daemon *d = context;

	if (d->stopping) {
		hf_warning("stopped before all records were handed over");
		uv_stop(&d->syncd.loop);
		return;
	}
	d->stopping = true;
	hf_sync_leave(d->syncd.sync, hf_now_us());
}

static void start_loop(struct daemon *d)
{
	uv_timer_init(&d->syncd.loop, &d->timer);
	uv_prepare_init(&d->syncd.loop, &d->prepare);
	d->timer.data = d->prepare.data = d;
	uv_prepare_start(&d->prepare, before_waiting);
	d->signals =
		(struct hf_signals){ .reload = on_reload, .stop = leave_cluster, .context = d };
	hf_signals_start(&d->signals, &d->syncd.loop);
	hf_metrics_start(&d->metrics, &d->syncd.loop, &d->syncd.config->metrics, HF_METRICS_SYNCD,
			 hf_syncd_metrics, &d->syncd);
	hf_seeds_start(&d->seeds, &d->syncd);
}

static int open_all(struct daemon *d, const struct passwd *user)
{
	struct hf_seal_keys keys;
	struct hf_seed_route route;
	int err = find_endpoint(d, &route);

	if (!err)
		err = read_keys(d->syncd.config, &keys);
	if (!err)
		err = hf_udp_open(&d->udp, &d->syncd, &d->endpoint);
	if (!err)
		listen_at_own_seed(d, &route);
	if (!err)
		err = hf_user_become(user);
	if (!err)
		err = hf_node_socket_open(&d->nodes, &d->syncd);
	if (!err)
		err = hf_streams_open(&d->streams, &d->syncd, &d->endpoint);
	if (!err)
		err = create_core(d, &keys, route.datagram_size);
	sodium_memzero(&keys, sizeof(keys));
	if (err)
		return err;
	start_loop(d);
	check_files(d);
	hf_info("node %s of cluster %s at %s, datagrams of %u bytes", d->syncd.config->node.name,
		d->syncd.config->cluster.name,
		HF_ENDPOINT_STR(&d->endpoint.address, d->endpoint.port), route.datagram_size);
	return 0;
}

int hf_daemon_run(const struct hf_daemon_options *options)
{
	static struct daemon the_daemon; /* lasts until the process exits */
	const struct passwd *user = geteuid() ? NULL : hf_user_find(options->user, NULL);
	struct daemon *d = &the_daemon;
	int err, lock;

	d->options = *options;
	d->udp.fd = d->seed_listener.fd = -1;
	d->syncd.instance = options->instance;
	d->syncd.reload = reload_all;
	d->syncd.started = hf_now_us();
	err = hf_config_load_or_log(options->config_path, &d->syncd.config);
	if (err)
		return err;
	lock = (geteuid() == 0 && !user) || hf_user_make_directory(user, HF_RUN_DIRECTORY,
								   HF_SYNCD_DIRECTORY) < 0
		       ? -EPERM
		       : hf_user_lock(user, HF_SYNCD_DIRECTORY, "syncd", options->instance);
	if (lock < 0 || uv_loop_init(&d->syncd.loop) < 0)
		return lock < 0 ? lock : -ENOMEM;
	err = open_all(d, user);
	hf_preflight_unblock_signals();
	if (!err) {
		hf_notify_ready();
		uv_run(&d->syncd.loop, UV_RUN_DEFAULT);
		hf_notice("stopped");
	}
	hf_server_close(d->nodes.server);
	hf_loop_close_all(&d->syncd.loop);
	hf_sync_delete(d->syncd.sync);
	close(d->udp.fd);
	close(d->seed_listener.fd);
	close(lock);
	/* -EINVAL is reserved for an invalid configuration. */
	return err == -EINVAL ? -EIO : err;
}
