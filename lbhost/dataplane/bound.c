// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/bound.h"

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

#define SOCKET	"socket"
#define ANSWER4 "answer4"
#define ANSWER6 "answer6"

/* Returns 0 if the kernel has no such cookies. Then no socket matches. */
static uint64_t read_netns_cookie(void)
{
	HF_AUTO_CLOSE int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	socklen_t length = sizeof(uint64_t);
	uint64_t value = 0;

	getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &value, &length);
	return value;
}

/* Asks the verifier, since distributions may add the restriction to kernels of any version. */
static bool tc_keeps_sockets(void)
{
	libbpf_print_fn_t print = libbpf_set_print(NULL);
	struct host_bpf *trial = hf_programs_open(false);
	struct bpf_program *program;
	bool loads = false;

	if (trial) {
		trial->rodata->services_are_bound = trial->rodata->tc_keeps_sockets = true;
		bpf_object__for_each_program (program, trial->obj)
			bpf_program__set_autoload(program, program == trial->progs.holdfast_ports);
		loads = host_bpf__load(trial) == 0;
	}
	host_bpf__destroy(trial);
	libbpf_set_print(print);
	return loads;
}

void hf_bound_prepare(struct host_bpf *bpf, bool are_there)
{
	bpf->rodata->services_are_bound = are_there;
	bpf->rodata->tc_keeps_sockets = are_there && tc_keeps_sockets();
	bpf->rodata->own_netns = read_netns_cookie();
	bpf_program__set_autoload(bpf->progs.holdfast_socket, are_there);
}

/* `opened`: a network namespace or a cgroup, which is closed; or -1, with errno set. */
static int attach_to(const char *instance, const char *pin, const struct bpf_program *program,
		     int opened)
{
	HF_AUTO_CLOSE int target = opened;
	HF_AUTO_CLOSE int former = -1;
	HF_AUTO_CLOSE int link = -1;

	if (target < 0)
		return -errno;
	former = hf_bpffs_open(instance, pin);
	if (former >= 0 && bpf_link_update(former, bpf_program__fd(program), NULL) == 0)
		return 0;
	link = bpf_link_create(bpf_program__fd(program), target,
			       bpf_program__expected_attach_type(program), NULL);
	return link < 0 ? link : hf_bpffs_pin(instance, pin, link);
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

int hf_bound_link_namespace(const struct bpf_program *program)
{
	HF_AUTO_CLOSE int netns = open_own_namespace();

	return netns < 0 ? -errno
			 : bpf_link_create(bpf_program__fd(program), netns, BPF_SK_LOOKUP, NULL);
}

int hf_bound_attach(const char *instance, const struct host_bpf *bpf)
{
	char path[HF_BPFFS_PATH_SIZE];
	int err = attach_to(instance, ANSWER4, bpf->progs.holdfast_answer4, open_cgroup());
	const char *remedy = err == -ENODEV ? "; cgroup2 must be mounted at /sys/fs/cgroup" : "";

	if (!err)
		err = attach_to(instance, ANSWER6, bpf->progs.holdfast_answer6, open_cgroup());
	if (!bpf->rodata->services_are_bound) {
		unlink(hf_bpffs_path(instance, SOCKET, path));
		if (err)
			hf_warning("UDP services must bind the VIP, since the source of their "
				   "answers can't be set: %s%s",
				   strerror(-err), remedy);
		return 0;
	}
	if (!err)
		err = attach_to(instance, SOCKET, bpf->progs.holdfast_socket, open_own_namespace());
	if (err)
		hf_error("can't lead packets to the services that --port names: %s%s",
			 strerror(-err), remedy);
	return err;
}

/* After somebody has detached it, a link still exists, but has no target. */
static bool is_attached(const char *instance, const char *pin)
{
	struct bpf_link_info info = { 0 };

	return hf_bpf_get_info_and_close(hf_bpffs_open(instance, pin), &info, sizeof(info)) &&
	       (info.type == BPF_LINK_TYPE_NETNS ? info.netns.netns_ino : info.cgroup.cgroup_id);
}

bool hf_bound_is_attached(const char *instance, const struct host_bpf *bpf)
{
	return (!bpf->rodata->services_are_bound || is_attached(instance, SOCKET)) &&
	       is_attached(instance, ANSWER4) && is_attached(instance, ANSWER6);
}
