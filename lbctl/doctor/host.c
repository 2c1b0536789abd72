// SPDX-License-Identifier: BSD-2-Clause
/* Checks the host: its kernel, the user's rights, the BPF file system, and the clock. */
#include "lbctl/doctor/host.h"

#include <linux/magic.h>
#include <stdio.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/networkd.h"

#define KERNEL_MAJOR 6
#define KERNEL_MINOR 1

static void check_kernel(struct hf_findings *findings)
{
	unsigned int major = 0, minor = 0;
	struct utsname kernel;

	uname(&kernel);
	if (sscanf(kernel.release, "%u.%u", &major, &minor) == 2 &&
	    (major < KERNEL_MAJOR || (major == KERNEL_MAJOR && minor < KERNEL_MINOR)))
		hf_finding_add(findings, HF_HEALTH_BAD, "kernel", "Upgrade the kernel.",
			       "Linux %s is older than %d.%d, the oldest that is supported",
			       kernel.release, KERNEL_MAJOR, KERNEL_MINOR);
	else
		hf_finding_add(findings, HF_HEALTH_GOOD, "kernel", "", "Linux %s", kernel.release);
	if (access("/sys/kernel/btf/vmlinux", R_OK) < 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "kernel",
			       "Run a kernel that has CONFIG_DEBUG_INFO_BTF, as Debian's have.",
			       "the kernel has no type information (BTF), which BPF programs need");
}

static void check_bpf(struct hf_findings *findings)
{
	struct statfs fs;

	if (statfs("/sys/fs/bpf", &fs) < 0 || fs.f_type != BPF_FS_MAGIC)
		hf_finding_add(findings, HF_HEALTH_BAD, "bpffs", "mount -t bpf bpf /sys/fs/bpf",
			       "not mounted at /sys/fs/bpf: the data plane would end with lbnode");
	else
		hf_finding_add(findings, HF_HEALTH_GOOD, "bpffs", "", "mounted");
	if (hf_sysctl_read("/proc/sys/net/core/bpf_jit_enable", -1) == 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "BPF",
			       "sysctl -w net.core.bpf_jit_enable=1",
			       "programs are interpreted, several times slower than compiled");
}

static void check_rights(struct hf_findings *findings, const struct hf_config *config)
{
	if (geteuid() != 0)
		hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "rights", "sudo lbctl doctor",
			       "this user may not ask the daemons, so some results are missing");
	if (config && config->bgp.local_as && access("/dev/net/tun", F_OK) < 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "/dev/net/tun", "modprobe tun",
			       "it does not exist, and lbbgp needs it");
}

static void check_clock(struct hf_findings *findings)
{
	struct timex clock = { .modes = 0 };
	int state = adjtimex(&clock);

	if (state == TIME_ERROR || (clock.status & STA_UNSYNC))
		hf_finding_add(
			findings, HF_HEALTH_DOUBTFUL, "clock",
			"Install chrony, or enable systemd-timesyncd.",
			"not synchronised; this affects only logs and the times of overrides");
	else
		hf_finding_add(findings, HF_HEALTH_GOOD, "clock", "", "synchronised");
}

static void check_networkd(struct hf_findings *findings, const struct hf_config *config)
{
	const char *remedy = HF_NETWORKD_REMEDY;

	if (!hf_networkd_removes_routes())
		return;
	if (config && (config->by_arp || config->bgp.steady.next_hops))
		remedy = HF_NETWORKD_REMEDY
			" For the addresses that this node holds, set "
			"KeepConfiguration=yes in the interface's .network file.";
	hf_finding_add(findings, HF_HEALTH_DOUBTFUL, "systemd-networkd", remedy,
		       HF_NETWORKD_PROBLEM);
}

void hf_doctor_host(struct hf_findings *findings, const struct hf_config *config)
{
	check_kernel(findings);
	check_rights(findings, config);
	check_bpf(findings);
	check_clock(findings);
	check_networkd(findings, config);
}
