// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/steadying.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/agent/parts.h"
#include "lbnode/agent/readiness.h"
#include "lbnode/lease/lease_client.h"
#include "lbnode/routes/netlink.h"
#include "lib/log.h"
#include "lib/repairs.h"
#include "lib/subnet.h"

static int hold_address(void *context, const struct hf_address *address, struct hf_ms life)
{
	const struct hf_steadying *s = context;

	return hf_netlink_hold(s->netlink, s->segment.ifindex, address,
			       (uint32_t)((life.ms + 999) / 1000));
}

static void let_address_go(void *context, const struct hf_address *address)
{
	const struct hf_steadying *s = context;

	/* An error does not matter: the kernel may have removed the address already. */
	hf_netlink_hold(s->netlink, s->segment.ifindex, address, 0);
}

static void say_on_segment(void *context, enum hf_neighbour_kind kind,
			   const struct hf_address *address)
{
	const struct hf_steadying *s = context;

	hf_segment_send(&s->segment, kind, address);
}

static const struct hf_steady_output output = {
	.hold = hold_address,
	.let_go = let_address_go,
	.say = say_on_segment,
};

static void on_steady_timer(uv_timer_t *timer);

/* Reads the socket first: if the agent was late, an answer may be waiting there. */
static void turn(struct hf_steadying *s)
{
	struct hf_ms next;

	if (!s->segment.ifindex || !s->segment.is_up)
		return;
	hf_segment_read(&s->segment);
	next = hf_steady_turn(&s->steady, hf_now());
	if (next.ms != HF_NEVER)
		uv_timer_start(&s->timer, on_steady_timer,
			       next.ms > hf_now().ms ? (uint64_t)(next.ms - hf_now().ms) : 0, 0);
}

static void on_steady_timer(uv_timer_t *timer)
{
	turn(timer->data);
}

static void hear_neighbour(void *context, enum hf_neighbour_kind kind,
			   const struct hf_address *address, const uint8_t mac[6])
{
	struct hf_steadying *s = context;

	hf_steady_hear(&s->steady, kind, address, mac, hf_now());
}

static void adopt_address(void *context, const struct hf_address *address)
{
	hf_steady_adopt(context, address);
}

/* Finds the segment. Both families' prefixes are on the same one. */
static void find_segment(struct hf_steadying *s, const struct hf_config_steady *config)
{
	const struct hf_prefix *prefix =
		config->prefix_ipv4.address.family ? &config->prefix_ipv4 : &config->prefix_ipv6;
	char text[HF_ADDRESS_TEXT];
	struct hf_address own;

	if (hf_subnet_find(prefix, s->interface, &own) == 0 &&
	    hf_segment_join(&s->segment, s->interface) == 0) {
		hf_notice("next hops of %s are on %s", hf_prefix_format(prefix, text),
			  s->interface);
		hf_subnet_addresses(s->interface, adopt_address, &s->steady);
		s->is_lost = false;
	} else if (!s->is_lost) {
		hf_error("can't hold next hops, because no interface is on the subnet of %s; run "
			 "`lbctl check`",
			 hf_prefix_format(prefix, text));
		s->is_lost = true;
	}
}

struct presence {
	const struct hf_steady *steady;
	bool has[HF_STEADY_HOPS_MAX]; /* the interface has the hop's address */
};

static void note_presence(void *context, const struct hf_address *address)
{
	struct presence *presence = context;

	for (uint32_t i = 0; i < presence->steady->count; i++)
		presence->has[i] |= hf_address_equal(&presence->steady->hop[i].address, address);
}

/* Before this node renews its addresses, and so hides that one was missing. */
static void look_for_removed(struct hf_steadying *s)
{
	struct presence presence = { .steady = &s->steady };

	hf_subnet_addresses(s->interface, note_presence, &presence);
	for (uint32_t i = 0; i < s->steady.count; i++)
		s->is_robbed |= s->steady.hop[i].is_held && !presence.has[i];
}

