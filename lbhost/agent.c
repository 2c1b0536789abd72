// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/agent.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

#include "lbhost/setup/manual_setup.h"
#include "lbhost/bpf/types.h"
#include "lbhost/dataplane/hooks.h"
#include "lbhost/host_metrics.h"
#include "lbhost/leave.h"
#include "lbhost/lists/list_server.h"
#include "lbhost/setup/local_route.h"
#include "lbhost/dataplane/native_marker.h"
#include "lbhost/dataplane/service_sockets.h"
#include "lbhost/setup/setup.h"
#include "lib/bpf/bpf_log.h"
#include "lib/bpf/cls_bpf.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/base/cleanup.h"
#include "lib/daemon/handle.h"
#include "lib/base/log.h"
#include "lib/kernel/repairs.h"
#include "lib/daemon/metrics_server.h"
#include "lib/daemon/signals.h"
#include "lib/bpf/features.h"
#include "lib/daemon/preflight.h"
#include "lib/base/step.h"

struct agent {
	struct hf_host host;
	int netlink;	  /* a netlink socket: changes of addresses, routes, and tc's filters */
	bool has_changed; /* netlink has reported a change since the last tick */
	bool has_hiding_routes; /* new routes may take precedence over the VIPs' local routes */
	uv_loop_t loop;
	struct hf_signals signals;
	uv_poll_t netlink_poll, claims_poll;
	uv_timer_t tick_timer, settings_timer;
	struct hf_metrics_server metrics;
	struct hf_list_server lists;
};

#define TICK_MS	  1000 /* how often to check what the kernel does not report */
#define SYSCTL_MS 2000 /* how often to check sysctls */

static int open_netlink_monitor(void)
{
	struct sockaddr_nl local = {
		.nl_family = AF_NETLINK,
		.nl_groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV4_ROUTE |
			     RTMGRP_IPV6_ROUTE | RTMGRP_TC,
	};
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);

	if (fd < 0 || bind(fd, (struct sockaddr *)&local, sizeof(local)) < 0) {
		hf_error("can't follow changes of the host's network: %s", strerror(errno));
		if (fd >= 0)
			close(fd);
		return -EIO;
	}
	return fd;
}

/* Parses a batch of netlink notifications, and sets a->has_hiding_routes if a new route may
 * override a VIP's local route. Returns whether an address was added or removed. */
static bool parse_changes(struct agent *a, const struct nlmsghdr *message, int length)
{
	const struct hf_host_settings *s = a->host.settings;
	bool has_addresses = false;
	struct hf_prefix route;

	for (; mnl_nlmsg_ok(message, length); message = mnl_nlmsg_next(message, &length)) {
		has_addresses |=
			message->nlmsg_type == RTM_NEWADDR || message->nlmsg_type == RTM_DELADDR;
		for (uint32_t i = 0; i < s->allowed_count[HF_HOST_VIP]; i++)
			a->has_hiding_routes |= hf_local_route_may_hide(&s->allowed[HF_HOST_VIP][i],
									message, &route);
	}
	return has_addresses;
}

/* Handles netlink notifications. After any address change, all addresses are read again. The same
 * happens if the socket has overflowed; libuv then stops polling it, so polling is restarted. */
static void on_network(uv_poll_t *handle, int status, int events)
{
	HF_TIMED_STEP("following changes of the network");
	char report[8192] __attribute__((aligned(8)));
	struct agent *a = handle->data;
	bool is_stale = status < 0;
	ssize_t got;

	(void)events;
	while ((got = recv(a->netlink, report, sizeof(report), 0)) > 0 || errno == ENOBUFS) {
		is_stale |= got < 0 || parse_changes(a, (const struct nlmsghdr *)report, (int)got);
		a->has_hiding_routes |= got < 0;
	}
	a->has_changed = true;
	if (is_stale) {
		hf_host_refresh_addresses(&a->host);
		/* A new bridge's first container starts at once. */
		hf_hairpin_on_network_change(a->host.hairpin);
		hf_host_update_hairpin(&a->host);
	}
	if (status < 0)
		uv_poll_start(handle, UV_READABLE, on_network);
}

