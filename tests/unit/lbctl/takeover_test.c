// SPDX-License-Identifier: BSD-2-Clause
/* What counts as evidence that node b has taken over from node a. */
#include "tests/unit/unit.h"

#include "lbctl/client/takeover.h"
#include "tests/unit/fake_node.h"

static struct look {
	struct fake_node fake[2];
	struct hf_node node[2];
	struct hf_cluster cluster;
} before, now;

static void begin_look(struct look *l)
{
	for (int i = 0; i < 2; i++) {
		fake_node_init(&l->fake[i], i);
		l->fake[i].service.packets = 1000;
		l->node[i] = (struct hf_node){ .name = { 'a' + i },
					       .lbbgp = &l->fake[i].lbbgp,
					       .services = &l->fake[i].services };
	}
	l->cluster = (struct hf_cluster){ .nodes = l->node, .count = 2 };
}

static int begin(void **state)
{
	(void)state;
	begin_look(&before);
	begin_look(&now);
	return 0;
}

static struct hf_takeover after_ten_seconds(void)
{
	return hf_takeover_evaluate(&before.cluster, &now.cluster, before.node, HF_MS(10000));
}

static void a_packet_or_a_probe_is_enough(void **state)
{
	(void)state;
	assert_string_equal(after_ten_seconds().unmoved, "203.0.113.10");
	now.fake[1].service.packets++;
	assert_null(after_ten_seconds().unmoved);
	now.fake[1].service.packets--;
	now.fake[1].service.probes_arrived++;
	assert_int_equal(after_ten_seconds().moved, 1);
}

static void a_restart_or_a_late_answer_is_none(void **state)
{
	(void)state;
	now.fake[1].service.packets = 0;
	assert_int_equal(after_ten_seconds().moved, 0);
	now.fake[1].service.packets = 1000;
	before.node[1].services = NULL;
	assert_int_equal(after_ten_seconds().moved, 0);
}

static void only_steady_traffic_is_missed(void **state)
{
	(void)state;
	now.fake[0].service.packets += 5000;
	now.fake[0].service.flows += 3;
	assert_null(after_ten_seconds().unmoved_busy);
	now.fake[0].service.probes_arrived += 40;
	assert_string_equal(after_ten_seconds().unmoved_busy, "203.0.113.10");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_packet_or_a_probe_is_enough, begin),
		cmocka_unit_test_setup(a_restart_or_a_late_answer_is_none, begin),
		cmocka_unit_test_setup(only_steady_traffic_is_missed, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
