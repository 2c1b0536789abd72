/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out what a network card and its driver can do, and what they need. Start with
 * drivers.h.
 *
 * Reads the facts about network cards that drivers.h judges.
 */
#ifndef HF_CARDS_NIC_H
#define HF_CARDS_NIC_H

#include "lib/cards/drivers.h"

#define HF_VLAN_DRIVER "802.1Q VLAN Support" /* the name of VLAN devices' driver */

/* Calls `take` for each card that receives an interface's packets: the members of a bond, or the
 * interface itself. Hyper-V's driver passes its program on to a virtual function, which follows. */
void hf_card_each(const char *interface, void (*visit)(void *context, const char *card),
		  void *context);

/* Reads the card's settings from the kernel and the driver. Those that they don't report are 0. */
void hf_card_read(struct hf_card *card, const char *interface);

bool hf_card_is_in_bond(const struct hf_card *card);

/* Whether the test holds for one of the interface's cards. */
bool hf_card_any(const char *interface, bool (*test)(const struct hf_card *card));

/* Whether native XDP fails on a machine with these interfaces, because none of them can send, or
 * one that can't has lost frames. An idle veth beside a working card does no harm. */
bool hf_card_sending_fails(const char *const *interfaces, uint32_t count);

/* hf_card_xdp_drawback() for all of the interface's cards. `text` is unchanged if there is none. */
bool hf_card_find_drawback(const char *interface, bool redirects, char text[HF_CARD_TEXT]);

/* Logs a warning if a first native program interrupts the interface's traffic. */
void hf_card_warn_of_reset(const char *interface);

/* Replaces the name of a VLAN with that of the interface below it. */
void hf_card_go_below_vlans(char interface[IF_NAMESIZE]);

#endif
