// SPDX-License-Identifier: BSD-2-Clause
/* What is concluded from silence when the one who listens was not run itself. */
#include <string.h>

#include "bgp/core/announce.h"
#include "bgp/core/driver.h"
#include "lbnode/health/core/health.h"
#include "lib/base/lateness.h"
#include "tests/health_node.h"
#include "tests/unit/bird_talk.h"

static int64_t moved(int64_t until, int64_t at)
{
	return hf_deadline_extend_if_late(HF_MS(until), HF_MS(1000), HF_MS(at)).ms;
}

static void a_deadline_moves_by_what_was_missed(void **state)
{
	(void)state;
	/* On time, or nearly. */
	assert_int_equal(moved(1000, 1000), 1000);
	assert_int_equal(moved(1000, 1000 + HF_TIMER_LATE_MS), 1000);
	/* Never judged before there was a moment to read in. */
	assert_int_equal(moved(1000, 1500), 1500 + HF_TIMER_LATE_MS);
	assert_int_equal(moved(1300, 1500), 1800);
	assert_int_equal(moved(1000, 90000), 90000 + HF_TIMER_LATE_MS);
	/* And not put off for ever. */
	assert_int_equal(moved(89000, 90000), 89000 + HF_DEADLINE_EXTENSION_MAX_MS);
	assert_int_equal(moved(HF_NEVER, 90000), HF_NEVER);
	assert_false(hf_timer_is_late(HF_MS(HF_NEVER), HF_MS(1000)));
}

/* One backend, checked by this node alone. */
static struct hf_config_pool pool = {
	.name = "pool",
	.panic_threshold = 100,
	.check = { .type = HF_CONFIG_CHECK_TCP,
		   .interval_ms = 200,
		   .timeout_ms = 100,
		   .fall = 1,
		   .rise = 1 },
};
static const struct hf_config config = { .pools = &pool, .pool_count = 1 };
static struct hf_pool_member backend = { .name = "be1", .weight = 100 };
static struct hf_pool_members in_pool = { &pool, &backend, .count = 1 };
static const struct hf_all_members members = { &config, &in_pool };
static bool probing;

static uint32_t probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return probing = true;
}

static struct hf_probe_progress give_up(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return (struct hf_probe_progress){ .is_accepted = probing = false };
}

static void post(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

static void changed(void *context)
{
	(void)context;
}

static struct hf_health *probe_begins(void)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_health *h = health_node_new(&calls, NULL, 1, HF_STAMP(1000000), now);

	assert_non_null(h);
	assert_int_equal(hf_health_configure(h, &members, now), 0);
	probing = false;
	while (!probing) {
		now.ms = hf_health_deadline(h).ms;
		hf_health_tick(h, now);
	}
	return h;
}

static bool is_up(const struct hf_health *h)
{
	return hf_rise_fall_is_up(&hf_health_target(h, 0)->check);
}

/* The answer came at once, but this process was stopped: its timer runs before it reads. */
static void an_answer_that_lies_unread(void **state)
{
	static const int64_t stops[] = { 150, 190, 500, 5000, 60000 };
	struct hf_health *h;

	(void)state;
	for (size_t i = 0; i < sizeof(stops) / sizeof(stops[0]); i++) {
		h = probe_begins();
		now.ms += stops[i];
		hf_health_tick(h, now);
		assert_true(probing);
		hf_health_on_probe_result(h, 0, true, NULL, now);
		assert_true(is_up(h));
		health_node_delete(h);
	}
}

/* A backend that is silent is found out all the same. */
static void a_silence_that_lasts(void **state)
{
	struct hf_health *h = probe_begins();

	(void)state;
	now.ms += 500;
	hf_health_tick(h, now);
	assert_true(is_up(h));
	now.ms = hf_health_deadline(h).ms;
	hf_health_tick(h, now);
	assert_false(is_up(h));
	health_node_delete(h);
}

/* It is lost in the end, which does not count against the backend, and shows as overdue. */
static void a_probe_that_this_node_delays(void **state)
{
	struct hf_health *h = probe_begins();
	const int64_t limit = now.ms + 10000;

	(void)state;
	are_probes_delayed = true;
	while (!hf_health_summary(h)->not_run) {
		assert_true(now.ms < limit);
		now.ms = hf_health_deadline(h).ms;
		hf_health_tick(h, now);
	}
	are_probes_delayed = false;
	assert_true(is_up(h));
	assert_int_equal(hf_health_summary(h)->overdue, 1);
	health_node_delete(h);
}

#define LEASE 10000

static struct hf_announcer announcer;
static struct hf_lease_vip vip = {
	.usable = 4, .reachable = 4, .needed = 1, .enabled = 4, .routable = 4
};

static void lease(uint32_t open)
{
	vip.enabled = open;
	assert_int_equal(hf_announcer_renew_lease(&announcer, true, false, &vip, 1, now), 0);
}

static enum hf_vip_state turn(struct hf_ms due)
{
	hf_announcer_extend_deadlines(&announcer, due, now);
	hf_announcer_tick(&announcer, now);
	return announcer.vips[0].state;
}

/* lbbgp was stopped for longer than a lease; lbnode has renewed its own all the time. */
static void leases_that_lie_unread(void **state)
{
	const struct hf_config_bgp rules = { .lease_time_ms = LEASE,
					     .hold_down_ms = 1000,
					     .drain_time_ms = 5000 };

	(void)state;
	now = HF_MS(1000);
	hf_prefix_parse("203.0.113.10", &vip.prefix);
	hf_announcer_init(&announcer, &rules, now);
	lease(4);
	assert_int_equal(turn(now), HF_VIP_ANNOUNCED);
	now.ms += 3 * LEASE;
	assert_int_equal(turn(announcer.lease_until), HF_VIP_ANNOUNCED);
	lease(4);
	/* A pool that was empty for a moment. */
	lease(0);
	now.ms += LEASE;
	assert_int_equal(turn(HF_MS(now.ms - 500)), HF_VIP_ANNOUNCED);
	lease(4);
	/* And one that is not renewed ends. */
	now.ms += 3 * LEASE;
	assert_int_equal(turn(announcer.lease_until), HF_VIP_ANNOUNCED);
	now.ms += HF_TIMER_LATE_MS;
	assert_int_equal(turn(now), HF_VIP_DRAINING);
	hf_announcer_free(&announcer);
}

/* The talk with BIRD goes on where lbbgp was stopped in it. */
static void an_answer_of_birds_that_lies_unread(void **state)
{
	struct hf_ms due;

	(void)state;
	begin();
	add_finding(GREETING);
	skip_look();
	assert_int_equal(hf_apply_set_wanted(&d.apply, TWO, now), 0);
	due = hf_driver_tick(&d, now);
	expect("configure status\n");
	add_finding(NO_TRIAL);
	expect("configure check\n");
	now.ms += 15000;
	hf_driver_extend_deadlines(&d, due, now);
	due = hf_driver_tick(&d, now);
	assert_true(connected);
	assert_true(due.ms > now.ms);
	add_finding(CHECKED);
	expect("show protocols\n");
	assert_int_not_equal(d.cli.error, HF_BIRD_ERROR_TIMEOUT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_deadline_moves_by_what_was_missed),
		cmocka_unit_test(an_answer_that_lies_unread),
		cmocka_unit_test(a_silence_that_lasts),
		cmocka_unit_test(a_probe_that_this_node_delays),
		cmocka_unit_test(leases_that_lie_unread),
		cmocka_unit_test(an_answer_of_birds_that_lies_unread),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
