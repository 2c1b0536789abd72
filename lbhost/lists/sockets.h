/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads this host's sockets, and lists its TCP connections to its VIPs (sock_diag(7)). */
#ifndef HF_LBHOST_SOCKETS_H
#define HF_LBHOST_SOCKETS_H

#include <stddef.h>

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/lists/nat_connections.h"

enum hf_socket_states {
	HF_STATES_LISTENING, /* listening TCP sockets, or UDP sockets that are not connected */
	HF_STATES_OPEN,	     /* established or half open */
	HF_STATES_RECEIVING, /* all connections that still expect packets from their client */
};

struct hf_socket {
	struct hf_address local, peer;
	uint16_t port, peer_port;
	bool is_half_open, is_ipv6_only;
	/* Only behind NAT: closed or not yet accepted, so not reported to nodes. */
	bool is_unlisted;
	struct hf_nat_info nat; /* only behind NAT: the conntrack entry's details */
	uint32_t queued;	/* unread bytes; for a listener, connections waiting for accept() */
	uint32_t queue_max;	/* for a listener, the limit of `queued` */
	/* Milliseconds since the client's last packet (`idle_ms`), the client's last data
	 * (`received_ms`), and the host's last data (`sent_ms`; UINT32_MAX: never). */
	uint32_t idle_ms, received_ms, sent_ms;
	uint32_t inode;	    /* 0: no process has accepted the connection yet */
	uint32_t cookie[2]; /* the kernel's ID of the socket */
	uint64_t cgroup;
};

/* The next two functions call visit() for sockets of this namespace; visit() returns false to stop
 * with an error. They return 0 or a negative errno. hf_sockets_each_at_vips() visits only TCP
 * sockets, and none outside --vip. */
typedef bool (*hf_socket_visitor)(void *context, const struct hf_socket *socket);
int hf_sockets_each_listener(uint8_t protocol, hf_socket_visitor visit, void *context);
int hf_sockets_each_at_vips(const struct hf_host_settings *settings, enum hf_socket_states states,
			    hf_socket_visitor visit, void *context);

/* Ends a TCP connection with a reset, as `ss -K` does. Returns 0 or a negative errno. */
int hf_socket_reset(const struct hf_socket *socket);

/* Makes the connection entries of a connection list (lib/backend/connection_list.h), which the
 * caller frees. It needs seconds for a million connections, and may run in any thread. `nat` is
 * NULL without connection tracking. Returns 0 or a negative errno. */
int hf_sockets_list(const struct hf_host_settings *settings, struct hf_nat_table *nat, char **list,
		    size_t *length);

#endif
