/* SPDX-License-Identifier: BSD-2-Clause */
/* What a node with `kubernetes: true` reports to holdfast-feed, which makes Events of it. Each line
 * has ADDRESS PROTOCOL PORT STATE, for one of its services (docs/internals/formats.md). */
#ifndef HF_NODE_REPORT_H
#define HF_NODE_REPORT_H

#include "lib/base/format.h"

#define HF_NODE_REPORT_EVERY_MS 3000
#define HF_NODE_REPORT_STALE_S	10
#define HF_NODE_REPORT_MAX	(1 << 20) /* bytes */

#define HF_NODE_REPORT_KEY(address, protocol, port)                              \
	HF_FORMAT("%s %u %u", HF_ADDRESS_STR(address), (unsigned int)(protocol), \
		  (unsigned int)(port))

#define HF_REPORTED_SERVED "served"
/* A service's state in the report: all backends that get its new flows are down. */
#define HF_REPORTED_DOWN "down"
/* Another host answers ARP for the service's address. */
#define HF_REPORTED_CONFLICT	"taken"
#define HF_REPORTED_UNANNOUNCED "unannounced" /* BGP does not announce the address */

#endif
