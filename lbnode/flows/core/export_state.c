// SPDX-License-Identifier: BSD-2-Clause
/*
 * Packs the export state of a pin (flow table entry) into two 16-bit fields. The state says where
 * the pin came from, and when it was last sent to other nodes (exported), or that an export is due.
 *
 * A pin's origin is local, a record (a copy of another node's pin), or a list (a backend's report
 * of its connections). The data plane replaces pins without touching their states, so `fingerprint`
 * shows to which pin a state belongs. `when` encodes all the rest.
 */
#include "lbnode/flows/core/export_state.h"

/*
 * `when` has one of these values:
 *
 *	WHEN_FIRST          a local pin whose first export is due
 *	1 to WHEN_RANGE     a local pin, last exported in this second; wraps around
 *	WHEN_AGAIN          a local pin of which another export is due
 *	WHEN_AGAIN + n      a local pin whose first export waits for n passes over the table
 *	WHEN_EXPIRED        a local pin that has timed out; treated like one from a record
 *	WHEN_LIST           a pin from a list
 *	WHEN_RECORD_AGAIN   a pin from a record, of which an export is due
 *	WHEN_RECORD         a pin from a record
 */
#define WHEN_FIRST	  0
#define WHEN_RANGE	  60000
#define WHEN_AGAIN	  0xff00
#define WHEN_EXPIRED	  0xfffc
#define WHEN_LIST	  0xfffd
#define WHEN_RECORD_AGAIN 0xfffe
#define WHEN_RECORD	  0xffff

/* Hashes the pin's flow and backend, but not its lowest byte, which changes during the flow. Bit 0
 * is always set, so that a zeroed state matches no pin. Bit 1 flips when the connection is closed,
 * so that its end is seen as something new to export. */
static uint16_t fingerprint_of(uint64_t pin)
{
	return ((pin >> 8) * 0x9e3779b97f4a7c15ULL >> 48 | 1) ^ hf_pin_is_closed(pin) << 1;
}

static uint16_t second_of(struct hf_ms now)
{
	return now.ms / 1000 % WHEN_RANGE + 1;
}

struct hf_export_info hf_export_state_unpack(struct hf_export_state packed, uint64_t pin,
					     struct hf_ms now)
{
	struct hf_export_info info = { .origin = HF_ORIGIN_LOCAL };

	/* The state is an earlier pin's, so lbnode has not seen this one yet. */
	if (packed.fingerprint != fingerprint_of(pin))
		return (struct hf_export_info){ HF_ORIGIN_UNSEEN, .due = HF_DUE_FIRST };
	if (packed.when >= WHEN_EXPIRED) {
		info.has_expired = packed.when == WHEN_EXPIRED;
		info.origin = packed.when == WHEN_LIST ? HF_ORIGIN_LIST : HF_ORIGIN_RECORD;
		info.due = packed.when == WHEN_RECORD_AGAIN ? HF_DUE_AGAIN : HF_DUE_NOTHING;
	} else if (packed.when >= WHEN_AGAIN) {
		info.postponed_passes = packed.when - WHEN_AGAIN;
		info.due = info.postponed_passes ? HF_DUE_FIRST : HF_DUE_AGAIN;
	} else if (packed.when == WHEN_FIRST) {
		info.due = HF_DUE_FIRST;
	} else {
		info.seconds_since_export =
			(second_of(now) + WHEN_RANGE - packed.when) % WHEN_RANGE;
	}
	return info;
}

struct hf_export_state hf_export_state_pack(struct hf_export_info info, uint64_t pin,
					    struct hf_ms now)
{
	struct hf_export_state packed = { .fingerprint = fingerprint_of(pin) };

	if (info.has_expired)
		packed.when = WHEN_EXPIRED;
	else if (info.origin == HF_ORIGIN_LIST)
		packed.when = WHEN_LIST;
	else if (info.origin == HF_ORIGIN_RECORD)
		packed.when = info.due ? WHEN_RECORD_AGAIN : WHEN_RECORD;
	else if (info.due == HF_DUE_AGAIN || info.postponed_passes)
		packed.when = WHEN_AGAIN + info.postponed_passes;
	else
		packed.when = info.due ? WHEN_FIRST : second_of(now);
	return packed;
}
