// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/host.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbctl/config/check.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/groups.h"
#include "lib/log.h"
#include "lib/next_hop.h"

#define KEY_FILE "/etc/holdfast/cluster.key"
#define LOCK	 "/run/holdfast/invitation.lock"
#define UNITS	 "lbnode syncd"
#define START	 "systemctl enable --quiet --now " UNITS
#define GENERIC	 "    xdp_mode: generic # the driver has refused the native mode\n"
#define MARK	 "# Written by `lbctl init` or `lbctl join`; `lbctl reset` undoes that.\n"

void hf_host_write_head(FILE *out, const struct hf_config_cluster *c)
{
	char text[HF_ADDRESS_TEXT];

	fprintf(out,
		MARK "# `man holdfast.yaml` explains every key. After a change, `lbctl apply`\n"
		     "# puts all sections below `node` on all nodes.\n"
		     "cluster:\n    name: \"%s\"\n    key_file: " KEY_FILE "\n",
		c->name);
	if (c->port != HF_CONFIG_GOSSIP_PORT)
		fprintf(out, "    port: %u\n", c->port);
	if (c->owners != HF_CONFIG_OWNERS)
		fprintf(out, "    owners: %u\n", c->owners);
	for (uint32_t i = 0; i < c->seed_count; i++)
		fprintf(out, "%s\"%s\"%s", i ? ", " : "    seeds: [", c->seeds[i].host,
			i + 1 < c->seed_count ? "" : "]\n");
	for (uint32_t i = 0; i < c->source_count; i++)
		fprintf(out, "%s\"%s\"%s", i ? ", " : "    tunnel_sources: [",
			hf_prefix_format(&c->sources[i], text),
			i + 1 < c->source_count ? "" : "]\n");
}

static bool is_root(void)
{
	if (geteuid() != 0)
		hf_error("only root can do this; try it with sudo");
	return geteuid() == 0;
}

bool hf_host_is_free(const char *config)
{
	HF_SCOPED char *present = hf_read_file(HF_DEFAULT_CONFIG, NULL);
	char *added = present ? strstr(present, GENERIC) : NULL;
	bool is_free;

	if (added)
		memmove(added, added + strlen(GENERIC), strlen(added + strlen(GENERIC)) + 1);
	is_free = !present || (config && strcmp(present, config) == 0);
	if (!is_free)
		hf_error("this host is a node already, by " HF_DEFAULT_CONFIG
			 "; to change it, edit "
			 "that file and run `lbctl apply`, or start again with `lbctl reset`");
	return is_free && is_root();
}

/* Leaves a file that exists as it is. Returns 1 if it has made one, 0, or -1. */
static int create_file(const char *path, const char *text, mode_t mode, gid_t group)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), result = 1;

	if (fd < 0 && errno == EEXIST)
		return 0;
	if (fd < 0 || fchown(fd, 0, group) < 0 || fchmod(fd, mode) < 0 ||
	    write(fd, text, strlen(text)) != (ssize_t)strlen(text) || fsync(fd) < 0) {
		hf_error("can't write %s: %s", path, strerror(errno));
		unlink(path);
		result = -1;
	}
	if (fd >= 0)
		close(fd);
	return result;
}

static bool lacks_lbhost(const struct hf_config *c)
{
	bool is_backend = false;

	HF_EACH_IN (p, c->pools, c->pool_count)
		for (uint32_t i = 0; i < p->backend_count && !is_backend; i++)
			is_backend = hf_next_hop_is_local(&p->backends[i].address);
	if (!is_backend || system("command -v lbhost >/dev/null") == 0)
		return false;
	hf_error(
		"this host is a backend, too, and needs lbhost; install the package holdfast-host");
	return true;
}

static bool is_valid(const struct hf_context *context)
{
	char *words[] = { (char *)HF_DEFAULT_CONFIG }, path[PATH_MAX];
	struct hf_context named = *context;
	struct hf_config_error error;
	const struct hf_config *config;
	bool is_good;

	named.words = words;
	named.word_count = 1;
	config = hf_load_meant(&named, false, path, sizeof(path), &error);
	if (!config)
		hf_error("%s", error.text);
	is_good = config && !lacks_lbhost(config);
	hf_config_free(config);
	return is_good;
}

static bool run_in_shell(const char *command)
{
	if (system(command) == 0)
		return true;
	hf_error("`%s` failed; `journalctl -u lbnode -u syncd` may say why", command);
	return false;
}

static bool stop_node(void)
{
	return run_in_shell("systemctl disable --quiet --now " UNITS) &&
	       run_in_shell("[ ! -d /sys/fs/bpf/holdfast/default ] || lbnode --detach") &&
	       run_in_shell("rm -f /var/lib/holdfast/default.*");
}

