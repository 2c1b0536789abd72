// SPDX-License-Identifier: BSD-2-Clause
/* Which VIPs are announced: leases, backends, hold-down, damping, drains; and the include's text.
 */
#include <stdlib.h>
#include <string.h>

#include "bgp/core/announce.h"
#include "bgp/core/cover.h"
#include "bgp/core/include.h"
#include "tests/unit/unit.h"

#define LEASE 10000
#define HOLD  1000
#define DRAIN 5000

static struct hf_announcer a;
static struct hf_ms now;

static struct hf_prefix prefix_of(const char *text)
{
	struct hf_prefix prefix;

	assert_int_equal(hf_prefix_parse(text, &prefix), 0);
	return prefix;
}

static struct hf_lease_vip facts(const char *vip, uint32_t usable, uint32_t reachable)
{
	return (struct hf_lease_vip){ .prefix = prefix_of(vip),
				      .usable = usable,
				      .reachable = reachable,
				      .needed = 2,
				      .enabled = 4,
				      .routable = 4,
				      .service = "tcp/80" };
}

static void begin(bool withdraw_all_down)
{
	const struct hf_config_bgp rules = { .lease_time_ms = LEASE,
					     .hold_down_ms = HOLD,
					     .drain_time_ms = DRAIN,
					     .on_all_down =
						     withdraw_all_down
							     ? HF_CONFIG_ON_ALL_DOWN_WITHDRAW
							     : HF_CONFIG_ON_ALL_DOWN_ANNOUNCE };

	hf_announcer_free(&a);
	now = HF_MS(1000);
	hf_announcer_init(&a, &rules, now);
}

static void lease_all(bool ready, bool draining, uint32_t usable, uint32_t reachable)
{
	const struct hf_lease_vip vip = facts("203.0.113.10", usable, reachable);

	assert_int_equal(hf_announcer_renew_lease(&a, ready, draining, &vip, 1, now), 0);
	hf_announcer_tick(&a, now);
}

static void lease(uint32_t usable)
{
	lease_all(true, false, usable, usable);
}

/* All nodes know of four backends, and this one reaches none of them. */
static void reach_too_few(void)
{
	lease_all(true, false, 4, 0);
}

/* With the lease renewed each second, as lbnode does. */
static void pass_time(int64_t ms, uint32_t usable)
{
	while (ms > 0) {
		now.ms += ms < 1000 ? ms : 1000;
		ms -= 1000;
		lease(usable);
	}
}

static const struct hf_vip *vip(void)
{
	const struct hf_prefix address = prefix_of("203.0.113.10");

	return hf_announcer_find(&a, &address);
}

#define assert_vip(its_state, its_why)                       \
	do {                                                 \
		assert_int_equal(vip()->state, (its_state)); \
		assert_int_equal(vip()->reason, (its_why));  \
	} while (0)

static void a_lease_and_its_end(void **state)
{
	(void)state;
	begin(false);
	assert_null(vip());
	lease(4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	assert_int_equal(hf_announcer_tick(&a, HF_MS(now.ms + LEASE - 1)).ms, now.ms + LEASE);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* Its data plane keeps forwarding: others first, but not nobody. */
	now.ms += LEASE;
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + HF_NO_LEASE_GRACE.ms);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_NO_LEASE);
	lease(4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	now.ms += LEASE;
	hf_announcer_tick(&a, now);
	now.ms += HF_NO_LEASE_GRACE.ms - 1;
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + 1);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_NO_LEASE);
	now.ms += 1;
	assert_int_equal(hf_announcer_tick(&a, now).ms, HF_NEVER);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NO_LEASE);
	/* A fault: it is held for a moment. */
	lease(4);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_HOLD_DOWN);
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + HOLD);
	now.ms += HOLD;
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
}

static void a_shorter_lease(void **state)
{
	const struct hf_config_bgp rules = { .lease_time_ms = LEASE / 5,
					     .hold_down_ms = HOLD,
					     .drain_time_ms = DRAIN };

	(void)state;
	begin(false);
	lease(4);
	hf_announcer_set_rules(&a, &rules, now);
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + LEASE / 5);
}

