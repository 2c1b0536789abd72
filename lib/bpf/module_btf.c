// SPDX-License-Identifier: BSD-2-Clause
/*
 * A workaround for libbpf before 1.3. If the kernel lacks an optional kfunc, libbpf searches the
 * kernel's modules for it, which needs CAP_SYS_ADMIN. Without that capability it refuses to load
 * the whole program. So this file overrides the function by which libbpf lists modules, and reports
 * "no modules" instead of EPERM.
 */
#include <bpf/bpf.h>
#include <bpf/libbpf_version.h>
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#if LIBBPF_MAJOR_VERSION == 1 && LIBBPF_MINOR_VERSION < 3
int bpf_btf_get_next_id(__u32 start_id, __u32 *next_id)
{
	union bpf_attr request;

	memset(&request, 0, sizeof(request));
	request.start_id = start_id;
	if (syscall(SYS_bpf, BPF_BTF_GET_NEXT_ID, &request, sizeof(request)) == 0) {
		*next_id = request.next_id;
		return 0;
	}
	if (errno == EPERM)
		errno = ENOENT;
	return -errno;
}
#endif
