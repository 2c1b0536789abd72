// SPDX-License-Identifier: BSD-2-Clause
/* Schedules whose outcome is more definite than the general rule. Each ends with that rule, too. */
#include "tests/sim/state/world.h"

static struct node *const a = &world.node[0], *const b = &world.node[1], *const c = &world.node[2];

static void wait_s(uint32_t seconds)
{
	run_for(seconds * 1000);
}

static void expect_text_on_all(uint64_t text)
{
	EACH_NODE (n)
		expect_text(n, text);
}

static void switch_off(struct node *n)
{
	node_cut_power(n);
	wait_s(5);
}

static void boot_and_wait(struct node *n)
{
	node_boot(n);
	wait_s(12);
}

static void heal_and_wait(void)
{
	heal_network();
	wait_s(12);
}

static void a_rollback_undoes_one_change(void)
{
	const uint64_t applied = command_apply(a, 0);

	a->file.text = 7;
	command_reload(a);
	command_rollback(b);
	wait_s(3);
	expect_text_on_all(applied);
}

static void a_rollback_after_a_failed_change_changes_nothing(void)
{
	const uint64_t applied = command_apply(a, 0);

	command_apply(a, 3);
	wait_s(5);
	command_rollback(b);
	expect_text_on_all(applied);
	command_failing_apply(a);
	command_rollback(b);
	expect_text_on_all(applied);
}

static void nor_does_it_on_a_lone_node(void)
{
	uint64_t applied;

	switch_off(b);
	applied = command_apply(a, 0);
	command_failing_apply(a);
	command_rollback(a);
	expect_text(a, applied);
}

static void a_rollback_reaches_a_node_that_was_off(void)
{
	command_apply(a, 0);
	switch_off(c);
	command_rollback(a);
	boot_and_wait(c);
	expect_text_on_all(FIRST_TEXT);
}

static void a_node_that_has_caught_up_is_rolled_back_with_the_others(void)
{
	uint64_t between;

	switch_off(c);
	between = command_apply(a, 0);
	command_apply(a, 0);
	boot_and_wait(c);
	command_rollback(a);
	wait_s(5);
	expect_text_on_all(between);
}

static void a_node_that_hears_of_an_apply_first_can_roll_it_back_alone(void)
{
	world.apply_ms = 300;
	command_apply(a, 0);
	switch_off(a);
	command_rollback(b);
	expect_text(b, FIRST_TEXT);
}

static void a_comment_is_no_change(void)
{
	command_apply(a, 0);
	EACH_NODE (n)
		reload_comment(n);
	command_rollback(a);
	expect_text_on_all(FIRST_TEXT);
}

static void reloads_node_by_node_are_one_change(void)
{
	reload_own_edit(b);
	reload_one_by_one(2000);
	command_rollback(a);
	expect_text_on_all(FIRST_TEXT);
}

static void a_reinstalled_node_follows_a_rollback(void)
{
	command_apply(a, 0);
	wait_s(1);
	switch_off(c);
	command_rollback(a);
	reinstall(c);
	boot_and_wait(c);
	expect_text_on_all(FIRST_TEXT);
}

static void a_reload_of_the_same_file_confirms_nothing(void)
{
	command_apply(a, 5);
	node_reload(b, (struct hf_reload_request){ .revision = 0 }, 0);
	wait_s(7);
	expect_text_on_all(FIRST_TEXT);
}

static void a_rollback_on_a_full_disk_survives_a_power_cut(void)
{
	command_apply(a, 0);
	wait_s(1);
	switch_off(b);
	a->is_full = true;
	command_rollback(a);
	node_cut_power(a);
	node_boot(a);
	boot_and_wait(b);
	expect_text_on_all(FIRST_TEXT);
}

static void a_file_that_was_restored_by_hand_stays(void)
{
	const uint64_t former = command_apply(a, 0), applied = command_apply(a, 0);

	wait_s(1);
	switch_off(b);
	b->file.text = former;
	boot_and_wait(b);
	expect_text(b, former);
	expect_text(a, applied);
	command_apply(a, 0);
}

static void a_trial_ends_on_a_node_that_has_caught_up(void)
{
	uint64_t tried;

	switch_off(b);
	tried = command_apply(a, 20);
	boot_and_wait(b);
	expect_text_on_all(tried);
	wait_s(10);
	expect_text_on_all(FIRST_TEXT);
}

static void a_confirmation_reaches_a_node_that_has_rolled_back(void)
{
	const uint64_t tried = command_apply(a, 10);

	unplug(b);
	wait_s(5);
	command_confirm(a);
	wait_s(10);
	expect_text(b, FIRST_TEXT);
	heal_and_wait();
	expect_text_on_all(tried);
}

static void a_full_disk_breaks_no_promise(void)
{
	command_apply(a, 5);
	EACH_NODE (n)
		n->is_full = n->is_etc_full = true;
	wait_s(7);
	expect_text_on_all(FIRST_TEXT);
}

static void a_stored_verdict_deposes_nobody(void)
{
	node_cut_power(a);
	world.is_alive[WEB_BACKENDS] = false;
	wait_s(10);
	switch_off(b);
	world.is_alive[WEB_BACKENDS] = true;
	boot_and_wait(a);
	expect_harmless_boot(b);
}

