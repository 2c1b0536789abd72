// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/enable.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/agent.h"
#include "lbhost/dataplane/hooks.h"
#include "lbhost/install.sh.h"
#include "lbhost/load/cpu.h"
#include "lib/bpf/xdp_link.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/backend/options_file.h"
#include "lbhost/setup/options.h"
#include "lbhost/setup/outage.h"
#include "lbhost/setup/setup.h"
#include "lbhost/vips.h"
#include "lib/nic/nic.h"
#include "lib/daemon/preflight.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

#define SET_UP	    "--set-up"
#define NODE_WAIT_S 5
#define TOO_MANY    "too many options for " HF_LBHOST_OPTIONS_FILE "; use larger prefixes"

/* Characters that need no quotes, neither in /etc/default/lbhost nor when systemd splits the
 * options into words. */
#define UNQUOTED_CHARACTERS \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.,:=/[]@+%"

static bool append_argument(char options[HF_LBHOST_OPTIONS_SIZE], const char *argument)
{
	size_t used = strlen(options);

	if (argument[strspn(argument, UNQUOTED_CHARACTERS)]) {
		hf_error("\"%s\" has characters that " HF_LBHOST_OPTIONS_FILE " can't have",
			 argument);
		return false;
	}
	if (used + strlen(argument) + 2 > HF_LBHOST_OPTIONS_SIZE) {
		hf_error(TOO_MANY);
		return false;
	}
	sprintf(options + used, "%s%s", used ? " " : "", argument);
	return true;
}

static void add_interface(void *context, const char *interface)
{
	static char names[HF_HOST_INTERFACES_MAX][IF_NAMESIZE];
	struct hf_host_settings *s = context;

	for (uint32_t i = 0; i < s->interface_count; i++)
		if (strcmp(s->interface[i], interface) == 0)
			return;
	if (s->interface_count == HF_HOST_INTERFACES_MAX)
		return;
	snprintf(names[s->interface_count], IF_NAMESIZE, "%s", interface);
	s->interface[s->interface_count] = names[s->interface_count];
	s->interface_count++;
}

/* Whether the interface leads out of this host, unlike a bridge for containers. */
static bool is_uplink(const char *interface)
{
	struct hf_nic nic;

	hf_nic_read(&nic, interface);
	return access(HF_FORMAT("/sys/class/net/%s/device", interface), F_OK) == 0 ||
	       strcmp(nic.driver, "bonding") == 0 ||
	       strcmp(nic.driver, "veth") ==
		       0; /* a veth is the uplink if this host is itself a container */
}

/* Adds the uplinks with a subnet: tunnels may arrive on each, and neighbours there may send ARP
 * requests for VIPs. */
static void find_uplinks(struct hf_host_settings *s)
{
	struct hf_address address;
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;

	if (getifaddrs(&list) < 0)
		return;
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (hf_address_from_sockaddr(a->ifa_addr, &address) &&
		    hf_address_is_routable(&address) && !hf_ifaddr_has_no_subnet(a) &&
		    is_uplink(a->ifa_name))
			add_interface(s, a->ifa_name);
}

/* Adds the uplinks, and the interfaces that lead to nodes and to clients. If `s` has interfaces
 * already, only adds those that lead to nodes which `old` lacks. */
static int find_interfaces(struct hf_host_settings *s, const struct hf_host_settings *old)
{
	const bool had_none = !s->interface_count;

	if (had_none)
		find_uplinks(s);
	for (uint32_t i = 0; i < s->allowed_count[HF_HOST_NODE]; i++) {
		const struct hf_address *node = &s->allowed[HF_HOST_NODE][i].address;

		if (had_none || !hf_host_allows(old, HF_HOST_NODE, node))
			hf_next_hop_for_each_interface(node, add_interface, s);
	}
	for (uint32_t family = 4; had_none && family <= 6; family += 2)
		hf_next_hop_for_each_interface(hf_vips_default_client(family), add_interface, s);
	if (s->interface_count)
		return 0;
	hf_error("there is no route to the nodes; give the interface on which tunnels arrive by "
		 "--interface");
	return -ENETUNREACH;
}

static int check_interfaces_exist(const struct hf_host_settings *s)
{
	for (uint32_t i = 0; i < s->interface_count; i++)
		if (!if_nametoindex(s->interface[i])) {
			hf_error("there is no interface %s; `ip link` lists them, and `lbhost "
				 "disable --interface %s` removes a former one",
				 s->interface[i], s->interface[i]);
			return -ENODEV;
		}
	return 0;
}

static bool add_instance(char options[HF_LBHOST_OPTIONS_SIZE], const char *instance)
{
	char copy[HF_LBHOST_OPTIONS_SIZE];

	memcpy(copy, options, sizeof(copy));
	return strcmp(instance, HF_HOST_INSTANCE) == 0 || hf_lbhost_options_instance(copy) ||
	       (append_argument(options, "--instance") && append_argument(options, instance));
}

/* Whether an option belongs to the service, and not to the command that changes it. */
static bool is_for_service(const struct hf_host_option *o)
{
	return o->name[0] && strcmp(o->name, "replace") != 0 &&
	       strcmp(o->name, "allow-outage") != 0 && strcmp(o->name, "set-up") != 0;
}

