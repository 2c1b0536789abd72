// SPDX-License-Identifier: BSD-2-Clause
/* For LD_PRELOAD: makes the kernel seem to lack the features that $WITHOUT names, and to be RHEL
 * 9's by its version. Calls of missing helpers are spoilt, so that the real verifier decides
 * whether they are reached. */
#include <bpf/btf.h>
#include <dlfcn.h>
#include <errno.h>
#include <linux/bpf.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#define NEXT(function) ((typeof(&(function)))dlsym(RTLD_NEXT, #function))

static const struct {
	int helper;
	const char *feature;
} helpers[] = {
	{ BPF_FUNC_xdp_get_buff_len, "multi_buffer" },
	{ BPF_FUNC_xdp_load_bytes, "multi_buffer" },
	{ BPF_FUNC_xdp_store_bytes, "multi_buffer" },
	{ BPF_FUNC_tcp_raw_check_syncookie_ipv4, "syn_cookies" },
	{ BPF_FUNC_tcp_raw_check_syncookie_ipv6, "syn_cookies" },
	{ BPF_FUNC_probe_read_kernel, "tracing" },
	{ BPF_FUNC_probe_read, "tracing" },
	{ BPF_FUNC_check_mtu, "check_mtu" },
};

static bool lacks(const char *feature)
{
	return strstr(getenv("WITHOUT") ?: "", feature);
}

static bool accepts_instruction(struct bpf_insn *i)
{
	if (BPF_CLASS(i->code) == BPF_STX && BPF_MODE(i->code) == BPF_ATOMIC)
		return i->imm == BPF_ADD || !lacks("exchange");
	if (i->code != (BPF_JMP | BPF_CALL))
		return true;
	if (i->src_reg == BPF_PSEUDO_KFUNC_CALL) /* Linux 5.15 looks at dead code, too */
		return !lacks("conntrack");
	if (i->src_reg == BPF_PSEUDO_CALL)
		return !lacks("pointers");
	for (size_t h = 0; h < sizeof(helpers) / sizeof(helpers[0]); h++)
		if (i->imm == helpers[h].helper && lacks(helpers[h].feature))
			i->imm = 1000000;
	return true;
}

static bool accepts_program(const union bpf_attr *program)
{
	struct bpf_insn *all = (struct bpf_insn *)(uintptr_t)program->insns;

	for (uint32_t i = 0; i < program->insn_cnt; i++)
		if (!accepts_instruction(&all[i]))
			return false;
	return !lacks("programs") &&
	       !(program->prog_flags & BPF_F_XDP_HAS_FRAGS && lacks("multi_buffer")) &&
	       !(program->prog_type == BPF_PROG_TYPE_SK_LOOKUP && lacks("socket_lookup")) &&
	       !(program->prog_type == BPF_PROG_TYPE_CGROUP_SOCK_ADDR && lacks("cgroups"));
}

long syscall(long number, ...)
{
	va_list list;
	long a[6];

	va_start(list, number);
	for (int i = 0; i < 6; i++)
		a[i] = va_arg(list, long);
	va_end(list);
	if (number != SYS_bpf || (int)a[0] != BPF_PROG_LOAD || accepts_program((void *)a[1]))
		return NEXT(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
	errno = EINVAL;
	return -1;
}

/* libbpf looks for the kernel's functions by this. */
__s32 btf__find_by_name_kind(const struct btf *btf, const char *name, __u32 kind)
{
	if (kind == BTF_KIND_FUNC && strncmp(name, "bpf_", 4) == 0 && strstr(name, "_ct_") &&
	    lacks("conntrack"))
		return -ENOENT;
	return NEXT(btf__find_by_name_kind)(btf, name, kind);
}

int uname(struct utsname *name)
{
	const int result = NEXT(uname)(name);

	strcpy(name->release, "5.14.0-503.el9");
	return result;
}
