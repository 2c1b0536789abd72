// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides which addresses this node holds (answers ARP and neighbour discovery for) on its L2
 * segments: VIPs, and virtual next hops, which are gateway addresses in routers' static routes. No
 * I/O.
 *
 * Unlike in VRRP, holders send no heartbeats. Hashing gives each address a **primary** node and a
 * **backup**. Nodes query the address, and acquire it after MAX_UNANSWERED queries in a row got no
 * reply. The primary queries quickly, and so normally wins. hf_l2_election_tick() sends the frames,
 * and hf_l2_election_on_frame() receives them:
 *
 * PROBE: a query, "who has this address?"
 * PREEMPT: the primary's query, which also makes any other node release the address.
 * RELEASE: the old holder's response to PREEMPT; the primary then acquires the address at once.
 * CLAIM: a reply or gratuitous announcement, "I have this address". Its sender, the claimant,
 * counts as the holder.
 *
 * Much of the rest saves frames, because switches limit the rate of ARP.
 */
#include "lbnode/announce/core/l2_election.h"

#include <string.h>
#include <sys/param.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

#define MAX_UNANSWERED 3 /* unanswered queries before a takeover, since a frame may get lost */
/* The time between two unanswered queries; a reply would take less than a millisecond. The primary
 * queries fast, as does a VIP's backup that can serve. Other nodes query slowly, so that those two
 * come first, and the segment carries fewer frames. */
#define FAST_QUERY_GAP HF_MS(100)
#define SLOW_QUERY_GAP HF_MS(2000)
/* Replaces FAST_QUERY_GAP once gossip has lost the holder. */
#define LOST_HOLDER_QUERY_GAP HF_MS(60)
/* The time until the primary queries again after another host has replied. That host has kept the
 * address either because it does not know yet that it is no longer the primary, or because it is
 * not a node at all. */
#define GAP_AFTER_REPLY HF_MS(300)
/* A VIP's primary retries after GAP_AFTER_REPLY at most MAX_FAST_RETRIES times. With many VIPs it
 * waits longer, so that all VIPs together cause at most one query per RETRY_GAP_PER_VIP. */
#define RETRY_GAP_PER_VIP HF_MS(10)
#define MAX_FAST_RETRIES  10
/*
 * To save frames, a node that would take over several VIPs of one holder polls only one of them,
 * the **sentinel**. It queries the others as soon as the sentinel gets no reply.
 *
 * The time between two polls of a VIP grows with the number of VIPs, which bounds the total rate:
 * by the first value for sentinels, and by the second for VIPs that other nodes would take over.
 */
#define POLL_GAP_PER_SENTINEL HF_MS(150)
#define SLOW_POLL_GAP_PER_VIP HF_MS(250)
/* How long a node that gossip considers dead has to prove that it lives, by announcing its VIP. */
#define LIVENESS_TIMEOUT HF_MS(600)
/* A new holder announces its address ANNOUNCE_COUNT times, because a router may miss an
 * announcement. The first gap is over a second, because Linux ignores an update within a second of
 * the last one (locktime). */
#define ANNOUNCE_GAP   HF_MS(1100)
#define ANNOUNCE_COUNT 4
/* How often a holder checks for other hosts with the same address. */
#define CONFLICT_CHECK_GAP    HF_MS(10000)
#define RENEWALS_PER_LIFETIME 3

void hf_l2_election_init(struct hf_l2_election *e, const struct hf_l2_election_ops *ops,
			 void *context)
{
	*e = (struct hf_l2_election){ .ops = ops, .context = context };
}

struct hf_l2_addr *hf_l2_election_find(struct hf_l2_election *e, const struct hf_address *address)
{
	for (uint32_t i = 0; i < e->count; i++)
		if (hf_address_equal(&e->addrs[i].address, address))
			return &e->addrs[i];
	return NULL;
}

static void log_move(const struct hf_l2_addr *addr, const char *action, const char *reason)
{
	if (addr->is_vip)
		hf_notice("%s VIP %s: %s", action, HF_ADDRESS_STR(&addr->address), reason);
	else
		hf_debug("%s next hop %s: %s", action, HF_ADDRESS_STR(&addr->address), reason);
}

