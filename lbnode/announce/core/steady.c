// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/core/steady.h"

#include <string.h>
#include <sys/param.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

#define SILENCE 3 /* questions without an answer, since one may get lost */
/* The time between two questions. An answer takes less than a millisecond. The node that is next in
 * line asks more rarely, so that the right node can take the next hop first, and the segment
 * carries fewer frames. */
#define OWN_ASK	   HF_MS(100)
#define SPARE_ASK  HF_MS(2000)
#define MISSED_ASK HF_MS(60) /* if gossip misses the holder, too */
/* The time from an answer to the next question. The holder may not know yet that the next hop is
 * another node's, or it may not be one of the nodes. */
#define ANSWERED HF_MS(300)
/* The node that should have a VIP asks just as often, at first. But all VIPs together cause no more
 * than one question in this time. */
#define VIP_GAP		HF_MS(10)
#define HURRIED_ANSWERS 10
/* The node that is next in line for VIPs watches one VIP of each holder, and asks for the others
 * only if that one is silent. It asks often only if gossip does not watch the holder on this
 * segment, or misses it. These are the least times between its questions then, and between those of
 * the nodes further back. */
#define WATCH_GAP   HF_MS(150)
#define FOREIGN_GAP HF_MS(250)
/* The time that the node at a dead one's MAC address has to announce a VIP. */
#define PROOF HF_MS(600)
/* The time between two announcements. A router may miss one, or ignore it within a second of the
 * last (Linux: locktime). */
#define ANNOUNCE      HF_MS(1100)
#define ANNOUNCEMENTS 4
/* How often a holder looks for other hosts with the same address. */
#define CHECK	 HF_MS(10000)
#define RENEWALS 3 /* during an address's life */

void hf_steady_init(struct hf_steady *s, const struct hf_steady_output *output, void *context)
{
	*s = (struct hf_steady){ .output = output, .context = context };
}

struct hf_hop *hf_steady_find(struct hf_steady *s, const struct hf_address *address)
{
	for (uint32_t i = 0; i < s->count; i++)
		if (hf_address_equal(&s->hop[i].address, address))
			return &s->hop[i];
	return NULL;
}

static void log_move(const struct hf_hop *hop, const char *what, const char *why)
{
	if (hop->is_vip)
		hf_notice("%s VIP %s: %s", what, HF_ADDRESS(&hop->address), why);
	else
		hf_debug("%s next hop %s: %s", what, HF_ADDRESS(&hop->address), why);
}

static bool is_paced(const struct hf_steady *s, const struct hf_hop *hop)
{
	return hop->is_vip && hop->address.family == 4 && s->ipv4_vip_count <= HF_PACED_VIPS_MAX;
}

static void say(struct hf_steady *s, enum hf_neighbour_kind kind, struct hf_hop *hop,
		struct hf_ms now)
{
	if (is_paced(s, hop))
		hf_arp_limiter_count(&s->pace, now);
	hop->slot.ms = 0;
	s->output->say(s->context, kind, hop);
}

static void let_go(struct hf_steady *s, struct hf_hop *hop, const char *why, struct hf_ms now)
{
	log_move(hop, "released", why);
	s->output->let_go(s->context, hop);
	hop->is_held = false;
	hop->since = hop->due = now;
	hop->silence = 0;
}

void hf_steady_place(struct hf_steady *s, struct hf_hop *hop, uint32_t ifindex, struct hf_ms now)
{
	if (ifindex == hop->ifindex)
		return;
	if (hop->is_held)
		let_go(s, hop, "the segment can't be reached", now);
	if (ifindex)
		hf_hearing_watch(&s->hearing, ifindex, NULL);
	hop->ifindex = ifindex;
	hop->due = now;
	hop->silence = 0;
}

void hf_steady_set_mac(struct hf_hop *hop, const uint8_t mac[6], struct hf_ms now)
{
	static const uint8_t unknown[6];

	if (hop->is_held && memcmp(hop->mac, mac, 6) != 0 && memcmp(hop->mac, unknown, 6) != 0) {
		hop->announced = 0;
		hop->due = now;
	}
	memcpy(hop->mac, mac, 6);
}

