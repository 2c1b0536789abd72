// SPDX-License-Identifier: BSD-2-Clause
/* Validates BGP sessions, and how ranges of VIPs are announced. Their texts go into BIRD's
 * configuration. */
#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/config/internal.h"

/* RFC 1997 has two numbers of 16 bits, and RFC 8092 three of 32 bits. */
static bool is_community(const char *text)
{
	uint32_t parts = 0, bits = 0, number;

	do {
		const int length = (int)strcspn(text, ":");

		if (!hf_config_parse_number(HF_FORMAT("%.*s", length, text), &number))
			return false;
		bits |= number;
		parts++;
		text += length;
	} while (*text++);
	return parts == 3 || (parts == 2 && bits <= UINT16_MAX);
}

static int validate_vip_range(const struct hf_yaml_node *w, struct hf_config_vip_range *r)
{
	const char *text = hf_yaml_get_text(w, "addresses");

	if (!hf_address_range_parse(text, &r->addresses))
		return hf_config_fault(w, "addresses",
				       "\"%.100s\" is not an address, a prefix or FIRST-LAST",
				       text);
	for (uint32_t i = 0; i < r->community_count; i++)
		if (!is_community(r->communities[i]))
			return hf_config_fault(
				hf_yaml_get_entry(w, "communities", i), "",
				"\"%.40s\" is not a community, such as 64512:100 or 64512:1:100",
				r->communities[i]);
	return 0;
}

static int validate_session(const struct hf_yaml_node *w, const struct hf_config_session *first,
			    struct hf_config_session *s)
{
	const char *address = hf_yaml_get_text(w, "address"),
		   *source = hf_yaml_get_text(w, "source");

	if (strlen(s->name) < 3 || strpbrk(s->name, ".-") || isdigit((unsigned char)s->name[0]))
		return hf_config_fault(
			w, "name",
			"BIRD needs three or more letters, digits and _, beginning with a letter");
	for (const struct hf_config_session *other = first; other < s; other++)
		if (strcmp(other->name, s->name) == 0)
			return hf_config_fault(w, "name", "\"%s\" is already a session", s->name);
	if (hf_address_parse(address, &s->address) < 0)
		return hf_config_fault(w, "address", "\"%.80s\" is not an address", address);
	if (source &&
	    (hf_address_parse(source, &s->source) < 0 || s->source.family != s->address.family))
		return hf_config_fault(w, "source", "\"%.80s\" is not an IPv%u address", source,
				       s->address.family);
	return 0;
}

static int validate_aggregates(const struct hf_yaml_node *root, struct hf_config_bgp *bgp)
{
	const struct hf_yaml_node *w;

	while ((w = hf_yaml_get_entry(root, "bgp.aggregates", bgp->aggregate_count))) {
		struct hf_prefix *prefix = &bgp->aggregates[bgp->aggregate_count++];

		if (hf_prefix_parse(w->text, prefix) < 0 || !hf_prefix_is_exact(w->text, prefix) ||
		    !prefix->length || hf_prefix_is_host(prefix))
			return hf_config_fault(
				w, "", "\"%.80s\" is not a prefix of VIPs, such as 203.0.113.0/24",
				w->text);
		for (const struct hf_prefix *other = bgp->aggregates; other < prefix; other++)
			if (hf_prefix_equal(other, prefix))
				return hf_config_fault(w, "", "%.80s is already an aggregate",
						       w->text);
	}
	return 0;
}

int hf_config_validate_routes(const struct hf_yaml_node *root, struct hf_config *c)
{
	for (uint32_t i = 0; i < c->vip_range_count; i++)
		if (validate_vip_range(hf_yaml_get_entry(root, "vip_ranges", i),
				       &c->vip_ranges[i]) < 0)
			return -EINVAL;
	for (uint32_t i = 0; i < c->bgp.session_count; i++)
		if (validate_session(hf_yaml_get_entry(root, "bgp.sessions", i), c->bgp.sessions,
				     &c->bgp.sessions[i]) < 0)
			return -EINVAL;
	return validate_aggregates(root, &c->bgp);
}
