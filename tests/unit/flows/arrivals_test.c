// SPDX-License-Identifier: BSD-2-Clause
/* What comes to a node of late: packets of services, and answers to connections. */
#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/flows/core/arrivals.h"
#include "tests/unit/unit.h"

static void note(struct hf_arrival_history *a, uint64_t packets, uint64_t flows, int64_t now)
{
	const struct hf_traffic traffic = { .packets = packets, .flows = flows };

	hf_arrivals_update(a, &traffic, &(struct hf_conn_counters){ 0 }, HF_MS(now));
}

static void silence_is_told_from_what_was_before(void **state)
{
	struct hf_arrival_history a = { 0 };

	(void)state;
	note(&a, 0, 0, 10000);
	note(&a, 0, 0, 20000);
	assert_int_equal(a.last_packet_at.ms, 10000);
	assert_int_equal(a.last_busy.packets, 0);
	note(&a, 500, 20, 30000);
	note(&a, 900, 25, 40000);
	assert_int_equal(a.last_two.flows, 25);
	note(&a, 900, 25, 50000);
	assert_int_equal(a.last_two.flows, 5);
	note(&a, 900, 25, 60000);
	assert_int_equal(a.last_packet_at.ms, 40000);
	assert_int_equal(a.last_busy.packets, 900);
	assert_int_equal(a.last_two.flows, 0);
}

static void note_ends(struct hf_arrival_history *a, uint64_t packets, uint64_t ended, int64_t now)
{
	const struct hf_traffic traffic = { .packets = packets };

	hf_arrivals_update(a, &traffic, &(struct hf_conn_counters){ .ended = ended }, HF_MS(now));
}

/* Clients that leave end their connections; and some packets straggle in later. */
static void how_a_busy_time_ended_is_remembered(void **state)
{
	struct hf_arrival_history a = { 0 };
	int64_t now = 10000;

	(void)state;
	for (int i = 0; i < 10; i++, now += 5000)
		note_ends(&a, 1000 * i, 0, now);
	assert_int_equal(a.last_packet_at.ms - a.busy_since.ms, 40000);
	note_ends(&a, 9100, 50, now);
	note_ends(&a, 9101, 50, now + 5000);
	note_ends(&a, 9102, 50, now + 10000);
	note_ends(&a, 9102, 50, now + 15000);
	assert_int_equal(a.last_busy.connections.ended, 50);
	assert_in_range(a.last_busy.packets, 100, 1100);
	assert_int_equal(a.last_packet_at.ms - a.busy_since.ms, 55000);
	note_ends(&a, 9103, 50, now + 20000);
	assert_int_equal(a.last_packet_at.ms, a.busy_since.ms);
}

static void ask(struct hf_arrival_history *a, uint64_t begun, uint64_t answered, int64_t now)
{
	const struct hf_traffic traffic = { .packets = (uint64_t)now };
	const struct hf_conn_counters connections = { .begun = begun, .answered = answered };

	hf_arrivals_update(a, &traffic, &connections, HF_MS(now));
}

/* One connection in ten seconds is enough to tell, after a while. */
static void a_silent_service_is_told_however_few_ask(void **state)
{
	struct hf_arrival_history a = { 0 };

	(void)state;
	ask(&a, 5, 5, 10000);
	for (int i = 1; i <= 12; i++)
		ask(&a, 5 + i, 5, 10000 + 10000 * i);
	assert_int_equal(a.unanswered, 12);
	assert_int_equal(a.unanswered_since.ms, 20000);
	ask(&a, 18, 6, 140000);
	assert_int_equal(a.unanswered, 0);
	ask(&a, 40, 6, 150000);
	assert_int_equal(a.unanswered, 22);
	/* A scan that is over. */
	for (int i = 1; i <= 31; i++)
		ask(&a, 40, 6, 150000 + 10000 * i);
	assert_int_equal(a.unanswered, 0);
}

static void another_service_of_the_same_id_begins_afresh(void **state)
{
	struct hf_arrival_history a = { 0 };

	(void)state;
	note(&a, 500, 20, 10000);
	note(&a, 3, 1, 20000);
	assert_int_equal(a.last_busy.packets, 3);
	assert_int_equal(a.last_two.flows, 1);
	assert_int_equal(a.last_packet_at.ms, 20000);
}

static void connections_are_told_by_their_last_rounds(void **state)
{
	static struct hf_answer_rates answers;
	const struct hf_conn_counters first = { .begun = 100, .answered = 90 };
	const struct hf_conn_counters second = { .begun = 137, .answered = 90 };

	(void)state;
	hf_answer_rates_update(&answers, 7, &first);
	assert_int_equal(answers.backend[7].last.answered, 90);
	hf_answer_rates_update(&answers, 7, &second);
	assert_int_equal(answers.backend[7].last.begun, 37);
	assert_int_equal(answers.backend[7].last.answered, 0);
	assert_int_equal(answers.backend[7].last_two.begun, 137);
	assert_int_equal(answers.backend[7].last_two.answered, 90);
	hf_answer_rates_update(&answers, 7, &second);
	assert_int_equal(answers.backend[7].last_two.begun, 37);
	assert_int_equal(answers.backend[8].last.begun, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(silence_is_told_from_what_was_before),
		cmocka_unit_test(how_a_busy_time_ended_is_remembered),
		cmocka_unit_test(a_silent_service_is_told_however_few_ask),
		cmocka_unit_test(another_service_of_the_same_id_begins_afresh),
		cmocka_unit_test(connections_are_told_by_their_last_rounds),
	};

	return cmocka_run_group_tests_name("arrivals", tests, NULL, NULL);
}
