/* SPDX-License-Identifier: BSD-2-Clause */
/* Prints an initial configuration of BIRD for operators. */
#ifndef HF_BGP_BIRD_CONF_H
#define HF_BGP_BIRD_CONF_H

#include <stdio.h>

#include "bgp/neighbour_spec.h"
#include "lib/config/config.h"

/* Prints a bird.conf with a session for each of bgp.sessions and each of `neighbours`. With
 * `announce_only`, BIRD learns no routes and announces only VIPs. Returns 0, or -EINVAL, which is
 * logged. */
int hf_print_bird_conf(FILE *out, const struct hf_config *config, bool announce_only,
		       const struct hf_neighbour_spec *neighbours, uint32_t count);

#endif
