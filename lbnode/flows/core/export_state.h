/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The export state of a pin (flow table entry): where the pin came from, and whether it must be
 * sent to other nodes. To export a pin is to send them a copy, a record, which is then refreshed
 * each minute.
 *
 * The state is packed into 32 bits beside the pin (struct hf_export_state in bpf/maps/pin.h). That
 * form outlives lbnode, so the previous and the next release must be able to read it. No I/O.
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

/* The data plane replaces pins without touching their states. So a packed state has a fingerprint
 * of its pin's flow, its backend, and whether it is closed. If `pin` does not match, the result is
 * HF_ORIGIN_UNSEEN. */
struct hf_export_info hf_export_state_unpack(struct hf_export_state packed, uint64_t pin,
					     struct hf_ms now);
struct hf_export_state hf_export_state_pack(struct hf_export_info info, uint64_t pin,
					    struct hf_ms now);

#endif
