/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out whether systemd-networkd removes other programs' routes and rules, so that `lbctl
 * doctor` and lbhost's doctor can warn of it. */
#ifndef HF_NETWORKD_H
#define HF_NETWORKD_H

#include <stdbool.h>

#define HF_NETWORKD_ROUTES "ManageForeignRoutes"
#define HF_NETWORKD_RULES  "ManageForeignRoutingPolicyRules"

#define HF_NETWORKD_PROBLEM                                                                      \
	"it removes other programs' routes and rules when it starts, as after `netplan apply`; " \
	"packets may be lost until Holdfast has put them back"
#define HF_NETWORKD_REMEDY                                                                        \
	"Set " HF_NETWORKD_ROUTES "=no and " HF_NETWORKD_RULES "=no in the section [Network] of " \
	"/etc/systemd/networkd.conf."

/* Whether systemd-networkd runs in this network namespace, with ManageForeignRoutes or
 * ManageForeignRoutingPolicyRules on. */
bool hf_networkd_removes_routes(void);

/* Reads a boolean setting, HF_NETWORKD_ROUTES or HF_NETWORKD_RULES, from networkd.conf and its
 * drop-ins under `root`. The default is on. */
bool hf_networkd_setting(const char *root, const char *key);

#endif
