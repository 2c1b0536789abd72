// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/xdp_features.h"

#include <linux/genetlink.h>

#include "lib/kernel/netlink.h"

/* These are from linux/netdev.h (Linux 6.3), which Debian 12 does not have. */
#define NETDEV_FAMILY	      "netdev"
#define NETDEV_CMD_DEV_GET    1
#define NETDEV_A_DEV_IFINDEX  1
#define NETDEV_A_DEV_FEATURES 3

/* An attribute of an answer, which holds a number. */
struct wanted_attribute {
	uint16_t type;
	uint64_t value; /* 0: the answer does not have it */
};

static int find_attribute(const struct nlmsghdr *answer, void *data)
{
	struct wanted_attribute *wanted = data;
	const struct nlattr *a;

	mnl_attr_for_each (a, answer, GENL_HDRLEN) {
		if (mnl_attr_get_type(a) == wanted->type)
			wanted->value = mnl_attr_get_payload_len(a) == sizeof(uint16_t)
						? mnl_attr_get_u16(a)
						: mnl_attr_get_u64(a);
	}
	return MNL_CB_OK;
}

/* Sends one generic netlink request. Returns the attribute `wanted` of the answer, or 0 if it has
 * none. */
static uint64_t query_genetlink(uint16_t family, uint8_t command, uint16_t key, const void *value,
				size_t size, uint16_t wanted)
{
	char buffer[64] __attribute__((aligned(8))) = { 0 };
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct genlmsghdr *header = mnl_nlmsg_put_extra_header(request, sizeof(*header));
	struct wanted_attribute answer = { .type = wanted };

	request->nlmsg_type = family;
	request->nlmsg_flags = NLM_F_REQUEST;
	*header = (struct genlmsghdr){ .cmd = command, .version = 1 };
	mnl_attr_put(request, key, size, value);
	hf_netlink_request(NETLINK_GENERIC, request, find_attribute, &answer);
	return answer.value;
}

/* Returns the id of the generic netlink family "netdev", or 0 if the kernel lacks it. The result is
 * cached, since such a kernel runs modprobe for each query, and waits for it. */
static uint16_t find_netdev_family(void)
{
	static int family = -1;

	if (family < 0)
		family = (int)query_genetlink(GENL_ID_CTRL, CTRL_CMD_GETFAMILY,
					      CTRL_ATTR_FAMILY_NAME, NETDEV_FAMILY,
					      sizeof(NETDEV_FAMILY), CTRL_ATTR_FAMILY_ID);
	return family;
}

bool hf_xdp_read_features(uint32_t ifindex, uint64_t *features)
{
	const uint16_t netdev = find_netdev_family();

	if (netdev)
		*features = query_genetlink(netdev, NETDEV_CMD_DEV_GET, NETDEV_A_DEV_IFINDEX,
					    &ifindex, sizeof(ifindex), NETDEV_A_DEV_FEATURES);
	return netdev;
}
