/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The explainer: a helper process that runs packets through a copy of the XDP program (test_run.c)
 * for `lbctl explain`. It is started for the first packet, and exits a minute after the last.
 */
#ifndef HF_LBNODE_EXPLAINER_H
#define HF_LBNODE_EXPLAINER_H

#include <uv.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/types.h"

#define HF_TEST_FRAME_MAX 2048 /* bytes */

struct lb_bpf;

struct hf_test_run {
	/* Input and output: */
	uint8_t frame[HF_TEST_FRAME_MAX];
	size_t length;
	/* Input: */
	uint32_t ifindex;   /* the interface on which the packet arrives */
	uint64_t flow_hash; /* hash of the packet's flow */
	uint64_t pin;	    /* the flow's pin (flow table entry) in the live data plane; 0: none */
	uint64_t client_key, client_pin; /* the same for its sticky client */
	/* Output: */
	/* 0, or a negative errno if the run has failed; the other outputs are then invalid. */
	int err;
	uint32_t verdict; /* XDP_PASS and so on */
	uint64_t counters[HF_COUNTER_END];
};

/* The explainer's main loop: reads test runs from the socket and sends back their results, until
 * none has arrived for a minute. The loop needs a process of its own, since loading the program
 * takes seconds. `live` is the program that lbnode runs; its global variables stay mapped after a
 * fork. */
void hf_test_run_serve(const char *instance, const struct lb_bpf *live, int socket)
	__attribute__((noreturn));

/* lbnode's handle of the explainer. Initialize `process` to NULL; its fields are private to
 * explainer.c. */
struct hf_explainer {
	const char *instance;
	const struct lb_bpf *live;
	uv_loop_t *loop;
	struct hf_explainer_process *process; /* NULL: not running */
};

/* Runs a packet asynchronously, and then calls done(context, run) once; run->err says whether the
 * run has failed. Returns 0, or a negative errno, in which case done() is not called. */
int hf_explainer_run(struct hf_explainer *explainer, const struct hf_test_run *run,
		     void (*done)(void *context, const struct hf_test_run *run), void *context);

/* Ends the process, if there is one. Pending runs fail. */
void hf_explainer_stop(struct hf_explainer *explainer);

#endif