static void a_node_that_is_not_ready(void **state)
{
	(void)state;
	begin(false);
	lease_all(false, false, 4, 4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NOT_READY);
	lease(4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	lease_all(false, false, 4, 4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NOT_READY);
}

static bool is_route_marked(void)
{
	static const struct hf_config config = { .bgp.device = "holdfast0" };
	char *const text = hf_include_generate(&config, &a, &(uint32_t){ 0 });
	const char *rest = text;
	struct hf_prefix prefix;
	bool is_marked;

	assert_true(hf_include_next_route(&rest, &prefix, &is_marked));
	free(text);
	return is_marked;
}

static void a_node_that_is_alone_is_a_last_resort(void **state)
{
	(void)state;
	begin(false);
	a.is_alone = true;
	lease(4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_ALONE);
	assert_true(is_route_marked());
	a.is_alone = false;
	lease(4);
	assert_false(is_route_marked());
}

static void too_few_backends_make_the_route_less_preferred(void **state)
{
	(void)state;
	begin(false);
	lease(1);
	pass_time(2 * DRAIN, 1);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_FEW_BACKENDS);
	assert_true(is_route_marked());
	lease(0);
	assert_true(is_route_marked());
	lease(2);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	assert_false(is_route_marked());
	/* All nodes may have lost their route to the same dead backend. */
	lease_all(true, false, 2, 1);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_UNREACHABLE);
	assert_true(is_route_marked());
	lease_all(true, false, 1, 0);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
}

static void too_few_backends_withdraw_if_asked_to(void **state)
{
	(void)state;
	begin(true);
	lease(2);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	lease(1);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_FEW_BACKENDS);
	/* All nodes had that fault, so nothing is held. */
	lease(2);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	reach_too_few();
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
	lease(2);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_HOLD_DOWN);
	/* Not for long enough. */
	now.ms += HOLD - 1;
	reach_too_few();
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
	lease(2);
	pass_time(HOLD, 2);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
}

static void all_look_dead(void **state)
{
	struct hf_lease_vip none = facts("203.0.113.10", 0, 0);

	(void)state;
	begin(false);
	lease(4);
	none.needed = 1;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &none, 1, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* Not by a node that could not send them anything. */
	none.routable = 0;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &none, 1, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
	/* And with none there is nothing to be wrong about; but there may be some soon. */
	begin(false);
	lease(4);
	none.enabled = 0;
	now.ms += 500;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &none, 1, now), 0);
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + HF_EMPTY_GRACE.ms);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	now.ms += HF_EMPTY_GRACE.ms - 1;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &none, 1, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	now.ms += 1;
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NO_BACKENDS);
	lease(4);
	pass_time(HOLD, 4);
	now.ms += 60000;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &none, 1, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);

	begin(true);
	lease(4);
	lease(0);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_FEW_BACKENDS);
}

static void a_service_that_goes(void **state)
{
	(void)state;
	begin(false);
	lease(4);
	assert_false(hf_vip_is_gone(vip()));
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, NULL, 0, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NO_SERVICE);
	assert_true(hf_vip_is_gone(vip()));
	/* And is forgotten. */
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, NULL, 0, now), 0);
	assert_null(vip());
}

static void drains(void **state)
{
	const struct hf_prefix address = prefix_of("203.0.113.10");

	(void)state;
	begin(false);
	lease(4);
	assert_int_equal(hf_announcer_drain(&a, &address, true, now), 0);
	assert_int_equal(hf_announcer_tick(&a, now).ms, now.ms + DRAIN);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_VIP_DRAINED);
	pass_time(DRAIN - 1, 4);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_VIP_DRAINED);
	pass_time(1, 4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_VIP_DRAINED);
	/* No fault: not held. */
	assert_int_equal(hf_announcer_drain(&a, &address, false, now), 0);
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* Taken back in time. */
	hf_announcer_drain(&a, NULL, true, now);
	pass_time(1000, 4);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_NODE_DRAINED);
	hf_announcer_drain(&a, NULL, false, now);
	pass_time(DRAIN, 4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* By lbnode's word. */
	lease_all(true, true, 4, 4);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_NODE_DRAINED);
	/* What can't be served is not drained slowly. */
	lease_all(true, true, 1, 0);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
}

