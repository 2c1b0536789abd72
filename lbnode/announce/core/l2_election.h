/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Elects the node that holds each **L2 address** of a segment: the virtual next hops, which are
 * gateway addresses in routers' static routes, and the VIPs that are announced by ARP
 * (docs/setup/static-routes.md). The caller passes in the time and the received frames. Addresses
 * to hold and frames to send go out through callbacks. No I/O.
 *
 * Each node hashes the list of speakers (the nodes that can announce VIPs, lib/cluster/speakers.h)
 * to find the node that should hold an address, its **primary**, and the next in line, its
 * **backup**. The actual **holder** is whichever host replies to queries (ARP or neighbour
 * discovery) for it. So a node never takes an address from a live holder, however stale or wrong
 * its view of the other nodes is. A node also takes no address while its own reception may be
 * broken (rx_check.h).
 *
 *                 nobody replies, and this node is the primary;
 *                 or nobody replies for long, and this node is the backup
 *     NOT HELD -------------------------------------------------------> HELD
 *         ^                                                               |
 *         `---- another node is the primary, and requests the address ----'
 *
 * The old holder announces its release, and the new one takes over at once. If that frame is lost,
 * nobody replies for some 600 ms. Routers then still have the old holder's MAC address, and its
 * data plane forwards what arrives.
 */
#ifndef HF_LBNODE_ANNOUNCE_L2_ELECTION_H
#define HF_LBNODE_ANNOUNCE_L2_ELECTION_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/announce/core/arp_rate_limit.h"
#include "lbnode/announce/core/rx_check.h"
#include "lbnode/cluster/core/node_presence.h"
#include "lib/base/time.h"
#include "lib/cluster/speakers.h"
#include "lib/config/config.h"
#include "lib/net/neighbour_frame.h"

#define HF_L2_ADDRS_MAX (128 + HF_CONFIG_ARP_VIPS_MAX) /* next hops of both families, and VIPs */
/* How long to keep forwarding after all addresses were released, so that other nodes can take them
 * over. */
#define HF_L2_HANDOVER_S 8

/* The handover time for VIPs alone, which other nodes query more often than next hops. */
#define HF_L2_VIP_HANDOVER_S 3

/* A starting lbnode extends the previous process's addresses to this many times their normal
 * lifetime. */
#define HF_L2_GRACE_LIFETIMES 3

enum hf_l2_role {
	HF_L2_ROLE_OTHER,   /* another node should hold the address */
	HF_L2_ROLE_BACKUP,  /* another node should hold it, and this node is next in line */
	HF_L2_ROLE_UNKNOWN, /* nothing is known of other nodes, so the address stays where it is */
	HF_L2_ROLE_PRIMARY, /* this node should hold the address */
};

/* A virtual next hop or VIP. A **claim** is a reply or a gratuitous announcement by which a host
 * says that it has the address. The **claimant** is the last other host that sent one. */
struct hf_l2_addr {
	struct hf_address address;
	uint32_t ifindex; /* interface on the address's segment; 0: this node has none */
	uint8_t mac[6];	  /* MAC address of that interface; all 0: not known yet */
	enum hf_l2_role role;
	bool is_vip, is_held;
	struct hf_ms held_changed_at; /* when is_held last changed */
	uint32_t unanswered;	      /* consecutive queries without a reply */
	struct hf_ms first_query_at;  /* when the first unanswered query was sent */
	uint32_t announcement_count;  /* announcements sent since this node acquired the address */
	struct hf_ms next_frame_at;   /* when the next query or announcement is due */
	/* Send time that the rate limiter (arp_rate_limit.h) has reserved for the next frame; 0:
	 * none. */
	struct hf_ms reserved_send_at;
	/* Times that the primary has found another holder since `role` last changed; it retries
	 * quickly only at first. */
	uint32_t fast_retries;
	/* This node polls this VIP in place of all VIPs of the same holder, to detect that holder's
	 * death. */
	bool is_sentinel;
	/* Since when all replies have come from the MAC address of a dead node, as they do from a
	 * switch's ARP cache; 0: they don't. */
	struct hf_ms stale_replies_since;
	uint8_t claimant_mac[6]; /* MAC address of the claimant */
	struct hf_ms claimed_at; /* time of the last claim; 0: never */
	/* Whether the claimant is alive according to gossip; unknown unless it is a node that
	 * gossips on this segment. */
	enum hf_presence claimant_presence;
	/* The remaining fields are set by the caller. */
	/* This host's own address in the same subnet; family 0: none. */
	struct hf_address own_address;
	bool is_removed; /* a VIP whose services were removed, and only drain */
	/* Id of the node that is itself the VIP's only active backend, and so should hold the VIP;
	 * 0: none. */
	uint64_t active_node;
	/* Whether the claimant is a node of this cluster, or a foreign host. */
	enum hf_claimant claimant_kind;
};

/* Returns whether a host outside the cluster answers for the VIP. */
static inline bool hf_l2_addr_has_conflict(const struct hf_l2_addr *addr)
{
	return addr->claimant_kind == HF_CLAIMANT_IS_OTHER && !addr->is_held;
}

/* Returns whether the VIP was removed from the configuration and belongs to another host. Such a
 * VIP has no connections to drain: it was a mistake, or has moved to another load balancer. */
static inline bool hf_l2_addr_is_removed_and_foreign(const struct hf_l2_addr *addr)
{
	return addr->is_removed && hf_l2_addr_has_conflict(addr);
}

/* Returns whether the query that is being sent, which `unanswered` already counts, is unicast. The
 * first query for an IPv4 VIP goes only to its last claimant. No other host needs that query, and a
 * switch with ARP suppression would not deliver a broadcast to the claimant. */
static inline bool hf_l2_addr_is_query_unicast(const struct hf_l2_addr *addr)
{
	return addr->is_vip && addr->address.family == 4 && !addr->is_held &&
	       addr->unanswered == 1 && addr->claimed_at.ms >= addr->held_changed_at.ms;
}

struct hf_l2_election_ops {
	/* Holds the address for `lifetime` from now, or extends its lifetime. Returns 0 or a
	 * negative errno. */
	int (*hold)(void *context, const struct hf_l2_addr *addr, struct hf_ms lifetime);
	void (*release)(void *context, const struct hf_l2_addr *addr);
	/* Sends an announcement or a query on the address's segment. */
	void (*send)(void *context, enum hf_neighbour_kind kind, const struct hf_l2_addr *addr);
};

struct hf_l2_election {
	const struct hf_l2_election_ops *ops;
	void *context;
	struct hf_l2_addr addrs[HF_L2_ADDRS_MAX];
	/* Number of all addresses; number of next hops in each family. */
	uint32_t count, hops_per_family;
	uint32_t vip_count; /* number of VIPs, which come last in `addrs` */
	uint32_t ipv4_vip_count;
	struct hf_arp_limiter arp_limiter;
	/* Whether this node can receive; the caller reports each frame to it. */
	struct hf_rx_check rx_check;
	/* This node is ready, and is not yielding its addresses to other nodes. */
	bool can_serve;
	struct hf_ms lifetime;	   /* how long a held address lasts without renewal */
	struct hf_ms last_renewal; /* when all held addresses were last renewed */
	uint32_t logged_hop_count; /* number of held next hops in the last log line */
};

/* `ops` and `context` must outlive the election. */
void hf_l2_election_init(struct hf_l2_election *election, const struct hf_l2_election_ops *ops,
			 void *context);

/* Replaces the addresses with the next hops of `config` and these VIPs, and releases those that are
 * gone. `lifetime`: how long the kernel keeps a held address that lbnode does not renew. */
void hf_l2_election_configure(struct hf_l2_election *election,
			      const struct hf_config_steady *config, const struct hf_address *vips,
			      uint32_t vip_count, struct hf_ms lifetime, struct hf_ms now);

/* Returns the entry for `address`, or NULL. The caller sets its `is_held` if a previous lbnode has
 * left the address on the interface. */
struct hf_l2_addr *hf_l2_election_find(struct hf_l2_election *election,
				       const struct hf_address *address);

/* Sets the address's interface, or 0 for none. An address that is held on another interface is
 * released. */
void hf_l2_election_set_interface(struct hf_l2_election *election, struct hf_l2_addr *addr,
				  uint32_t ifindex, struct hf_ms now);

/* Sets the MAC address of the address's interface. If it has changed, a held address is announced
 * again. */
void hf_l2_election_set_mac(struct hf_l2_addr *addr, const uint8_t mac[6], struct hf_ms now);

/* Sets the gossip state of the address's claimant. Call it when that state changes, and before
 * passing in each of the claimant's claims. */
void hf_l2_election_set_presence(struct hf_l2_addr *addr, enum hf_presence presence,
				 struct hf_ms now);

/* Distributes the addresses among the speakers, and sets this node's role for each. If
 * speakers->self is 0, nothing is known of other nodes. This node then acquires VIPs that nobody
 * holds: at once if `can_serve`, and otherwise after some seconds. */
void hf_l2_election_assign_roles(struct hf_l2_election *election,
				 const struct hf_speakers *speakers, bool can_serve,
				 struct hf_ms now);

/* Handles a frame about `address` that another host, with this MAC address, has sent to the
 * interface. */
void hf_l2_election_on_frame(struct hf_l2_election *election, enum hf_neighbour_kind kind,
			     uint32_t ifindex, const struct hf_address *address,
			     const uint8_t mac[6], struct hf_ms now);

/* Handles a reply with the MAC address of a node that is dead or has left. A switch may have sent
 * the reply from its ARP cache. So a VIP's primary believes such replies only for a short time, in
 * which a holder that is alive after all would announce the VIP. */
void hf_l2_election_on_stale_reply(struct hf_l2_election *election, uint32_t ifindex,
				   const struct hf_address *address, const uint8_t mac[6],
				   struct hf_ms now);

/* Makes the next tick renew all held addresses. Call it when another program has removed an
 * address. */
void hf_l2_election_renew_soon(struct hf_l2_election *election, struct hf_ms now);

/* Sends the frames and renews the addresses that are due. Returns when to call it again. Pass in
 * all received frames first. */
struct hf_ms hf_l2_election_tick(struct hf_l2_election *election, struct hf_ms now);

/* Returns how many VIPs this node holds if `are_vips`, and otherwise how many next hops. */
uint32_t hf_l2_election_count_held(const struct hf_l2_election *election, bool are_vips);

#endif
