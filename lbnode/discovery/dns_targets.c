// SPDX-License-Identifier: BSD-2-Clause
/*
 * Parses SRV, A and AAAA answers, and turns them into a weighted list of pool members (backends).
 * The members are the addresses of the targets: either the hosts in SRV records, or a single
 * configured name. An SRV target's weight is divided among its addresses.
 *
 * A failed query must not remove a member. So each target keeps its addresses until an answer
 * replaces them. hf_dns_targets_to_members() builds the list.
 */
#include "lbnode/discovery/dns_targets.h"

#include <errno.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/cluster/maglev.h"

/* Offsets in a SRV record (RFC 2782). */
enum { SRV_PRIORITY = 0, SRV_WEIGHT = 2, SRV_TARGET = 6 };

#define ROUNDED_WEIGHT_MIN 25 /* rounding changes a weight of at least this by at most 2 % */

static void free_targets(struct hf_dns_target *list, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		free(list[i].name);
		free(list[i].addresses[HF_DNS_IPV4].address);
		free(list[i].addresses[HF_DNS_IPV6].address);
	}
	free(list);
}

void hf_dns_targets_clear(struct hf_dns_targets *t)
{
	free_targets(t->target, t->count);
	hf_endpoint_list_clear(&t->last_known);
	*t = (struct hf_dns_targets){ .count = 0 };
}

static int compare_dns_targets(const void *a, const void *b)
{
	return strcasecmp(((const struct hf_dns_target *)a)->name,
			  ((const struct hf_dns_target *)b)->name);
}

/* Replaces the targets with `list`, and takes ownership of it. Targets that remain keep their
 * addresses. A target that is listed twice gets the sum of its weights. */
static void replace_targets(struct hf_dns_targets *t, struct hf_dns_target *list, uint32_t count)
{
	uint32_t kept = 0;

	qsort(list, count, sizeof(*list), compare_dns_targets);
	for (uint32_t i = 0; i < count; i++) {
		if (kept && compare_dns_targets(&list[kept - 1], &list[i]) == 0) {
			list[kept - 1].weight += list[i].weight;
			free(list[i].name);
		} else {
			list[kept++] = list[i];
		}
	}
	for (uint32_t i = 0; i < t->count; i++) {
		struct hf_dns_target *match =
			bsearch(&t->target[i], list, kept, sizeof(*list), compare_dns_targets);

		if (!match)
			continue;
		memcpy(match->addresses, t->target[i].addresses, sizeof(match->addresses));
		memset(t->target[i].addresses, 0, sizeof(match->addresses));
	}
	free_targets(t->target, t->count);
	t->target = list;
	t->count = kept;
}

int hf_dns_targets_set_name(struct hf_dns_targets *t, const char *name)
{
	struct hf_dns_target *target = calloc(1, sizeof(*target));

	if (!target || !(target->name = strdup(name))) {
		free(target);
		return -ENOMEM;
	}
	replace_targets(t, target, 1);
	return 0;
}

/* Finds the answer's next record of a type, starting at index *next, and returns whether there is
 * one. Skips SRV records that are too short. Also lowers t->ttl to the TTL of each record that it
 * reads. */
static bool next_record(struct hf_dns_targets *t, ns_msg *message, ns_type type, int *next,
			ns_rr *rr)
{
	while (ns_parserr(message, ns_s_an, (*next)++, rr) == 0) {
		t->ttl = MIN(t->ttl, ns_rr_ttl(*rr));
		if (ns_rr_type(*rr) == type && (type != ns_t_srv || ns_rr_rdlen(*rr) > SRV_TARGET))
			return true;
	}
	return false;
}

/* Returns the lowest SRV priority number. Only targets with that priority become members. RFC 2782
 * uses the other targets when these are unreachable; here that is left to an operator. */
static uint32_t best_priority(struct hf_dns_targets *t, ns_msg *message)
{
	uint32_t best = UINT16_MAX;
	ns_rr rr;

	for (int next = 0; next_record(t, message, ns_t_srv, &next, &rr);)
		best = MIN(best, ns_get16(ns_rr_rdata(rr) + SRV_PRIORITY));
	return best;
}