void hf_steady_set_presence(struct hf_hop *hop, enum hf_presence presence, struct hf_ms now)
{
	const bool is_waiting = hop->is_watched || (hop->role == HF_HOP_FOREIGN && !hop->is_held);

	if (is_waiting && !hop->silence && hop->rival_presence == HF_PRESENCE_ALIVE &&
	    presence != HF_PRESENCE_ALIVE)
		hop->due = now;
	hop->rival_presence = presence;
}

static void add_hop(struct hf_steady *s, struct hf_steady *former, struct hf_address address,
		    bool is_vip, struct hf_ms now)
{
	const struct hf_hop *known = hf_steady_find(former, &address);
	const struct hf_hop new = { .address = address, .due = now, .since = now };

	s->hop[s->count] = known ? *known : new;
	s->hop[s->count++].is_vip = is_vip;
	s->ipv4_vip_count += is_vip && address.family == 4;
}

void hf_steady_configure(struct hf_steady *s, const struct hf_config_steady *config,
			 const struct hf_address *vips, uint32_t vip_count, struct hf_ms life,
			 struct hf_ms now)
{
	const struct hf_prefix *prefixes[] = { &config->prefix_ipv4, &config->prefix_ipv6 };
	struct hf_steady former = *s;

	s->life = life;
	s->each = config->next_hops;
	s->vip_count = vip_count;
	s->count = s->ipv4_vip_count = 0;
	for (int p = 0; p < 2; p++)
		for (uint32_t i = 0; prefixes[p]->address.family && i < s->each; i++)
			add_hop(s, &former, hf_prefix_address(prefixes[p], i), false, now);
	for (uint32_t i = 0; i < vip_count; i++)
		add_hop(s, &former, vips[i], true, now);
	for (uint32_t i = 0; i < former.count; i++)
		if (former.hop[i].is_held && !hf_steady_find(s, &former.hop[i].address))
			let_go(s, &former.hop[i], "it is not in the configuration any more", now);
	s->renewed.ms = now.ms - life.ms / RENEWALS;
}

/* A speaker that could have a hop. */
struct bid {
	const struct hf_speaker *speaker;
	uint64_t score;
	uint32_t *vips; /* that it has got so far */
};

/* There may be too few VIPs for scores to spread them, so each goes to a node with the fewest. */
static bool is_better(const struct bid *a, const struct bid *b, bool is_vip)
{
	uint64_t load_a, load_b;

	if (!b->speaker)
		return true;
	load_a = (*a->vips + 1ULL) * b->speaker->weight;
	load_b = (*b->vips + 1ULL) * a->speaker->weight;
	if (is_vip && load_a != load_b)
		return load_a < load_b;
	return hf_speaker_outweighs(a->speaker, a->score, b->speaker, b->score);
}

/* The result is the same on all nodes. A node has the same next hops in both families. */
static enum hf_hop_role find_role(const struct hf_steady *s, const struct hf_speakers *speakers,
				  uint32_t index, uint32_t *vips)
{
	const struct hf_hop *hop = &s->hop[index];
	struct bid best = { .speaker = NULL }, next = best, active = best;

	for (uint32_t i = 0; i < speakers->count; i++) {
		struct bid bid = { &speakers->speaker[i], .vips = &vips[i] };

		bid.score = hop->is_vip
				    ? hf_speaker_score(bid.speaker,
						       hop->address.word[0] ^ hop->address.word[3])
				    : hf_speaker_even_score(bid.speaker, index % s->each, s->each);
		if (bid.speaker->id == hop->active_node)
			active = bid;
		if (is_better(&bid, &best, hop->is_vip)) {
			next = best;
			best = bid;
		} else if (is_better(&bid, &next, hop->is_vip)) {
			next = bid;
		}
	}
	if (!speakers->self || !best.speaker)
		return HF_HOP_KEPT;
	*best.vips += hop->is_vip; /* in any case, so that a switch-over moves no other VIP */
	if (active.speaker && active.speaker != best.speaker) {
		next = best;
		best = active;
	}
	if (best.speaker->id == speakers->self)
		return HF_HOP_OWN;
	return next.speaker && next.speaker->id == speakers->self ? HF_HOP_SPARE : HF_HOP_FOREIGN;
}

