/* SPDX-License-Identifier: BSD-2-Clause */
/* `lbhost enable` makes this host a backend, also after a reboot, and `lbhost disable` undoes this.
 * Both print their changes. An lbhost that is built alone also installs and removes itself. */
#ifndef HF_LBHOST_ENABLE_H
#define HF_LBHOST_ENABLE_H

#include "lbhost/dataplane/dataplane.h"
#include "lib/daemon/command_line.h"

#define HF_HOST_INSTANCE "lbhost" /* the default name of the instance */

/* A command line of `enable` or `disable`. */
struct hf_host_command {
	char *const *arguments; /* as they were typed, with the command's name among them */
	const char *instance;
	const struct hf_program_option *table; /* lbhost's own options */
	/* Parses a text of options. Wrong ones end the program, and so do those that can't work
	 * together, if `must_be_complete`. */
	void (*parse)(const char *options, bool must_be_complete,
		      struct hf_host_settings *settings);
	bool replaces, allows_outage;
};

/* Both return 0 or a negative errno, logged. `enable` adds its options to the stored ones, and
 * `disable` with options removes only those. If the service does not start, all changes are
 * undone. */
int hf_host_enable(const struct hf_host_command *command);
int hf_host_disable(const struct hf_host_command *command);

/* Returns the name of the instance that runs as a service, according to /etc/default/lbhost. */
const char *hf_host_enabled_instance(void);

#endif
