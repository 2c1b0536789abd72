/* SPDX-License-Identifier: BSD-2-Clause */
/* Connects core/resets.h to the plan, the data plane and the network. */
#ifndef HF_LBNODE_RESETS_RESET_SENDER_H
#define HF_LBNODE_RESETS_RESET_SENDER_H

#include "lbnode/resets/core/resets.h"

struct hf_reset_sender_deps {
	struct hf_forwarding *forwarding;
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_sharing *sharing;
	struct hf_agents *agents;
	const struct hf_home_updater *home_updater;
};

struct hf_reset_sender {
	struct hf_reset_sender_deps deps;
	struct hf_resets resets;
	int fd4, fd6; /* raw sockets, for packets from VIPs to clients */
	uint8_t wanted_reports[HF_MAX_POOLS];
};

/* Needs CAP_NET_RAW. Without it, idle connections are not reset. */
void hf_reset_sender_open(struct hf_reset_sender *sender, const struct hf_reset_sender_deps *deps);
void hf_reset_sender_close(struct hf_reset_sender *sender);
/* Call it when a plan has been applied, and once a second. It does nothing before the opening. */
void hf_reset_sender_read_plan(struct hf_reset_sender *sender);
/* Call it 20 times a second. */
void hf_reset_sender_tick(struct hf_reset_sender *sender);

#endif
