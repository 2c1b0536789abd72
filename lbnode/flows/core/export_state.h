/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The export state of a pin (flow table entry): where the pin came from, and whether it must be
 * sent to other nodes. To export a pin is to send them a copy, a record, which is then refreshed
 * each minute.
 *
 * The state is packed into 32 bits beside the pin (struct hf_export_state in bpf/maps/pin.h). That
 * form outlives lbnode, so the previous and the next release must be able to read it. No I/O.
 *
 * The functions are inline, since a visit of a pin unpacks its state several times, and uses only a
 * part of the result each time.
 */
#ifndef HF_LBNODE_FLOWS_EXPORT_STATE_H
#define HF_LBNODE_FLOWS_EXPORT_STATE_H

#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lib/base/time.h"

/* The order matters: from HF_ORIGIN_RECORD on, the pin is second-hand knowledge. */
enum hf_pin_origin {
	HF_ORIGIN_UNSEEN, /* the data plane has made the pin, and lbnode has not seen it yet */
	HF_ORIGIN_LOCAL,  /* this node exports the pin, and refreshes its record */
	HF_ORIGIN_RECORD, /* made from another node's record; no packet has arrived here since */
	/* Made from a backend's list of its connections; no packet has arrived here since. */
	HF_ORIGIN_LIST,
};

/* Which export is due. */
enum hf_export_due {
	HF_DUE_NOTHING, /* none, except for the periodic refresh of a local pin */
	HF_DUE_FIRST,	/* the flow began here, and other nodes don't know it yet */
	/* The flow is not new, but other nodes may lack its record. */
	HF_DUE_AGAIN,
};

/* The unpacked export state. */
struct hf_export_info {
	enum hf_pin_origin origin;
	enum hf_export_due due;
	/* With HF_DUE_FIRST: the export still waits for this many passes over the flow table. */
	uint32_t postponed_passes;
	uint32_t seconds_since_export; /* valid for a local pin with nothing due */
	/* With HF_ORIGIN_RECORD: the pin was local, and has timed out. It stays for a while, in
	 * case the flow has moved to another node, whose record would renew it. */
	bool has_expired;
};

/* Hashes the pin's flow and backend, but not its lowest byte, which changes during the flow. Bit 0
 * is always set, so that a zeroed state matches no pin. Bit 1 flips when the connection is closed,
 * so that its end is seen as something new to export. */
static inline uint16_t hf_export_fingerprint(uint64_t pin)
{
	return ((pin >> 8) * 0x9e3779b97f4a7c15ULL >> 48 | 1) ^ hf_pin_is_closed(pin) << 1;
}

/*
 * `when` has one of these values:
 *
 *	HF_WHEN_FIRST          a local pin whose first export is due
 *	1 to HF_WHEN_RANGE     a local pin, last exported in this second; wraps around
 *	HF_WHEN_AGAIN          a local pin of which another export is due
 *	HF_WHEN_AGAIN + n      a local pin whose first export waits for n passes over the table
 *	HF_WHEN_EXPIRED        a local pin that has timed out; treated like one from a record
 *	HF_WHEN_LIST           a pin from a list
 *	HF_WHEN_RECORD_AGAIN   a pin from a record, of which an export is due
 *	HF_WHEN_RECORD         a pin from a record
 */
#define HF_WHEN_FIRST	     0
#define HF_WHEN_RANGE	     60000
#define HF_WHEN_AGAIN	     0xff00
#define HF_WHEN_EXPIRED	     0xfffc
#define HF_WHEN_LIST	     0xfffd
#define HF_WHEN_RECORD_AGAIN 0xfffe
#define HF_WHEN_RECORD	     0xffff

static inline uint16_t hf_export_second(struct hf_ms now)
{
	return (uint64_t)now.ms / 1000 % HF_WHEN_RANGE + 1;
}

/* The data plane replaces pins without touching their states. So a packed state has a fingerprint
 * of its pin's flow, its backend, and whether it is closed. If `pin` does not match, the result is
 * HF_ORIGIN_UNSEEN. */
static inline struct hf_export_info hf_export_state_unpack(struct hf_export_state packed,
							   uint64_t pin, struct hf_ms now)
{
	struct hf_export_info info = { .origin = HF_ORIGIN_LOCAL };

	/* The state is an earlier pin's, so lbnode has not seen this one yet. */
	if (packed.fingerprint != hf_export_fingerprint(pin))
		return (struct hf_export_info){ HF_ORIGIN_UNSEEN, .due = HF_DUE_FIRST };
	if (packed.when >= HF_WHEN_EXPIRED) {
		info.has_expired = packed.when == HF_WHEN_EXPIRED;
		info.origin = packed.when == HF_WHEN_LIST ? HF_ORIGIN_LIST : HF_ORIGIN_RECORD;
		info.due = packed.when == HF_WHEN_RECORD_AGAIN ? HF_DUE_AGAIN : HF_DUE_NOTHING;
	} else if (packed.when >= HF_WHEN_AGAIN) {
		info.postponed_passes = packed.when - HF_WHEN_AGAIN;
		info.due = info.postponed_passes ? HF_DUE_FIRST : HF_DUE_AGAIN;
	} else if (packed.when == HF_WHEN_FIRST) {
		info.due = HF_DUE_FIRST;
	} else {
		const uint32_t second = hf_export_second(now);

		info.seconds_since_export =
			second + (second < packed.when ? HF_WHEN_RANGE : 0) - packed.when;
	}
	return info;
}

static inline struct hf_export_state hf_export_state_pack(struct hf_export_info info, uint64_t pin,
							  struct hf_ms now)
{
	struct hf_export_state packed = { .fingerprint = hf_export_fingerprint(pin) };

	if (info.has_expired)
		packed.when = HF_WHEN_EXPIRED;
	else if (info.origin == HF_ORIGIN_LIST)
		packed.when = HF_WHEN_LIST;
	else if (info.origin == HF_ORIGIN_RECORD)
		packed.when = info.due ? HF_WHEN_RECORD_AGAIN : HF_WHEN_RECORD;
	else if (info.due == HF_DUE_AGAIN || info.postponed_passes)
		packed.when = HF_WHEN_AGAIN + info.postponed_passes;
	else
		packed.when = info.due ? HF_WHEN_FIRST : hf_export_second(now);
	return packed;
}

/* Whether hf_export_state_unpack() would find an export due for any pin of the bucket. Branch-free,
 * since a scan of the whole table calls it, and empty cells are unpredictable. */
static inline bool hf_bucket_has_export_due(const struct hf_bucket *bucket,
					    const struct hf_bucket_export_state *states)
{
	bool is_any_due = false;

	for (uint32_t i = 0; i < HF_BUCKET_PINS; i++) {
		const uint64_t pin = hf_pin_read(&bucket->pin[i]);
		const uint16_t when = states->cell[i].when;
		const bool is_unseen = states->cell[i].fingerprint != hf_export_fingerprint(pin);
		const bool is_due = (when == HF_WHEN_FIRST) | (when == HF_WHEN_RECORD_AGAIN) |
				    ((when >= HF_WHEN_AGAIN) & (when < HF_WHEN_EXPIRED));

		is_any_due |= (pin != 0) & (is_unseen | is_due);
	}
	return is_any_due;
}

#endif
