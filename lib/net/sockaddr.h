/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts between addresses and socket addresses. Ports are in host order. */
#ifndef HF_SOCKADDR_H
#define HF_SOCKADDR_H

#include <sys/socket.h>

#include "lib/net/address.h"

/* Returns the socket address's length; 0: the address has no family. */
socklen_t hf_sockaddr_set(struct sockaddr_storage *to, const struct hf_address *address,
			  uint16_t port);

/* Returns false if the socket address is neither IPv4 nor IPv6. */
bool hf_sockaddr_get(const struct sockaddr *from, struct hf_address *address, uint16_t *port);

/* Turns ::ffff:192.0.2.1, as IPv6 sockets name their IPv4 peers, into 192.0.2.1. */
void hf_address_unmap(struct hf_address *address);

#endif
