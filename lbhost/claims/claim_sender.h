/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends claims (claim.h) to nodes. A claim's source is the address at which the tunnel ends,
 * because nodes know the backend by it. A lost claim is repeated when the connection's next packets
 * arrive.
 */
#ifndef HF_LBHOST_CLAIM_SENDER_H
#define HF_LBHOST_CLAIM_SENDER_H

#include <stdbool.h>

#include "lbhost/bpf/types.h"

struct hf_claim_sender {
	int ipv4, ipv6; /* UDP sockets; -1 if the host lacks the address family */
	bool has_warned;
};

void hf_claim_sender_open(struct hf_claim_sender *sender);
void hf_claim_sender_close(struct hf_claim_sender *sender);

/* Sends a claim, which tells a node that this host has a connection. Never blocks. */
void hf_claim_sender_send(struct hf_claim_sender *sender, const struct hf_host_claim *claim);

#endif