/* Bridges, and the cards of many small servers, have no native XDP. So if lbnode does not start
 * with a new file, it is tried in generic mode. */
static bool start_node(const char *config, bool is_new)
{
	const char *rest = is_new ? strstr(config, HF_NODE_SECTION) : NULL;
	int status = system(START " 2>/dev/null");
	char *generic;

	if (WIFEXITED(status) && status && rest && !strstr(config, "xdp_mode") && stop_node() &&
	    asprintf(&generic, "%.*s" HF_NODE_SECTION GENERIC "%s", (int)(rest - config), config,
		     rest + strlen(HF_NODE_SECTION)) > 0) {
		unlink(HF_DEFAULT_CONFIG);
		status = create_file(HF_DEFAULT_CONFIG, generic, 0644, 0) < 0
				 ? -1
				 : system(START " 2>/dev/null");
		free(generic);
		if (!status)
			hf_warning(
				"lbnode runs in XDP's generic mode, which is several times slower; "
				"`journalctl -u lbnode` says why the native mode has failed");
	}
	if (WIFEXITED(status) && status) {
		hf_error("`" START "` has failed:");
		run_in_shell(
			"journalctl -q -u lbnode -u syncd -p err -o cat -n 3 --since -1min >&2");
	}
	return !status;
}

/* Returns the same as create_file(). Without `keys` it makes new ones. */
static int create_keys(const char *keys)
{
	const struct group *group = getgrnam(HF_GROUP_KEY);
	HF_SCOPED char *present = hf_read_file(KEY_FILE, NULL);

	if (!group)
		hf_error("there is no group " HF_GROUP_KEY "; run `systemd-sysusers`");
	else if (present && keys && strcmp(present, keys) != 0)
		hf_error(KEY_FILE " has the key of another cluster; remove it first");
	else if (present)
		return 0;
	else if (keys)
		return create_file(KEY_FILE, keys, 0640, group->gr_gid);
	else if (run_in_shell("said=$(syncd keygen " KEY_FILE " 2>&1) || ! echo \"$said\" >&2"))
		return 1;
	return -1;
}

bool hf_host_set_up(const struct hf_context *context, const char *config, const char *keys)
{
	const int new_key = create_keys(keys);
	int new_config;
	bool is_good;

	new_config = new_key < 0 ? -1 : create_file(HF_DEFAULT_CONFIG, config, 0644, 0);
	is_good = new_config >= 0 && is_valid(context);
	if (is_good && start_node(config, new_config)) {
		printf("%s " KEY_FILE "\n%s " HF_DEFAULT_CONFIG "\nenabled and started: " UNITS
		       "\nThis host is a node, also after a reboot. To undo this: `lbctl reset`\n",
		       new_key ? "wrote" : "kept", new_config ? "wrote" : "kept");
		return true;
	}
	if (is_good && new_config)
		stop_node();
	if (new_key > 0)
		unlink(KEY_FILE);
	if (new_config > 0)
		unlink(HF_DEFAULT_CONFIG);
	hf_notice("nothing has changed");
	return false;
}

int hf_invitation_cancel(void)
{
	const int fd = open(LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	pid_t pid;

	if (flock(fd, LOCK_EX | LOCK_NB) < 0 && read(fd, &pid, sizeof(pid)) == sizeof(pid) &&
	    pid > 0)
		kill(pid, SIGKILL);
	if (flock(fd, LOCK_EX) == 0 && ftruncate(fd, 0) == 0)
		return fd;
	hf_error("can't lock " LOCK ": %s; try it with sudo", strerror(errno));
	return -1;
}

int hf_command_reset(const struct hf_context *context)
{
	HF_SCOPED char *present = hf_read_file(HF_DEFAULT_CONFIG, NULL);
	const bool is_ours = present && strstr(present, MARK);

	(void)context;
	if (!present) {
		printf("This host is not a node.\n");
		return HF_EXIT_FINE;
	}
	if (!is_ours)
		hf_error("neither `lbctl init` nor `lbctl join` wrote " HF_DEFAULT_CONFIG
			 "; to end this node, run `systemctl disable --now " UNITS "`, then "
			 "`lbnode --detach`");
	if (!is_ours || !is_root())
		return HF_EXIT_FAILED;
	if (access(LOCK, F_OK) == 0)
		hf_invitation_cancel();
	if (!stop_node() ||
	    !run_in_shell("mv " HF_DEFAULT_CONFIG " " HF_DEFAULT_CONFIG ".old && rm -f " KEY_FILE))
		return HF_EXIT_FAILED;
	printf("stopped and disabled: " UNITS "\nremoved " KEY_FILE
	       "\nmoved the configuration to " HF_DEFAULT_CONFIG
	       ".old\nIf other nodes remain, run `lbctl forget node NAME` there.\n");
	return HF_EXIT_FINE;
}