static void lease_elsewhere(bool elsewhere, uint32_t reachable)
{
	struct hf_lease_vip vip = facts("203.0.113.10", 4, reachable);

	vip.nodes = 3;
	vip.elsewhere = elsewhere;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, &vip, 1, now), 0);
	hf_announcer_tick(&a, now);
}

static void a_vip_that_moves(void **state)
{
	(void)state;
	begin(false);
	lease_elsewhere(true, 4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_ELSEWHERE);
	/* It comes at once, and goes slowly. */
	lease_elsewhere(false, 4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	lease_elsewhere(true, 4);
	now.ms += HF_MOVE_GRACE.ms - 1;
	lease_elsewhere(true, 4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* A member that comes and goes moves nothing. */
	lease_elsewhere(false, 4);
	lease_elsewhere(true, 4);
	assert_int_equal(hf_announcer_tick(&a, HF_MS(now.ms + 1)).ms, now.ms + HF_MOVE_GRACE.ms);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	now.ms += HF_MOVE_GRACE.ms;
	lease_elsewhere(true, 4);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_ELSEWHERE);
	now.ms += DRAIN;
	lease_elsewhere(true, 4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_ELSEWHERE);
	/* That was no fault. */
	lease_elsewhere(false, 4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
}

static void vips_that_others_must_take(void **state)
{
	const struct hf_prefix address = prefix_of("203.0.113.10");
	uint64_t bit = hf_vip_hash_bit(hf_vip_hash(&address));

	(void)state;
	begin(false);
	lease_elsewhere(false, 4);
	assert_int_equal(hf_cover_lacking_vips(&a), 0);
	lease_elsewhere(false, 0);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_UNREACHABLE);
	assert_int_equal(hf_cover_lacking_vips(&a), bit);
	lease_elsewhere(false, 4);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_HOLD_DOWN);
	assert_int_equal(hf_cover_lacking_vips(&a), bit);
	now.ms += HOLD;
	lease_elsewhere(false, 4);
	assert_int_equal(hf_cover_lacking_vips(&a), 0);
	hf_announcer_drain(&a, &address, true, now);
	lease_elsewhere(true, 4);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_VIP_DRAINED);
	now.ms += DRAIN;
	lease_elsewhere(true, 4);
	assert_int_equal(hf_cover_lacking_vips(&a), bit);
	/* All nodes lack these. */
	begin(true);
	lease(4);
	lease(1);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_FEW_BACKENDS);
	assert_int_equal(hf_cover_lacking_vips(&a), 0);
}

/* Before its VIP is known to have a service. */
static void a_drain_from_before(void **state)
{
	const struct hf_prefix address = prefix_of("203.0.113.10");

	(void)state;
	begin(false);
	assert_int_equal(hf_announcer_drain(&a, &address, true, now), 0);
	lease(4);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_VIP_DRAINED);
}

