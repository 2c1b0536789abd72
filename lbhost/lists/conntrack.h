/* SPDX-License-Identifier: BSD-2-Clause */
/* Lists the TCP connections that this host's NAT forwards elsewhere, as bpf/conntrack.h finds
 * them. */
#ifndef HF_LBHOST_CONNTRACK_H
#define HF_LBHOST_CONNTRACK_H

#include "lbhost/lists/sockets.h"

/* The idle time that is reported for a closed connection, since the kernel does not tell its real
 * one. It is the longest time for which such a connection waits for the client's FIN. */
#define HF_CLOSED_IDLE_MS 60000

/* Calls visit() for each TCP connection or UDP flow that this host's NAT forwards, closed ones
 * included. Each has the addresses and ports that its client sees, and `idle_ms`. Returns 0 or a
 * negative errno. */
int hf_conntrack_list(uint8_t protocol, hf_socket_visitor visit, void *context);

/* Whether conntrack entries can be listed. The call makes the kernel load the modules for that. */
bool hf_conntrack_is_available(void);

#endif