void hf_steady_share(struct hf_steady *s, const struct hf_speakers *speakers, bool can_serve,
		     struct hf_ms now)
{
	uint32_t vips[speakers->count + 1];

	memset(vips, 0, sizeof(vips));
	s->can_serve = can_serve;
	for (uint32_t i = 0; i < s->count; i++) {
		enum hf_hop_role role = find_role(s, speakers, i, vips);

		if (role == s->hop[i].role)
			continue;
		s->hop[i].role = role;
		s->hop[i].answers = 0;
		s->hop[i].is_watched = false;
		if (!s->hop[i].is_held)
			s->hop[i].due = now;
		else if (s->hop[i].active_node) /* it may be back from a pause, and hold the VIP,
						   too */
			s->hop[i].due.ms = MIN(s->hop[i].due.ms, now.ms + ANSWERED.ms);
	}
}

static bool is_to_stay(const struct hf_hop *hop)
{
	return hop->role == HF_HOP_OWN || hop->role == HF_HOP_KEPT;
}

/* Whether this node takes the hop within a moment if nobody answers for it. */
static bool is_eager(const struct hf_steady *s, const struct hf_hop *hop)
{
	return hop->role == HF_HOP_OWN ||
	       (hop->is_vip && s->can_serve && hop->role != HF_HOP_FOREIGN);
}

static bool has_same_holder(const struct hf_hop *a, const struct hf_hop *b)
{
	return a != b && a->is_vip && !a->is_held && a->rival_at.ms && a->ifindex == b->ifindex &&
	       memcmp(a->rival, b->rival, sizeof(a->rival)) == 0;
}

/* Whether the VIP is at the node that should have it, and gossip would notice that node's death. */
static bool is_in_safe_hands(const struct hf_hop *hop)
{
	return hop->rival_presence == HF_PRESENCE_ALIVE && !is_to_stay(hop);
}

static bool has_missed_holder(const struct hf_hop *hop)
{
	return hop->is_vip && !hop->is_held && hf_presence_is_absent(hop->rival_presence);
}

static bool is_watched_by_other(const struct hf_steady *s, const struct hf_hop *hop)
{
	for (const struct hf_hop *other = s->hop; other < s->hop + s->count; other++)
		if (other->is_watched && has_same_holder(other, hop))
			return true;
	return false;
}

/* Decides whether the VIP is the watched one of its holder. Returns the time until the next
 * question for it. */
static int64_t watch(const struct hf_steady *s, struct hf_hop *hop)
{
	int64_t holders = 0;

	hop->is_watched = !is_watched_by_other(s, hop);
	if (!hop->is_watched)
		return MAX(CHECK.ms, s->vip_count * 2 * FOREIGN_GAP.ms);
	for (const struct hf_hop *other = s->hop; other < s->hop + s->count; other++)
		holders += other->is_watched && !other->is_held;
	return MAX(is_in_safe_hands(hop) ? SPARE_ASK.ms : ANSWERED.ms, holders * WATCH_GAP.ms);
}

/* The same time for a node that is further back. */
static int64_t find_foreign_gap(const struct hf_steady *s, const struct hf_hop *hop)
{
	return MAX(is_in_safe_hands(hop) ? CHECK.ms : SPARE_ASK.ms, s->vip_count * FOREIGN_GAP.ms);
}

