// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/cgroup.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/socket.h>
#include <sys/vfs.h>

#include "lib/base/cleanup.h"
#include "lib/bpf/bpffs.h"

#ifndef SO_NETNS_COOKIE /* glibc 2.36 lacks it */
#define SO_NETNS_COOKIE 71
#endif

uint64_t hf_netns_cookie(void)
{
	HF_AUTO_CLOSE int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	socklen_t length = sizeof(uint64_t);
	uint64_t value = 0;

	getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &value, &length);
	return value;
}

int hf_link_attach(const char *instance, const char *bpffs_pin, const struct bpf_program *program,
		   int target_fd)
{
	HF_AUTO_CLOSE int target = target_fd;
	HF_AUTO_CLOSE int old_link = -1;
	HF_AUTO_CLOSE int link = -1;

	if (target < 0)
		return -errno;
	old_link = hf_bpffs_open(instance, bpffs_pin);
	if (old_link >= 0 && bpf_link_update(old_link, bpf_program__fd(program), NULL) == 0)
		return 0;
	link = bpf_link_create(bpf_program__fd(program), target,
			       bpf_program__expected_attach_type(program), NULL);
	return link < 0 ? link : hf_bpffs_pin(instance, bpffs_pin, link);
}

int hf_cgroup_open_root(void)
{
	static const char *const paths[] = { "/sys/fs/cgroup", "/sys/fs/cgroup/unified" };
	struct statfs fs;

	for (int i = 0; i < 2; i++)
		if (statfs(paths[i], &fs) == 0 && fs.f_type == CGROUP2_SUPER_MAGIC)
			return open(paths[i], O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	errno = ENODEV;
	return -1;
}

/* A link that was detached still exists, but has no
 * namespace or cgroup. */
bool hf_link_is_attached(const char *instance, const char *bpffs_pin)
{
	struct bpf_link_info info = { 0 };

	return hf_bpf_get_info_and_close(hf_bpffs_open(instance, bpffs_pin), &info, sizeof(info)) &&
	       (info.type == BPF_LINK_TYPE_NETNS ? info.netns.netns_ino : info.cgroup.cgroup_id);
}
