/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which addresses of its segments this node holds: virtual next hops, and VIPs by ARP
 * (docs/setup/static-routes.md). Both are called hops here. The caller passes in the time and the
 *frames that were received. Addresses to hold and frames to send go out through callbacks. No I/O.
 *
 * The speakers (lib/cluster/speakers.h) determine which node should have a next hop. The current
 *holder is the host that answers for its address on the segment. So a node takes nothing from a
 *live one, however old or wrong its information about others is. Nor does a node that may only be
 * unable to hear the answers (hearing.h).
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
#ifndef HF_LBNODE_STEADY_H
#define HF_LBNODE_STEADY_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/announce/core/arp_rate_limit.h"
#include "lbnode/announce/core/hearing.h"
#include "lbnode/health/core/node_presence.h"
#include "lib/base/time.h"
#include "lib/cluster/speakers.h"
#include "lib/config/config.h"
#include "lib/net/neighbour_frame.h"

#define HF_STEADY_HOPS_MAX   (128 + HF_CONFIG_ARP_VIPS_MAX) /* next hops of both families, VIPs */
#define HF_STEADY_HANDOVER_S 8 /* time for others to take what a node without lbnode gives up */

#define HF_STEADY_VIP_HANDOVER_S 3 /* the same for a VIP, which another node asks for often */

#define HF_STEADY_GRACE_LIVES 3 /* for so many lives, an lbnode that starts keeps the addresses */

enum hf_hop_role {
	HF_HOP_FOREIGN, /* another node should have it */
	HF_HOP_SPARE,	/* the same, but this node is the next in line */
	HF_HOP_KEPT,	/* nothing is known of other nodes, so it stays where it is */
	HF_HOP_OWN,	/* this node should have it */
};

struct hf_hop {
	struct hf_address address;
	uint32_t ifindex; /* of its segment; 0: this node can't reach that */
	uint8_t mac[6];	  /* of that interface; all 0: not known yet */
	enum hf_hop_role role;
	bool is_vip, is_held;
	struct hf_ms since; /* when is_held last changed */
	uint32_t silence;   /* questions in a row that nobody has answered */
	struct hf_ms asked; /* when the first of them was sent */
	uint32_t announced; /* how often, since this node took it */
	struct hf_ms due;   /* of the next question or announcement */
	struct hf_ms slot;  /* that is reserved for it (arp_rate_limit.h); 0: none is */
	uint32_t answers;   /* of other hosts, since its role has changed */
	bool is_watched;    /* for all VIPs that have the same holder */
	struct hf_ms
		doubted;  /* since when only a dead node's MAC address has answered; 0: not so */
	uint8_t rival[6]; /* the last other host that claimed it, */
	struct hf_ms rival_at;		 /* and when; 0: none did */
	enum hf_presence rival_presence; /* if that host is a node that gossips on this segment */
	/* The caller sets these: */
	struct hf_address own; /* this host's in the hop's subnet; family 0: it has none */
	bool is_leaving;       /* a VIP whose services only drain */
	uint64_t active_node;  /* a VIP's one active server, which should have it; 0: none */
	enum hf_claimant rival_kind;
};

/* Whether a host that is not a node has the VIP. */
static inline bool hf_hop_is_taken(const struct hf_hop *hop)
{
	return hop->rival_kind == HF_CLAIMANT_IS_OTHER && !hop->is_held;
}

/* A removed VIP that belongs to another host has no connections to drain. It was a mistake, or has
 * moved to another load balancer. */
static inline bool hf_hop_is_given_up(const struct hf_hop *hop)
{
	return hop->is_leaving && hf_hop_is_taken(hop);
}

/* The first question goes only to the host that has answered last, or to whose claim this node has
 * given way. Nobody else needs to hear it, and a switch that suppresses ARP would keep a broadcast
 * from that host. */
static inline bool hf_hop_asks_holder_alone(const struct hf_hop *hop)
{
	return hop->is_vip && hop->address.family == 4 && !hop->is_held && hop->silence == 1 &&
	       hop->rival_at.ms >= hop->since.ms;
}

