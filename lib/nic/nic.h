/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out what a NIC and its driver can do, and what they need. Start with drivers.h.
 *
 * This file reads the facts about NICs that drivers.h evaluates.
 */
#ifndef HF_NIC_NIC_H
#define HF_NIC_NIC_H

#include "lib/nic/drivers.h"

#define HF_VLAN_DRIVER "802.1Q VLAN Support" /* the name of VLAN devices' driver */

/* Calls `visit` for each NIC that receives an interface's packets: the members of a bond, or the
 * interface itself. On Hyper-V it also visits the SR-IOV virtual function, to which the driver
 * passes its XDP program on. */
void hf_nic_for_each(const char *interface, void (*visit)(void *context, const char *nic),
		     void *context);

/* Reads the NIC's settings from the kernel and the driver. Settings that they don't report are
 * 0. */
void hf_nic_read(struct hf_nic *nic, const char *interface);

bool hf_nic_is_in_bond(const struct hf_nic *nic);

/* Whether the test holds for one of the interface's NICs. */
bool hf_nic_any_of(const char *interface, bool (*test)(const struct hf_nic *nic));

/* Whether native XDP can't send on these interfaces. That is so if all of them are veths that drop
 * XDP's frames, or if one such veth has already dropped some. An unused veth beside a working NIC
 * does not count. */
bool hf_nic_xdp_tx_fails(const char *const *interfaces, uint32_t count);

/* Calls hf_nic_xdp_drawback() for each of the interface's NICs, and returns whether one has a
 * drawback. Otherwise `text` is unchanged. */
bool hf_nic_find_drawback(const char *interface, bool redirects, char text[HF_NIC_TEXT_SIZE]);

/* Logs a warning if the interface's NIC restarts when it first gets a native XDP program. */
void hf_nic_warn_of_reset(const char *interface);

/* Replaces the name of a VLAN with that of the interface below it. */
void hf_nic_resolve_vlan_parent(char interface[IF_NAMESIZE]);

#endif
