// SPDX-License-Identifier: BSD-2-Clause
/* What lbhost reports of connections whose packets have passed its real programs. */
#include <bpf/bpf.h>
#include <ctype.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lbhost/report/results.h"
#include "lib/packet/returns.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"

static struct hf_results results;
static int family;
static uint8_t ttl;

static uint8_t flags_of(char event)
{
	switch (tolower(event)) {
	case 's':
		return HF_TCP_SYN | (event == 's' ? HF_TCP_ACK : 0);
	case 'f':
		return HF_TCP_FIN | HF_TCP_ACK;
	case 'r':
		return HF_TCP_RST | HF_TCP_ACK;
	default:
		return HF_TCP_ACK;
	}
}

/* As the next jiffy does. */
static void end_trains(void)
{
	const struct bpf_map *trains = host_programs->maps.flow_cache;
	const size_t size = (size_t)bpf_map__value_size(trains) * libbpf_num_possible_cpus();
	void *zeros = calloc(1, size);

	for (uint32_t i = 0; i < bpf_map__max_entries(trains); i++)
		assert_int_equal(bpf_map__update_elem(trains, &i, sizeof(i), zeros, size, 0), 0);
	free(zeros);
}

static void let_a_second_pass(void)
{
	struct hf_conn_sample *cells = host_programs->bss->samples.cell;

	for (struct hf_conn_sample *w = cells; w < cells + HF_SAMPLE_CELLS; w++) {
		w->syn_at -= 1000;
		w->request_at -= w->request_at ? 1000 : 0;
		w->client_closed_at -= w->client_closed_at ? 1000 : 0;
		w->answered_at -= w->answered_at ? 1000 : 0;
	}
}

/* Capitals are the client's: SYN, ACK, data, FIN, reset. A dot is a second. */
static void play(const char *events, uint16_t port)
{
	const char *client = family == 4 ? CLIENT4 : CLIENT6, *vip = family == 4 ? VIP4 : VIP6;
	struct frame inner, f;

	for (const char *e = events; *e; e++) {
		const size_t payload = tolower(*e) == 'd' ? 20 : 0;

		if (*e == '.') {
			let_a_second_pass();
			if (isupper(e[1]))
				end_trains();
		} else if (islower(*e)) {
			frame_flow(&f, IPPROTO_TCP, vip, 80, client, port, flags_of(*e), payload);
			host_run(bpf_program__fd(host_programs->progs.holdfast_out), &f);
		} else {
			frame_flow(&inner, IPPROTO_TCP, client, port, vip, 80, flags_of(*e),
				   payload);
			inner.bytes[inner.l3 + (family == 4 ? 8 : 7)] = ttl;
			frame_finish_ip(&inner);
			host_gue(&f, &inner, NODE4, BACKEND4, 0);
			host_run(bpf_program__fd(host_is_in_tc ? host_programs->progs.holdfast_ports
							       : host_programs->progs.holdfast_in),
				 &f);
		}
	}
}

static void forget_all(void)
{
	memset(&results, 0, sizeof(results));
	memset(&host_programs->bss->samples, 0, sizeof(struct hf_sample_table));
	family = 4;
	ttl = 60;
}

/* Returns the service's report as a node gets it, and all its seconds together in *sum. The clock
 * is the first cell's, so that the test's own speed does not count. */
static struct hf_service_report report_after(uint32_t seconds, struct hf_second_stats *sum)
{
	static uint8_t bytes[HF_REPORT_SIZE_MAX];
	struct hf_host_report *sent = calloc(1, sizeof(*sent) + sizeof(sent->service[0])), *got;
	struct hf_sample_table *watch = &host_programs->bss->samples;
	struct hf_report_key key = { .port = 80, .protocol = IPPROTO_TCP };
	struct hf_service_report report;
	struct hf_ms now = hf_now();
	size_t length;

	for (uint32_t i = 0; i < HF_SAMPLE_CELLS; i++)
		if (watch->tag[i])
			now.ms = (1LL << 32) + watch->cell[i].syn_at + seconds * 1000LL + 300;
	hf_results_update(&results, watch, now);
	hf_address_parse(family == 4 ? VIP4 : VIP6, &key.vip);
	assert_true(hf_results_find(results.key, &key) >= 0);
	sent->service[sent->count++] = hf_results_get(&results, &key, now)->report;
	length = hf_report_write(bytes, sent);
	assert_int_equal(hf_report_read(bytes, length - 1, &got), -EAGAIN);
	assert_int_equal(hf_report_read(bytes, length, &got), 0);
	report = *hf_report_find(got, &key);
	*sum = (struct hf_second_stats){ .syn_retries = 0 };
	for (int i = 0; i < HF_REPORT_SECONDS; i++) {
		sum->syn_retries += report.second[i].syn_retries;
		for (int r = 0; r < HF_RESULTS; r++)
			sum->count[r] += report.second[i].count[r];
	}
	free(sent);
	free(got);
	return report;
}