/* Returns whether frames for the address go through the ARP rate limiter. With many VIPs the
 * limiter is off, because it would delay a takeover too much. */
static bool is_rate_limited(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	return addr->is_vip && addr->address.family == 4 && e->ipv4_vip_count <= HF_PACED_VIPS_MAX;
}

static void send_frame(struct hf_l2_election *e, enum hf_neighbour_kind kind,
		       struct hf_l2_addr *addr, struct hf_ms now)
{
	if (is_rate_limited(e, addr))
		hf_arp_limiter_count(&e->arp_limiter, now);
	addr->reserved_send_at.ms = 0;
	e->ops->send(e->context, kind, addr);
}

static void release_address(struct hf_l2_election *e, struct hf_l2_addr *addr, const char *reason,
			    struct hf_ms now)
{
	log_move(addr, "released", reason);
	e->ops->release(e->context, addr);
	addr->is_held = false;
	addr->held_changed_at = addr->next_frame_at = now;
	addr->unanswered = 0;
}

void hf_l2_election_set_interface(struct hf_l2_election *e, struct hf_l2_addr *addr,
				  uint32_t ifindex, struct hf_ms now)
{
	if (ifindex == addr->ifindex)
		return;
	if (addr->is_held)
		release_address(e, addr, "the segment can't be reached", now);
	if (ifindex)
		hf_rx_check_add_segment(&e->rx_check, ifindex, NULL);
	addr->ifindex = ifindex;
	addr->next_frame_at = now;
	addr->unanswered = 0;
}

/* Records the MAC address of the address's interface. If it has changed, a held address is
 * announced again. */
void hf_l2_election_set_mac(struct hf_l2_addr *addr, const uint8_t mac[6], struct hf_ms now)
{
	static const uint8_t unknown[6];

	if (addr->is_held && memcmp(addr->mac, mac, 6) != 0 && memcmp(addr->mac, unknown, 6) != 0) {
		addr->announcement_count = 0;
		addr->next_frame_at = now;
	}
	memcpy(addr->mac, mac, 6);
}

void hf_l2_election_set_presence(struct hf_l2_addr *addr, enum hf_presence presence,
				 struct hf_ms now)
{
	const bool polls_slowly =
		addr->is_sentinel || (addr->role == HF_L2_ROLE_OTHER && !addr->is_held);

	/* The node has polled slowly because gossip found the holder alive. That has just ended, so
	 * query at once. */
	if (polls_slowly && !addr->unanswered && addr->claimant_presence == HF_PRESENCE_ALIVE &&
	    presence != HF_PRESENCE_ALIVE)
		addr->next_frame_at = now;
	addr->claimant_presence = presence;
}

static void add_address(struct hf_l2_election *e, struct hf_l2_election *old,
			struct hf_address address, bool is_vip, struct hf_ms now)
{
	const struct hf_l2_addr *existing = hf_l2_election_find(old, &address);
	const struct hf_l2_addr fresh = { .address = address,
					  .next_frame_at = now,
					  .held_changed_at = now };

	e->addrs[e->count] = existing ? *existing : fresh;
	e->addrs[e->count++].is_vip = is_vip;
	e->ipv4_vip_count += is_vip && address.family == 4;
}

void hf_l2_election_configure(struct hf_l2_election *e, const struct hf_config_steady *config,
			      const struct hf_address *vips, uint32_t vip_count,
			      struct hf_ms lifetime, struct hf_ms now)
{
	const struct hf_prefix *prefixes[] = { &config->prefix_ipv4, &config->prefix_ipv6 };
	struct hf_l2_election old = *e;

	e->lifetime = lifetime;
	e->hops_per_family = config->next_hops;
	e->vip_count = vip_count;
	e->count = e->ipv4_vip_count = 0;
	for (int p = 0; p < 2; p++)
		for (uint32_t i = 0; prefixes[p]->address.family && i < e->hops_per_family; i++)
			add_address(e, &old, hf_prefix_address(prefixes[p], i), false, now);
	for (uint32_t i = 0; i < vip_count; i++)
		add_address(e, &old, vips[i], true, now);
	for (uint32_t i = 0; i < old.count; i++)
		if (old.addrs[i].is_held && !hf_l2_election_find(e, &old.addrs[i].address))
			release_address(e, &old.addrs[i], "it is not in the configuration any more",
					now);
	/* Make the next tick renew the held addresses, with the new lifetime. */
	e->last_renewal.ms = now.ms - lifetime.ms / RENEWALS_PER_LIFETIME;
}

