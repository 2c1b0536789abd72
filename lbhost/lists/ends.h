/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the ends of connections that the BPF programs report (lbhost/bpf/ends.h). They wait here
 * while another thread makes a list. */
#ifndef HF_LBHOST_ENDS_H
#define HF_LBHOST_ENDS_H

#include "lbhost/bpf/types.h"
#include "lbhost/lists/translations.h"

/* It must stay in its place while it is open. */
struct hf_ends {
	struct ring_buffer *ring;
	struct hf_host_end *waiting;
	uint32_t count, room;
};

/* `map`: the ring's descriptor. Returns a descriptor that becomes readable when the ring should be
 * read, or a negative errno. */
int hf_ends_open(struct hf_ends *ends, int map);
void hf_ends_close(struct hf_ends *ends);

/* Empties the ring. */
void hf_ends_read(struct hf_ends *ends);
/* Does the same, and then passes all ends on. No other thread may be using `translations`. */
void hf_ends_apply(struct hf_ends *ends, struct hf_translations *translations);

#endif
