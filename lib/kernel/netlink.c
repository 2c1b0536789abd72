// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/netlink.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/base/step.h"

/* Handles NLMSG_DONE and NLMSG_ERROR, and sets errno from them. A dump may report its failure only
 * in NLMSG_DONE, which libmnl's default handler treats as success. */
static int end_answers(const struct nlmsghdr *message, void *context)
{
	const int *result = mnl_nlmsg_get_payload(message);

	(void)context;
	errno = mnl_nlmsg_get_payload_len(message) < sizeof(*result) ? 0 : -*result;
	return errno ? MNL_CB_ERROR : MNL_CB_STOP;
}

int hf_netlink_request_on(struct mnl_socket *kernel, const struct nlmsghdr *request,
			  mnl_cb_t on_answer, void *context)
{
	HF_TIMED_STEP("waiting for the kernel's answer by netlink");
	static mnl_cb_t ends[] = { [NLMSG_ERROR] = end_answers, [NLMSG_DONE] = end_answers };
	const bool has_end = request->nlmsg_flags & NLM_F_ACK ||
			     (request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
	/* The largest size in which the kernel sends dumps. */
	char buffer[32768] __attribute__((aligned(8)));
	ssize_t got = mnl_socket_sendto(kernel, request, request->nlmsg_len);

	while (got > 0 && (got = mnl_socket_recvfrom(kernel, buffer, sizeof(buffer))) > 0) {
		got = mnl_cb_run2(buffer, got, 0, 0, on_answer, context, ends,
				  MNL_ARRAY_SIZE(ends));
		if (!has_end)
			break;
	}
	return got < 0 ? -errno : 0;
}

int hf_netlink_request(int bus, const struct nlmsghdr *request, mnl_cb_t on_answer, void *context)
{
	struct mnl_socket *kernel = mnl_socket_open2(bus, SOCK_CLOEXEC);
	int err;

	if (!kernel)
		return -errno;
	err = hf_netlink_request_on(kernel, request, on_answer, context);
	mnl_socket_close(kernel);
	return err;
}

int hf_netlink_get_link(const char *name, mnl_cb_t on_answer, void *context)
{
	char buffer[64] __attribute__((aligned(8))) = { 0 };
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST;
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	if (!mnl_attr_put_strz_check(request, sizeof(buffer), IFLA_IFNAME, name))
		return -ENAMETOOLONG;
	return hf_netlink_request(NETLINK_ROUTE, request, on_answer, context);
}

static int parse_ifindex(const struct nlmsghdr *answer, void *ifindex)
{
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(answer);

	*(uint32_t *)ifindex = link->ifi_index;
	return MNL_CB_OK;
}

uint32_t hf_netlink_get_ifindex(const char *name)
{
	uint32_t ifindex = 0;

	hf_netlink_get_link(name, parse_ifindex, &ifindex);
	return ifindex;
}

void hf_netlink_parse_attrs(const struct nlmsghdr *message, size_t header,
			    const struct nlattr **table, uint16_t max)
{
	const struct nlattr *a;

	mnl_attr_for_each (a, message, header)
		if (mnl_attr_get_type(a) <= max)
			table[mnl_attr_get_type(a)] = a;
}

void hf_netlink_parse_nested(const struct nlattr *nest, const struct nlattr **table, uint16_t max)
{
	const struct nlattr *a;

	mnl_attr_for_each_nested (a, nest)
		if (mnl_attr_get_type(a) <= max)
			table[mnl_attr_get_type(a)] = a;
}

uint32_t hf_netlink_attr_u32(const struct nlattr *attribute)
{
	return attribute ? mnl_attr_get_u32(attribute) : 0;
}

bool hf_netlink_attr_address(const struct nlattr *attribute, uint8_t af, struct hf_address *address)
{
	struct hf_address a = { .family = af == AF_INET ? 4 : 6 };

	if (!attribute || mnl_attr_get_payload_len(attribute) != hf_address_length(a.family))
		return false;
	memcpy(a.word, mnl_attr_get_payload(attribute), hf_address_length(a.family));
	*address = a;
	return true;
}
