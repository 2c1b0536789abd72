/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The explainer: a process beside lbnode that runs packets through a copy of the XDP program
 * (test_run.c). It is there from the first packet until a minute after the last, and does nothing
 * else.
 */
#ifndef HF_LBNODE_EXPLAINER_H
#define HF_LBNODE_EXPLAINER_H

#include <uv.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/types.h"

#define HF_TEST_FRAME_MAX 2048 /* bytes */

struct lb_bpf;

struct hf_test_run {
	/* In, and out: */
	uint8_t frame[HF_TEST_FRAME_MAX];
	size_t length;
	/* In: */
	uint32_t ifindex;   /* of the interface on which it arrives */
	uint64_t flow_hash; /* of its flow */
	uint64_t pin;	    /* the flow's, as the data plane has it; 0: none */
	/* Out: */
	int err; /* 0, or a negative errno: it could not be run, and the rest means nothing */
	uint32_t verdict; /* XDP_PASS and so on */
	uint64_t counters[HF_COUNTER_END];
};

/* Takes runs from the socket and sends back their results, until none has come for a minute. Needs
 * a process of its own, since loading the program takes seconds. `live` is lbnode's program, whose
 * variables stay mapped after a fork. */
void hf_test_run_serve(const char *instance, const struct lb_bpf *live, int socket)
	__attribute__((noreturn));

/* `process` is NULL at first. Its fields are explainer.c's own. */
struct hf_explainer {
	const char *instance;
	const struct lb_bpf *live;
	uv_loop_t *loop;
	struct hf_explainer_process *process; /* NULL: it does not run */
};

/* Runs a packet, and then calls done(context, run) once; run->err tells if it failed. Returns 0, or
 * a negative errno: then done() is not called. */
int hf_explainer_run(struct hf_explainer *explainer, const struct hf_test_run *run,
		     void (*done)(void *context, const struct hf_test_run *run), void *context);

/* Ends the process, if there is one. Packets that still wait fail. */
void hf_explainer_stop(struct hf_explainer *explainer);

#endif
