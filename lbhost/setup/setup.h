/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder makes a host a backend. Start here; enable.h makes that last through reboots.
 *
 * Sets up a host as a backend (--set-up): VIPs are local, interfaces don't answer ARP requests for
 * them, and accept packets whose answers leave by another interface. These settings last until a
 * reboot, and so does the file in /run that holds the previous values.
 */
#ifndef HF_LBHOST_SETUP_H
#define HF_LBHOST_SETUP_H

#include <stdio.h>

#include "lbhost/dataplane/dataplane.h"

/* Refuses a --vip that would cut this host off if it were made local, because it contains the
 * address of this host, a gateway, a node or a backend. Returns 0 or -EINVAL, logged. */
int hf_setup_check(const struct hf_host_settings *settings);
/* Logs and removes the VIPs that hf_setup_check() would refuse, so that the others are served.
 * Returns -EINVAL if none is left. */
int hf_setup_omit_bad_vips(struct hf_host_settings *settings);

/* Sets the host up, and undoes what an earlier call did for VIPs and interfaces that the settings
 * no longer have. Call it again when routes have changed, and every few seconds for sysctls: it
 * restores what somebody else has changed, and logs it. `has_hiding_routes` is true if there may be
 * new routes that hide local ones (local_route.h). Returns 0 or a negative errno, logged. */
int hf_setup_apply(const struct hf_host_settings *settings, bool has_hiding_routes);

/* Lets services bind any address, until hf_setup_apply() has made the VIPs local. Returns 0 or a
 * negative errno, logged. */
int hf_setup_early(const char *instance);

/* Writes a line for each setting that --set-up has changed. */
void hf_setup_show(FILE *out, const char *instance);

/* Restores the settings that --set-up has changed. Returns 0, or -EIO if one could not be restored,
 * logged. */
int hf_setup_undo(const char *instance);

#endif
