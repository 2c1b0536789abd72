/* SPDX-License-Identifier: BSD-2-Clause */
/* A node that has missed an `lbctl apply` (plan/applied.h) runs `lbctl catch-up`, which applies
 * another node's sections here. */
#ifndef HF_LBNODE_CATCH_UP_H
#define HF_LBNODE_CATCH_UP_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "lib/time.h"

struct hf_catch_up {
	/* The caller sets these, and zeroes the rest: */
	const char *instance;
	uv_loop_t *loop;
	struct hf_health *health;
	struct hf_reload *reload;

	uint64_t reached; /* the version of the last order that this node has had in force, */
	uint64_t seen;	  /* and of the one that `tries` counts for */
	uint32_t tries;
	bool is_behind; /* and has not given up */
	struct hf_ms again;
	uv_process_t *lbctl; /* NULL: it does not run */
};

void hf_catch_up_start(struct hf_catch_up *catch_up);
void hf_catch_up_stop(struct hf_catch_up *catch_up);

/* To be called 20 times a second. */
void hf_catch_up_turn(struct hf_catch_up *catch_up);

/* Tells all nodes that the configuration in force has replaced the one with this digest. */
void hf_catch_up_announce(struct hf_catch_up *catch_up, uint64_t former);

#endif
