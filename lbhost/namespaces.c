// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/namespaces.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <limits.h>
#include <linux/net_namespace.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/ask_kernel.h"
#include "lib/log.h"

static int open_namespace(const char *name)
{
	char path[PATH_MAX];

	if (strchr(name, '/'))
		return open(name, O_RDONLY | O_CLOEXEC);
	snprintf(path, sizeof(path), "/run/netns/%s", name);
	return open(path, O_RDONLY | O_CLOEXEC);
}

static int take_reply(const struct nlmsghdr *reply, void *id)
{
	const struct nlattr *a;

	mnl_attr_for_each (a, reply, sizeof(struct rtgenmsg))
		if (mnl_attr_get_type(a) == NETNSA_NSID)
			*(int32_t *)id = mnl_attr_get_u32(a);
	return MNL_CB_OK;
}

/* Sends a request of this type for the namespace `fd`, and reads the id from the reply. */
static int ask_namespace(uint16_t type, int fd, int32_t *id)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);
	struct rtgenmsg *header;

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
	header = mnl_nlmsg_put_extra_header(request, sizeof(*header));
	header->rtgen_family = AF_UNSPEC;
	mnl_attr_put_u32(request, NETNSA_FD, fd);
	if (type == RTM_NEWNSID)
		mnl_attr_put_u32(request, NETNSA_NSID, (uint32_t)-1); /* any */
	return hf_ask_kernel(NETLINK_ROUTE, request, take_reply, id);
}

/* Returns the id that the namespace has in ours, or a negative errno. Assigns one if it has
 * none. */
static int id_of(int fd)
{
	int32_t id = -1;
	int err = ask_namespace(RTM_NEWNSID, fd, &id);

	if (!err || err == -EEXIST)
		err = ask_namespace(RTM_GETNSID, fd, &id);
	if (!err && id < 0)
		err = -ENOENT;
	return err ? err : id;
}

/* Identifies the namespace by its id, because inode numbers are reused. */
static struct hf_host_namespace find_namespace(const char *name, const char **why)
{
	struct hf_host_namespace found = { .is_set = 0 };
	int fd = open_namespace(name), id = fd < 0 ? -errno : id_of(fd);

	if (fd >= 0)
		close(fd);
	if (id >= 0)
		found = (struct hf_host_namespace){ .is_set = 1, .id = id };
	else
		*why = strerror(-id);
	return found;
}

void hf_namespace_refresh(struct hf_namespace *ns, uint32_t i, int map)
{
	const char *why = NULL;
	struct hf_host_namespace now = find_namespace(ns->name, &why);

	if (ns->looked && now.is_set == ns->last.is_set && now.id == ns->last.id)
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
			   ns->name, why);
	ns->last = now;
	ns->looked = true;
}
