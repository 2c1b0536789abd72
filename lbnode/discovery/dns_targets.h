/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What DNS has said about the names whose addresses are a pool's members: the targets of SRV
 * records, or a single name. No I/O.
 *
 * A target keeps its addresses of a family until an answer replaces them. So a question that gets
 * no answer removes nobody.
 */
#ifndef HF_LBNODE_DISCOVERY_DNS_TARGETS_H
#define HF_LBNODE_DISCOVERY_DNS_TARGETS_H

#include <arpa/nameser.h>

#include "lib/discovery/endpoint_list.h"

#define HF_DNS_MEMBERS_MAX 4096

/* The addresses of one family that a target has. */
struct hf_dns_addresses {
	struct hf_address *address;
	uint32_t count;
	bool is_query_pending; /* its question of this round has no answer yet */
};

enum hf_dns_family { HF_DNS_IPV4, HF_DNS_IPV6, HF_DNS_FAMILIES };

struct hf_dns_target {
	char *name;
	uint32_t weight; /* of all its addresses together; 0: each has the default weight */
	struct hf_dns_addresses addresses[HF_DNS_FAMILIES];
};

/* Starts as all zeros. */
struct hf_dns_targets {
	struct hf_dns_target *target; /* sorted by name */
	uint32_t count;
	/* Members that a former process has found, and whose targets are not known yet. */
	struct hf_endpoint_list inherited;
	uint32_t ttl;	   /* s; each record that is read lowers it to its own */
	bool is_truncated; /* the last list is incomplete */
};

/* These return 0, -EBADMSG or -ENOMEM. After an error, names and addresses are as before. */
int hf_dns_targets_set_name(struct hf_dns_targets *targets, const char *name);
int hf_dns_targets_parse_srv(struct hf_dns_targets *targets, const uint8_t *answer, int length);
/* `answer` NULL: the name has no such address. */
int hf_dns_targets_parse_addresses(struct hf_dns_targets *targets, uint32_t target,
				   enum hf_dns_family family, const uint8_t *answer, int length);

/* Replaces the list, with HF_DNS_MEMBERS_MAX at most. Returns as hf_endpoint_list_set(). */
int hf_dns_targets_to_members(struct hf_dns_targets *targets, struct hf_endpoint_list *members);

void hf_dns_targets_clear(struct hf_dns_targets *targets);

static inline ns_type hf_dns_record_type(enum hf_dns_family family)
{
	return family == HF_DNS_IPV4 ? ns_t_a : ns_t_aaaa;
}

#endif
