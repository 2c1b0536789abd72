/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Linux answers ARP requests for any of its addresses on any NIC. If a NIC without Holdfast's
 * programs is on the same switch, it attracts the packets for VIPs and the tunnels. So such NICs
 * get arp_ignore=1, and answer only for their own addresses. Devices of containers are left alone.
 *
 * A NIC with a subnet of its own may also serve addresses of other devices, such as the loopback
 * device. If the host has any, the NIC gets arp_ignore=3 and arp_filter=1 instead. It then answers
 * for these too, but only to hosts that it leads to.
 */
#ifndef HF_NIC_OTHER_NICS_H
#define HF_NIC_OTHER_NICS_H

#include <stdbool.h>
#include <stdint.h>

/* Keeps the host's other NICs from answering ARP requests for VIPs, by setting arp_ignore and
 * arp_filter where they are 0. It skips the instance's own `interfaces`, and the NICs below them.
 * Returns how many other devices it has found. */
uint32_t hf_other_nics_suppress_arp(const char *instance, const char *const *interfaces,
				    uint32_t count);

/* Undoes what the instance has changed. */
void hf_other_nics_restore_arp(const char *instance);

#endif