/* A speaker (a node that can announce VIPs) as a candidate for holding an address. */
struct candidate {
	const struct hf_speaker *speaker;
	uint64_t score;
	uint32_t *vip_count; /* VIPs assigned to the speaker so far */
	bool lacks_vip;
};

/* Returns whether `a` beats `b`. There may be too few VIPs for hash scores to spread them evenly,
 * so each VIP goes to a node with the fewest VIPs for its weight. */
static bool is_better_candidate(const struct candidate *a, const struct candidate *b, bool is_vip)
{
	uint64_t load_a, load_b;

	if (!b->speaker)
		return true;
	if (a->lacks_vip != b->lacks_vip)
		return b->lacks_vip;
	/* Compare (VIPs + 1) / weight, cross-multiplied to avoid the division. */
	load_a = (*a->vip_count + 1ULL) * b->speaker->weight;
	load_b = (*b->vip_count + 1ULL) * a->speaker->weight;
	if (is_vip && load_a != load_b)
		return load_a < load_b;
	return hf_speaker_outweighs(a->speaker, a->score, b->speaker, b->score);
}

/*
 * Elects the primary and the backup for the address at `index`, and returns this node's role. All
 * nodes elect the same ones. vip_counts[i] counts the VIPs assigned to speaker i so far. The n-th
 * next hops of IPv4 and IPv6 go to the same node.
 *
 * A VIP's `active_node` is a node that is itself the VIP's only active backend. That node becomes
 * the primary, whatever the hash says.
 */
static enum hf_l2_role elect_role(const struct hf_l2_election *e,
				  const struct hf_speakers *speakers, uint32_t index,
				  uint32_t *vip_counts)
{
	const struct hf_l2_addr *addr = &e->addrs[index];
	const struct hf_prefix prefix = hf_prefix_of_host(&addr->address);
	const uint64_t vip_bit = addr->is_vip ? hf_vip_hash_bit(hf_vip_hash(&prefix)) : 0;
	struct candidate best = { .speaker = NULL }, runner_up = best, active = best;

	for (uint32_t i = 0; i < speakers->count; i++) {
		struct candidate candidate = { &speakers->speaker[i], .vip_count = &vip_counts[i] };

		candidate.score =
			addr->is_vip
				? hf_speaker_score(candidate.speaker,
						   addr->address.word[0] ^ addr->address.word[3])
				: hf_speaker_even_score(candidate.speaker,
							index % e->hops_per_family,
							e->hops_per_family);
		candidate.lacks_vip = candidate.speaker->missing_vips & vip_bit;
		if (candidate.speaker->id == addr->active_node && !candidate.lacks_vip)
			active = candidate;
		if (is_better_candidate(&candidate, &best, addr->is_vip)) {
			runner_up = best;
			best = candidate;
		} else if (is_better_candidate(&candidate, &runner_up, addr->is_vip)) {
			runner_up = candidate;
		}
	}
	if (!speakers->self || !best.speaker)
		return HF_L2_ROLE_UNKNOWN;
	/* Count the VIP for the hash's winner even if the active node overrides it below, so that a
	 * change of the active node moves no other VIP. */
	*best.vip_count += addr->is_vip;
	if (active.speaker && active.speaker != best.speaker) {
		runner_up = best;
		best = active;
	}
	if (best.speaker->id == speakers->self)
		return HF_L2_ROLE_PRIMARY;
	return runner_up.speaker && runner_up.speaker->id == speakers->self ? HF_L2_ROLE_BACKUP
									    : HF_L2_ROLE_OTHER;
}

