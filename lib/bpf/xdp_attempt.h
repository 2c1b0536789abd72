/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether a daemon should use native XDP on its interfaces, in two steps.
 *
 * The first goes by the table of drivers, and disturbs no card. But only a driver knows whether it
 * takes a program, so the second step gives it one that passes everything. Many drivers restart the
 * card for a first program, and again when the last one goes. So a daemon takes that step when all
 * else has worked, and the program stays until the real one replaces it.
 */
#ifndef HF_BPF_XDP_ATTEMPT_H
#define HF_BPF_XDP_ATTEMPT_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/nic/nic.h"

#define HF_XDP_INTERFACES_MAX 64

/* An interface that does not exist is no obstacle. */
struct hf_xdp_request {
	const char *instance;
	const char *const *interfaces;
	uint32_t count;
	bool redirects;	  /* the program sends packets from one of them to another */
	bool is_addition; /* to a program that runs natively: a drawback is no obstacle */
	/* Whether an interface that has no program yet gets one despite a drawback; NULL: no. */
	bool (*tolerates)(const char *instance, const char *interface);
};

/* All zero at first. After an obstacle, all interfaces are as they were. */
struct hf_xdp_attempt {
	struct {
		char interface[IF_NAMESIZE];
		int link;
	} attached[HF_XDP_INTERFACES_MAX];
	uint32_t count;
	char obstacle[HF_NIC_TEXT_SIZE]; /* why native XDP is not used; "": it is */
	char drawback[HF_NIC_TEXT_SIZE]; /* despite which it is used; "": none */
};

/* The first step. A drawback is no obstacle where the instance runs in native XDP already,
 * unless it fails to send there. */
void hf_xdp_attempt_precheck(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request);

/* Ends the trial for the caller's own reason, which continues a sentence that begins with the
 * interface. */
void hf_xdp_attempt_abort(struct hf_xdp_attempt *attempt, const char *interface,
			  const char *obstacle);

/* The second step. Pins the links for hf_xdp_attach() to take over. Returns false if there is an
 * obstacle. */
bool hf_xdp_attempt_finish(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request);

/* Detaches the programs that were not pinned. */
void hf_xdp_attempt_close(struct hf_xdp_attempt *attempt);

/* Writes the indexes of the interfaces, in the order in which they should get a native program.
 * Cards that restart for it come last, since another interface may make that unnecessary. */
void hf_xdp_attempt_order(const struct hf_xdp_request *request,
			  uint32_t order[HF_XDP_INTERFACES_MAX]);

/* Notes whether an interface has refused a native program. If so, it comes first next time. */
void hf_xdp_attempt_record_refusal(const char *instance, const char *interface, bool has_refused);
/* Removes those notes. */
void hf_xdp_attempt_forget_refusals(const char *instance);

#endif
