// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/namespaces.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <limits.h>
#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/kernel/netlink.h"

static int open_namespace(const char *name)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/run/netns/%s", name);
	return open(strchr(name, '/') ? name : path, O_RDONLY | O_CLOEXEC);
}

static int parse_nsid_reply(const struct nlmsghdr *reply, void *id)
{
	const struct nlattr *a;

	mnl_attr_for_each (a, reply, sizeof(struct rtgenmsg))
		if (mnl_attr_get_type(a) == NETNSA_NSID)
			*(int32_t *)id = mnl_attr_get_u32(a);
	return MNL_CB_OK;
}

/* Sends a request of this type for the namespace `fd`, and reads the id from the reply. */
static int request_nsid(uint16_t type, int fd, int32_t *id)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	mnl_nlmsg_put_extra_header(request, sizeof(struct rtgenmsg));
	mnl_attr_put_u32(request, NETNSA_FD, fd);
	/* An id of -1 lets the kernel choose one. */
	if (type == RTM_NEWNSID)
		mnl_attr_put_u32(request, NETNSA_NSID, (uint32_t)-1);
	return hf_netlink_request(NETLINK_ROUTE, request, parse_nsid_reply, id);
}

/* Returns the id that the namespace has in ours, or a negative errno. Assigns one if it has none.
 * Inode numbers would not do, because they are reused. */
static int find_nsid(const char *name)
{
	HF_AUTO_CLOSE int fd = open_namespace(name);
	int32_t id = -1;
	int err = fd < 0 ? -errno : request_nsid(RTM_NEWNSID, fd, &id);

	if (!err || err == -EEXIST)
		err = request_nsid(RTM_GETNSID, fd, &id);
	if (!err && id < 0)
		err = -ENOENT;
	return err ? err : id;
}

void hf_namespace_refresh(struct hf_namespace *ns, uint32_t i, int map)
{
	const int id = find_nsid(ns->name);
	const struct hf_host_namespace now = { .is_set = id >= 0, .id = id < 0 ? 0 : id };

	if (ns->is_initialized && now.is_set == ns->stored.is_set && now.id == ns->stored.id)
		return;
	if (bpf_map_update_elem(map, &i, &now, BPF_ANY) < 0) {
		hf_error("can't note network namespace %s: %s", ns->name, strerror(errno));
		return;
	}
	if (now.is_set)
		hf_notice("looking for connections in network namespace %s, too", ns->name);
	else
		hf_warning("network namespace %s: %s; its connections are not known until it is "
			   "there",
			   ns->name, strerror(-id));
	ns->stored = now;
	ns->is_initialized = true;
}
