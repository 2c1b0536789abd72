/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tests connections as if they came from a client: a SYN in a node's tunnel is injected into an
 * interface, and passes lbhost's programs, the firewall and NAT. holdfast_out stores the flags of
 * the reply, and keeps it from leaving the host. A reset follows, so the service never accepts the
 * connection.
 */
#ifndef HF_LBHOST_DOCTOR_SELFTEST_H
#define HF_LBHOST_DOCTOR_SELFTEST_H

#include "lib/net/address.h"

/* How the injected tunnel packet arrives. */
struct hf_selftest_path {
	const char *instance;
	const char *interface; /* the interface with lbhost's programs */
	/* The device with the host's address: `interface`, or one on top of it. */
	const char *device;
	struct hf_address node, own, client;
	bool is_in_tc;
};

enum hf_selftest_result { HF_SELFTEST_NO_REPLY, HF_SELFTEST_REFUSED, HF_SELFTEST_ACCEPTED };

struct hf_selftest {
	struct hf_address vip;
	uint16_t port;
	enum hf_selftest_result result;
};

/* Runs all tests at once, and sets their results. Returns 0 or a negative errno. */
int hf_selftests_run(const struct hf_selftest_path *path, struct hf_selftest *tests,
		     uint32_t count);

#endif