void hf_l2_election_assign_roles(struct hf_l2_election *e, const struct hf_speakers *speakers,
				 bool can_serve, struct hf_ms now)
{
	uint32_t vip_counts[speakers->count + 1];

	memset(vip_counts, 0, sizeof(vip_counts));
	e->can_serve = can_serve;
	for (uint32_t i = 0; i < e->count; i++) {
		enum hf_l2_role role = elect_role(e, speakers, i, vip_counts);

		if (role == e->addrs[i].role)
			continue;
		e->addrs[i].role = role;
		e->addrs[i].fast_retries = 0;
		e->addrs[i].is_sentinel = false;
		if (!e->addrs[i].is_held)
			e->addrs[i].next_frame_at = now;
		/* This node holds the VIP. Its active node may have resumed after a pause, and
		 * still hold the VIP, too, so send the next frame soon. */
		else if (e->addrs[i].active_node)
			e->addrs[i].next_frame_at.ms =
				MIN(e->addrs[i].next_frame_at.ms, now.ms + GAP_AFTER_REPLY.ms);
	}
}

/* Returns whether this node is the primary, or knows no other node that could be. It then keeps a
 * held address when another host asks for it or claims it. */
static bool may_be_primary(const struct hf_l2_addr *addr)
{
	return addr->role == HF_L2_ROLE_PRIMARY || addr->role == HF_L2_ROLE_UNKNOWN;
}

/* Returns whether this node queries fast, and so acquires the address within a moment if nobody
 * replies. That is the primary; and for a VIP also the backup or a node that knows no others, if it
 * can serve. */
static bool acquires_quickly(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	return addr->role == HF_L2_ROLE_PRIMARY ||
	       (addr->is_vip && e->can_serve && addr->role != HF_L2_ROLE_OTHER);
}

/* Returns whether `a` is another VIP that was last claimed by the same host as `b`. */
static bool has_same_holder(const struct hf_l2_addr *a, const struct hf_l2_addr *b)
{
	return a != b && a->is_vip && !a->is_held && a->claimed_at.ms && a->ifindex == b->ifindex &&
	       memcmp(a->claimant_mac, b->claimant_mac, sizeof(a->claimant_mac)) == 0;
}

/* Returns whether the VIP's holder is a live node, and another node is the primary. Gossip would
 * detect the holder's death, so the VIP can be polled less often. */
static bool does_gossip_watch_holder(const struct hf_l2_addr *addr)
{
	return addr->claimant_presence == HF_PRESENCE_ALIVE && !may_be_primary(addr);
}

/* Returns whether the VIP's holder is **lost**: a node that gossip considers suspect, dead or
 * left. */
static bool is_holder_lost(const struct hf_l2_addr *addr)
{
	return addr->is_vip && !addr->is_held && hf_presence_is_absent(addr->claimant_presence);
}

static bool has_other_sentinel(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	for (const struct hf_l2_addr *other = e->addrs; other < e->addrs + e->count; other++)
		if (other->is_sentinel && has_same_holder(other, addr))
			return true;
	return false;
}

/* Makes the VIP its holder's sentinel, unless there is one already. Returns the time in ms until
 * the next query for the VIP. */
static int64_t update_sentinel(const struct hf_l2_election *e, struct hf_l2_addr *addr)
{
	int64_t sentinels = 0;

	addr->is_sentinel = !has_other_sentinel(e, addr);
	/* The sentinel shows whether the holder lives, so this VIP needs only a rare query. */
	if (!addr->is_sentinel)
		return MAX(CONFLICT_CHECK_GAP.ms, e->vip_count * 2 * SLOW_POLL_GAP_PER_VIP.ms);
	for (const struct hf_l2_addr *other = e->addrs; other < e->addrs + e->count; other++)
		sentinels += other->is_sentinel && !other->is_held;
	return MAX(does_gossip_watch_holder(addr) ? SLOW_QUERY_GAP.ms : GAP_AFTER_REPLY.ms,
		   sentinels * POLL_GAP_PER_SENTINEL.ms);
}

/* Returns the time in ms until the next query for a VIP, on a node that leaves its takeover to
 * others. */
static int64_t slow_poll_gap(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	return MAX(does_gossip_watch_holder(addr) ? CONFLICT_CHECK_GAP.ms : SLOW_QUERY_GAP.ms,
		   e->vip_count * SLOW_POLL_GAP_PER_VIP.ms);
}

