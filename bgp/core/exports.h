/* SPDX-License-Identifier: BSD-2-Clause */
/* Compares the VIPs that the include announces with those that BIRD exports to a peer (`show route
 * export ...`). No I/O. */
#ifndef HF_BGP_EXPORTS_H
#define HF_BGP_EXPORTS_H

#include "bgp/core/announce.h"
#include "bgp/core/reply.h"
#include "bgp/core/sessions.h"
#include "lib/net/address.h"

/* The export state of one VIP. `expected` and `seen` count its routes: one per virtual next hop, or
 * else just one. */
struct hf_export {
	struct hf_prefix vip;
	uint32_t expected, seen;
	bool is_in_aggregate; /* the reply has an aggregate of ours that contains the VIP */
	bool is_in_other;     /* the reply has somebody else's route that contains the VIP */
	bool is_sent;	      /* the poll in progress has found the VIP sent to a router */
	bool was_sent;	      /* the last complete poll found the VIP sent to a router */
};

struct hf_exports {
	struct hf_export *vips; /* sorted by hf_vips_compare() */
	uint32_t count;
	struct hf_export *current; /* the VIP that the next lines are about; NULL: none of ours */
	uint32_t surplus;	   /* routes of our protocols that are not expected */
	struct hf_prefix prefix;   /* the prefix that the next lines are about; family 0: none */
	bool is_other; /* the next lines are about somebody else's route that contains a VIP */
	/* The protocol of the last line, if that was somebody else's route to any prefix; else "".
	 */
	char other_protocol[HF_PROTOCOL_NAME_SIZE];
	/* An exported covering route that outlasts a VIP's withdrawal; family 0: none. */
	struct hf_prefix fixed_route;
	bool is_complete; /* a poll has been completed */
};

/* Sets the expected VIPs to those in an include file's text. Returns 0 or -ENOMEM. After an error,
 * no VIPs are expected. */
int hf_exports_expect(struct hf_exports *exports, const char *include);
void hf_exports_free(struct hf_exports *exports);

/* Call this before each reply, and then pass its lines to hf_exports_parse_line(). There, `device`
 * is the device that our routes lead to. */
void hf_exports_start_reply(struct hf_exports *exports);
void hf_exports_parse_line(struct hf_exports *exports, const struct hf_reply_line *line,
			   const char *device);

/* Fills in `channel` from the reply, for one family. */
void hf_exports_fill_channel(const struct hf_exports *exports, enum hf_family_index family,
			     struct hf_channel *channel);

/* Call these three in order for each poll of BIRD. start_poll() marks all VIPs as not sent.
 * add_sent() marks the VIPs in one session's reply as sent, or all VIPs of the family without a
 * reply. end_poll() stores the result. */
void hf_exports_start_poll(struct hf_exports *exports);
void hf_exports_add_sent(struct hf_exports *exports, enum hf_family_index family, bool has_reply);
void hf_exports_end_poll(struct hf_exports *exports);

/* Returns whether the last complete poll found that a router is sent a route to the VIP. */
bool hf_exports_was_sent(const struct hf_exports *exports, const struct hf_prefix *vip);

/* Returns how many VIPs of the family are expected. */
uint32_t hf_exports_expected(const struct hf_exports *exports, enum hf_family_index family);

/*
 * Prevents wrong announcements: VIPs that BIRD still has in force, but that must be withdrawn.
 *
 * BIRD announces its routes only while the device that they lead to has a carrier (bgp/device.h).
 * So the carrier is not switched on while BIRD has such a VIP, and it is switched off when BIRD has
 * no other VIPs, even if BIRD refuses its new configuration.
 *
 * Returns whether the device may have a carrier. `in_force`: the VIPs that BIRD has in force;
 * `carrier`: whether the device has one now.
 */
bool hf_carrier_is_allowed(const struct hf_announcer *announcer, const struct hf_exports *in_force,
			   bool carrier);

#endif
