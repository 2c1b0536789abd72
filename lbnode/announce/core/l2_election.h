/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which addresses of its segments this node holds: virtual next hops, and VIPs by ARP
 * (docs/setup/static-routes.md). Both are called hops here. The caller passes in the time and the
 *frames that were received. Addresses to hold and frames to send go out through callbacks. No I/O.
 *
 * The speakers (lib/cluster/speakers.h) determine which node should have a next hop. The current
 *holder is the host that answers for its address on the segment. So a node takes nothing from a
 *live one, however old or wrong its information about others is. Nor does a node that may only be
 * unable to hear the answers (rx_check.h).
 *
 *	            nobody answers for it, and it is this node's;
 *	            or nobody does for long, and this node is the next in line
 *	    AWAY ----------------------------------------------------------> HELD
 *	      ^                                                               |
 *	      `---- it is another node's, and that node asks for it
 *
 * The former holder announces its release, and the new one takes over at once. If that frame is
 * lost, nobody answers for some 600 ms. Routers still know the former holder's MAC address then,
 * and its data plane forwards what arrives.
 */
#ifndef HF_LBNODE_ANNOUNCE_L2_ELECTION_H
#define HF_LBNODE_ANNOUNCE_L2_ELECTION_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/announce/core/arp_rate_limit.h"
#include "lbnode/announce/core/rx_check.h"
#include "lbnode/health/core/node_presence.h"
#include "lib/base/time.h"
#include "lib/cluster/speakers.h"
#include "lib/config/config.h"
#include "lib/net/neighbour_frame.h"

#define HF_L2_ADDRS_MAX	 (128 + HF_CONFIG_ARP_VIPS_MAX) /* next hops of both families, VIPs */
#define HF_L2_HANDOVER_S 8 /* time for others to take what a node without lbnode gives up */

#define HF_L2_VIP_HANDOVER_S 3 /* the same for a VIP, which another node asks for often */

#define HF_L2_GRACE_LIFETIMES 3 /* for so many lives, an lbnode that starts keeps the addresses */

enum hf_l2_role {
	HF_L2_ROLE_OTHER,   /* another node should have it */
	HF_L2_ROLE_BACKUP,  /* the same, but this node is the next in line */
	HF_L2_ROLE_UNKNOWN, /* nothing is known of other nodes, so it stays where it is */
	HF_L2_ROLE_PRIMARY, /* this node should have it */
};

struct hf_l2_addr {
	struct hf_address address;
	uint32_t ifindex; /* of its segment; 0: this node can't reach that */
	uint8_t mac[6];	  /* of that interface; all 0: not known yet */
	enum hf_l2_role role;
	bool is_vip, is_held;
	struct hf_ms held_changed;  /* when is_held last changed */
	uint32_t unanswered;	    /* questions in a row that nobody has answered */
	struct hf_ms first_query;   /* when the first of them was sent */
	uint32_t announcements;	    /* how often, since this node took it */
	struct hf_ms due;	    /* of the next question or announcement */
	struct hf_ms reserved_time; /* that is reserved for it (arp_rate_limit.h); 0: none is */
	uint32_t claims_seen;	    /* of other hosts, since its role has changed */
	bool is_sentinel;	    /* for all VIPs that have the same holder */
	/* Since when only a dead node's MAC address has answered; 0: not so. */
	struct hf_ms suspect_since;
	uint8_t claimant_mac[6]; /* the last other host that claimed it, */
	struct hf_ms claimed_at; /* and when; 0: none did */
	/* If that host is a node that gossips on this segment. */
	enum hf_presence claimant_presence;
	/* The caller sets these: */
	struct hf_address host_address; /* this host's in the hop's subnet; family 0: it has none */
	bool is_draining;		/* a VIP whose services only drain */
	uint64_t active_node; /* a VIP's one active server, which should have it; 0: none */
	enum hf_claimant claimant_kind;
};

/* Whether a host that is not a node has the VIP. */
static inline bool hf_l2_addr_has_conflict(const struct hf_l2_addr *addr)
{
	return addr->claimant_kind == HF_CLAIMANT_IS_OTHER && !addr->is_held;
}

/* A removed VIP that belongs to another host has no connections to drain. It was a mistake, or has
 * moved to another load balancer. */
static inline bool hf_l2_addr_is_abandoned(const struct hf_l2_addr *addr)
{
	return addr->is_draining && hf_l2_addr_has_conflict(addr);
}

/* The first question goes only to the host that has answered last, or to whose claim this node has
 * given way. Nobody else needs to hear it, and a switch that suppresses ARP would keep a broadcast
 * from that host. */
static inline bool hf_l2_addr_is_query_unicast(const struct hf_l2_addr *addr)
{
	return addr->is_vip && addr->address.family == 4 && !addr->is_held &&
	       addr->unanswered == 1 && addr->claimed_at.ms >= addr->held_changed.ms;
}

struct hf_l2_election_ops {
	/* Holds the address for `life` from now, or extends its time. Returns 0 or a negative
	 * errno. */
	int (*hold)(void *context, const struct hf_l2_addr *addr, struct hf_ms lifetime);
	void (*release)(void *context, const struct hf_l2_addr *addr);
	/* Sends an announcement or a question to all hosts of the segment. */
	void (*send)(void *context, enum hf_neighbour_kind kind, const struct hf_l2_addr *addr);
};

struct hf_l2_election {
	const struct hf_l2_election_ops *ops;
	void *context;
	struct hf_l2_addr addrs[HF_L2_ADDRS_MAX];
	uint32_t count, hops_per_family; /* of all, and of the next hops of each family */
	uint32_t vip_count;		 /* they come last */
	uint32_t ipv4_vip_count;
	struct hf_arp_limiter arp_limiter;
	struct hf_rx_check rx_check; /* the caller feeds it */
	bool can_serve;
	struct hf_ms lifetime;	   /* of an address that is not renewed */
	struct hf_ms last_renewal; /* when all held addresses were last renewed */
	uint32_t logged_hop_count; /* how many next hops were held when that was last logged */
};

/* `output` and `context` must outlive it. */
void hf_l2_election_init(struct hf_l2_election *election, const struct hf_l2_election_ops *ops,
			 void *context);

/* Replaces the hops with the configuration's next hops and these VIPs, and gives up those that are
 * gone. `life`: how long an address outlives an lbnode that does not renew it. */
void hf_l2_election_configure(struct hf_l2_election *election,
			      const struct hf_config_steady *config, const struct hf_address *vips,
			      uint32_t vip_count, struct hf_ms lifetime, struct hf_ms now);

/* NULL: there is no such hop. The caller sets `is_held` if a former lbnode has left the address on
 * its interface. */
struct hf_l2_addr *hf_l2_election_find(struct hf_l2_election *election,
				       const struct hf_address *address);

/* Sets a hop's interface, or 0. If it had another one, the hop is given up. */
void hf_l2_election_set_interface(struct hf_l2_election *election, struct hf_l2_addr *addr,
				  uint32_t ifindex, struct hf_ms now);

/* Sets the MAC address of the hop's interface. If it has changed, a held hop is announced again. */
void hf_l2_election_set_mac(struct hf_l2_addr *addr, const uint8_t mac[6], struct hf_ms now);

/* Sets what gossip says about the hop's rival. To be called when that changes, and before each of
 * its claims is taken. */
void hf_l2_election_set_presence(struct hf_l2_addr *addr, enum hf_presence presence,
				 struct hf_ms now);

/* Shares the hops among the speakers. If this node's id is 0, nothing is known of others. It then
 * takes VIPs that nobody holds at once if it `can_serve`, and otherwise after some seconds. */
void hf_l2_election_assign_roles(struct hf_l2_election *election,
				 const struct hf_speakers *speakers, bool can_serve,
				 struct hf_ms now);

/* Takes a frame that another host, with this MAC address, has sent to the interface. */
void hf_l2_election_on_frame(struct hf_l2_election *election, enum hf_neighbour_kind kind,
			     uint32_t ifindex, const struct hf_address *address,
			     const uint8_t mac[6], struct hf_ms now);

/* Takes an answer with the MAC address of a node that is dead or has left. A switch may have sent
 * it from its cache. So for a VIP it counts only until a living holder could have announced that.
 */
void hf_l2_election_on_stale_reply(struct hf_l2_election *election, uint32_t ifindex,
				   const struct hf_address *address, const uint8_t mac[6],
				   struct hf_ms now);

/* To be called when another program has removed an address. The next turn renews all that are
 * held. */
void hf_l2_election_renew_soon(struct hf_l2_election *election, struct hf_ms now);

/* Does what is due. Returns when to call it again. All frames that have arrived must be taken
 * before. */
struct hf_ms hf_l2_election_tick(struct hf_l2_election *election, struct hf_ms now);

/* How many VIPs this node holds, or how many next hops. */
uint32_t hf_l2_election_count_held(const struct hf_l2_election *election, bool are_vips);

#endif