/* Handles another host's claim of the address, and schedules this node's next frame. */
static void handle_claim(const struct hf_l2_election *e, struct hf_l2_addr *addr,
			 const uint8_t mac[6], struct hf_ms now)
{
	addr->unanswered = 0;
	addr->claimed_at = now;
	memcpy(addr->claimant_mac, mac, 6);
	/* This node is the primary, so it soon tries again to preempt the claimant. For a next hop
	 * it always does. For a VIP it does if the reply may come from a switch's cache, or if the
	 * holder is not lost and fast retries are left. */
	if (!addr->is_held && addr->role == HF_L2_ROLE_PRIMARY &&
	    (!addr->is_vip || addr->stale_replies_since.ms ||
	     (!is_holder_lost(addr) && addr->fast_retries++ < MAX_FAST_RETRIES))) {
		addr->next_frame_at = HF_MS(
			now.ms + MAX(GAP_AFTER_REPLY.ms, e->vip_count * RETRY_GAP_PER_VIP.ms));
	} else if (!addr->is_held && addr->is_vip) {
		/* Leave the VIP to the claimant, and poll it to detect the claimant's death. */
		addr->next_frame_at.ms =
			now.ms + (acquires_quickly(e, addr) ? update_sentinel(e, addr)
							    : slow_poll_gap(e, addr));
	} else if (addr->is_held && addr->announcement_count >= ANNOUNCE_COUNT) {
		/* Two hosts have the address. Announce it once more, after a moment in which the
		 * other host can release it, so that routers end up with this node's MAC
		 * address. */
		addr->announcement_count = ANNOUNCE_COUNT - 1;
		addr->next_frame_at = HF_MS(now.ms + ANNOUNCE_GAP.ms);
	}
}

void hf_l2_election_on_frame(struct hf_l2_election *e, enum hf_neighbour_kind kind,
			     uint32_t ifindex, const struct hf_address *address,
			     const uint8_t mac[6], struct hf_ms now)
{
	struct hf_l2_addr *addr = hf_l2_election_find(e, address);

	if (!addr || addr->ifindex != ifindex || kind == HF_NEIGHBOUR_PROBE)
		return;
	if (kind == HF_NEIGHBOUR_RELEASE) {
		if (!addr->is_held && addr->role == HF_L2_ROLE_PRIMARY) {
			/* Acquire the address at once, without further queries. Clear the presence,
			 * or a lost holder's other VIPs would be taken over, too, although it has
			 * released only this one. */
			addr->claimant_presence = HF_PRESENCE_UNKNOWN;
			addr->unanswered = MAX_UNANSWERED;
			addr->next_frame_at = now;
		}
		return;
	}
	/* Yield to the primary's PREEMPT, or to another host's CLAIM. */
	if (addr->is_held && !may_be_primary(addr)) {
		release_address(e, addr, "it moves to another node", now);
		addr->next_frame_at = HF_MS(now.ms + SLOW_QUERY_GAP.ms);
		if (kind == HF_NEIGHBOUR_PREEMPT)
			send_frame(e, HF_NEIGHBOUR_RELEASE, addr, now);
	}
	/* This node keeps the VIP, so announce it. The kernel's ordinary reply is not enough: if
	 * the other node considers this one dead, it discards that reply as stale. */
	if (kind == HF_NEIGHBOUR_PREEMPT && addr->is_held && addr->is_vip)
		send_frame(e, HF_NEIGHBOUR_CLAIM, addr, now);
	/* A switch that replies from its ARP cache answers the holder's own query with the holder's
	 * MAC address. That is not a claim by another host. */
	if (kind != HF_NEIGHBOUR_CLAIM || memcmp(mac, addr->mac, sizeof(addr->mac)) == 0)
		return;
	addr->stale_replies_since.ms = 0;
	handle_claim(e, addr, mac, now);
}

/* Returns for how many ms replies with a lost node's MAC address are still believed. The time is
 * longer for a node that has left the cluster in an orderly way: it may be restarting all its
 * daemons, and only its kernel can reply meanwhile. */
static int64_t liveness_timeout(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	return addr->claimant_presence == HF_PRESENCE_LEFT
		       ? (HF_L2_GRACE_LIFETIMES + 1) * e->lifetime.ms
		       : LIVENESS_TIMEOUT.ms;
}

