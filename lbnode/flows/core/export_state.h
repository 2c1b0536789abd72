/* SPDX-License-Identifier: BSD-2-Clause */
/* What lbnode knows about the export of a pin (flow table entry) to other nodes, and how that is
 * packed into a struct hf_export_state (bpf/maps/pin.h). A record is an exported copy of a pin. The
 * packed form outlives lbnode, so neighbouring releases must be able to read it. No I/O. */
#ifndef HF_LBNODE_FLOWS_EXPORT_STATE_H
#define HF_LBNODE_FLOWS_EXPORT_STATE_H

#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lib/base/time.h"

enum hf_pin_origin {
	HF_ORIGIN_UNSEEN, /* the data plane has made the pin, and lbnode has not seen it yet */
	HF_ORIGIN_LOCAL,  /* this node keeps the flow's record alive */
	HF_ORIGIN_RECORD, /* made from another node's record; no packet has arrived here since */
	/* Made from a backend's connection list; no packet has arrived here since. */
	HF_ORIGIN_LIST,
};

enum hf_export_due {
	HF_DUE_NOTHING, /* only the regular refresh of a local pin */
	HF_DUE_FIRST,	/* the flow began here, and other nodes don't know it yet */
	HF_DUE_AGAIN,
};

struct hf_export_info {
	enum hf_pin_origin origin;
	enum hf_export_due due;
	/* With HF_DUE_FIRST: number of sweeper passes for which the export still waits. */
	uint32_t postponed_passes;
	uint32_t seconds_since_export; /* valid for a local pin with nothing due */
	/* With HF_ORIGIN_RECORD: a local pin that has expired, and only waits for a record. */
	bool has_expired;
};

/* A packed state is valid for one flow and one backend, and either before or after the flow's end.
 * For any other pin it unpacks as HF_ORIGIN_UNSEEN. */
struct hf_export_info hf_export_state_unpack(struct hf_export_state packed, uint64_t pin,
					     struct hf_ms now);
struct hf_export_state hf_export_state_pack(struct hf_export_info info, uint64_t pin,
					    struct hf_ms now);

#endif
