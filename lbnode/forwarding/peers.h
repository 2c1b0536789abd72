/* SPDX-License-Identifier: BSD-2-Clause */
/* The data plane's table of the other nodes, with the next hops to them. */
#ifndef HF_LBNODE_PEERS_H
#define HF_LBNODE_PEERS_H

#include "lbnode/plan/cluster.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/routes/netlink.h"
#include "lbnode/forwarding/nexthops.h"
#include "lib/keys.h"

struct hf_peers {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	struct hf_cluster wanted,
		written; /* the table as it should be, and as it was written last */
	struct hf_route route[HF_MAX_PEERS];
};

/* Takes the keys by which envelopes are tagged and checked. They are copied. */
void hf_peers_set_keys(struct hf_peers *peers, const struct hf_key_ring *keys);

/* Takes what the agent before this one had in its table. It holds until syncd reports, so a restart
 * makes no node believe that it is alone. */
void hf_peers_take_over(struct hf_peers *peers, const char *instance);

/* Takes syncd's report. The caller must then run a round of next hops and have the table written. 0
 * or a negative errno. */
int hf_peers_set(struct hf_peers *peers, const struct hf_cluster_news *news);

/* Asks the kernel for the routes to them. 0 or a negative errno. */
int hf_peers_query(struct hf_peers *peers);

/* Take part in a round of next hops (nexthops.h). The first claims those of all nodes. The second,
 * called when they are written, writes the table if it has changed. 0 or a negative errno,
 * logged. */
void hf_peers_claim(struct hf_peers *peers, struct hf_nexthops *nexthops);
int hf_peers_write(struct hf_peers *peers);

#endif
