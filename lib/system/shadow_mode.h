/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A node is in **shadow mode** ("stands aside") while `lbctl replace` prepares it beside a running
 * keepalived. It checks backends and meets other nodes, but leaves all packets to the kernel, and
 * holds no VIP. That lasts from its start for as long as this file exists, so not beyond a reboot.
 */
#ifndef HF_SYSTEM_SHADOW_MODE_H
#define HF_SYSTEM_SHADOW_MODE_H

#include "lib/base/format.h"
#include "lib/daemon/preflight.h"

#define HF_SHADOW_MODE_FILE(instance) HF_FORMAT(HF_RUN_DIRECTORY "/lbnode-%s.aside", instance)

#endif