void hf_steadying_follow(struct hf_steadying *s, bool is_gone)
{
	uint32_t former = s->segment.ifindex;

	if (!s->bgp->steady.next_hops)
		return;
	if (is_gone)
		look_for_removed(s);
	if (!former || hf_segment_join(&s->segment, s->interface) < 0)
		find_segment(s, &s->bgp->steady);
	/* An interface that was created again has lost all its addresses. */
	if (!s->segment.ifindex || !s->segment.is_up || (former && former != s->segment.ifindex)) {
		hf_steady_let_all_go(&s->steady, hf_now());
		s->is_robbed = false;
	}
	turn(s);
}

void hf_steadying_restore(struct hf_steadying *s)
{
	if (!s->is_robbed)
		return;
	s->is_robbed = false;
	hf_steady_renew(&s->steady, hf_now());
	turn(s);
	if (hf_repair_note("the virtual next hops", HF_PUT_BACK, hf_now()))
		hf_warning("another program had removed virtual next hops from interface %s: this "
			   "node holds them again",
			   s->interface);
}

bool hf_steadying_is_over(const struct hf_steadying *s)
{
	return s->bgp->steady.next_hops && (s->readiness->draining || s->is_cut_off ||
					    (s->lease->heard && s->lease->withdrawn));
}

/* A node that can't announce, but could serve, keeps the next hops that it holds, since other nodes
 * announce the same ones. So a restart of lbnode, syncd, lbbgp or BIRD moves nothing. */
void hf_steadying_share(struct hf_steadying *s)
{
	const struct hf_speakers *speakers = &s->lease->speakers, unknown = { 0 };

	if (!s->bgp->steady.next_hops)
		return;
	if (!hf_speakers_self(speakers) && !hf_steadying_is_over(s))
		speakers = &unknown;
	hf_steady_share(&s->steady, speakers, hf_now());
	turn(s);
}

void hf_steadying_configure(struct hf_steadying *s, const struct hf_config_bgp *bgp)
{
	s->bgp = bgp;
	hf_steady_configure(&s->steady, &bgp->steady, HF_MS(bgp->lease_time_ms), hf_now());
	s->segment.ifindex = 0; /* it may be another one now */
	hf_steadying_follow(s, false);
	hf_steadying_share(s);
}

int hf_steadying_open(struct hf_parts *p)
{
	int err = hf_segment_open(&p->steadying->segment);

	if (err && p->config->bgp.steady.next_hops)
		hf_error("can't open a packet socket: %s; next hops need one, so grant CAP_NET_RAW",
			 strerror(-err));
	return 0;
}

void hf_steadying_close(struct hf_parts *p)
{
	hf_segment_close(&p->steadying->segment);
}

int hf_steadying_start(struct hf_parts *p)
{
	struct hf_steadying *s = p->steadying;

	s->netlink = p->netlink;
	s->readiness = p->readiness;
	s->lease = p->lease;
	hf_steady_init(&s->steady, &output, s);
	uv_timer_init(p->loop, &s->timer);
	s->timer.data = s;
	hf_segment_start(&s->segment, p->loop, hear_neighbour, s);
	hf_steadying_configure(s, &p->config->bgp);
	return 0;
}

void hf_steadying_stop(struct hf_parts *p)
{
	struct hf_steadying *s = p->steadying;

	hf_segment_stop(&s->segment);
	uv_close((uv_handle_t *)&s->timer, NULL);
}

void hf_steadying_end(void)
{
	struct hf_netlink *netlink = NULL;
	int held = hf_netlink_open(&netlink);

	if (!held)
		held = hf_netlink_let_go(netlink);
	if (held < 0)
		hf_warning("can't release next hops: %s; they expire within bgp.lease_time",
			   strerror(-held));
	hf_netlink_close(netlink);
	if (held > 0) {
		hf_notice("released %d next hops; other nodes take them over", held);
		sleep(HF_STEADY_HANDOVER_S);
	}
}