/* Another host has the address, or is about to take it. */
static void hear_claim(const struct hf_steady *s, struct hf_hop *hop, const uint8_t mac[6],
		       struct hf_ms now)
{
	hop->silence = 0;
	hop->rival_at = now;
	memcpy(hop->rival, mac, 6);
	if (!hop->is_held && hop->role == HF_HOP_OWN &&
	    (!hop->is_vip || hop->doubted.ms ||
	     (!has_missed_holder(hop) && hop->answers++ < HURRIED_ANSWERS))) {
		hop->due = HF_MS(now.ms + MAX(ANSWERED.ms, s->vip_count * VIP_GAP.ms));
	} else if (!hop->is_held && hop->is_vip) {
		hop->due.ms =
			now.ms + (is_eager(s, hop) ? watch(s, hop) : find_foreign_gap(s, hop));
	} else if (hop->is_held && hop->announced >= ANNOUNCEMENTS) {
		/* Announce it once more, after a moment in which the other host may give it up. */
		hop->announced = ANNOUNCEMENTS - 1;
		hop->due = HF_MS(now.ms + ANNOUNCE.ms);
	}
}

void hf_steady_hear(struct hf_steady *s, enum hf_neighbour_kind kind, uint32_t ifindex,
		    const struct hf_address *address, const uint8_t mac[6], struct hf_ms now)
{
	struct hf_hop *hop = hf_steady_find(s, address);

	if (!hop || hop->ifindex != ifindex || kind == HF_NEIGHBOUR_QUESTION)
		return;
	if (kind == HF_NEIGHBOUR_RELEASE) {
		if (!hop->is_held && hop->role == HF_HOP_OWN) {
			hop->rival_presence = HF_PRESENCE_UNKNOWN; /* it keeps its other VIPs */
			hop->silence = SILENCE;
			hop->due = now;
		}
		return;
	}
	if (hop->is_held && !is_to_stay(hop)) {
		let_go(s, hop, "it moves to another node", now);
		hop->due = HF_MS(now.ms + SPARE_ASK.ms);
		if (kind == HF_NEIGHBOUR_WISH)
			say(s, HF_NEIGHBOUR_RELEASE, hop, now);
	}
	/* The other node may take this one for dead, and distrust its kernel's answer. */
	if (kind == HF_NEIGHBOUR_WISH && hop->is_held && hop->is_vip)
		say(s, HF_NEIGHBOUR_CLAIM, hop, now);
	/* A switch that answers from its cache also tells a holder its own MAC address. */
	if (kind != HF_NEIGHBOUR_CLAIM || memcmp(mac, hop->mac, sizeof(hop->mac)) == 0)
		return;
	hop->doubted.ms = 0;
	hear_claim(s, hop, mac, now);
}

/* A node that has left may be restarting all its daemons, and only its kernel answers meanwhile. */
static int64_t find_proof_time(const struct hf_steady *s, const struct hf_hop *hop)
{
	return hop->rival_presence == HF_PRESENCE_LEFT ? (HF_STEADY_GRACE_LIVES + 1) * s->life.ms
						       : PROOF.ms;
}

void hf_steady_hear_lost(struct hf_steady *s, uint32_t ifindex, const struct hf_address *address,
			 const uint8_t mac[6], struct hf_ms now)
{
	struct hf_hop *hop = hf_steady_find(s, address);

	if (!hop || !hop->is_vip || hop->is_held || hop->role != HF_HOP_OWN) {
		hf_steady_hear(s, HF_NEIGHBOUR_CLAIM, ifindex, address, mac, now);
		return;
	}
	if (!hop->doubted.ms)
		hop->doubted = now;
	if (hop->ifindex == ifindex && now.ms - hop->doubted.ms < find_proof_time(s, hop))
		hear_claim(s, hop, mac, now);
}

