/* SPDX-License-Identifier: BSD-2-Clause */
/* A session with a router, as operators write it: "NAME=ADDRESS@AS", or "ADDRESS@AS". A link-local
 * address has its interface: "fe80::1%eth0". */
#ifndef HF_BGP_NEIGHBOUR_SPEC_H
#define HF_BGP_NEIGHBOUR_SPEC_H

#include <net/if.h>

#include "lib/net/address.h"

struct hf_neighbour_spec {
	char name[64];
	struct hf_address address;
	char interface[IF_NAMESIZE]; /* empty: none was given */
	uint32_t as;
};

/* Parses a session in this notation. If the text has no name, one is made from `number`. Returns
 * false if the text is invalid. */
bool hf_neighbour_spec_parse(const char *text, uint32_t number,
			     struct hf_neighbour_spec *neighbour);

#endif
