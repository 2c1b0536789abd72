// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/change.h"
#include "lbctl/setup/host.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbctl/config/check.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/setup/hook.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/config/file_access.h"
#include "lib/config/sections.h"
#include "lib/kernel/next_hop.h"
#include "lib/system/groups.h"
#include "lib/system/shadow_mode.h"

#define KEY_FILE       "/etc/holdfast/cluster.key"
#define LOCK	       "/run/holdfast/invitation.lock"
#define UNITS	       "lbnode syncd"
#define START	       "systemctl enable --quiet --now " UNITS
#define GENERATED_MARK "# Written by `lbctl init` or `lbctl join`; `lbctl reset` undoes that.\n"

void hf_host_write_head(FILE *out, const struct hf_config_cluster *c)
{
	char text[HF_ADDRESS_TEXT];

	fprintf(out,
		GENERATED_MARK
		"# `man holdfast.yaml` explains every key. After a change, `lbctl apply`\n"
		"# copies all sections to all nodes, except for cluster, node, bgp, metrics\n"
		"# and tables.\n"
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

/* Returns the text of the node's file for this configuration. The caller frees it. */
static char *add_base_comment(const char *config)
{
	const size_t length = strlen(config);
	const struct hf_base_comment comment = {
		.digest = hf_text_digest_make(config, length).shared
	};
	HF_SCOPED char *own = hf_pick_sections(config, length, HF_SECTIONS_OWN);

	return hf_join_sections(own, comment, config, length);
}

bool hf_host_can_become_node(const char *config)
{
	HF_SCOPED char *present = hf_read_file(HF_DEFAULT_CONFIG, NULL);
	HF_SCOPED char *wanted = config ? add_base_comment(config) : NULL;
	const bool is_free = !present || (wanted && strcmp(present, wanted) == 0);

	if (!is_free && !strstr(present, GENERATED_MARK))
		hf_error("%s exists already; to run a node with it, use `systemctl enable --now "
			 "%s`; "
			 "to start again, move it elsewhere, and `lbctl init FILE` can take it "
			 "from there",
			 HF_DEFAULT_CONFIG, UNITS);
	else if (!is_free)
		hf_error("this host is a node already, by " HF_DEFAULT_CONFIG
			 "; to change it, edit "
			 "that file and run `lbctl apply`, or start again with `lbctl reset`");
	return is_free && is_root();
}

/* Creates the file unless it exists. Returns 1 if it was created, 0 if it existed, or -1 after an
 * error. */
static int create_file(const char *path, struct hf_new_file file)
{
	int err;

	if (access(path, F_OK) == 0)
		return 0;
	err = hf_replace_file(path, &file);
	if (err)
		hf_error("can't write %s: %s", path, strerror(-err));
	return err ? -1 : 1;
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

	named.args = words;
	named.arg_count = 1;
	config = hf_load_selected_config(&named, false, path, sizeof(path), &error);
	if (!config)
		hf_error("%s", error.text);
	is_good = config && !lacks_lbhost(config);
	hf_config_free(config);
	return is_good;
}

bool hf_host_run(const char *command)
{
	if (system(command) == 0)
		return true;
	hf_error("`%s` failed; `journalctl -u lbnode -u syncd` may say why", command);
	return false;
}

static bool stop_node(void)
{
	return hf_host_run("systemctl disable --quiet --now " UNITS) &&
	       hf_host_run("[ ! -d /sys/fs/bpf/holdfast/default ] || lbnode --detach") &&
	       hf_host_run("rm -f /var/lib/holdfast/default.*");
}

static bool start_node(void)
{
	const int status = system(START " 2>/dev/null");

	if (WIFEXITED(status) && status) {
		hf_error("`" START "` has failed:");
		hf_host_run(
			"journalctl -q -u lbnode -u syncd -p err -o cat -n 3 --since -1min >&2");
	}
	return !status;
}

/* Creates the cluster's key file from `keys`, or with new keys if that is NULL. Returns 1 if it was
 * created, 0 if it existed, or -1 after an error. */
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
		return create_file(KEY_FILE, (struct hf_new_file){ keys, strlen(keys), 0640,
								   .group = group->gr_gid });
	else if (hf_host_run("said=$(syncd keygen " KEY_FILE " 2>&1) || ! echo \"$said\" >&2"))
		return 1;
	return -1;
}

static int create_config(const char *config)
{
	HF_SCOPED char *text = add_base_comment(config);

	return create_file(HF_DEFAULT_CONFIG, hf_config_new_file(text, strlen(text)));
}

bool hf_host_set_up(const struct hf_context *context, const char *config, const char *keys)
{
	const int new_key = create_keys(keys);
	int new_config;
	bool is_good;

	hf_hook_warn(config);
	new_config = new_key < 0 ? -1 : create_config(config);
	is_good = new_config >= 0 && is_valid(context);
	if (is_good && start_node()) {
		hf_hook_show(context->instance);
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

bool hf_host_undo(void)
{
	if (access(LOCK, F_OK) == 0)
		hf_invitation_cancel();
	return stop_node() && hf_host_run(HF_FORMAT("mv " HF_DEFAULT_CONFIG " " HF_DEFAULT_CONFIG
						    ".old && rm -f " KEY_FILE " %s",
						    HF_SHADOW_MODE_FILE("default")));
}

int hf_command_reset(const struct hf_context *context)
{
	HF_SCOPED char *present = hf_read_file(HF_DEFAULT_CONFIG, NULL);
	const bool is_ours = present && strstr(present, GENERATED_MARK);

	if (!present) {
		printf("This host is not a node.\n");
		return HF_EXIT_OK;
	}
	if (!is_ours)
		hf_error("neither `lbctl init` nor `lbctl join` wrote " HF_DEFAULT_CONFIG
			 "; to end this node, run `systemctl disable --now " UNITS "`, then "
			 "`lbnode --detach`");
	if (!is_ours || !is_root())
		return HF_EXIT_FAILED;
	if (!hf_drain_before_reset(context)) {
		hf_error("this host is still a node; `lbctl reset --allow-outage` stops it anyway");
		return HF_EXIT_FAILED;
	}
	if (!hf_host_undo())
		return HF_EXIT_FAILED;
	printf("stopped and disabled: " UNITS "\nremoved " KEY_FILE
	       "\nmoved the configuration to " HF_DEFAULT_CONFIG
	       ".old\nIf other nodes remain, remove this host from their pools, and run `lbctl "
	       "forget node NAME` and `lbctl apply` on one of them.\n");
	return HF_EXIT_OK;
}
