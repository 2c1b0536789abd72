/* SPDX-License-Identifier: BSD-2-Clause */
/* Watches what an operator sets up by hand on a backend: the sysctl tcp_timestamps for --cookie
 * and, without --set-up, local VIPs and the interfaces' ARP and rp_filter settings. lbhost doesn't
 * change these, but warns when one is lost. */
#ifndef HF_LBHOST_SETUP_MANUAL_SETUP_H
#define HF_LBHOST_SETUP_MANUAL_SETUP_H

#include "lbhost/dataplane/dataplane.h"

/* Warns of each manual setting (local VIPs, ARP sysctls, rp_filter, tcp_timestamps) that was lost
 * since the last call, with the command that restores it. Call this when addresses or routes have
 * changed, and every few seconds. */
void hf_manual_setup_check(const struct hf_host_settings *settings);

/* Whether the interface uses only its own addresses in ARP. By default, Linux answers requests for
 * any of its addresses on any interface. That includes VIPs on the loopback device: neighbours
 * would send the VIP's packets to this host, not to a node. */
bool hf_arp_is_quiet(const char *interface);

#endif
