/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads this host's sockets, and lists its TCP connections to its VIPs (sock_diag(7)). */
#ifndef HF_LBHOST_SOCKETS_H
#define HF_LBHOST_SOCKETS_H

#include <stddef.h>

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/lists/nat_connections.h"

enum hf_socket_states {
	HF_STATES_LISTENING, /* for UDP: not connected */
	HF_STATES_OPEN,	     /* or half open */
	HF_STATES_RECEIVING, /* packets from a client */
};

struct hf_socket {
	struct hf_address local, peer;
	uint16_t port, peer_port;
	bool is_half_open, is_ipv6_only;
	bool is_unlisted;	/* only behind NAT, */
	struct hf_nat_info nat; /* as this is */
	uint32_t queued;	/* bytes that are not read; of a listener: connections, */
	uint32_t queue_max;	/* and their limit */
	/* Since the client's last packet, its last data, and the host's; UINT32_MAX: never. */
	uint32_t idle_ms, received_ms, sent_ms;
	uint32_t inode; /* 0: no process has accepted it */
	uint64_t cgroup;
};

/* Each calls take() for sockets of this namespace, which returns false to end with an error. They
 * return 0 or a negative errno. The second has only TCP sockets, and none outside --vip. */
typedef bool (*hf_socket_visitor)(void *context, const struct hf_socket *socket);
int hf_sockets_each_listener(uint8_t protocol, hf_socket_visitor visit, void *context);
int hf_sockets_each_at_vips(const struct hf_host_settings *settings, enum hf_socket_states states,
			    hf_socket_visitor visit, void *context);

/* Makes a list's entries for connections (lib/backend/connection_list.h), which the caller frees.
 * Takes seconds for a million of them, and may run in any thread. `nat` is NULL without connection
 * tracking. Returns 0 or a negative errno. */
int hf_sockets_list(const struct hf_host_settings *settings, struct hf_nat_table *nat, char **list,
		    size_t *length);

#endif
