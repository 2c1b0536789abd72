/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Runs the XDP program on a packet without sending or changing anything: a second copy of
 * the program has its own maps for everything that it writes. Its flow table has the
 * minimal size and only the flow's own pin, so a crowded table and rate limits are not
 * considered.
 */
#ifndef HF_LBNODE_TEST_RUN_H
#define HF_LBNODE_TEST_RUN_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/counters.h"
#include "lbnode/bpf/types.h"

#define HF_TEST_FRAME 2048 /* bytes */

struct hf_test_run {
	/* In, and out: */
	uint8_t frame[HF_TEST_FRAME];
	size_t length;
	/* In: */
	uint32_t ifindex;	     /* of the interface on which it arrives */
	uint64_t digest;	     /* of its flow */
	struct hf_unlisted unlisted; /* of its pool */
	uint64_t pin;		     /* the flow's, as the data plane has it; 0: none */
	uint8_t mode, may_have_pin;  /* the same for its pool, and its range of digests */
	/* Out: */
	int err; /* 0, or a negative errno: it could not be run, and the rest means nothing */
	uint32_t verdict; /* XDP_PASS and so on */
	uint64_t counters[HF_COUNTER_END];
};

/* Takes runs from the socket and sends back their results, until none has come for a minute. Needs
 * a process of its own, since loading the program takes seconds. */
void hf_test_run_serve(const char *instance, const uint64_t flow_key[2], int socket)
	__attribute__((noreturn));

#endif
