/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A backend's report on its load, for pools with `balance`. A node fetches it like a report on the
 * services (service_report.h), with another flag in the request. All numbers are in network order.
 * No I/O.
 *
 *	head		| 'L' | 1 | flags (2) | processor use (2) | number of services (2) |
 *	each service	| key (20) | connections (4) | young (4) |
 *			| attempts (4) | rejections (4) | timeouts (4) |
 */
#ifndef HF_LOAD_REPORT_H
#define HF_LOAD_REPORT_H

#include "lib/backend/service_report.h"

#define HF_LOAD_SERVICES_MAX 1024
/* A connection is young for this long. Attempts are counted over the same time. */
#define HF_LOAD_YOUNG_S	 4
#define HF_LOAD_CPU_FULL 10000 /* the processor use if no capacity is left */

enum hf_load_flag {
	HF_LOAD_HAS_CPU = 1 << 0,
	HF_LOAD_HAS_CONNECTIONS = 1 << 1,
};

/* The load of one port of one VIP. For UDP, the first two numbers are both an estimate of the
 * datagrams that wait in its sockets, and the others are 0. */
struct hf_service_load {
	struct hf_report_key key;
	uint32_t connections, young; /* all that are established, and the young ones among them */
	/* Of the new connections that lbhost has sampled: those with a result, those that the
	 * service has refused or closed without an answer, and those that waited in vain. */
	uint32_t attempts, rejections, timeouts;
};

struct hf_load_report {
	uint16_t flags;
	uint16_t cpu; /* over the last second, up to HF_LOAD_CPU_FULL */
	uint16_t count;
	struct hf_service_load service[];
};

/* A backend's load in one pool: the sums over the pool's services. */
struct hf_load_sample {
	double cpu; /* 0 to 1 */
	uint64_t connections, young, attempts, rejections, timeouts;
};

/* Returns the length. */
size_t hf_load_report_write(uint8_t out[HF_REPORT_SIZE_MAX], const struct hf_load_report *report);
/* Returns 0 and a report that the caller frees; -EAGAIN if more bytes must follow; -EPROTO; or
 * -ENOMEM. */
int hf_load_report_read(const uint8_t *in, size_t length, struct hf_load_report **report);

#endif
