/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What drivers of network cards need to run an XDP program well, according to the sources of Linux
 * 6.1 to 6.18. card.c has the table.
 */
#ifndef HF_CARD_H
#define HF_CARD_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#define HF_CARD_TEXT   256
#define HF_CARD_DRIVER 32

#define HF_VLAN_DRIVER "802.1Q VLAN Support" /* the name of VLAN devices' driver */

struct hf_card {
	char interface[IF_NAMESIZE];
	char driver[HF_CARD_DRIVER]; /* as `ethtool -i` names it; "": not known */
	uint32_t mtu;		     /* 0: not known */
	char mtu_of[IF_NAMESIZE];    /* where to set it: on the card's bond, or the card */
	uint32_t queues, queues_max; /* for received packets; 0: not known */
	uint32_t processors;	     /* that are online */
	uint32_t kernel;	     /* 6012 is Linux 6.12 */
	bool is_striding;	     /* mlx5 packs frames into large buffers (rx_striding_rq) */
	bool has_no_room;	     /* no headroom in front of packets: gve in GQI mode */
	bool takes_tags; /* strips the tags of its VLANs before a program sees the packet */
};

/* Calls `take` for each card that receives an interface's packets: the members of a bond, or the
 * interface itself. */
void hf_card_each(const char *interface, void (*take)(void *context, const char *card),
		  void *context);

/* Reads the card's settings from the kernel and the driver. Those that they don't report are 0. */
void hf_card_read(struct hf_card *card, const char *interface);

/* Writes the command after which the driver accepts a native XDP program. Returns false if none is
 * known, or needed. `is_refused`: the driver has refused a program, so the command also changes
 * settings that may be the cause but can't be read. */
bool hf_card_remedy(const struct hf_card *card, bool is_refused, char command[HF_CARD_TEXT]);

/* Whether the driver accepts a native program, but puts packets where the program can't read them.
 * Writes the command that prevents this. */
bool hf_card_hides_packets(const struct hf_card *card, char command[HF_CARD_TEXT]);

/* Returns what goes wrong because the driver strips VLAN tags, or NULL if nothing does. Writes the
 * command that prevents it. In generic mode the kernel adds the tag again to whatever the program
 * sends. */
const char *hf_card_tag_trouble(const struct hf_card *card, bool is_generic,
				char command[HF_CARD_TEXT]);

/* Returns the number of CPUs on which the driver drops packets that XDP redirects to it from
 * another interface. */
uint32_t hf_card_dropping_processors(const struct hf_card *card);

/* Why a native program would not work although the driver takes it, or NULL. The text continues a
 * sentence that begins with the interface. */
const char *hf_card_xdp_defect(const struct hf_card *card);

/* Writes, as a sentence, a drawback that native XDP has on one of the interface's cards, and tc has
 * not. Returns whether there is one. Only new set-ups choose tc for this, since running ones may
 * need XDP's speed. */
bool hf_card_find_drawback(const char *interface, char text[HF_CARD_TEXT]);

/* Logs a warning if a first native program interrupts the interface's traffic. */
void hf_card_warn_of_reset(const char *interface);
/* Whether that would warn. */
bool hf_card_resets(const char *interface);

/* Replaces the name of a VLAN with that of the interface below it. */
void hf_card_go_below_vlans(char interface[IF_NAMESIZE]);

#endif