static void damping(void **state)
{
	int64_t held;

	(void)state;
	begin(false);
	lease(4);
	for (int flap = 0; flap < 2; flap++) {
		reach_too_few();
		lease(4);
		assert_vip(HF_VIP_HELD, HF_VIP_REASON_HOLD_DOWN);
		pass_time(HOLD, 4);
		assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	}
	reach_too_few();
	lease(4);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_DAMPED);
	/* From just below 3000 to 750 are two half-lives. */
	held = vip()->until.ms - now.ms;
	assert_in_range(held, 2 * HF_DAMP_HALF_LIFE.ms - 3000, 2 * HF_DAMP_HALF_LIFE.ms);
	pass_time(held - 1, 4);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_DAMPED);
	pass_time(1, 4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	/* Blinking while it is held does not end that sooner. */
	pass_time(HF_DAMP_HALF_LIFE.ms * 4, 4);
	for (int flap = 0; flap < 3; flap++) {
		reach_too_few();
		lease(4);
		pass_time(HOLD, 4);
	}
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_DAMPED);
	pass_time(10000, 4);
	reach_too_few();
	pass_time(2 * HOLD, 4);
	assert_vip(HF_VIP_HELD, HF_VIP_REASON_DAMPED);
	pass_time(HF_DAMP_HALF_LIFE.ms * 4, 4);
	/* Never for longer than that, however often. */
	for (int flap = 0; flap < 100; flap++) {
		reach_too_few();
		pass_time(HF_DAMP_HALF_LIFE.ms * 4, 4);
		assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	}
	/* An end of the lease is no flap of its backends. */
	for (int flap = 0; flap < 10; flap++) {
		lease_all(false, false, 4, 4);
		lease(4);
		assert_vip(HF_VIP_HELD, HF_VIP_REASON_HOLD_DOWN);
		pass_time(HOLD, 4);
	}
}

static void a_former_lbbgp(void **state)
{
	const struct hf_prefix address = prefix_of("203.0.113.10");
	const struct hf_prefix other = prefix_of("203.0.113.11");

	(void)state;
	begin(false);
	assert_int_equal(hf_announcer_adopt(&a, &address, false, now), 0);
	assert_int_equal(hf_announcer_adopt(&a, &other, true, now), 0);
	hf_announcer_tick(&a, HF_MS(now.ms + LEASE - 1));
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	assert_int_equal(hf_announcer_find(&a, &other)->state, HF_VIP_DRAINING);
	now.ms += LEASE - 1;
	lease(4);
	assert_vip(HF_VIP_ANNOUNCED, HF_VIP_REASON_NONE);
	assert_int_equal(hf_announcer_find(&a, &other)->state, HF_VIP_WITHDRAWN);

	begin(false);
	assert_int_equal(hf_announcer_adopt(&a, &address, false, now), 0);
	now.ms += LEASE;
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_DRAINING, HF_VIP_REASON_NO_LEASE);
	/* An operator's drain is none that waits for lbnode. */
	hf_announcer_drain(&a, NULL, true, now);
	now.ms += DRAIN;
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NODE_DRAINED);

	begin(false);
	assert_int_equal(hf_announcer_adopt(&a, &address, false, now), 0);
	now.ms += LEASE + HF_NO_LEASE_GRACE.ms;
	hf_announcer_tick(&a, now);
	assert_vip(HF_VIP_WITHDRAWN, HF_VIP_REASON_NO_LEASE);
}

static void many_vips(void **state)
{
	static struct hf_lease_vip vips[HF_VIPS_MAX + 1];

	(void)state;
	begin(false);
	for (uint32_t i = 0; i <= HF_VIPS_MAX; i++) {
		vips[i] = facts("203.0.113.10", 4, 4);
		vips[i].prefix.address.word[0] = i + 1;
	}
	assert_int_not_equal(hf_announcer_renew_lease(&a, true, false, vips, HF_VIPS_MAX + 1, now),
			     0);
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, vips, HF_VIPS_MAX, now), 0);
	hf_announcer_tick(&a, now);
	for (uint32_t i = 0; i < HF_VIPS_MAX; i++)
		assert_int_equal(hf_announcer_find(&a, &vips[i].prefix)->state, HF_VIP_ANNOUNCED);
	/* All others in their place. */
	for (uint32_t i = 0; i < HF_VIPS_MAX; i++)
		vips[i].prefix.address.word[0] += HF_VIPS_MAX;
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, vips, HF_VIPS_MAX, now), 0);
	hf_announcer_tick(&a, now);
	assert_int_equal(hf_announcer_find(&a, &vips[0].prefix)->state, HF_VIP_ANNOUNCED);
}

static char read_back[200];

static void note(const struct hf_prefix *vip, bool draining)
{
	char text[HF_ADDRESS_TEXT];

	strcat(read_back, hf_vips_format(vip, text));
	strcat(read_back, draining ? "! " : " ");
}

