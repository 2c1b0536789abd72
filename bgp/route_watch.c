// SPDX-License-Identifier: BSD-2-Clause
/* Passes the kernel's reports about BIRD's routes to core/kernel_routes.h. */
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <string.h>

#include "bgp/host.h"
#include "lib/base/step.h"
#include "lib/kernel/networkd.h"
#include "lib/kernel/repairs.h"

#define AT_ONCE 1000 /* reports, so that a full table does not hold up the loop */

static void take_route(struct hf_kernel_routes *routes, const struct nlmsghdr *message)
{
	const struct rtmsg *route = mnl_nlmsg_get_payload(message);
	const enum hf_family_index family = route->rtm_family == AF_INET ? HF_IPV4 : HF_IPV6;
	const char *what = family == HF_IPV4 ? "BIRD's IPv4 routes" : "BIRD's IPv6 routes";

	if (route->rtm_protocol != RTPROT_BIRD)
		return;
	if (message->nlmsg_type == RTM_DELROUTE)
		hf_kernel_routes_removed(routes, family, message->nlmsg_pid);
	else if (hf_kernel_routes_added(routes, family, message->nlmsg_pid, hf_now()) &&
		 hf_repair_record(what, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("another program had removed %s from the kernel, and they are back; if "
			   "it is systemd-networkd, set " HF_NETWORKD_ROUTES "=no in networkd.conf",
			   what);
}

static int take_report(const struct nlmsghdr *message, void *routes)
{
	const struct ifaddrmsg *address = mnl_nlmsg_get_payload(message);

	if (message->nlmsg_type == RTM_NEWROUTE || message->nlmsg_type == RTM_DELROUTE)
		take_route(routes, message);
	else if (address->ifa_flags & IFA_F_PERMANENT) /* unlike those that lbnode keeps renewing */
		hf_kernel_routes_address(routes, message->nlmsg_type == RTM_NEWADDR);
	return MNL_CB_OK;
}

/* Reports that the kernel had to drop are not missed: the first removal is enough. */
static void on_route_reports(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("following the kernel's routes");
	char room[8192] __attribute__((aligned(8)));
	struct hf_bgp *b = poll->data;
	ssize_t got;

	(void)events;
	for (int i = 0;
	     i < AT_ONCE && (got = mnl_socket_recvfrom(b->kernel, room, sizeof(room))) > 0; i++)
		mnl_cb_run(room, got, 0, 0, take_report, &b->driver.look.kernel);
	if (status < 0) /* libuv stops polling a socket in error */
		uv_poll_start(poll, UV_READABLE, on_route_reports);
}

void hf_bgp_watch_routes(struct hf_bgp *b)
{
	const unsigned int groups = RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE | RTMGRP_IPV4_IFADDR;

	b->kernel = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (!b->kernel || mnl_socket_bind(b->kernel, groups, MNL_SOCKET_AUTOPID) < 0) {
		hf_warning("can't follow the kernel's routes: %s; if another program removes "
			   "BIRD's, they stay away until its next scan",
			   strerror(errno));
		return;
	}
	uv_poll_init(&b->loop, &b->kernel_reports, mnl_socket_get_fd(b->kernel));
	b->kernel_reports.data = b;
	uv_poll_start(&b->kernel_reports, UV_READABLE, on_route_reports);
}
