/* SPDX-License-Identifier: BSD-2-Clause */
/* `lbhost enable` makes this host a backend, also after a reboot, and `lbhost disable` undoes this.
 * Both print their changes. An lbhost that is built alone also installs and removes itself. */
#ifndef HF_LBHOST_ENABLE_H
#define HF_LBHOST_ENABLE_H

#include "lbhost/dataplane/dataplane.h"

#define HF_HOST_INSTANCE "lbhost" /* the default name of the instance */

/* `arguments` are the options as they were typed; "enable" may be among them. Returns 0 or a
 * negative errno, logged. If the service does not start, all changes are undone. */
int hf_host_enable(struct hf_host_settings *settings, char *const *arguments);

int hf_host_disable(void);

/* Returns the name of the instance that runs as a service, according to /etc/default/lbhost. */
const char *hf_host_enabled_instance(void);

#endif