static void read_include(const char *text)
{
	struct hf_prefix prefix;
	bool draining;

	while (hf_include_next_route(&text, &prefix, &draining))
		note(&prefix, draining);
}

/* A route for each next hop, without weights; the other family is announced as ever. */
static void virtual_next_hops(void **state)
{
	const struct hf_lease_vip vips[] = { facts("203.0.113.10", 4, 4),
					     facts("2001:db8::10", 4, 4) };
	struct hf_config config = { .bgp.ucmp = true,
				    .node.name = "lb1",
				    .bgp.device = "holdfast0",
				    .bgp.local_as = 65001,
				    .node.weight = 100,
				    .bgp.drain_med = -1,
				    .bgp.steady.next_hops = 2 };
	uint32_t count;
	char *text;

	(void)state;
	begin(false);
	hf_prefix_parse("192.0.2.64/30", &config.bgp.steady.prefix_ipv4);
	hf_announcer_renew_lease(&a, true, false, vips, 2, now);
	hf_announcer_tick(&a, now);
	text = hf_include_generate(&config, &a, &count);
	assert_int_equal(count, 2);
	assert_non_null(strstr(text, "{\n    ipv4;\n    check link yes;\n"
				     "    route 203.0.113.10/32 via \"holdfast0\" { bgp_next_hop = "
				     "192.0.2.64; };\n"
				     "    route 203.0.113.10/32 via \"holdfast0\" { bgp_next_hop = "
				     "192.0.2.65; };\n}\n"));
	assert_non_null(strstr(text, "2001:db8::10/128 via \"holdfast0\" { bgp_ext_community"));
	free(text);
}

static void the_include(void **state)
{
	const struct hf_lease_vip vips[] = { facts("203.0.113.10", 4, 4),
					     facts("203.0.113.11", 4, 4),
					     facts("203.0.113.12", 1, 1),
					     facts("2001:db8::10", 4, 4) };
	struct hf_config config = { .bgp.ucmp = true,
				    .node.name = "lb1",
				    .bgp.device = "holdfast0",
				    .bgp.local_as = 65001,
				    .node.weight = 100,
				    .bgp.drain_prepend = 2,
				    .bgp.drain_med = 50 };
	uint32_t count;
	char *text;

	(void)state;
	begin(true);
	hf_announcer_renew_lease(&a, true, false, vips, 4, now);
	hf_announcer_drain(&a, &vips[1].prefix, true, now);
	hf_announcer_tick(&a, now);
	/* It was never announced, so there is nothing to drain. */
	hf_announcer_drain(&a, &vips[1].prefix, false, now);
	hf_announcer_tick(&a, now);
	hf_announcer_drain(&a, &vips[1].prefix, true, now);
	hf_announcer_tick(&a, now);
	text = hf_include_generate(&config, &a, &count);
	assert_int_equal(count, 3);
	/* 100 x 10,000 bytes a second are 1e6: 0x49742400. */
	assert_string_equal(
		text,
		"# The VIPs of node lb1, by lbbgp, which writes this file again: change "
		"holdfast.yaml instead.\n"
		"protocol static holdfast4 {\n    ipv4;\n    check link yes;\n"
		"    route 203.0.113.10/32 via \"holdfast0\" { bgp_ext_community.add((generic, "
		"0x0004fde9, 0x49742400)); bgp_large_community.add((65001, 1, 100)); };\n"
		"    route 203.0.113.11/32 via \"holdfast0\" { bgp_ext_community.add((generic, "
		"0x0004fde9, 0x49742400)); bgp_large_community.add((65001, 1, 100)); "
		"bgp_community.add((65535, 0)); bgp_local_pref = 0; bgp_med = 50; "
		"bgp_path.prepend(65001); "
		"bgp_path.prepend(65001); };\n"
		"}\n"
		"protocol static holdfast6 {\n    ipv6;\n    check link yes;\n"
		"    route 2001:db8::10/128 via \"holdfast0\" { bgp_ext_community.add((generic, "
		"0x0004fde9, 0x49742400)); bgp_large_community.add((65001, 1, 100)); };\n"
		"}\n");
	read_back[0] = '\0';
	read_include(text);
	assert_string_equal(read_back, "203.0.113.10 203.0.113.11! 2001:db8::10 ");
	free(text);
	hf_announcer_free(&a);
}