static void maintain_settings(const struct hf_host_settings *settings, bool has_hiding_routes)
{
	if (settings->sets_up)
		hf_setup_apply(settings, has_hiding_routes);
	hf_manual_setup_check(settings);
}

/* Does the periodic work, which includes restoring programs and settings that other software has
 * removed. Restoring only once a second avoids a busy loop with software that removes them again at
 * once. */
static void on_tick(uv_timer_t *handle)
{
	HF_TIMED_STEP("doing periodic work");
	struct agent *a = handle->data;
	const bool has_changed = a->has_changed;

	a->has_changed = false;
	hf_host_advertise_list_port(&a->host, a->lists.port);
	hf_list_server_expire(&a->lists);
	hf_growing_map_grow_if_used(&a->host.askers);
	hf_host_restore(&a->host, has_changed);
	if (has_changed)
		maintain_settings(a->host.settings, a->has_hiding_routes);
	a->has_hiding_routes = false;
}

static void on_settings(uv_timer_t *handle)
{
	HF_TIMED_STEP("checking the host's settings");

	maintain_settings(((struct agent *)handle->data)->host.settings, false);
}

/* Sends the claims (reports to nodes that this host has a connection) that the BPF programs have
 * queued. Those programs already limit the rate (bpf/claim.h). */
static void on_claims(uv_poll_t *handle, int status, int events)
{
	struct agent *a = handle->data;

	(void)status;
	(void)events;
	ring_buffer__consume(a->host.claims);
}

static void stop_loop(void *context)
{
	uv_stop(&((struct agent *)context)->loop);
}

static int run_loop(struct agent *a, const struct hf_host_settings *settings)
{
	int err = uv_loop_init(&a->loop);

	if (err) {
		hf_error("can't create an event loop: %s", uv_strerror(err));
		return err;
	}
	a->signals = (struct hf_signals){ .stop = stop_loop, .context = a };
	hf_signals_start(&a->signals, &a->loop);
	uv_poll_init(&a->loop, &a->netlink_poll, a->netlink);
	a->netlink_poll.data = a;
	uv_poll_start(&a->netlink_poll, UV_READABLE, on_network);
	uv_poll_init(&a->loop, &a->claims_poll, ring_buffer__epoll_fd(a->host.claims));
	a->claims_poll.data = a;
	uv_poll_start(&a->claims_poll, UV_READABLE, on_claims);
	uv_timer_init(&a->loop, &a->tick_timer);
	a->tick_timer.data = a;
	uv_timer_start(&a->tick_timer, on_tick, TICK_MS, TICK_MS);
	uv_timer_init(&a->loop, &a->settings_timer);
	a->settings_timer.data = a;
	uv_timer_start(&a->settings_timer, on_settings, 0, SYSCTL_MS);
	hf_metrics_start(&a->metrics, &a->loop, &settings->metrics, HF_METRICS_LBHOST,
			 hf_host_metrics, &a->host);
	a->lists.reporter = hf_reporter_start(&a->loop, &a->host);
	if (a->lists.reporter)
		a->lists.meter = hf_load_meter_new(&a->loop, &a->host,
						   hf_reporter_results(a->lists.reporter));
	hf_list_server_start(&a->lists, &a->loop, &a->host);
	hf_host_advertise_list_port(&a->host, a->lists.port);

	hf_preflight_unblock_signals();
	hf_notify_ready();
	uv_run(&a->loop, UV_RUN_DEFAULT);

	hf_metrics_stop(&a->metrics);
	hf_host_advertise_list_port(&a->host, 0);
	hf_list_server_stop(&a->lists);
	uv_walk(&a->loop, hf_handle_close_if_open, NULL);
	uv_run(&a->loop, UV_RUN_DEFAULT);
	uv_loop_close(&a->loop);
	free(a->lists.meter);
	free(a->lists.reporter);
	return 0;
}

/* Fails unless at least one of the configured interfaces exists. The others may appear later. */
static int require_interface(const struct hf_host_settings *s)
{
	for (uint32_t i = 0; i < s->interface_count; i++)
		if (if_nametoindex(s->interface[i]))
			return 0;
	hf_error("there is no interface %s; `ip link` lists them", s->interface[0]);
	return -ENODEV;
}