static void take(struct hf_steady *s, struct hf_hop *hop, struct hf_ms now)
{
	int err;

	hop->due = HF_MS(now.ms + ANNOUNCE.ms);
	hop->silence = 0;
	if (hf_hop_is_given_up(hop))
		return;
	hop->rival_kind = HF_CLAIMANT_UNKNOWN;
	hop->rival_presence = HF_PRESENCE_UNKNOWN;
	hop->doubted.ms = 0;
	hop->is_watched = false;
	err = s->output->hold(s->context, hop, s->life);
	if (err) {
		hf_warning("can't hold %s %s: %s", hop->is_vip ? "VIP" : "next hop",
			   HF_ADDRESS(&hop->address), strerror(-err));
		return;
	}
	log_move(hop, "holding",
		 hop->role == HF_HOP_OWN ? "it is this node's" : "no other host answers for it");
	hop->is_held = true;
	hop->since = now;
	hop->announced = 1;
	say(s, HF_NEIGHBOUR_CLAIM, hop, now);
}

/* The VIP has not answered, which counts for its holder's others, too. */
static void share_silence(struct hf_steady *s, const struct hf_hop *silent, struct hf_ms now)
{
	for (struct hf_hop *hop = s->hop; hop < s->hop + s->count; hop++)
		if (has_same_holder(hop, silent) && is_eager(s, hop) &&
		    hop->silence < silent->silence) {
			hop->silence = silent->silence;
			hop->asked = silent->asked;
			hop->due = now;
		}
}

/* If gossip misses the holder, the questions for one VIP decide for all. Any other host may have
 * given up just this one, so the rest are asked for as well. */
static bool speaks_for_others(const struct hf_hop *hop)
{
	return has_missed_holder(hop) ? hop->silence >= SILENCE
				      : hop->is_watched && hop->silence == 1;
}

static bool is_in_question(const struct hf_steady *s, const struct hf_hop *hop)
{
	return is_eager(s, hop) && (hop->silence || (hop->doubted.ms && hop->role == HF_HOP_OWN));
}

static bool is_decided_by_other(const struct hf_steady *s, const struct hf_hop *hop)
{
	if (!has_missed_holder(hop) || !is_eager(s, hop) || is_in_question(s, hop))
		return false;
	for (const struct hf_hop *other = s->hop; other < s->hop + s->count; other++)
		if (has_same_holder(other, hop) && is_in_question(s, other))
			return true;
	return false;
}

/* Whether clients may be waiting for the hop's next frame. */
static bool is_urgent(const struct hf_steady *s, const struct hf_hop *hop)
{
	if (hop->is_held)
		return !hop->announced;
	if (!is_eager(s, hop))
		return false;
	if (!hop->rival_at.ms && is_to_stay(hop))
		return true;
	return is_in_question(s, hop) || (hop->is_watched && !is_in_safe_hands(hop)) ||
	       (has_missed_holder(hop) && !is_watched_by_other(s, hop));
}

/* Returns when the frame that is due for the hop may be sent. */
static struct hf_ms schedule_frame(struct hf_steady *s, struct hf_hop *hop, struct hf_ms now)
{
	if (is_decided_by_other(s, hop))
		return HF_MS(now.ms + ANSWERED.ms);
	if (!is_paced(s, hop))
		return now;
	if (is_urgent(s, hop))
		return hf_arp_limiter_next_allowed(&s->pace, now);
	/* A holder that gossip misses is being watched already, and answers each wish twice. */
	if (!hop->slot.ms)
		hop->slot = hf_arp_limiter_reserve(&s->pace, has_missed_holder(hop), now);
	return hf_arp_limiter_next_allowed(&s->pace, HF_MS(MAX(hop->slot.ms, now.ms)));
}

/* The last question is sent only when this node knows that it would hear the answer. */
static bool may_ask(struct hf_steady *s, const struct hf_hop *hop, struct hf_ms now)
{
	if (!hop->silence || !hf_hearing_is_deaf(&s->hearing, hop->ifindex, hop->rival, hop->asked))
		return true;
	hf_hearing_test(&s->hearing, hop->ifindex, now);
	return hop->silence < SILENCE - 1;
}