/* Copies the service's options from `text`, except one of the name `omitted`. */
static void copy_options(const struct hf_host_command *c, char options[HF_LBHOST_OPTIONS_SIZE],
			 const char *text, const char *omitted)
{
	struct hf_host_option o;

	options[0] = '\0';
	while (hf_host_option_next(c->table, &text, &o))
		if (is_for_service(&o) && strcmp(o.name, omitted) != 0)
			hf_host_option_append(options, &o);
}

static int read_typed_options(const struct hf_host_command *c, char options[HF_LBHOST_OPTIONS_SIZE],
			      const char *omitted)
{
	char text[HF_LBHOST_OPTIONS_SIZE] = "";

	for (char *const *argument = c->arguments; *argument; argument++) {
		if (!strncmp(*argument, "--cg", 4) ||
		    (argument > c->arguments && !strncmp(argument[-1], "--cg", 4)))
			hf_cgroup_escape(*argument);
		if (!append_argument(text, *argument))
			return -EINVAL;
	}
	copy_options(c, options, text, omitted);
	return 0;
}

/* Completes `options`, which have the first `named_count` interfaces of `s`. */
static bool complete_options(char options[HF_LBHOST_OPTIONS_SIZE], const struct hf_host_settings *s,
			     uint32_t named_count)
{
	if (s->cookie.key_file && s->cookie.key_file[0] != '/') {
		hf_error("--cookie-key %s: the service needs the whole path", s->cookie.key_file);
		return false;
	}
	for (uint32_t i = named_count; i < s->interface_count; i++)
		if (!append_argument(options, "--interface") ||
		    !append_argument(options, s->interface[i]))
			return false;
	return add_instance(options, s->instance) && append_argument(options, SET_UP);
}

/* Reads the options in /etc/default/lbhost. Fails with -EEXIST if it has options that `lbhost
 * enable` did not write, as shown by the lack of --set-up. */
static int read_old_options(char options[HF_LBHOST_OPTIONS_SIZE])
{
	hf_lbhost_options_read(HF_LBHOST_OPTIONS_FILE, options);
	if (!options[0] || strstr(options, SET_UP))
		return 0;
	hf_error("this backend was set up without `enable`: " HF_LBHOST_OPTIONS_FILE
		 " has other options; remove them first, or keep configuring it there");
	return -EEXIST;
}

static int run(const char *command)
{
	int status = system(command);

	if (status == 0)
		return 0;
	hf_error("`%s` failed; `journalctl -u lbhost` may say why", command);
	return -EIO;
}

/* Runs a step of install.sh, which prints what it does. A packaged lbhost has an empty script. */
static int install(const char *step)
{
	char command[sizeof(HF_INSTALL_SH) + 32];

	snprintf(command, sizeof(command), "set -- %s\n%s", step, HF_INSTALL_SH);
	return system(command) == 0 ? 0 : -EIO;
}

static int stop_service(const char *instance)
{
	int err = run("systemctl disable --quiet --now lbhost");

	hf_preflight_block_signals(); /* don't let a signal leave the host half restored */
	if (!err)
		err = hf_host_clean(instance);
	return err ? err : hf_lbhost_options_write(HF_LBHOST_OPTIONS_FILE, "");
}

/* Starts the service with these options. If that fails, the old options are restored. */
static int start_service(const char *options, const char *old_options, const char *instance)
{
	int err = hf_lbhost_options_write(HF_LBHOST_OPTIONS_FILE, options);

	/* An lbnode on this host may run an lbhost of its own, and stops it on seeing the new
	 * options. Wait for that one to release its lock. */
	for (int i = 0;
	     i < NODE_WAIT_S && !old_options[0] && hf_preflight_is_locked("lbhost", instance); i++)
		sleep(1);
	if (!err)
		err = run("systemctl enable --quiet lbhost");
	if (!err)
		err = run("systemctl restart lbhost");
	if (!err)
		return install("commit");
	if (!old_options[0])
		stop_service(instance);
	install("undo");
	if (old_options[0] && hf_lbhost_options_write(HF_LBHOST_OPTIONS_FILE, old_options) == 0)
		run("systemctl restart lbhost");
	hf_notice("%s", old_options[0] ? "the former options are in force again"
				       : "nothing has changed: this host is not a backend");
	return err;
}

/* Warns of NICs that attaching XDP will reset. The service's own warning would come too late for an
 * operator who is logged in through such a NIC. */
static void warn_of_resets(const struct hf_host_settings *s)
{
	char drawback[HF_NIC_TEXT_SIZE];

	for (uint32_t i = 0; i < s->interface_count; i++)
		if (hf_nic_find_drawback(s->interface[i], false, drawback))
			return;
	for (uint32_t i = 0; i < s->interface_count && !s->avoids_xdp && !s->uses_generic_xdp; i++)
		if (!hf_xdp_has_program(if_nametoindex(s->interface[i])))
			hf_nic_warn_of_reset(s->interface[i]);
}

