// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/socket_programs.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/cgroup.h"

#define SK_LOOKUP_LINK "socket"
#define SENDMSG4_LINK  "answer4"
#define SENDMSG6_LINK  "answer6"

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
	bpf->rodata->own_netns_cookie = hf_netns_cookie();
	bpf_program__set_autoload(bpf->progs.holdfast_socket, has_steered_services);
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
	int err = hf_link_attach(instance, SENDMSG4_LINK, bpf->progs.holdfast_answer4,
				 hf_cgroup_open_root());
	const char *remedy = err == -ENODEV ? "; cgroup2 must be mounted at /sys/fs/cgroup" : "";

	if (!err)
		err = hf_link_attach(instance, SENDMSG6_LINK, bpf->progs.holdfast_answer6,
				     hf_cgroup_open_root());
	if (!bpf->rodata->has_steered_services) {
		unlink(hf_bpffs_path(instance, SK_LOOKUP_LINK, path));
		if (err)
			hf_warning("UDP services must bind the VIP, since the source of their "
				   "answers can't be set: %s%s",
				   strerror(-err), remedy);
		return 0;
	}
	if (!err)
		err = hf_link_attach(instance, SK_LOOKUP_LINK, bpf->progs.holdfast_socket,
				     open_own_namespace());
	if (err)
		hf_error("can't lead packets to the services that --port names: %s%s",
			 strerror(-err), remedy);
	return err;
}

bool hf_socket_programs_are_attached(const char *instance, const struct host_bpf *bpf)
{
	return (!bpf->rodata->has_steered_services ||
		hf_link_is_attached(instance, SK_LOOKUP_LINK)) &&
	       hf_link_is_attached(instance, SENDMSG4_LINK) &&
	       hf_link_is_attached(instance, SENDMSG6_LINK);
}
