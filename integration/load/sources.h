/* SPDX-License-Identifier: BSD-2-Clause */
/* The addresses that a load's connections come from: those of the loopback device. */
#ifndef HF_LOAD_SOURCES_H
#define HF_LOAD_SOURCES_H

#include <netinet/in.h>
#include <stdint.h>

#define SOURCES_MAX 1024

/* All zero at first. */
struct sources {
	struct sockaddr_in v4[SOURCES_MAX];
	struct sockaddr_in6 v6[SOURCES_MAX];
	uint32_t v4_count, v6_count;
};

void sources_find(struct sources *sources);

/* The source of a target's connection i: each address in turn, and after each turn the next port.
 * If `first_port` is 0, the kernel chooses the ports. */
struct sockaddr_storage sources_pick(const struct sources *sources, int family, uint16_t first_port,
				     uint32_t i);

#endif