/* Four bytes of AS: RFC 6793's stand-in where there is room for two. */
static void an_include_of_a_long_as(void **state)
{
	const struct hf_lease_vip vip = facts("203.0.113.11", 4, 4);
	struct hf_config config = { .bgp.ucmp = true,
				    .node.name = "lb1",
				    .bgp.device = "holdfast0",
				    .bgp.local_as = 4200000000 };
	uint32_t count;
	char *text;

	(void)state;
	begin(false);
	hf_announcer_renew_lease(&a, true, false, &vip, 1, now);
	hf_announcer_tick(&a, now);
	text = hf_include_generate(&config, &a, &count);
	assert_non_null(strstr(text, "    route 203.0.113.11/32 via \"holdfast0\";\n"));
	free(text);
	config.node.weight = 1;
	text = hf_include_generate(&config, &a, &count);
	assert_non_null(strstr(text, "(generic, 0x00045ba0, 0x461c4000)"));
	assert_non_null(strstr(text, "(4200000000, 1, 1)"));
	free(text);
	hf_announcer_free(&a);
}

static void an_include_of_others(void **state)
{
	(void)state;
	read_back[0] = '\0';
	read_include("    route 203.0.113.0/24 via x\n    route nonsense\nroute 192.0.2.1/32;\n"
		     "    route 192.0.2.2/32");
	assert_string_equal(read_back, "203.0.113.0/24 192.0.2.2 ");
}

static void aggregates_follow_their_vips(void **state)
{
	struct hf_lease_vip vips[] = { facts("203.0.113.10", 4, 4), facts("203.0.113.11", 1, 1),
				       facts("203.0.113.40", 4, 0) };
	const struct hf_config config = { .bgp = { .device = "holdfast0",
						   .aggregates = { prefix_of("203.0.113.0/27") },
						   .aggregate_count = 1 } };
	const struct hf_prefix wide = prefix_of("203.0.113.0/24"),
			       upper = prefix_of("203.0.113.32/27");
	uint32_t count;
	char *text;

	(void)state;
	begin(true);
	assert_int_equal(hf_announcer_renew_lease(&a, true, false, vips, 3, now), 0);
	hf_announcer_tick(&a, now);
	assert_int_equal(hf_announcer_aggregate_state(&a, &wide), HF_VIP_DRAINING);
	assert_int_equal(hf_announcer_aggregate_state(&a, &upper), HF_VIP_WITHDRAWN);
	text = hf_include_generate(&config, &a, &count);
	assert_non_null(strstr(text, "route 203.0.113.0/27 via \"holdfast0\";"));
	read_back[0] = '\0';
	read_include(text);
	assert_string_equal(read_back, "203.0.113.10 ");
	free(text);
	hf_announcer_free(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_lease_and_its_end),
		cmocka_unit_test(a_shorter_lease),
		cmocka_unit_test(a_node_that_is_not_ready),
		cmocka_unit_test(a_node_that_is_alone_is_a_last_resort),
		cmocka_unit_test(too_few_backends_make_the_route_less_preferred),
		cmocka_unit_test(too_few_backends_withdraw_if_asked_to),
		cmocka_unit_test(all_look_dead),
		cmocka_unit_test(a_service_that_goes),
		cmocka_unit_test(drains),
		cmocka_unit_test(a_vip_that_moves),
		cmocka_unit_test(vips_that_others_must_take),
		cmocka_unit_test(a_drain_from_before),
		cmocka_unit_test(damping),
		cmocka_unit_test(a_former_lbbgp),
		cmocka_unit_test(many_vips),
		cmocka_unit_test(the_include),
		cmocka_unit_test(an_include_of_a_long_as),
		cmocka_unit_test(an_include_of_others),
		cmocka_unit_test(virtual_next_hops),
		cmocka_unit_test(aggregates_follow_their_vips),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
