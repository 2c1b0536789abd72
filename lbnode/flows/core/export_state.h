/* SPDX-License-Identifier: BSD-2-Clause */
/* What lbnode notes about a pin, and how that is packed into its mark (bpf/maps/pin.h). Marks
 * outlive lbnode, so neighbouring releases must be able to read them. No I/O. */
#ifndef HF_LBNODE_FLOWS_EXPORT_STATE_H
#define HF_LBNODE_FLOWS_EXPORT_STATE_H

#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lib/base/time.h"

enum hf_pin_origin {
	HF_ORIGIN_UNSEEN, /* the data plane has made the pin, and lbnode has not seen it yet */
	HF_ORIGIN_LOCAL,  /* this node keeps the flow's record alive */
	HF_ORIGIN_RECORD, /* another node's; no packet has come here since */
	HF_ORIGIN_LIST,	  /* a backend's; no packet has come here since */
};

enum hf_export_due {
	HF_DUE_NOTHING, /* but the regular refresh of a local pin */
	HF_DUE_FIRST,	/* the flow began here, and other nodes don't know it yet */
	HF_DUE_AGAIN,
};

struct hf_export_info {
	enum hf_pin_origin origin;
	enum hf_export_due due;
	uint32_t postponed_passes;     /* HF_DUE_FIRST: for so many more passes of the sweeper */
	uint32_t seconds_since_export; /* a local pin with nothing due: so many seconds ago */
	bool has_expired; /* HF_ORIGIN_RECORD: it was local, and only waits for a record */
};

/* A mark is valid for one flow and one backend, and either before or after the flow's end. */
struct hf_export_info hf_export_state_unpack(struct hf_export_state packed, uint64_t pin,
					     struct hf_ms now);
struct hf_export_state hf_export_state_pack(struct hf_export_info info, uint64_t pin,
					    struct hf_ms now);

#endif