/* Handles a reply with the MAC address of a node that is dead or has left. A switch may have sent
 * it from its ARP cache, so a VIP's primary ignores such replies after the liveness timeout, and
 * then takes over. */
void hf_l2_election_on_stale_reply(struct hf_l2_election *e, uint32_t ifindex,
				   const struct hf_address *address, const uint8_t mac[6],
				   struct hf_ms now)
{
	struct hf_l2_addr *addr = hf_l2_election_find(e, address);

	/* In all other cases the reply counts as an ordinary claim. */
	if (!addr || !addr->is_vip || addr->is_held || addr->role != HF_L2_ROLE_PRIMARY) {
		hf_l2_election_on_frame(e, HF_NEIGHBOUR_CLAIM, ifindex, address, mac, now);
		return;
	}
	if (!addr->stale_replies_since.ms)
		addr->stale_replies_since = now;
	if (addr->ifindex == ifindex &&
	    now.ms - addr->stale_replies_since.ms < liveness_timeout(e, addr))
		handle_claim(e, addr, mac, now);
}

static void acquire_address(struct hf_l2_election *e, struct hf_l2_addr *addr, struct hf_ms now)
{
	int err;

	addr->next_frame_at = HF_MS(now.ms + ANNOUNCE_GAP.ms);
	addr->unanswered = 0;
	/* A removed VIP that a foreign host has claimed has no connections to drain here, so leave
	 * it alone. */
	if (hf_l2_addr_is_removed_and_foreign(addr))
		return;
	addr->claimant_kind = HF_CLAIMANT_UNKNOWN;
	addr->claimant_presence = HF_PRESENCE_UNKNOWN;
	addr->stale_replies_since.ms = 0;
	addr->is_sentinel = false;
	err = e->ops->hold(e->context, addr, e->lifetime);
	if (err) {
		hf_warning("can't hold %s %s: %s", addr->is_vip ? "VIP" : "next hop",
			   HF_ADDRESS_STR(&addr->address), strerror(-err));
		return;
	}
	log_move(addr, "holding",
		 addr->role == HF_L2_ROLE_PRIMARY ? "it is this node's"
						  : "no other host answers for it");
	addr->is_held = true;
	addr->held_changed_at = now;
	addr->announcement_count = 1;
	send_frame(e, HF_NEIGHBOUR_CLAIM, addr, now);
}

/* Copies the count of unanswered queries from `silent` to the other VIPs of the same holder. */
static void propagate_unanswered(struct hf_l2_election *e, const struct hf_l2_addr *silent,
				 struct hf_ms now)
{
	for (struct hf_l2_addr *addr = e->addrs; addr < e->addrs + e->count; addr++)
		if (has_same_holder(addr, silent) && acquires_quickly(e, addr) &&
		    addr->unanswered < silent->unanswered) {
			addr->unanswered = silent->unanswered;
			addr->first_query_at = silent->first_query_at;
			addr->next_frame_at = now;
		}
}

/* Returns whether this VIP's unanswered queries also count for its holder's other VIPs. */
static bool counts_for_other_vips(const struct hf_l2_addr *addr)
{
	/* If the holder is lost, the queries for one VIP decide for all. Any other holder may have
	 * released just this VIP. So only the sentinel's first unanswered query counts, which makes
	 * this node query each of the other VIPs. */
	return is_holder_lost(addr) ? addr->unanswered >= MAX_UNANSWERED
				    : addr->is_sentinel && addr->unanswered == 1;
}

/* Returns whether this node is about to acquire the address, because its queries get no replies, or
 * only stale ones. */
static bool is_takeover_in_progress(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	return acquires_quickly(e, addr) &&
	       (addr->unanswered ||
		(addr->stale_replies_since.ms && addr->role == HF_L2_ROLE_PRIMARY));
}

/* Returns whether this VIP need not be queried, because another VIP of the same lost holder is
 * being taken over, and the result will apply to both. */
static bool waits_for_other_vip(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	if (!is_holder_lost(addr) || !acquires_quickly(e, addr) || is_takeover_in_progress(e, addr))
		return false;
	for (const struct hf_l2_addr *other = e->addrs; other < e->addrs + e->count; other++)
		if (has_same_holder(other, addr) && is_takeover_in_progress(e, other))
			return true;
	return false;
}