static void connections_get_their_result(void **state)
{
	static const struct {
		const char *events;
		enum hf_conn_result result;
		bool is_repeated;
	} cases[] = {
		{ "S", HF_RESULT_OPENING, false },
		{ "Sr", HF_RESULT_REFUSED, false },
		{ "S..", HF_RESULT_DROPPED, false },
		{ "S.S.", HF_RESULT_DROPPED, true },
		{ "Ss..", HF_RESULT_UNCONFIRMED, false },
		{ "Ss.Ss.", HF_RESULT_UNCONFIRMED, true },
		{ "SsR..", HF_RESULT_NONE, false },
		{ "S.SsADd", HF_RESULT_ANSWERED, false },
		{ "SsAD...", HF_RESULT_PENDING, false },
		{ "SsAd", HF_RESULT_ANSWERED, false },
		{ "SsADF..d", HF_RESULT_ANSWERED, false },
		{ "SsA.DFf", HF_RESULT_OPENED, false },
		{ "SAD.........", HF_RESULT_OPENED,
		  false }, /* answers leave by another interface */
		{ "SsADaf", HF_RESULT_CUT, false },
		{ "SsADrF", HF_RESULT_CUT, false },
		{ "SsADa..F.d", HF_RESULT_ABANDONED, false },
		{ "SsAD..d.F", HF_RESULT_ANSWERED, false },
		{ "SsADa..Ff", HF_RESULT_ABANDONED, false },
		{ "SsADa............", HF_RESULT_WAITING, false },
		{ "SsAD.......D.......", HF_RESULT_PENDING, false },
		{ "SsA..F", HF_RESULT_IDLE, false },
	};
	struct hf_second_stats sum;

	(void)state;
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
		const char *events = cases[i / 2].events;
		uint32_t seconds = 0;

		forget_all();
		family = i % 2 ? 6 : 4;
		play(events, 1234);
		for (const char *e = events; *e; e++)
			seconds += *e == '.';
		report_after(seconds, &sum);
		for (enum hf_conn_result r = HF_RESULT_OPENING; r < HF_RESULTS; r++)
			if (sum.count[r] != (r == cases[i / 2].result))
				fail_msg("%s, IPv%d: %u of result %d", events, family, sum.count[r],
					 r);
		assert_int_equal(sum.syn_retries, cases[i / 2].is_repeated);
	}
}

static void a_late_answer_corrects_the_count(void **state)
{
	struct hf_second_stats sum;

	(void)state;
	forget_all();
	play("SsAD", 1234);
	report_after(12, &sum);
	assert_int_equal(sum.count[HF_RESULT_WAITING], 1);
	play("d", 1234);
	report_after(13, &sum);
	assert_int_equal(sum.count[HF_RESULT_WAITING], 0);
	assert_int_equal(sum.count[HF_RESULT_ANSWERED], 1);
	for (uint32_t i = 0; i < HF_SAMPLE_CELLS; i++)
		assert_int_equal(host_programs->bss->samples.tag[i], 0);
}

static void clients_that_leave_together_count_in_one_second(void **state)
{
	struct hf_service_report report;
	struct hf_second_stats sum;

	(void)state;
	forget_all();
	play("SsAD....", 1234);
	play("SsAD....", 1235);
	play("F", 1234);
	play("F", 1235);
	report = report_after(8, &sum);
	assert_int_equal(sum.count[HF_RESULT_ABANDONED], 2);
	for (int i = 1, first = 0; i < HF_REPORT_SECONDS; i++) {
		first += !report.second[first].count[HF_RESULT_ABANDONED];
		assert_true(i - first < 3 || !report.second[i].count[HF_RESULT_ABANDONED]);
	}
}

static void checks_are_not_clients(void **state)
{
	struct hf_service_report report;
	struct hf_second_stats sum;

	(void)state;
	for (int i = 0; i < 2; i++) {
		forget_all();
		family = i ? 6 : 4;
		ttl = HF_CHECK_TTL;
		play("SsADd", 1234);
		report = report_after(0, &sum);
		assert_int_equal(report.check, HF_RESULT_ANSWERED);
		assert_int_equal(report.facts, 0);
		assert_int_equal(sum.count[HF_RESULT_ANSWERED], 0);
	}
}

static void few_clients_share_a_cell(void **state)
{
	struct hf_second_stats sum;

	(void)state;
	forget_all();
	for (uint16_t port = 40000; port < 40400; port += 2)
		play("SsADd", port);
	report_after(30, &sum);
	assert_in_range(sum.count[HF_RESULT_ANSWERED], 170, 200);
}

/* Whether the doctor learns that clients ask for the port. */
static bool is_noted_for_doctor(uint8_t flags, uint16_t port)
{
	const int map = bpf_map__fd(host_programs->maps.last_syns);
	struct hf_host_port key;
	struct frame inner, f;

	frame_flow(&inner, IPPROTO_TCP, CLIENT4, 25, VIP4, port, flags, 0);
	host_ipip(&f, &inner, NODE4, BACKEND4);
	host_inward(&f);
	for (int err = bpf_map_get_next_key(map, NULL, &key); !err;
	     err = bpf_map_get_next_key(map, &key, &key))
		if (key.port == htons(port))
			return true;
	return false;
}

static void the_hosts_own_connections_are_not_clients(void **state)
{
	(void)state;
	assert_true(is_noted_for_doctor(HF_TCP_SYN, 50001));
	assert_false(is_noted_for_doctor(HF_TCP_SYN | HF_TCP_ACK, 50002));
}

static int begin_in_tc(void **state)
{
	host_is_in_tc = true;
	return host_begin(state);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(connections_get_their_result),
		cmocka_unit_test(a_late_answer_corrects_the_count),
		cmocka_unit_test(clients_that_leave_together_count_in_one_second),
		cmocka_unit_test(checks_are_not_clients),
		cmocka_unit_test(the_hosts_own_connections_are_not_clients),
		cmocka_unit_test(few_clients_share_a_cell),
	};

	return cmocka_run_group_tests(tests, host_begin, host_end) |
	       cmocka_run_group_tests(tests, begin_in_tc, host_end);
}