static void ask(struct hf_steady *s, struct hf_hop *hop, struct hf_ms now)
{
	const struct hf_ms soon = has_missed_holder(hop) ? MISSED_ASK : OWN_ASK;
	bool is_own = hop->role == HF_HOP_OWN;

	if (hop->silence >= SILENCE) {
		take(s, hop, now);
		return;
	}
	hop->due = HF_MS(now.ms + (is_eager(s, hop) ? soon.ms : SPARE_ASK.ms));
	if (!may_ask(s, hop, now))
		return;
	if (!hop->silence++)
		hop->asked = now;
	say(s, is_own ? HF_NEIGHBOUR_WISH : HF_NEIGHBOUR_QUESTION, hop, now);
}

/* Looks for other hosts with the address. A holder that should not keep it announces it instead of
 * asking. So after a partition has healed, the node that should have it hears this, and announces
 * itself to routers again. The answer to a question would reach this node alone. */
static void look_after(struct hf_steady *s, struct hf_hop *hop, struct hf_ms now)
{
	if (hop->announced < ANNOUNCEMENTS) {
		say(s, HF_NEIGHBOUR_CLAIM, hop, now);
		hop->due = HF_MS(now.ms + (ANNOUNCE.ms << hop->announced++));
	} else {
		say(s, is_to_stay(hop) ? HF_NEIGHBOUR_QUESTION : HF_NEIGHBOUR_CLAIM, hop, now);
		hop->due = HF_MS(now.ms + CHECK.ms);
	}
}

/* An lbnode that was stopped for longer than an address lives has lost it, and others may have it.
 */
static void renew_held(struct hf_steady *s, struct hf_ms now)
{
	bool is_late = now.ms - s->renewed.ms >= s->life.ms;

	for (uint32_t i = 0; i < s->count; i++) {
		struct hf_hop *hop = &s->hop[i];

		if (hop->is_held && is_late)
			let_go(s, hop, "it was not renewed in time", now);
		else if (hop->is_held && s->output->hold(s->context, hop, s->life) < 0)
			hop->is_held = false;
	}
	s->renewed = now;
}

void hf_steady_renew(struct hf_steady *s, struct hf_ms now)
{
	if (now.ms - s->renewed.ms < s->life.ms / RENEWALS)
		s->renewed.ms = now.ms - s->life.ms / RENEWALS;
}

uint32_t hf_steady_held(const struct hf_steady *s, bool are_vips)
{
	uint32_t held = 0;

	for (uint32_t i = 0; i < s->count; i++)
		held += s->hop[i].is_held && s->hop[i].is_vip == are_vips;
	return held;
}

/* Logs one line for all changes together. */
static void log_held(struct hf_steady *s)
{
	uint32_t held = hf_steady_held(s, false);

	if (held != s->logged)
		hf_notice("holding %u of %u next hops (was %u)", held, s->count - s->vip_count,
			  s->logged);
	s->logged = held;
}

struct hf_ms hf_steady_turn(struct hf_steady *s, struct hf_ms now)
{
	struct hf_ms next;

	if (!s->count)
		return HF_MS(HF_NEVER);
	for (const struct hf_hop *hop = s->hop; hop < s->hop + s->count; hop++)
		if (speaks_for_others(hop) && now.ms >= hop->due.ms)
			share_silence(s, hop, now);
	if (now.ms >= s->renewed.ms + s->life.ms / RENEWALS)
		renew_held(s, now);
	next.ms = s->renewed.ms + s->life.ms / RENEWALS;
	for (uint32_t i = 0; i < s->count; i++) {
		struct hf_hop *hop = &s->hop[i];

		if (!hop->is_held && hop->rival_at.ms)
			hf_hearing_refresh(&s->hearing, hop->ifindex, now);
		/* Those that should have a VIP may not be on its segment. */
		if (!hop->ifindex || (!hop->is_held && hop->role == HF_HOP_FOREIGN && !hop->is_vip))
			continue;
		if (now.ms >= hop->due.ms)
			hop->due = schedule_frame(s, hop, now);
		if (now.ms >= hop->due.ms && hop->is_held)
			look_after(s, hop, now);
		else if (now.ms >= hop->due.ms)
			ask(s, hop, now);
		if (hop->due.ms < next.ms)
			next = hop->due;
	}
	log_held(s);
	return next;
}
