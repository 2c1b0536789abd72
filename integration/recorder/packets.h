/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What rings hold, read: one flow's packets from all of them in the order of time, and what went
 * over a link in a span of time. No I/O.
 */
#ifndef HF_RECORDER_PACKETS_H
#define HF_RECORDER_PACKETS_H

#include <stddef.h>
#include <stdint.h>

#include "integration/recorder/flow.h"

#define REC_LINK_MAX 32 /* bytes of a link's name */
#define REC_LINE_MAX 512

/* A ring as it was when it was looked at: entry n stands in cell n % cells. */
struct rec_view {
	const struct hf_packet_summary *cell;
	uint32_t cells;	  /* a power of 2 */
	uint64_t written; /* entries ever */
};

/* The flow that is looked for. */
struct rec_wanted {
	uint32_t flow;
	uint8_t reverse; /* HF_SUMMARY_REVERSE in its client's packets, or 0 */
};

struct rec_packet {
	struct hf_packet_summary entry;
	char link[REC_LINK_MAX];
	uint64_t number; /* in its ring */
};

struct rec_packets {
	struct rec_packet *packet;
	size_t count;
};

/* Both ends as "192.0.2.7:4242" or "[2001:db8::7]:4242". 0, or -EINVAL for what is no end, or for
 * ends of two families. */
int rec_wanted_parse(const char *client, const char *vip, uint8_t protocol,
		     struct rec_wanted *wanted);

/* Adds the flow's entries. 0 or -ENOMEM. */
int rec_packets_take(struct rec_packets *packets, const struct rec_wanted *wanted, const char *link,
		     const struct rec_view *view);

/* Takes away, of the packets from `from` on, what may have been overwritten while it was read:
 * `written` entries there are now. */
void rec_packets_prune(struct rec_packets *packets, size_t from, uint32_t cells, uint64_t written);

void rec_packets_sort(struct rec_packets *packets);
void rec_packets_free(struct rec_packets *packets);

/* One JSON object. `offset`: ns from the entries' clock to 1970's. Returns `line`. */
const char *rec_packet_json(const struct rec_packet *packet, const struct rec_wanted *wanted,
			    int64_t offset, char line[REC_LINE_MAX]);

/* Packets of whatever flows that a link carried: [0] received by the device, [1] sent. */
struct rec_traffic {
	uint64_t plain[2], tunnelled[2], resets[2];
	uint64_t first, last; /* the span that the ring covers, by the entries' clock; 0: empty */
};

void rec_traffic_count(struct rec_traffic *traffic, const struct rec_view *view, uint64_t from,
		       uint64_t to);

#endif
