// SPDX-License-Identifier: BSD-2-Clause
/* keepalived's virtual_server_group: addresses, ranges and firewall marks that share servers. */
#include "lbctl/import/group.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/import/keywords.h"
#include "lib/config/config.h"
#include "lib/config/sorting.h"

/* Limit of the addresses that groups give to all virtual servers together. A small file can use a
 * large group many times. */
#define EXPANDED_MAX 1000000

/* Consecutive addresses. */
struct range {
	/* The whole range if it is exactly a prefix, or else its first address. */
	struct hf_prefix vips;
	uint64_t count;
	uint32_t port;
};

/* Stands for any number of addresses above 2^32. It is not a power of 2, so find_prefix() finds no
 * prefix for it. */
#define TOO_MANY (3ULL << 32)

static uint32_t *last_word(struct hf_address *address)
{
	return &address->word[address->family == 4 ? 0 : 3];
}

/* Parses ADDRESS/LENGTH. The address must have no bits set after the prefix. */
static bool read_prefix(const char *text, struct range *range)
{
	uint32_t bits;

	if (hf_prefix_parse(text, &range->vips) < 0 || !range->vips.length ||
	    !hf_prefix_is_exact(text, &range->vips))
		return false;
	bits = 8 * hf_address_length(range->vips.address.family) - range->vips.length;
	range->count = bits > 32 ? TOO_MANY : 1ULL << bits;
	return true;
}

/* Parses the end of a range: an address, or only its last part (decimal for IPv4, hex for IPv6). */
static bool read_last(const char *text, const struct hf_address *first, struct hf_address *last)
{
	bool is_ipv4 = first->family == 4;
	unsigned long number;
	char *end;

	if (hf_address_parse(text, last) == 0)
		return last->family == first->family &&
		       hf_config_compare_addresses(first, last) <= 0;
	number = strtoul(text, &end, is_ipv4 ? 10 : 16);
	if (*end || end == text || number > (is_ipv4 ? 255 : 65535))
		return false;
	*last = *first;
	*last_word(last) &= htonl(is_ipv4 ? 0xffffff00 : 0xffff0000);
	*last_word(last) |= htonl((uint32_t)number);
	return hf_config_compare_addresses(first, last) < 0;
}

static uint64_t count_addresses(const struct hf_address *first, struct hf_address last)
{
	struct hf_address from = *first;
	uint64_t count = ntohl(*last_word(&last)) - (uint64_t)ntohl(*last_word(&from)) + 1;

	*last_word(&last) = *last_word(&from);
	return hf_address_equal(first, &last) ? count : TOO_MANY;
}

/* Returns the prefix with exactly these addresses, or if there is none, the first address. */
static struct hf_prefix find_prefix(const struct hf_address *first, uint64_t count)
{
	uint32_t host_length = 8 * hf_address_length(first->family), length = host_length;
	struct hf_prefix vips;

	for (; count % 2 == 0; count /= 2)
		length--;
	vips = hf_prefix_of(first, length);
	return count == 1 && hf_address_equal(&vips.address, first)
		       ? vips
		       : hf_prefix_of(first, host_length);
}

/* Parses FIRST-LAST. */
static bool read_range(const char *text, struct range *range)
{
	const char *dash = strchr(text, '-');
	struct hf_address first, last;
	char bare[HF_ADDRESS_TEXT];

	snprintf(bare, sizeof(bare), "%.*s", (int)(dash - text), text);
	if (hf_address_parse(bare, &first) < 0 || !read_last(dash + 1, &first, &last))
		return false;
	range->count = count_addresses(&first, last);
	range->vips = find_prefix(&first, range->count);
	return true;
}

static bool read_entry(const struct hf_statement *s, struct range *range)
{
	const char *text = s->words[0];
	bool is_good;

	*range = (struct range){ .count = 1 };
	if (strchr(text, '/'))
		is_good = read_prefix(text, range);
	else if (strchr(text, '-'))
		is_good = read_range(text, range);
	else
		is_good = hf_prefix_parse(text, &range->vips) == 0;
	return is_good && !s->has_block &&
	       (s->word_count < 2 || hf_import_number(s->words[1], 0, 65535, &range->port));
}

static bool is_mark(const struct hf_statement *s)
{
	return strcmp(s->words[0], "fwmark") == 0;
}