/* Returns whether clients may be without service until the address's next frame is sent. Such a
 * frame does not wait behind routine frames. */
static bool is_urgent(const struct hf_l2_election *e, const struct hf_l2_addr *addr)
{
	if (addr->is_held)
		return !addr->announcement_count;
	if (!acquires_quickly(e, addr))
		return false;
	/* No host is known to hold the address. */
	if (!addr->claimed_at.ms && may_be_primary(addr))
		return true;
	/*
	 * The holder may be dead. A query for this VIP is urgent in three cases:
	 * - This node is about to take the VIP over.
	 * - The VIP is the sentinel, which this node polls in place of all VIPs of the same holder,
	 *   and this node can't leave it to gossip to detect that holder's death.
	 * - Gossip has lost the holder, and none of the holder's VIPs is a sentinel.
	 */
	return is_takeover_in_progress(e, addr) ||
	       (addr->is_sentinel && !does_gossip_watch_holder(addr)) ||
	       (is_holder_lost(addr) && !has_other_sentinel(e, addr));
}

/* Returns when the frame that is due for the address may be sent. */
static struct hf_ms schedule_frame(struct hf_l2_election *e, struct hf_l2_addr *addr,
				   struct hf_ms now)
{
	if (waits_for_other_vip(e, addr))
		return HF_MS(now.ms + GAP_AFTER_REPLY.ms);
	if (!is_rate_limited(e, addr))
		return now;
	if (is_urgent(e, addr))
		return hf_arp_limiter_next_allowed(&e->arp_limiter, now);
	/* A routine frame reserves a send time. For a lost holder it reserves a full second: that
	 * holder is being polled already, and if it is alive, it replies twice to each PREEMPT. */
	if (!addr->reserved_send_at.ms)
		addr->reserved_send_at =
			hf_arp_limiter_reserve(&e->arp_limiter, is_holder_lost(addr), now);
	return hf_arp_limiter_next_allowed(&e->arp_limiter,
					   HF_MS(MAX(addr->reserved_send_at.ms, now.ms)));
}

/* Returns whether the next query may be sent. If this node's own reception seems broken, missing
 * replies prove nothing. It then probes its neighbours to provoke a frame, and holds back the last
 * query before a takeover until one arrives. */
static bool check_reception(struct hf_l2_election *e, const struct hf_l2_addr *addr,
			    struct hf_ms now)
{
	if (!addr->unanswered ||
	    !hf_rx_check_seems_broken(&e->rx_check, addr->ifindex, addr->claimant_mac,
				      addr->first_query_at))
		return true;
	hf_rx_check_probe(&e->rx_check, addr->ifindex, now);
	return addr->unanswered < MAX_UNANSWERED - 1;
}

static void query_or_acquire(struct hf_l2_election *e, struct hf_l2_addr *addr, struct hf_ms now)
{
	const struct hf_ms short_gap =
		is_holder_lost(addr) ? LOST_HOLDER_QUERY_GAP : FAST_QUERY_GAP;
	bool is_primary = addr->role == HF_L2_ROLE_PRIMARY;

	if (addr->unanswered >= MAX_UNANSWERED) {
		acquire_address(e, addr, now);
		return;
	}
	addr->next_frame_at =
		HF_MS(now.ms + (acquires_quickly(e, addr) ? short_gap.ms : SLOW_QUERY_GAP.ms));
	if (!check_reception(e, addr, now))
		return;
	if (!addr->unanswered++)
		addr->first_query_at = now;
	send_frame(e, is_primary ? HF_NEIGHBOUR_PREEMPT : HF_NEIGHBOUR_PROBE, addr, now);
}

/*
 * Announces a held address with exponential backoff, and after that checks periodically for other
 * hosts that have it.
 */
static void defend_address(struct hf_l2_election *e, struct hf_l2_addr *addr, struct hf_ms now)
{
	if (addr->announcement_count < ANNOUNCE_COUNT) {
		send_frame(e, HF_NEIGHBOUR_CLAIM, addr, now);
		addr->next_frame_at =
			HF_MS(now.ms + (ANNOUNCE_GAP.ms << addr->announcement_count++));
	} else {
		/* The primary checks by a query. Any other holder announces instead, since after a
		 * partition the primary may hold the address, too. An announcement makes the
		 * primary announce itself to the routers again, whereas its reply to a query would
		 * reach only this node. */
		send_frame(e, may_be_primary(addr) ? HF_NEIGHBOUR_PROBE : HF_NEIGHBOUR_CLAIM, addr,
			   now);
		addr->next_frame_at = HF_MS(now.ms + CONFLICT_CHECK_GAP.ms);
	}
}

