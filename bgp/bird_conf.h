/* SPDX-License-Identifier: BSD-2-Clause */
/* Prints an initial configuration of BIRD for operators. */
#ifndef HF_BGP_BIRD_CONF_H
#define HF_BGP_BIRD_CONF_H

#include <stdio.h>

#include "lib/config/config.h"

/* A session with a router, as operators write it: "NAME=ADDRESS@AS", or "ADDRESS@AS". */
struct hf_neighbour_word {
	char name[64];
	struct hf_address address;
	uint32_t as;
};

/* Parses such a text. If it has no name, one is made from `number`. Returns false if it is
 * invalid. */
bool hf_neighbour_read(const char *text, uint32_t number, struct hf_neighbour_word *neighbour);

/* Prints the configuration's sessions, and these. `only_announces`: BIRD learns no routes, and
 * announces only VIPs. Returns 0 or -EINVAL, logged. */
int hf_print_bird_conf(FILE *out, const struct hf_config *config, bool only_announces,
		       const struct hf_neighbour_word *neighbours, uint32_t count);

#endif
