// SPDX-License-Identifier: BSD-2-Clause
/* Passes the kernel's reports about BIRD's routes to core/kernel_routes.h. */
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "bgp/daemon_state.h"
#include "lib/base/step.h"
#include "lib/kernel/networkd.h"
#include "lib/kernel/repairs.h"

/* Netlink reads per callback, so that a full routing table can't stall the loop. */
#define MAX_BATCH 1000

static void handle_route_message(struct hf_kernel_routes *routes, const struct nlmsghdr *message)
{
	const struct rtmsg *route = mnl_nlmsg_get_payload(message);
	const enum hf_family_index family = route->rtm_family == AF_INET ? HF_IPV4 : HF_IPV6;
	const char *subject = family == HF_IPV4 ? "BIRD's IPv4 routes" : "BIRD's IPv6 routes";

	if (route->rtm_protocol != RTPROT_BIRD)
		return;
	if (message->nlmsg_type == RTM_DELROUTE)
		hf_kernel_routes_removed(routes, family, message->nlmsg_pid);
	else if (hf_kernel_routes_added(routes, family, message->nlmsg_pid, hf_now()) &&
		 hf_repair_record(subject, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("another program had removed %s from the kernel, and they are back; if "
			   "it is systemd-networkd, set " HF_NETWORKD_ROUTES "=no in networkd.conf",
			   subject);
}

static int handle_netlink_message(const struct nlmsghdr *message, void *routes)
{
	const struct ifaddrmsg *address = mnl_nlmsg_get_payload(message);

	if (message->nlmsg_type == RTM_NEWROUTE || message->nlmsg_type == RTM_DELROUTE)
		handle_route_message(routes, message);
	/* Ignores addresses with a lifetime, which lbnode keeps renewing. */
	else if (address->ifa_flags & IFA_F_PERMANENT)
		hf_kernel_routes_address_changed(routes, message->nlmsg_type == RTM_NEWADDR);
	return MNL_CB_OK;
}

/* Reads route and address changes. An overrun of the netlink socket is harmless, because one
 * reported removal is enough to have BIRD export all routes again. */
static void on_netlink_readable(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("following the kernel's routes");
	char buffer[8192] __attribute__((aligned(8)));
	struct hf_bgp *b = poll->data;
	ssize_t got;

	(void)events;
	for (int i = 0;
	     i < MAX_BATCH && (got = mnl_socket_recvfrom(b->netlink, buffer, sizeof(buffer))) > 0;
	     i++)
		mnl_cb_run(buffer, got, 0, 0, handle_netlink_message, &b->driver.poll.kernel);
	if (status < 0) /* libuv stops polling a socket in error */
		uv_poll_start(poll, UV_READABLE, on_netlink_readable);
}

void hf_bgp_watch_routes(struct hf_bgp *b)
{
	const unsigned int groups = RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE | RTMGRP_IPV4_IFADDR;

	b->netlink = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (!b->netlink || mnl_socket_bind(b->netlink, groups, MNL_SOCKET_AUTOPID) < 0) {
		hf_warning("can't follow the kernel's routes: %s; if another program removes "
			   "BIRD's, they stay away until its next scan",
			   strerror(errno));
		return;
	}
	uv_poll_init(&b->loop, &b->netlink_poll, mnl_socket_get_fd(b->netlink));
	b->netlink_poll.data = b;
	uv_poll_start(&b->netlink_poll, UV_READABLE, on_netlink_readable);
}
