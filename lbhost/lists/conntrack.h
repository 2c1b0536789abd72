/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists the TCP connections that this host's NAT leads elsewhere, as bpf/conntrack.h finds them. */
#ifndef HF_LBHOST_CONNTRACK_H
#define HF_LBHOST_CONNTRACK_H

#include "lbhost/lists/sockets.h"

/* A closed connection tells nothing about its client. This is the longest that it waits for a FIN.
 */
#define HF_CLOSED_IDLE_MS 60000

/* As hf_sockets_each_at_vips(), closed ones included. Each has the addresses and ports that its
 * client sees, and `idle_ms`. */
int hf_conntrack_list(hf_socket_visitor visit, void *context);

/* Whether they can be listed. This has the kernel load its modules for that. */
bool hf_conntrack_is_available(void);

#endif
