/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists the TCP connections that this host's NAT leads elsewhere, as bpf/conntrack.h finds them. */
#ifndef HF_LBHOST_CONNTRACK_H
#define HF_LBHOST_CONNTRACK_H

#include "lib/address.h"

/* A connection as its client sees it. Ports in host order. */
struct hf_served_connection {
	struct hf_address client, vip;
	uint16_t client_port, port;
	uint32_t idle_ms;
};

/* A closed connection tells nothing about its client. This is the longest that it waits for a FIN.
 */
#define HF_CLOSED_IDLE_MS 60000

/* Calls take() for each, which returns false to end with an error. Returns 0 or a negative errno.
 */
int hf_conntrack_list(bool (*take)(void *context, const struct hf_served_connection *connection),
		      void *context);

/* Whether they can be listed. This has the kernel load its modules for that. */
bool hf_conntrack_is_there(void);

#endif
