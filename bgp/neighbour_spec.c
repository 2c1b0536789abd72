// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/neighbour_spec.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

static bool parse_address(const char *text, struct hf_neighbour_spec *n)
{
	const int length = (int)strcspn(text, "%");
	const char *interface = text[length] ? text + length + 1 : "";

	if (strlen(interface) >= sizeof(n->interface) || strpbrk(interface, "\"/ \t\n"))
		return false;
	snprintf(n->interface, sizeof(n->interface), "%s", interface);
	return hf_address_parse(HF_FORMAT("%.*s", length, text), &n->address) == 0;
}

bool hf_neighbour_spec_parse(const char *text, uint32_t number, struct hf_neighbour_spec *n)
{
	const char *equals = strchr(text, '='), *at = strrchr(text, '@');
	char *end;
	unsigned long as;

	if (!at || (equals && equals > at))
		return false;
	snprintf(n->name, sizeof(n->name), "spine%u", number);
	if (equals) {
		snprintf(n->name, sizeof(n->name), "%.*s", (int)(equals - text), text);
		text = equals + 1;
	}
	/* The name must be a valid identifier in BIRD. Names below three characters are refused,
	 * because many are BIRD's keywords. */
	if (strlen(n->name) < 3 || isdigit((unsigned char)n->name[0]) ||
	    strspn(n->name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") !=
		    strlen(n->name))
		return false;
	as = strtoul(at + 1, &end, 10);
	n->as = (uint32_t)as;
	return parse_address(HF_FORMAT("%.*s", (int)(at - text), text), n) && *end == '\0' &&
	       as > 0 && as <= UINT32_MAX;
}