static void show_hook(const struct hf_host_settings *s)
{
	struct hf_xdp_attempt attempt = { .count = 0 };

	if (hf_xdp_is_owned_by(s->instance, s->interface[0]))
		printf("lbhost works by %s XDP\n", s->uses_generic_xdp ? "generic" : "native");
	else
		printf("lbhost works from tc, because %s\n",
		       hf_hooks_tc_reason(s, &attempt)
			       ?: "a driver refuses native XDP; see `journalctl -u lbhost`");
	hf_xdp_attempt_close(&attempt);
}

/* Checks the new options, and completes them. Fills `s` with their settings. */
static int prepare_change(const struct hf_host_command *c, struct hf_host_settings *s,
			  char options[HF_LBHOST_OPTIONS_SIZE], const char *old_options,
			  bool finds_interfaces)
{
	static struct hf_host_settings old;
	static char copy[HF_LBHOST_OPTIONS_SIZE];
	uint32_t named_count;
	int err;

	c->parse(options, true, s);
	c->parse(c->replaces && c->allows_outage ? "" : old_options, false, &old);
	snprintf(copy, sizeof(copy), "%s", options);
	s->instance = hf_lbhost_options_instance(copy) ?: c->instance;
	named_count = s->interface_count;
	err = hf_preflight_check_capabilities();
	if (!err && (finds_interfaces || !named_count))
		err = find_interfaces(s, &old);
	err = err ?: check_interfaces_exist(s) ?: hf_setup_check(s);
	if (!err && !c->allows_outage)
		err = hf_host_check_outage(&old, s);
	if (!err && !complete_options(options, s, named_count))
		err = -EINVAL;
	return err;
}

/* Restarts the service with new options, and prints the result. */
static int change_service(const struct hf_host_command *c, char options[HF_LBHOST_OPTIONS_SIZE],
			  const char *old_options, bool finds_interfaces)
{
	static struct hf_host_settings s;
	int err = prepare_change(c, &s, options, old_options, finds_interfaces);

	if (err)
		return err;
	warn_of_resets(&s);
	err = install("add") ?: start_service(options, old_options, s.instance);
	if (err)
		return err;
	hf_lbhost_options_print_removed(stdout, old_options, options);
	show_hook(&s);
	hf_setup_show(stdout, s.instance);
	printf("This host is now a backend, also after a reboot. Options: " HF_LBHOST_OPTIONS_FILE
	       "\nTo see what is missing: `lbhost --doctor`. To undo this: `lbhost disable`\n");
	return 0;
}

int hf_host_enable(const struct hf_host_command *c)
{
	char options[HF_LBHOST_OPTIONS_SIZE], old_options[HF_LBHOST_OPTIONS_SIZE],
		inherited[HF_LBHOST_OPTIONS_SIZE];
	static struct hf_host_settings typed;
	const int err = read_old_options(old_options) ?: read_typed_options(c, options, "");

	hf_preflight_unblock_signals();
	if (err)
		return err;
	c->parse(options, false, &typed);
	copy_options(c, inherited, c->replaces ? "" : old_options, "");
	if (hf_host_options_inherit(c->table, options, inherited))
		return change_service(c, options, old_options, !typed.interface_count);
	hf_error(TOO_MANY);
	return -EINVAL;
}

const char *hf_host_enabled_instance(void)
{
	static char options[HF_LBHOST_OPTIONS_SIZE];
	const char *instance;

	hf_lbhost_options_read(HF_LBHOST_OPTIONS_FILE, options);
	instance = hf_lbhost_options_instance(options);
	return instance ? instance : HF_HOST_INSTANCE;
}

static int remove_options(const struct hf_host_command *c, const char *old_options,
			  const char *removed)
{
	char options[HF_LBHOST_OPTIONS_SIZE], old[HF_LBHOST_OPTIONS_SIZE];
	struct hf_host_option missing;

	copy_options(c, old, old_options, "");
	if (hf_host_options_subtract(c->table, options, old, removed, &missing))
		return change_service(c, options, old_options, false);
	hf_error("nothing has changed, because " HF_LBHOST_OPTIONS_FILE " does not have %.*s",
		 (int)(missing.end - missing.text), missing.text);
	return -ENOENT;
}

static int remove_service(const struct hf_host_command *c, const char *old_options)
{
	static struct hf_host_settings old, none;
	int err;

	c->parse(c->allows_outage ? "" : old_options, false, &old);
	err = hf_host_check_outage(&old, &none);
	if (!err && install("is-there") == 0)
		err = stop_service(hf_host_enabled_instance());
	if (!err)
		err = install("remove");
	if (!err)
		printf("This host is not a backend any more. All settings are restored.\n");
	return err;
}

int hf_host_disable(const struct hf_host_command *c)
{
	char old_options[HF_LBHOST_OPTIONS_SIZE], removed[HF_LBHOST_OPTIONS_SIZE];
	int err = hf_preflight_check_capabilities();

	hf_preflight_unblock_signals();
	err = err ?: read_old_options(old_options) ?: read_typed_options(c, removed, "instance");
	if (err)
		return err;
	return removed[0] ? remove_options(c, old_options, removed)
			  : remove_service(c, old_options);
}
