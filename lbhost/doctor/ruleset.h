/* SPDX-License-Identifier: BSD-2-Clause */
/* What the doctor needs to know of the host's nftables, which include the rules of
 * iptables-nft. */
#ifndef HF_LBHOST_RULESET_H
#define HF_LBHOST_RULESET_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define HF_PUBLISHED_MAX       64
#define HF_DROPPING_CHAINS_MAX 64
#define HF_CHAIN_TEXT	       200

/* Ports that NAT forwards to containers, as Docker and Podman publish them. The host has no sockets
 * for these. */
struct hf_published {
	uint16_t port[HF_PUBLISHED_MAX];
	uint32_t count;
};

struct hf_ruleset {
	struct hf_published published;
	/* Chains that drop or reject some packets, each as "FAMILY TABLE CHAIN". */
	char dropping_chains[HF_DROPPING_CHAINS_MAX][HF_CHAIN_TEXT];
	uint32_t dropping_count;
};

/* Reads the output of `nft -j list ruleset`. Returns false if the input is something else. */
bool hf_ruleset_read(struct hf_ruleset *ruleset, FILE *json);

/* Fills `ruleset` by running nft. Returns NULL or, if there may be rules that could not be read,
 * the command that the operator should try next. */
const char *hf_ruleset_find(struct hf_ruleset *ruleset);

bool hf_published_has(const struct hf_published *published, uint16_t port);

/* Writes the ports as "80, 443", as many as fit, or "" if there are none. */
void hf_published_format(const struct hf_published *published, char *text, size_t size);

#endif
