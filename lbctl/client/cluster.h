/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a cluster: for each node, the answers of its daemons, which are messages of proto/.
 * Everything that lbctl prints comes from here. gather.h queries the daemons; this file does no
 * I/O.
 */
#ifndef HF_LBCTL_CLIENT_CLUSTER_H
#define HF_LBCTL_CLIENT_CLUSTER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbctl/each.h"
#include "lib/net/address.h"
#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"
#include "proto/node.pb-c.h"
#include "proto/state.h"

#define HF_NAME_SIZE	    64	/* size of a node's or cluster's name */
#define HF_QUERY_ERROR_SIZE 240 /* size of the text that says why a daemon did not answer */
#define HF_PROGRAM_COUNT    4	/* number of values of Holdfast__Program */

/* The parts of a node's state that lbctl can query, as bit flags. Each part is answered by one
 * daemon (hf_part_program()). */
enum hf_part {
	HF_PART_SYNCD = 1 << 0,
	HF_PART_FACTS = 1 << 1,
	HF_PART_SERVICES = 1 << 2,
	HF_PART_BACKENDS = 1 << 3,
	HF_PART_OVERRIDES = 1 << 4,
	HF_PART_BGP = 1 << 5,
	HF_PART_CONFIG_TEXT = 1 << 6,
	HF_PART_RATE_HISTORY = 1 << 7,
};
#define HF_PART_COUNT 8

/* Why a daemon did not answer. */
enum hf_query_failure {
	HF_QUERY_OTHER_ERROR,
	HF_QUERY_NOT_RUNNING,
	HF_QUERY_DENIED,
	HF_QUERY_TIMED_OUT
};

/* Whether a node is alive, according to the local syncd. */
enum hf_node_liveness {
	HF_NODE_UNKNOWN, /* syncd does not answer */
	HF_NODE_ALIVE,	 /* from here on, in the order of enum hf_member_state */
	HF_NODE_SUSPECT,
	HF_NODE_DEAD,
	HF_NODE_LEFT
};

/* One node of the cluster, with what its daemons have answered. */
struct hf_node {
	char name[HF_NAME_SIZE];
	uint64_t id;
	struct hf_address address; /* family 0: unknown */
	uint32_t port;
	bool local; /* lbctl runs on this node */
	enum hf_node_liveness liveness;
	int64_t since_ms; /* how long the node has been alive, or gone */

	/* The daemons' answers, owned by this struct. NULL: not queried, or no answer. */
	Holdfast__Status *syncd;
	Holdfast__NodeFacts *lbnode;
	Holdfast__BgpState *lbbgp;
	Holdfast__Services *services;
	Holdfast__Backends *backends;
	Holdfast__Overrides *overrides;
	Holdfast__Written *written;
	Holdfast__Past *past;
	char error[HF_PROGRAM_COUNT][HF_QUERY_ERROR_SIZE]; /* error of each program, or "" */
	enum hf_query_failure failure[HF_PROGRAM_COUNT];

	/* The answers to a second query a moment later, for computing rates. NULL: queried only
	 * once. */
	struct hf_node *second_sample;
};

/* A snapshot of all nodes, as seen from the local node. */
struct hf_cluster {
	char name[HF_NAME_SIZE];       /* "": unknown */
	char local_name[HF_NAME_SIZE]; /* name of the local node */
	/* Why the other nodes are unknown; "": they are known. */
	char members_error[HF_QUERY_ERROR_SIZE];
	enum hf_query_failure members_failure;
	char only_node[HF_NAME_SIZE]; /* the only node that was queried; "": all were */
	struct hf_node *nodes;	      /* sorted by name */
	uint32_t count;
	uint32_t timeout_ms; /* timeout for each daemon's answer */
};

/* Accepts NULL. */
void hf_cluster_free(struct hf_cluster *cluster);

/* The type of a cluster that is freed when its block ends, like jansson's json_auto_t. */
#define HF_SCOPED_CLUSTER __attribute__((cleanup(hf_cluster_free_indirect))) struct hf_cluster
static inline void hf_cluster_free_indirect(struct hf_cluster **cluster)
{
	hf_cluster_free(*cluster);
}

/* Selects the local node where a node's name is expected. Works even if some local daemons do not
 * run. */
#define HF_HERE ""

/* Returns true if `name` is the node's name, or is HF_HERE and the node is local, or is NULL. */
bool hf_node_matches(const struct hf_node *node, const char *name);
/* Returns NULL if there is no such node. */
const struct hf_node *hf_cluster_node(const struct hf_cluster *cluster, const char *name);
/* Returns the node that has this gossip address, or NULL. */
const struct hf_node *hf_cluster_node_by_address(const struct hf_cluster *cluster,
						 const char *address);
/* Returns the local node, or NULL if only another node was queried. */
const struct hf_node *hf_cluster_local(const struct hf_cluster *cluster);

/* Returns "alive", "dead" and so on, as in the daemons' messages. */
const char *hf_node_liveness_name(enum hf_node_liveness liveness);
/* Returns true if the node may answer: it is local, alive, or only suspected to be dead. */
bool hf_node_can_query(const struct hf_node *node);
/* Whether the node has answered the query for any of these parts of its state (enum hf_part). */
bool hf_node_has_part(const struct hf_node *node, unsigned int parts);
/* Frees the node's answers for these parts of its state (enum hf_part), and sets them to NULL. */
void hf_node_free_parts(struct hf_node *node, unsigned int parts);
/* Whether all nodes that can be queried have sent this part of their state. */
bool hf_cluster_all_answered(const struct hf_cluster *cluster, enum hf_part part);
/* Like hf_cluster_all_answered(), but nodes that were queried twice (hf_gather_second_sample())
 * must have answered both times. */