/* Renews all held addresses. If lbnode was stalled for longer than their lifetime, they have
 * expired and other nodes may hold them, so they are released. */
static void renew_held(struct hf_l2_election *e, struct hf_ms now)
{
	bool is_late = now.ms - e->last_renewal.ms >= e->lifetime.ms;

	for (uint32_t i = 0; i < e->count; i++) {
		struct hf_l2_addr *addr = &e->addrs[i];

		if (addr->is_held && is_late)
			release_address(e, addr, "it was not renewed in time", now);
		else if (addr->is_held && e->ops->hold(e->context, addr, e->lifetime) < 0)
			addr->is_held = false;
	}
	e->last_renewal = now;
}

void hf_l2_election_renew_soon(struct hf_l2_election *e, struct hf_ms now)
{
	/* Backdate the last renewal, so that the next one is due now. */
	if (now.ms - e->last_renewal.ms < e->lifetime.ms / RENEWALS_PER_LIFETIME)
		e->last_renewal.ms = now.ms - e->lifetime.ms / RENEWALS_PER_LIFETIME;
}

uint32_t hf_l2_election_count_held(const struct hf_l2_election *e, bool are_vips)
{
	uint32_t held = 0;

	for (uint32_t i = 0; i < e->count; i++)
		held += e->addrs[i].is_held && e->addrs[i].is_vip == are_vips;
	return held;
}

/* Logs the number of held next hops if it has changed: one line for all changes together. */
static void log_held(struct hf_l2_election *e)
{
	uint32_t held = hf_l2_election_count_held(e, false);

	if (held != e->logged_hop_count)
		hf_notice("holding %u of %u next hops (was %u)", held, e->count - e->vip_count,
			  e->logged_hop_count);
	e->logged_hop_count = held;
}

/* Sends the frames and renews the addresses that are due. Returns when to call it again. */
struct hf_ms hf_l2_election_tick(struct hf_l2_election *e, struct hf_ms now)
{
	struct hf_ms next;

	if (!e->count)
		return HF_MS(HF_NEVER);
	for (const struct hf_l2_addr *addr = e->addrs; addr < e->addrs + e->count; addr++)
		if (counts_for_other_vips(addr) && now.ms >= addr->next_frame_at.ms)
			propagate_unanswered(e, addr, now);
	if (now.ms >= e->last_renewal.ms + e->lifetime.ms / RENEWALS_PER_LIFETIME)
		renew_held(e, now);
	next.ms = e->last_renewal.ms + e->lifetime.ms / RENEWALS_PER_LIFETIME;
	for (uint32_t i = 0; i < e->count; i++) {
		struct hf_l2_addr *addr = &e->addrs[i];

		/* Keep track of whether the router replies. If the holder falls silent later, that
		 * shows whether this node's own reception is at fault. */
		if (!addr->is_held && addr->claimed_at.ms)
			hf_rx_check_monitor_router(&e->rx_check, addr->ifindex, now);
		/* Only the primary and the backup query a next hop, unless the role is unknown. All
		 * nodes query a VIP, because its primary and backup may have no interface on its
		 * segment. */
		if (!addr->ifindex ||
		    (!addr->is_held && addr->role == HF_L2_ROLE_OTHER && !addr->is_vip))
			continue;
		/* The rate limit may postpone a frame that is due. */
		if (now.ms >= addr->next_frame_at.ms)
			addr->next_frame_at = schedule_frame(e, addr, now);
		if (now.ms >= addr->next_frame_at.ms && addr->is_held)
			defend_address(e, addr, now);
		else if (now.ms >= addr->next_frame_at.ms)
			query_or_acquire(e, addr, now);
		if (addr->next_frame_at.ms < next.ms)
			next = addr->next_frame_at;
	}
	log_held(e);
	return next;
}
