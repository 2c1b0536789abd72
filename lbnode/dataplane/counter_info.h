/* SPDX-License-Identifier: BSD-2-Clause */
/* Names and explanations of the data plane's counters, and names of the states of pins (flow table
 * entries), as operators see them. */
#ifndef HF_LBNODE_COUNTER_INFO_H
#define HF_LBNODE_COUNTER_INFO_H

#include <stdbool.h>
#include <stdio.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/pin.h"

#define HF_COUNTER_NAME_SIZE 64

/* Describes one counter. */
struct hf_counter_info {
	const char *name; /* in capitals, as in the counter's enumerator */
	const char *text;
};

extern const struct hf_counter_info hf_counter_info[HF_COUNTER_END];
/* lbnode's own counters, of the flows that it shares with other nodes. */
extern const struct hf_counter_info hf_sharing_info[HF_SHARING_COUNTER_END];

extern const char *const hf_pin_state_names[HF_PIN_STATES];

/* Writes the name in lower case, as operators see it, to `text`, and returns `text`. */
const char *hf_counter_name(const char *name, char text[HF_COUNTER_NAME_SIZE]);

/*
 * Implements `lbnode --stats`: reads an instance's counters from its maps in bpffs, even if no
 * lbnode runs. Prints plain text, or one JSON object: {"instance", "flows": {state: n}, "counters":
 * {name: n}, "services": [{"protocol", "address", "port", "packets", "bytes", "flows"}],
 * "backends": [{"address", "encapsulation", "packets", "bytes", "flows"}]}; a service on all ports
 * has port 0. Returns 0, or logs and returns a negative errno.
 */
int hf_show_statistics(FILE *out, const char *instance, bool json);

#endif