static void an_override_that_was_replaced_stays_away(void)
{
	command_override(a, SUBJECT(0, HF_OVERRIDE_DISABLE), 0, false);
	switch_off(b);
	command_override(a, SUBJECT(0, HF_OVERRIDE_DISABLE), 5, false);
	wait_s(8);
	skip_time(100 * DAY);
	boot_and_wait(b);
	expect_action(a, 0, HF_OVERRIDE_NONE);
}

static void a_reboot_keeps_a_weight(void)
{
	command_override(a, SUBJECT(1, HF_OVERRIDE_WEIGHT), 0, false);
	node_shut_down(b);
	expect_action(a, 1, HF_OVERRIDE_DRAIN);
	boot_and_wait(b);
	expect_action(a, 1, HF_OVERRIDE_WEIGHT);
}

static void boot_before_the_switch(int32_t error)
{
	command_override(a, SUBJECT(2, HF_OVERRIDE_DISABLE), 3600, false);
	b->clock_error = error;
	EACH_NODE (n) {
		node_cut_power(n);
		unplug(n);
		node_boot(n);
	}
	wait_s(9);
	heal_and_wait();
	world.is_alive[WEB_BACKENDS] = false;
	wait_s(6);
	if (node_active(a) != WEB_BACKENDS + 1 || node_active(b) != WEB_BACKENDS + 1)
		sim_break(world.sim, "the standby has not taken over");
	expect_action(b, 2, HF_OVERRIDE_DISABLE);
	b->clock_error = 0;
	wait_s(5);
	expect_action(b, 2, HF_OVERRIDE_DISABLE);
}

static void a_clock_is_days_behind(void)
{
	boot_before_the_switch(-3 * DAY);
}

static void a_clock_is_days_ahead(void)
{
	boot_before_the_switch(3 * DAY);
}

static void put_on_the_bench(struct node *n)
{
	wait_s(20);
	switch_off(n);
	unplug(n);
	boot_and_wait(n);
}

static void a_node_from_the_bench_overrules_nobody(void)
{
	put_on_the_bench(b);
	command_apply(b, 0);
	heal_and_wait();
	expect_text_on_all(FIRST_TEXT);
}

static void nor_does_its_rollback(void)
{
	const uint64_t applied = command_apply(a, 0);

	put_on_the_bench(b);
	command_rollback(b);
	expect_text(b, FIRST_TEXT);
	heal_and_wait();
	expect_text_on_all(applied);
}

static void the_last_survivor_is_followed(void)
{
	uint64_t applied;

	switch_off(b);
	switch_off(a);
	boot_and_wait(a);
	applied = command_apply(a, 0);
	boot_and_wait(b);
	expect_text_on_all(applied);
}

static void a_node_that_was_unplugged_catches_up(void)
{
	uint64_t applied;

	wait_s(20);
	unplug(b);
	wait_s(8);
	applied = command_apply(a, 0);
	heal_and_wait();
	expect_text_on_all(applied);
}

#define CASE(function, nodes)              \
	{                                  \
#function, function, nodes \
	}

static const struct {
	const char *name;
	void (*run)(void);
	uint32_t nodes;
} cases[] = {
	CASE(a_rollback_undoes_one_change, 3),
	CASE(a_rollback_after_a_failed_change_changes_nothing, 2),
	CASE(nor_does_it_on_a_lone_node, 2),
	CASE(a_rollback_reaches_a_node_that_was_off, 3),
	CASE(a_node_that_has_caught_up_is_rolled_back_with_the_others, 3),
	CASE(a_node_that_hears_of_an_apply_first_can_roll_it_back_alone, 2),
	CASE(a_comment_is_no_change, 2),
	CASE(reloads_node_by_node_are_one_change, 3),
	CASE(a_reinstalled_node_follows_a_rollback, 3),
	CASE(a_reload_of_the_same_file_confirms_nothing, 2),
	CASE(a_rollback_on_a_full_disk_survives_a_power_cut, 2),
	CASE(a_file_that_was_restored_by_hand_stays, 2),
	CASE(a_trial_ends_on_a_node_that_has_caught_up, 2),
	CASE(a_confirmation_reaches_a_node_that_has_rolled_back, 2),
	CASE(a_full_disk_breaks_no_promise, 2),
	CASE(a_stored_verdict_deposes_nobody, 2),
	CASE(an_override_that_was_replaced_stays_away, 2),
	CASE(a_reboot_keeps_a_weight, 2),
	CASE(a_clock_is_days_behind, 2),
	CASE(a_clock_is_days_ahead, 2),
	CASE(a_node_from_the_bench_overrules_nobody, 2),
	CASE(a_node_from_the_bench_overrules_nobody, 3),
	CASE(nor_does_its_rollback, 2),
	CASE(the_last_survivor_is_followed, 2),
	CASE(a_node_that_was_unplugged_catches_up, 2),
};

bool run_cases(void)
{
	bool all_hold = true;

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		world_begin(1, cases[i].nodes);
		cases[i].run();
		calm_down();
		judge();
		printf("%s: %s%s\n", cases[i].name, world.sim->broken[0] ? "BROKEN: " : "good",
		       world.sim->broken);
		all_hold &= !world.sim->broken[0];
		world_end();
	}
	return all_hold;
}
