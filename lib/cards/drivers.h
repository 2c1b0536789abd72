/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What drivers of network cards do with a native XDP program, according to the sources of Linux 6.1
 * to 6.18. drivers.c has the table, by which all programs choose their hook. It does no I/O: nic.h
 * reads the facts.
 */
#ifndef HF_DRIVERS_H
#define HF_DRIVERS_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#define HF_CARD_TEXT   256
#define HF_CARD_DRIVER 32

struct hf_card {
	char interface[IF_NAMESIZE];
	char driver[HF_CARD_DRIVER];	 /* as `ethtool -i` names it; "": not known */
	uint32_t mtu;			 /* 0: not known */
	char mtu_interface[IF_NAMESIZE]; /* where to set it: on the card's bond, or the card */
	uint32_t queues, queues_max;	 /* for received packets; 0: not known */
	uint32_t processors;		 /* that are online */
	uint32_t kernel_version;	 /* 6012 is Linux 6.12 */
	bool is_striding;		 /* mlx5 packs frames into large buffers (rx_striding_rq) */
	bool lacks_headroom;		 /* no headroom in front of packets: gve in GQI mode */
	bool strips_vlan_tags; /* strips the tags of its VLANs before a program sees the packet */
	bool shares_bond;      /* with other cards that send at the same time */
	bool reports_xdp;      /* the kernel reports the next two */
	bool has_xdp, has_jumbo_xdp;
	struct {
		bool is_confirmed;	   /* the kernel says that its peer takes XDP's frames */
		bool has_sent, has_failed; /* by its counters; read only without a confirmation */
	} veth;
};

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

/* Whether it is a veth that is known to drop all that a native program sends. */
bool hf_card_cannot_send(const struct hf_card *card);
/* Whether that has happened already. */
bool hf_card_has_lost_frames(const struct hf_card *card);

/* Whether the driver sends only the beginning of a jumbo frame that XDP redirects to it. */
bool hf_card_truncates(const struct hf_card *card);

/* Returns false if native XDP is known to be harmless on the card. Otherwise writes why it is not,
 * as a sentence. `redirects`: the card also sends packets that other interfaces have received. */
bool hf_card_xdp_drawback(const struct hf_card *card, bool redirects, char text[HF_CARD_TEXT]);

/* False if the driver is expected to refuse a native program. */
bool hf_card_may_take_xdp(const struct hf_card *card);

/* Whether the driver is known to restart the card for a first program. */
bool hf_card_restarts(const struct hf_card *card);
/* Whether it does, or may do, that for each later program, too. */
bool hf_card_may_restart_again(const struct hf_card *card);

/* False if the driver often refuses for reasons that can't be read, and asking it does no harm. */
bool hf_card_is_asked_late(const struct hf_card *card);

#endif
