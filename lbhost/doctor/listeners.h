/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the ports on which this network namespace's services listen for a VIP, or a prefix of them.
 */
#ifndef HF_LBHOST_LISTENERS_H
#define HF_LBHOST_LISTENERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/net/address.h"

/* Writes the ports as "TCP 80, 443; UDP 443", as many as fit, or "" if there are none. Ports of the
 * host itself, such as SSH's, are left out. Returns whether QUIC's port, UDP 443, is among them. */
bool hf_listeners_format(const struct hf_prefix *vips, char *text, size_t size);

/* hf_listeners_each() calls visit() for each socket that listens for the VIPs. The socket's address
 * may be the wildcard. */
typedef void (*hf_listener_visitor)(void *context, const struct hf_address *address, uint16_t port,
				    bool is_udp);
void hf_listeners_each(const struct hf_prefix *vips, hf_listener_visitor visit, void *context);

/* Whether a service listens for the VIPs on this TCP or UDP port. */
bool hf_listeners_have(const struct hf_prefix *vips, uint16_t port, bool is_udp);

/* Whether a socket listens on this port of a specific address of this family, not the wildcard. If
 * so, writes that address. */
bool hf_listeners_find(uint32_t family, uint16_t port, struct hf_address *address);

/* TCP connections to a VIP that wait for the service to accept them, or for the client's ACK. */
struct hf_backlog {
	/* Connections that are established but not accepted yet, at the port that has the most. */
	uint32_t unaccepted;
	uint16_t port;	      /* the port with the most unaccepted connections */
	uint32_t unconfirmed; /* half-open connections whose SYN-ACK has been retransmitted */
};

/* Counts the TCP connections to `vips` in this network namespace that wait for accept(), or for the
 * client's ACK. */
struct hf_backlog hf_backlog_find(const struct hf_prefix *vips);
/* Adds to `backlog` the waiting connections to `vips` that `file` lists, in the format of
 * /proc/net/tcp. */
void hf_backlog_read(struct hf_backlog *backlog, const struct hf_prefix *vips, FILE *file);

#endif
