// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/socket_programs.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"

#ifndef SO_NETNS_COOKIE /* glibc 2.36 lacks it */
#define SO_NETNS_COOKIE 71
#endif

#define SK_LOOKUP_LINK "socket"
#define SENDMSG4_LINK  "answer4"
#define SENDMSG6_LINK  "answer6"

/* Returns the kernel's cookie (ID) of this network namespace. Returns 0 on kernels without
 * SO_NETNS_COOKIE; the BPF programs then match no socket. */
static uint64_t read_netns_cookie(void)
{
	HF_AUTO_CLOSE int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	socklen_t length = sizeof(uint64_t);
	uint64_t value = 0;

	getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &value, &length);
	return value;
}

/* Whether tc programs may store sockets in a map. This loads the program to find out, since
 * distributions may add the restriction to kernels of any version. */
static bool probe_tc_sockmap_update(void)
{
	libbpf_print_fn_t print = libbpf_set_print(NULL);
	struct host_bpf *probe = hf_programs_open(false);
	struct bpf_program *program;
	bool loads = false;

	if (probe) {
		probe->rodata->has_steered_services = probe->rodata->tc_can_store_sockets = true;
		bpf_object__for_each_program (program, probe->obj)
			bpf_program__set_autoload(program, program == probe->progs.holdfast_ports);
		loads = host_bpf__load(probe) == 0;
	}
	host_bpf__destroy(probe);
	libbpf_set_print(print);
	return loads;
}

void hf_socket_programs_prepare(struct host_bpf *bpf, bool has_steered_services)
{
	bpf->rodata->has_steered_services = has_steered_services;
	bpf->rodata->tc_can_store_sockets = has_steered_services && probe_tc_sockmap_update();
	bpf->rodata->own_netns_cookie = read_netns_cookie();
	bpf_program__set_autoload(bpf->progs.holdfast_socket, has_steered_services);
}

/* Attaches or replaces a program by a pinned link. `target_fd` is a network namespace or a cgroup,
 * and is closed here; or it is -1, with errno set. */
static int attach_to(const char *instance, const char *bpffs_pin, const struct bpf_program *program,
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

/* Opens the root of cgroup version 2, which all sockets belong to. */
static int open_cgroup(void)
{
	static const char *const paths[] = { "/sys/fs/cgroup", "/sys/fs/cgroup/unified" };
	struct statfs fs;

	for (int i = 0; i < 2; i++)
		if (statfs(paths[i], &fs) == 0 && fs.f_type == CGROUP2_SUPER_MAGIC)
			return open(paths[i], O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	errno = ENODEV;
	return -1;
}

static int open_own_namespace(void)
{
	return open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
}

int hf_socket_program_link_netns(const struct bpf_program *program)
{
	HF_AUTO_CLOSE int netns = open_own_namespace();

	return netns < 0 ? -errno
			 : bpf_link_create(bpf_program__fd(program), netns, BPF_SK_LOOKUP, NULL);
}

int hf_socket_programs_attach(const char *instance, const struct host_bpf *bpf)
{
	char path[HF_BPFFS_PATH_SIZE];
	int err = attach_to(instance, SENDMSG4_LINK, bpf->progs.holdfast_answer4, open_cgroup());
	const char *remedy = err == -ENODEV ? "; cgroup2 must be mounted at /sys/fs/cgroup" : "";

	if (!err)
		err = attach_to(instance, SENDMSG6_LINK, bpf->progs.holdfast_answer6,
				open_cgroup());
	if (!bpf->rodata->has_steered_services) {
		unlink(hf_bpffs_path(instance, SK_LOOKUP_LINK, path));
		if (err)
			hf_warning("UDP services must bind the VIP, since the source of their "
				   "answers can't be set: %s%s",
				   strerror(-err), remedy);
		return 0;
	}
	if (!err)
		err = attach_to(instance, SK_LOOKUP_LINK, bpf->progs.holdfast_socket,
				open_own_namespace());
	if (err)
		hf_error("can't lead packets to the services that --port names: %s%s",
			 strerror(-err), remedy);
	return err;
}

/* Whether the pinned link is still attached. A link that was detached still exists, but has no
 * namespace or cgroup. */
static bool is_attached(const char *instance, const char *bpffs_pin)
{
	struct bpf_link_info info = { 0 };

	return hf_bpf_get_info_and_close(hf_bpffs_open(instance, bpffs_pin), &info, sizeof(info)) &&
	       (info.type == BPF_LINK_TYPE_NETNS ? info.netns.netns_ino : info.cgroup.cgroup_id);
}

bool hf_socket_programs_are_attached(const char *instance, const struct host_bpf *bpf)
{
	return (!bpf->rodata->has_steered_services || is_attached(instance, SK_LOOKUP_LINK)) &&
	       is_attached(instance, SENDMSG4_LINK) && is_attached(instance, SENDMSG6_LINK);
}
