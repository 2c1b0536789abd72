/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A node is in **shadow mode** while `lbctl replace` prepares it beside a running keepalived. It
 * checks backends and joins the cluster, but leaves all packets to the kernel, and holds no VIP.
 * lbnode starts in this mode if this file exists, and leaves it when the file is removed. The file
 * does not survive a reboot.
 */
#ifndef HF_SYSTEM_SHADOW_MODE_H
#define HF_SYSTEM_SHADOW_MODE_H

#include "lib/base/format.h"
#include "lib/daemon/preflight.h"

#define HF_SHADOW_MODE_FILE(instance) HF_FORMAT(HF_RUN_DIRECTORY "/lbnode-%s.aside", instance)

#endif
