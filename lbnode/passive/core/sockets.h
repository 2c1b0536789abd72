/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out from a backend's report whether it still has its UDP sockets. No I/O. */
#ifndef HF_LBNODE_PASSIVE_SOCKETS_H
#define HF_LBNODE_PASSIVE_SOCKETS_H

#include "lbnode/health/core/udp_ports.h"
#include "lbnode/passive/core/evidence.h"

/* Sets *key to the part of a report that shows the service's UDP socket. Returns false if there is
 * none: the service has no UDP, or a range of ports or VIPs. */
bool hf_sockets_udp_key(const struct hf_config_service *service, struct hf_report_key *key);

/* Returns the state of the pool's UDP ports on a backend that fails `check`. */
enum hf_udp_ports hf_sockets_udp_ports(const struct hf_evidence *evidence,
				       const struct hf_config_check *check);

#endif
