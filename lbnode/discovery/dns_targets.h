/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Holds the DNS answers for a pool's **targets**: the names whose addresses become the pool's
 * members. These are the targets of SRV records, or a single name. No I/O.
 *
 * A target keeps its addresses of a family until an answer replaces them. So an unanswered query
 * removes no member.
 */
#ifndef HF_LBNODE_DISCOVERY_DNS_TARGETS_H
#define HF_LBNODE_DISCOVERY_DNS_TARGETS_H

#include <arpa/nameser.h>

#include "lib/discovery/endpoint_list.h"

#define HF_DNS_MEMBERS_MAX 4096

/* A target's addresses of one family. */
struct hf_dns_addresses {
	struct hf_address *address;
	uint32_t count;
	bool is_query_pending; /* this round's query for these addresses has no answer yet */
};

enum hf_dns_family { HF_DNS_IPV4, HF_DNS_IPV6, HF_DNS_FAMILIES };

struct hf_dns_target {
	char *name;
	/* The SRV weight, which its addresses share; 0: no SRV target, so each address has the
	 * default weight. */
	uint32_t weight;
	struct hf_dns_addresses addresses[HF_DNS_FAMILIES];
};

/* All targets of a pool. Initialise it with zeros. */
struct hf_dns_targets {
	struct hf_dns_target *target; /* sorted by name */
	uint32_t count;
	/* Members that were known before these lookups began. Their targets are unknown, so each
	 * stays in the member list while any query of its address family has no answer. */
	struct hf_endpoint_list last_known;
	uint32_t ttl;	   /* seconds; the minimum over the records that were parsed */
	bool is_truncated; /* the last member list was cut to HF_DNS_MEMBERS_MAX */
};

/* These two functions set the targets: to a single name, or to the hosts in an SRV answer. They and
 * hf_dns_targets_parse_addresses() return 0, -EBADMSG or -ENOMEM. An error leaves names and
 * addresses unchanged. */
int hf_dns_targets_set_name(struct hf_dns_targets *targets, const char *name);
int hf_dns_targets_parse_srv(struct hf_dns_targets *targets, const uint8_t *answer, int length);
/* Replaces a target's addresses of one family. A NULL `answer` means that the name has none. */
int hf_dns_targets_parse_addresses(struct hf_dns_targets *targets, uint32_t target,
				   enum hf_dns_family family, const uint8_t *answer, int length);

/* Replaces `members` with the targets' addresses, at most HF_DNS_MEMBERS_MAX. Returns 0, -ENODATA
 * if there are no addresses, or -ENOMEM. */
int hf_dns_targets_to_members(struct hf_dns_targets *targets, struct hf_endpoint_list *members);

void hf_dns_targets_clear(struct hf_dns_targets *targets);

static inline ns_type hf_dns_record_type(enum hf_dns_family family)
{
	return family == HF_DNS_IPV4 ? ns_t_a : ns_t_aaaa;
}

#endif
