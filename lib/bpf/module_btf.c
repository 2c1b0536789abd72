// SPDX-License-Identifier: BSD-2-Clause
/*
 * libbpf looks in the kernel's modules for an optional function that the kernel itself lacks, which
 * takes CAP_SYS_ADMIN. Without that capability, versions before 1.3 refuse the whole program. This
 * replaces the function by which they list modules, so that they find none instead.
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
