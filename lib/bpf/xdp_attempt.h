/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out, in two steps, whether a daemon should use native XDP on its interfaces. An obstacle
 * rules native XDP out; a drawback can be tolerated.
 *
 * The first step consults the table of drivers, and disturbs no NIC. But only a driver knows
 * whether it accepts a program, so the second step attaches one that passes all packets. Many
 * drivers restart the NIC for a first program, and again when the last one is removed. So a daemon
 * runs the second step when all else has worked, and the program stays until the real one replaces
 * it.
 */
#ifndef HF_BPF_XDP_ATTEMPT_H
#define HF_BPF_XDP_ATTEMPT_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/nic/nic.h"

#define HF_XDP_INTERFACES_MAX 64

/* The interfaces on which a daemon wants native XDP. An interface that does not exist is no
 * obstacle. */
struct hf_xdp_request {
	const char *instance;
	const char *const *interfaces;
	uint32_t count;
	bool redirects; /* the program sends packets from one of the interfaces to another */
	/* The daemon already runs in native XDP, and adds these interfaces. Drawbacks of their
	 * drivers are then tolerated. */
	bool is_addition;
	/* Returns whether to use native XDP on an interface that has no program yet, although its
	 * driver has a drawback. May be NULL, which means no. */
	bool (*tolerates)(const char *instance, const char *interface);
};

/* The state and result of an attempt to use native XDP. Must be zeroed before use. If the attempt
 * meets an obstacle, all interfaces are left as they were. */
struct hf_xdp_attempt {
	struct {
		char interface[IF_NAMESIZE];
		int link;
	} attached[HF_XDP_INTERFACES_MAX];
	uint32_t count;
	char obstacle[HF_NIC_TEXT_SIZE]; /* why native XDP is not used; "": it is used */
	char drawback[HF_NIC_TEXT_SIZE]; /* a drawback despite which native XDP is used; "": none */
};

/* The first of the attempt's two steps: checks the interfaces' drivers, without disturbing a NIC. A
 * driver's drawback rules native XDP out, unless the instance already runs natively on that
 * interface and can send there. */
void hf_xdp_attempt_precheck(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request);

/* Gives up native XDP for a reason that the caller has found. The reason is recorded as "interface
 * INTERFACE OBSTACLE". */
void hf_xdp_attempt_abort(struct hf_xdp_attempt *attempt, const char *interface,
			  const char *obstacle);

/* The second of the attempt's two steps: attaches a test program to each interface, and pins its
 * link for hf_xdp_attach() to take over. Returns false if native XDP can't be used. */
bool hf_xdp_attempt_finish(struct hf_xdp_attempt *attempt, const struct hf_xdp_request *request);

/* Detaches the programs that were not pinned. */
void hf_xdp_attempt_close(struct hf_xdp_attempt *attempt);

/* Writes the indexes of the interfaces, in the order in which they should get a native program.
 * NICs that restart for it come last: if an earlier interface refuses, native XDP is given up, and
 * they are spared the restart. */
void hf_xdp_attempt_order(const struct hf_xdp_request *request,
			  uint32_t order[HF_XDP_INTERFACES_MAX]);

/* Records whether an interface has refused a native program. If so, it is tried first next time. */
void hf_xdp_attempt_record_refusal(const char *instance, const char *interface, bool has_refused);
/* Removes what hf_xdp_attempt_record_refusal() has recorded. */
void hf_xdp_attempt_forget_refusals(const char *instance);

#endif
