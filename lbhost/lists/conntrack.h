/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists the TCP connections that this host's NAT forwards elsewhere, as bpf/conntrack.h finds
 * them. */
#ifndef HF_LBHOST_CONNTRACK_H
#define HF_LBHOST_CONNTRACK_H

#include "lbhost/lists/sockets.h"

/* The idle time that is reported for a closed connection, whose real one is not known. It is the
 * longest time for which such a connection waits for a FIN. */
#define HF_CLOSED_IDLE_MS 60000

/* Like hf_sockets_each_at_vips(), but for connections behind NAT, closed ones included. Each has
 * the addresses and ports that its client sees, and `idle_ms`. */
int hf_conntrack_list(hf_socket_visitor visit, void *context);

/* Whether conntrack entries can be listed. The call makes the kernel load the modules for that. */
bool hf_conntrack_is_available(void);

#endif