/* Parses one SRV record. A weight of 0 means "rarely" (RFC 2782), so it becomes 1. A trailing dot
 * is added to mark the name as fully qualified. */
static int parse_srv_target(const ns_msg *message, const uint8_t *record,
			    struct hf_dns_target *target)
{
	char name[NS_MAXDNAME], *fqdn;

	if (dn_expand(ns_msg_base(*message), ns_msg_end(*message), record + SRV_TARGET, name,
		      sizeof(name)) < 0)
		return -EBADMSG;
	if (asprintf(&fqdn, "%s.", name) < 0)
		return -ENOMEM;
	target->name = fqdn;
	target->weight = MAX(ns_get16(record + SRV_WEIGHT), 1);
	return 0;
}

int hf_dns_targets_parse_srv(struct hf_dns_targets *t, const uint8_t *answer, int length)
{
	struct hf_dns_target *list;
	uint32_t count = 0, best;
	ns_msg message;
	int err = 0;
	ns_rr rr;

	if (ns_initparse(answer, length, &message) < 0)
		return -EBADMSG;
	list = calloc(ns_msg_count(message, ns_s_an) + 1, sizeof(*list));
	if (!list)
		return -ENOMEM;
	best = best_priority(t, &message);
	for (int next = 0; !err && next_record(t, &message, ns_t_srv, &next, &rr);)
		if (ns_get16(ns_rr_rdata(rr) + SRV_PRIORITY) == best)
			err = parse_srv_target(&message, ns_rr_rdata(rr), &list[count++]);
	if (err)
		free_targets(list, count);
	else
		replace_targets(t, list, count);
	return err;
}

/* Replaces a target's addresses of one family. A NULL `answer` means that the name has none. */
int hf_dns_targets_parse_addresses(struct hf_dns_targets *t, uint32_t target,
				   enum hf_dns_family family, const uint8_t *answer, int length)
{
	struct hf_dns_addresses parsed = { .count = 0 }, *to = &t->target[target].addresses[family];
	ns_msg message;
	ns_rr rr;

	if (answer && ns_initparse(answer, length, &message) < 0)
		return -EBADMSG;
	if (answer &&
	    !(parsed.address = calloc(ns_msg_count(message, ns_s_an) + 1, sizeof(*parsed.address))))
		return -ENOMEM;
	for (int next = 0;
	     answer && next_record(t, &message, hf_dns_record_type(family), &next, &rr);) {
		struct hf_address *address = &parsed.address[parsed.count];

		address->family = family == HF_DNS_IPV4 ? 4 : 6;
		if (ns_rr_rdlen(rr) != hf_address_length(address->family))
			continue;
		memcpy(address->word, ns_rr_rdata(rr), ns_rr_rdlen(rr));
		/* An unroutable address is not counted, so the next one overwrites it. */
		parsed.count += hf_address_is_routable(address);
	}
	free(to->address);
	*to = parsed;
	return 0;
}

static uint32_t count_target_addresses(const struct hf_dns_target *target)
{
	return target->addresses[HF_DNS_IPV4].count + target->addresses[HF_DNS_IPV6].count;
}

/* Weights are integers, so a target's weight may not divide among its addresses: a weight of 1
 * can't be split between two. All weights are therefore multiplied by a common factor. Returns the
 * smallest factor with which each division is exact or nearly so. Stops earlier if a weight would
 * exceed the maximum. */
static uint32_t find_weight_factor(const struct hf_dns_targets *t)
{
	for (uint32_t factor = 1;; factor++) {
		bool divides = true;

		for (uint32_t i = 0; i < t->count; i++) {
			const uint32_t count = count_target_addresses(&t->target[i]);
			const uint64_t weight = t->target[i].weight;

			if (!count)
				continue;
			if (weight * (factor + 1) / count > HF_MAGLEV_WEIGHT_MAX)
				return factor;
			divides &= weight * factor % count == 0 ||
				   weight * factor / count >= ROUNDED_WEIGHT_MIN;
		}
		if (divides)
			return factor;
	}
}

