/* SPDX-License-Identifier: BSD-2-Clause */
/* A node that has missed an `lbctl apply` (plan/applied.h) runs `lbctl catch-up`, which applies
 * another node's sections here. */
#ifndef HF_LBNODE_CATCH_UP_H
#define HF_LBNODE_CATCH_UP_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "lib/time.h"

struct hf_parts;

struct hf_catch_up {
	uint64_t reached; /* the version of the last order that this node has had in force, */
	uint64_t seen;	  /* and of the one that `tries` counts for */
	uint32_t tries;
	bool is_behind; /* and has not given up */
	struct hf_ms again;
	uv_process_t *lbctl; /* NULL: it does not run */
};

int hf_catch_up_start(struct hf_parts *parts);
void hf_catch_up_stop(struct hf_parts *parts);

/* To be called 20 times a second. */
void hf_catch_up_turn(struct hf_parts *parts);

/* Tells all nodes that the configuration in force has replaced the one with this digest. */
void hf_catch_up_announce(struct hf_parts *parts, uint64_t former);

#endif