static bool is_valid_mark(const struct hf_statement *s)
{
	uint32_t mark;

	return hf_import_number(hf_import_value(s), 0, 0, &mark) &&
	       (s->word_count < 3 || strcmp(s->words[2], "inet") == 0 ||
		strcmp(s->words[2], "inet6") == 0);
}

void hf_import_group_check(struct hf_import *import, const struct hf_statement *group)
{
	bool has_family[7] = { false }; /* index 4, 6, or 0 for a firewall mark without a family */
	struct range range = { .count = 0 };

	if (group->word_count < 2)
		hf_import_refuse(import, group, "a name");
	if (!group->first)
		hf_import_refuse(import, group, "addresses");
	for (const struct hf_statement *s = group->first; s; s = s->next)
		if (is_mark(s) && !is_valid_mark(s))
			hf_import_refuse(import, s, "a number, and inet or inet6 after it");
		else if (!is_mark(s) && !read_entry(s, &range))
			hf_import_refuse(import, s, "an address, a range or a prefix, and a port");
		else if (!is_mark(s))
			has_family[range.vips.address.family] = true;
		else if (s->word_count < 3)
			has_family[0] = true;
	if (has_family[0] && has_family[4] && has_family[6])
		hf_import_refuse(import, group,
				 "`fwmark NUMBER inet` or inet6, beside IPv4 and IPv6");
}

/* Whether the prefix can be a service's VIPs, and if so, records its length. A configuration may
 * use only a few different lengths, IPv4 and IPv6 together (lib/config/validate_services.c). */
static bool reserve_prefix_length(struct hf_import *import, const struct hf_prefix *vips)
{
	uint32_t *lengths = import->vip_lengths;

	if (vips->length < (vips->address.family == 4 ? 16 : 32))
		return false;
	for (size_t i = 0; i < sizeof(import->vip_lengths) / sizeof(lengths[0]); i++) {
		if (!lengths[i])
			lengths[i] = vips->length;
		if (lengths[i] == vips->length)
			return true;
	}
	return false;
}

static void add_range(struct hf_import *import, struct hf_virtual_server *server,
		      const struct hf_statement *s)
{
	struct hf_address address;
	struct range range;

	if (!read_entry(s, &range))
		return;
	address = range.vips.address;
	if (!hf_prefix_is_host(&range.vips) && reserve_prefix_length(import, &range.vips)) {
		hf_import_add_address(server, s->place, &address, range.port)->vips = range.vips;
		return;
	}
	if (server->address_count + range.count > HF_CONFIG_SERVICES_MAX) {
		HF_REPORT_LOST(import, s->place,
			       "%s: a service has one address, or a prefix of /16 (IPv6: /32) or "
			       "longer, with 8 lengths at most; write this as such prefixes",
			       s->words[0]);
		return;
	}
	for (uint64_t i = 0; i < range.count; i++) {
		hf_import_add_address(server, s->place, &address, range.port);
		*last_word(&address) = htonl(ntohl(*last_word(&address)) + 1);
	}
}

/* Returns the number of added addresses, or of the group's entries if that is higher. */
static uint32_t expand_group(struct hf_import *import, struct hf_virtual_server *server)
{
	const struct hf_statement *group =
		hf_import_find(import->root, "virtual_server_group", server->group);

	if (!group) {
		HF_REPORT_LOST(import, server->place,
			       "there is no virtual_server_group %s, so this is not used",
			       server->group);
		return 0;
	}
	for (const struct hf_statement *s = group->first; s; s = s->next)
		if (is_mark(s))
			HF_REPORT_LOST(import, s->place,
				       "fwmark %s: Holdfast does not support firewall marks; write "
				       "a service for each address and port that gets the mark",
				       hf_import_value(s));
		else
			add_range(import, server, s);
	return MAX(server->address_count, group->last ? group->last->position + 1 : 0);
}

void hf_import_expand_groups(struct hf_import *import)
{
	uint32_t count = 0;

	HF_EACH_IN (server, import->servers, import->server_count) {
		count += server->group ? expand_group(import, server) : 0;
		if (count <= EXPANDED_MAX)
			continue;
		HF_REFUSE_TOO_LARGE(
			import, server->place,
			"group %s: groups expand to %u addresses up to here, and the limit is %d; "
			"write ranges as prefixes, which need one service each",
			server->group, count, EXPANDED_MAX);
		return;
	}
}