/* Writes one member for each of the target's addresses. Returns a pointer past the last one. */
static struct hf_endpoint *append_target_members(const struct hf_dns_target *target,
						 uint64_t factor, struct hf_endpoint *to)
{
	const uint32_t count = count_target_addresses(target);
	const uint64_t share = count ? (target->weight * factor + count / 2) / count : 0;

	for (const struct hf_dns_addresses *a = target->addresses;
	     a < target->addresses + HF_DNS_FAMILIES; a++)
		for (uint32_t i = 0; i < a->count; i++, to++) {
			to->address = a->address[i];
			/* A single configured name has no SRV weight, so its addresses get the
			 * default. */
			to->weight = target->weight ? MIN(MAX(share, 1), HF_MAGLEV_WEIGHT_MAX)
						    : HF_CONFIG_WEIGHT_DEFAULT;
			hf_endpoint_default_name(&to->address, to->name);
		}
	return to;
}

static int compare_dns_members(const void *a, const void *b)
{
	return strcmp(((const struct hf_endpoint *)a)->name, ((const struct hf_endpoint *)b)->name);
}

/* Merges members with the same address. With `adds_weights`, the merged member gets the sum of the
 * weights. Returns how many members are left. */
static uint32_t merge_duplicate_members(struct hf_endpoint *m, uint32_t count, bool adds_weights)
{
	uint32_t kept = 0;

	qsort(m, count, sizeof(*m), compare_dns_members);
	for (uint32_t i = 0; i < count; i++)
		if (!kept || compare_dns_members(&m[kept - 1], &m[i]) != 0)
			m[kept++] = m[i];
		else if (adds_weights)
			m[kept - 1].weight =
				MIN(m[kept - 1].weight + m[i].weight, HF_MAGLEV_WEIGHT_MAX);
	return kept;
}

/* Prunes `last_known`: the members from before these lookups began. One of them may belong to any
 * target, so it stays while a query of its address family has no answer. It is dropped earlier if
 * it is among the `count` sorted members in `answered`. */
static void prune_last_known(struct hf_dns_targets *t, const struct hf_endpoint *answered,
			     uint32_t count)
{
	bool is_ipv4_pending = false, is_ipv6_pending = false;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < t->count; i++) {
		is_ipv4_pending |= t->target[i].addresses[HF_DNS_IPV4].is_query_pending;
		is_ipv6_pending |= t->target[i].addresses[HF_DNS_IPV6].is_query_pending;
	}
	for (uint32_t i = 0; i < t->last_known.count; i++) {
		const struct hf_endpoint *m = &t->last_known.member[i];

		if ((m->address.family == 4 ? is_ipv4_pending : is_ipv6_pending) &&
		    !bsearch(m, answered, count, sizeof(*m), compare_dns_members))
			t->last_known.member[kept++] = *m;
	}
	t->last_known.count = kept;
}

/* Replaces `members` with the targets' addresses and the remaining last known members. Returns 0,
 * -ENODATA if the targets have no addresses, or -ENOMEM. */
int hf_dns_targets_to_members(struct hf_dns_targets *t, struct hf_endpoint_list *members)
{
	struct hf_endpoint *all, *end;
	uint32_t count = 0, target_count = 0, factor;
	int err;

	while (target_count < t->count && count <= HF_DNS_MEMBERS_MAX)
		count += count_target_addresses(&t->target[target_count++]);
	t->is_truncated = count > HF_DNS_MEMBERS_MAX;
	if (!count)
		return -ENODATA;
	end = all = calloc(count + t->last_known.count, sizeof(*all));
	if (!all)
		return -ENOMEM;
	factor = find_weight_factor(t);
	for (uint32_t i = 0; i < target_count; i++)
		end = append_target_members(&t->target[i], factor, end);
	/* Only SRV targets have weights to add up. */
	count = merge_duplicate_members(all, count, t->target[0].weight);
	prune_last_known(t, all, count);
	for (uint32_t i = 0; i < t->last_known.count; i++)
		all[count++] = t->last_known.member[i];
	err = hf_endpoint_list_set(members, all, MIN(count, HF_DNS_MEMBERS_MAX));
	free(all);
	return err;
}
