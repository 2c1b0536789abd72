// SPDX-License-Identifier: BSD-2-Clause
/* Packs logs and the state of the cluster into one file, to send to someone who helps. It contains
 * no keys. Holdfast does not store clients' addresses, but the kernel log and journals may. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/command.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/system/instance.h"

/* Shell commands, and the file for the output of each. "@" stands for lbctl, with the instance. */
static const struct {
	const char *file, *command;
} parts[] = {
	{ "status.txt", "@ status" },
	{ "status.json", "@ status --json" },
	{ "nodes.json", "@ nodes --json" },
	{ "services.json", "@ services --json" },
	{ "backends.json", "@ backends --json" },
	{ "sync.json", "@ sync --json" },
	{ "bgp.json", "@ bgp --json" },
	{ "overrides.json", "@ overrides --json" },
	{ "counters.json", "@ counters --json" },
	{ "flows.txt", "@ flows" },
	{ "events.txt", "@ events --all --count 2000" },
	{ "doctor.txt", "@ doctor" },
	{ "uname.txt", "uname -a; cat /etc/os-release" },
	{ "links.txt", "ip -d -s link" },
	{ "addresses.txt", "ip address" },
	{ "routes.txt", "ip route show table all; ip -6 route show table all" },
	{ "neighbours.txt", "ip neighbour; ip -6 neighbour" },
	{ "nftables.txt", "nft list ruleset" },
	{ "bird.txt", "birdc show status; birdc show protocols all; birdc show bfd sessions" },
	{ "bpf.txt", "bpftool prog; bpftool map; bpftool net" },
	{ "journal.txt", "journalctl -u lbnode -u syncd -u lbbgp -u bird -n 3000 --no-pager" },
	{ "kernel.txt", "dmesg | tail -500" },
	{ "configuration.txt", "@ check" },
};

static bool capture_part(const char *self, const char *folder, size_t i)
{
	const char *command = parts[i].command;

	return system(HF_FORMAT("timeout 20 sh -c \"%s\" >%s/%s 2>&1 </dev/null",
				command[0] == '@' ? HF_FORMAT("'%s'%s", self, command + 1)
						  : command,
				folder, parts[i].file)) >= 0;
}

static int pack_bundle(const char *folder, const char *name, const char *file)
{
	char line[4096];
	int status;

	snprintf(line, sizeof(line), "umask 077; tar --force-local -C %s -czf '%s' %s", folder,
		 file, name);
	status = system(line);
	return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? 0 : -EIO;
}

int hf_command_support_bundle(const struct hf_context *c)
{
	char folder[] = "/tmp/lbctl-XXXXXX", name[64], inner[128], file[1024], self[512];
	ssize_t length = readlink("/proc/self/exe", self, sizeof(self) - 1);
	time_t now = time(NULL);
	struct tm tm;
	int err = 0;

	localtime_r(&now, &tm);
	strftime(name, sizeof(name), "holdfast-%Y%m%d-%H%M%S", &tm);
	snprintf(file, sizeof(file), "%s",
		 c->arg_count ? c->args[0] : HF_FORMAT("%s.tar.gz", name));
	self[length < 0 ? 0 : length] = '\0';
	if (strchr(file, '\'') || length < 0 || strpbrk(self, "'\"$`\\") || !mkdtemp(folder)) {
		hf_error("can't create a directory in /tmp, or the file's name is not usable");
		return HF_EXIT_FAILED;
	}
	snprintf(inner, sizeof(inner), "%s/%s", folder, name);
	if (mkdir(inner, 0700) < 0)
		err = -errno;
	/* Passes the instance to each lbctl below, without shell quoting. */
	setenv(HF_INSTANCE_VARIABLE, c->instance, 1);
	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]) && !err; i++) {
		fprintf(stderr, "%s\n", parts[i].file);
		capture_part(self, inner, i);
	}
	if (!err)
		err = pack_bundle(folder, name, file);
	if (system(HF_FORMAT("rm -rf %s", folder)) < 0 || err) {
		hf_error("can't write %s; is tar installed, and is there space on the disk?", file);
		return HF_EXIT_FAILED;
	}
	printf("%s\n", file);
	return HF_EXIT_OK;
}