static int try_start(struct hf_host *host, const struct hf_host_settings *settings,
		     struct hf_xdp_attempt *attempt)
{
	int err = hf_host_open(host, settings, attempt);

	if (!err && settings->sets_up)
		err = hf_setup_apply(settings, true);
	if (!err)
		err = hf_hooks_probe_drivers(settings, host->bpf, attempt);
	hf_xdp_attempt_close(attempt);
	return err ? err : hf_host_attach(host);
}

/* Loads and attaches the programs. Whether a driver accepts native XDP shows only after loading; if
 * one refuses (-ERESTART), the programs are loaded again, for tc. */
static int start_host(struct hf_host *host, const struct hf_host_settings *settings)
{
	struct hf_xdp_attempt attempt = { .count = 0 };
	int err = try_start(host, settings, &attempt);

	if (err == -ERESTART) {
		hf_host_close(host);
		err = try_start(host, settings, &attempt);
	}
	if (err)
		return err;
	if (attempt.drawback[0])
		hf_warning("lbhost stays in native XDP, although %s; --tc avoids that",
			   attempt.drawback);
	hf_native_marker_set(settings->instance, attempt.drawback[0]);
	return 0;
}

static int serve(struct agent *a, const struct hf_host_settings *settings)
{
	/* Subscribe to netlink before start_host() lists the addresses, so that no change is missed
	 * in between. */
	HF_AUTO_CLOSE int network = open_netlink_monitor();
	int err = network < 0 ? network : require_interface(settings);

	if (err)
		return err;
	a->netlink = network;
	err = start_host(&a->host, settings);
	/* Drop privileges, but fewer of them if lbhost must still open other namespaces, or copy
	 * sockets of other processes. */
	if (!err)
		err = settings->namespace_count || hf_service_sockets_are_needed(a->host.bpf)
			      ? hf_preflight_drop_admin()
			      : hf_preflight_drop_capabilities(false);
	if (!err) {
		hf_notice("decapsulating on %u interface%s, from %u allowed source%s",
			  settings->interface_count, settings->interface_count == 1 ? "" : "s",
			  settings->allowed_count[HF_HOST_NODE],
			  settings->allowed_count[HF_HOST_NODE] == 1 ? "" : "s");
		hf_xdp_backoff_clear(settings->instance);
		hf_repairs_persist_to(hf_host_repairs_path(settings->instance));
		err = run_loop(a, settings);
	}
	hf_host_close(&a->host);
	return err;
}

const char *hf_host_repairs_path(const char *instance)
{
	static char path[128];

	snprintf(path, sizeof(path), HF_RUN_DIRECTORY "/lbhost-%s.repairs", instance);
	return path;
}

/* Detaches the programs first, because VIPs must stay local as long as packets for them are
 * decapsulated. */
static int undo_host(const char *instance)
{
	int err = hf_hooks_detach(instance), restored = hf_setup_undo(instance);

	hf_clsact_remove_added();
	unlink(hf_host_repairs_path(instance));
	hf_host_cancel_leave(instance);
	return err ? err : restored;
}

int hf_host_run(const struct hf_host_settings *settings)
{
	struct agent a = { .netlink = -1 };
	int err = hf_kernel_check_requirements(false);
	HF_AUTO_CLOSE int lock =
		err ? err : hf_preflight_lock(HF_RUN_DIRECTORY, "lbhost", settings->instance);
	bool was_attached;

	if (lock < 0)
		return lock;
	hf_host_cancel_leave(settings->instance);
	was_attached = hf_host_is_pinned(settings->instance);
	err = serve(&a, settings);
	if (!err)
		hf_notice("stopped; packets are still decapsulated, until `lbhost --detach`");
	else if (was_attached)
		hf_warning("the programs of a former lbhost stay attached; correct this and start "
			   "again, or `lbhost --detach`");
	else
		undo_host(settings->instance);
	return err;
}

int hf_host_clean(const char *instance)
{
	HF_AUTO_CLOSE int lock = hf_preflight_lock(HF_RUN_DIRECTORY, "lbhost", instance);

	if (lock < 0)
		return lock;
	hf_bpf_log_open();
	hf_xdp_backoff_clear(instance);
	hf_xdp_attempt_forget_refusals(instance);
	hf_native_marker_remove(instance);
	return undo_host(instance);
}