bool hf_cluster_has_all_samples(const struct hf_cluster *cluster, enum hf_part part);
/* Returns the first node that has sent this part of its state, or NULL. */
const struct hf_node *hf_cluster_first_with(const struct hf_cluster *cluster, enum hf_part part);

/* Returns the daemon that is queried for this part of a node's state. */
Holdfast__Program hf_part_program(enum hf_part part);

/* Return the node's own view of the backend or VIP, or NULL if it has none. */
const Holdfast__BackendState *hf_backend_on_node(const struct hf_node *node,
						 const Holdfast__BackendState *backend);
const Holdfast__VipState *hf_vip_on_node(const struct hf_node *node,
					 const Holdfast__ServiceState *service);
/* Returns what the node's syncd knows about a member; NULL: nothing, or it has not answered. */
const Holdfast__NodeMember *hf_member_on_node(const struct hf_node *node, uint64_t id);
/* Returns the version of the node's lbnode, which must have answered. */
const char *hf_node_version(const struct hf_node *node);
/* The oldest release that works beside this one. */
#define HF_PREVIOUS_RELEASE "0.5.0"
#define HF_THIS_RELEASE	    "this release"
/* Whether the node's lbnode has answered, and is older than that release. */
bool hf_node_is_older_than(const struct hf_node *node, const char *release);
/* Returns the node's part in changes of the configuration, or NULL if its lbnode has not answered.
 * `node` may be NULL. */
const Holdfast__ChangeState *hf_node_changes(const struct hf_node *node);
/* Whether syncd has recently received packets from the member itself, not only gossip about it. */
bool hf_member_has_direct_contact(const Holdfast__Status *syncd,
				  const Holdfast__NodeMember *member);
/* Returns the member's address and port, written to `text` (HF_ADDRESS_TEXT bytes), or "-" if syncd
 * does not know them. */
const char *hf_member_endpoint(const Holdfast__NodeMember *member, char *text);
/* Returns the number of flow records that syncd still has to replicate: other nodes have not been
 * sent them yet, or have not acknowledged them. */
uint64_t hf_count_queued_records(const Holdfast__Status *syncd);
/* Whether BIRD announces what lbbgp wants: it answers, has sessions, and has applied everything. */
bool hf_bgp_is_in_sync(const Holdfast__BgpState *lbbgp);
/* Each returns whether the state in a daemon's message, which is a string, is the name of this enum
 * value. */
bool hf_backend_is(const Holdfast__BackendState *backend, enum hf_usable_state state);
bool hf_pool_is(const char *pool_state, enum hf_pool_state state);
bool hf_vip_is(const Holdfast__VipState *vip, enum hf_vip_state state);
bool hf_packet_is(const Holdfast__TracedPacket *packet, enum hf_packet_fate fate);
bool hf_session_is_established(const Holdfast__SessionState *session);

/* Return the code of a daemon's i-th problem. */
Holdfast__Problem hf_problem_of_syncd(const Holdfast__Status *syncd, size_t i);
Holdfast__Problem hf_problem_of_lbbgp(const Holdfast__BgpState *lbbgp, size_t i);

/* Returns the problem code's name, as --json prints it. */
const char *hf_problem_code_name(Holdfast__Problem code);

/* Returns the number of established sessions. */
uint32_t hf_bgp_count_established(const Holdfast__BgpState *lbbgp);

/* Returns entry `i` of a list that has the node's ARP-announced VIPs, then its virtual next
 * hops. */
static inline const Holdfast__NextHop *hf_hop_by_index(const Holdfast__NodeFacts *f, size_t i)
{
	return i < f->n_arp_vips ? f->arp_vips[i] : f->next_hops[i - f->n_arp_vips];
}

/* Returns the node's state of the ARP-announced VIP or virtual next hop with this address, or
 * NULL. */
const Holdfast__NextHop *hf_hop_on_node(const struct hf_node *node, const char *address);
uint32_t hf_count_held_hops(Holdfast__NextHop *const *hops, size_t count);

/* Whether none of the node's seeds (its configured peers) has answered. The cluster may then have
 * nodes that this one does not know. */
bool hf_node_reaches_no_seed(const struct hf_node *node);
/* Whether the node knows of two nodes with the same name. One of the two is then not a member. */
bool hf_node_has_name_conflict(const struct hf_node *node);
/* Whether the cluster may be missing a node: some node reaches none of its seeds, is dead, has
 * left, or knows of a name conflict. The missing node may still hold VIPs. */
bool hf_cluster_lacks_node(const struct hf_cluster *cluster);

/* For tsearch(3): compares two structs whose first member is a `const char *`. */
int hf_compare_keys(const void *a, const void *b);

/* Whether lbnode is still starting: its query has timed out, and it is not connected to syncd.
 * lbnode opens its socket first, then loads its data plane, and only then connects to syncd. */
static inline bool hf_lbnode_is_starting(const struct hf_node *n)
{
	return n->syncd && !n->syncd->lbnode &&
	       n->failure[HOLDFAST__PROGRAM__PROGRAM_LBNODE] == HF_QUERY_TIMED_OUT;
}

#endif
