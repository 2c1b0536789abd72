/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Listens at this node's own address in cluster.seeds, if the node gossips at another one.
 *
 * A node derives its gossip address from the route to a seed. The seed itself has no such route, so
 * it may choose IPv4 while the others contact it by IPv6. Its file does not show whether they do:
 * they may have other seeds, or lack that family. So the seed waits for an authentic datagram at
 * that address, and only then moves there (daemon.c).
 */
#ifndef HF_SYNCD_SEED_LISTENER_H
#define HF_SYNCD_SEED_LISTENER_H

#include "syncd/daemon_state.h"

struct hf_seed_listener {
	/* Set by the caller. */
	struct hf_syncd *syncd;
	struct hf_gossip_address endpoint;
	/* Called once, for the first datagram of another node. `fd` is the bound socket, which is
	 * closed afterwards. */
	void (*on_hello)(void *context, const struct hf_gossip_address *from, int fd);
	void *context;

	int fd; /* negative: not listening. At the end, the caller closes it. */
	uv_poll_t poll;
};

/* Starts to listen on `endpoint`. A failure is only logged as a warning, because no node may ever
 * contact that address. */
void hf_seed_listener_open(struct hf_seed_listener *listener);

#endif
