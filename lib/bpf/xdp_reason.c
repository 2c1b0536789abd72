// SPDX-License-Identifier: BSD-2-Clause
/* Finds out why a driver refuses a native XDP program. BPF links, by which the daemons attach
 * theirs, report only an errno. Netlink also has the driver's own message. */
#include "lib/bpf/xdp_link.h"

#include <libmnl/libmnl.h>
#include <linux/if_link.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#define ANSWER_SIZE 8192

static int parse_extack_message(const struct nlattr *attribute, void *reason)
{
	if (mnl_attr_get_type(attribute) == NLMSGERR_ATTR_MSG)
		snprintf(reason, HF_XDP_REASON_SIZE, "%.*s",
			 (int)mnl_attr_get_payload_len(attribute),
			 (const char *)mnl_attr_get_payload(attribute));
	return MNL_CB_OK;
}

/* `program`: its descriptor, or -1 to detach the program. Returns whether that was done. */
static bool set_program(struct mnl_socket *socket, uint32_t ifindex, int program,
			char reason[HF_XDP_REASON_SIZE])
{
	char buffer[ANSWER_SIZE] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer), *answer = request;
	const struct nlmsgerr *error = mnl_nlmsg_get_payload(answer);
	struct ifinfomsg *link;
	struct nlattr *xdp;
	ssize_t got;

	request->nlmsg_type = RTM_SETLINK;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	link = mnl_nlmsg_put_extra_header(request, sizeof(*link));
	link->ifi_index = (int)ifindex;
	xdp = mnl_attr_nest_start(request, IFLA_XDP);
	mnl_attr_put_u32(request, IFLA_XDP_FD, (uint32_t)program);
	mnl_attr_put_u32(request, IFLA_XDP_FLAGS,
			 XDP_FLAGS_DRV_MODE | (program < 0 ? 0 : XDP_FLAGS_UPDATE_IF_NOEXIST));
	mnl_attr_nest_end(request, xdp);
	if (mnl_socket_sendto(socket, request, request->nlmsg_len) < 0)
		return false;
	got = mnl_socket_recvfrom(socket, buffer, sizeof(buffer));
	if (got <= 0 || !mnl_nlmsg_ok(answer, (int)got) || answer->nlmsg_type != NLMSG_ERROR)
		return false;
	/* The attributes follow the header directly, because the reply does not contain the request
	 * (NETLINK_CAP_ACK). */
	if (answer->nlmsg_flags & NLM_F_ACK_TLVS)
		mnl_attr_parse(answer, sizeof(*error), parse_extack_message, reason);
	return error->error == 0;
}

const char *hf_xdp_refusal_reason(uint32_t ifindex, int program, int err,
				  char reason[HF_XDP_REASON_SIZE])
{
	struct mnl_socket *socket = mnl_socket_open2(NETLINK_ROUTE, SOCK_CLOEXEC);
	int yes = 1;

	reason[0] = '\0';
	if (socket && mnl_socket_bind(socket, 0, MNL_SOCKET_AUTOPID) == 0 &&
	    mnl_socket_setsockopt(socket, NETLINK_EXT_ACK, &yes, sizeof(yes)) == 0 &&
	    mnl_socket_setsockopt(socket, NETLINK_CAP_ACK, &yes, sizeof(yes)) == 0 &&
	    set_program(socket, ifindex, program, reason))
		set_program(socket, ifindex, -1, reason);
	if (socket)
		mnl_socket_close(socket);
	reason[strcspn(reason, "\n")] = '\0'; /* some drivers add a newline */
	if (!reason[0])
		snprintf(reason, HF_XDP_REASON_SIZE, "%s", strerror(-err));
	return reason;
}