struct hf_steady_output {
	/* Holds the address for `life` from now, or extends its time. Returns 0 or a negative
	 * errno. */
	int (*hold)(void *context, const struct hf_hop *hop, struct hf_ms life);
	void (*let_go)(void *context, const struct hf_hop *hop);
	/* Sends an announcement or a question to all hosts of the segment. */
	void (*say)(void *context, enum hf_neighbour_kind kind, const struct hf_hop *hop);
};

struct hf_steady {
	const struct hf_steady_output *output;
	void *context;
	struct hf_hop hop[HF_STEADY_HOPS_MAX];
	uint32_t count, each; /* of all, and of the next hops of each family */
	uint32_t vip_count;   /* they come last */
	uint32_t ipv4_vip_count;
	struct hf_arp_limiter pace;
	struct hf_hearing hearing; /* the caller feeds it */
	bool can_serve;
	struct hf_ms life;    /* of an address that is not renewed */
	struct hf_ms renewed; /* when all held addresses were last renewed */
	uint32_t logged;      /* how many next hops were held when that was last logged */
};

/* `output` and `context` must outlive it. */
void hf_steady_init(struct hf_steady *steady, const struct hf_steady_output *output, void *context);

/* Replaces the hops with the configuration's next hops and these VIPs, and gives up those that are
 * gone. `life`: how long an address outlives an lbnode that does not renew it. */
void hf_steady_configure(struct hf_steady *steady, const struct hf_config_steady *config,
			 const struct hf_address *vips, uint32_t vip_count, struct hf_ms life,
			 struct hf_ms now);

/* NULL: there is no such hop. The caller sets `is_held` if a former lbnode has left the address on
 * its interface. */
struct hf_hop *hf_steady_find(struct hf_steady *steady, const struct hf_address *address);

/* Sets a hop's interface, or 0. If it had another one, the hop is given up. */
void hf_steady_place(struct hf_steady *steady, struct hf_hop *hop, uint32_t ifindex,
		     struct hf_ms now);

/* Sets the MAC address of the hop's interface. If it has changed, a held hop is announced again. */
void hf_steady_set_mac(struct hf_hop *hop, const uint8_t mac[6], struct hf_ms now);

/* Sets what gossip says about the hop's rival. To be called when that changes, and before each of
 * its claims is taken. */
void hf_steady_set_presence(struct hf_hop *hop, enum hf_presence presence, struct hf_ms now);

/* Shares the hops among the speakers. If this node's id is 0, nothing is known of others. It then
 * takes VIPs that nobody holds at once if it `can_serve`, and otherwise after some seconds. */
void hf_steady_share(struct hf_steady *steady, const struct hf_speakers *speakers, bool can_serve,
		     struct hf_ms now);

/* Takes a frame that another host, with this MAC address, has sent to the interface. */
void hf_steady_hear(struct hf_steady *steady, enum hf_neighbour_kind kind, uint32_t ifindex,
		    const struct hf_address *address, const uint8_t mac[6], struct hf_ms now);

/* Takes an answer with the MAC address of a node that is dead or has left. A switch may have sent
 * it from its cache. So for a VIP it counts only until a living holder could have announced that.
 */
void hf_steady_hear_lost(struct hf_steady *steady, uint32_t ifindex,
			 const struct hf_address *address, const uint8_t mac[6], struct hf_ms now);

/* To be called when another program has removed an address. The next turn renews all that are
 * held. */
void hf_steady_renew(struct hf_steady *steady, struct hf_ms now);

/* Does what is due. Returns when to call it again. All frames that have arrived must be taken
 * before. */
struct hf_ms hf_steady_turn(struct hf_steady *steady, struct hf_ms now);

/* How many VIPs this node holds, or how many next hops. */
uint32_t hf_steady_held(const struct hf_steady *steady, bool are_vips);

#endif
