// SPDX-License-Identifier: BSD-2-Clause
/* Which connections are tickled and reset when a backend is terminated. */
#include "lbnode/resets/core/resets.h"

#include <string.h>

#include "lbnode/bpf/maps/pin.h"
#include "tests/unit/unit.h"

enum { CLIENT, OLD, OTHER, PORTS = 8, POOL = 3 };

static struct hf_agents agents;
static struct hf_resets resets;
static struct hf_ms now;
/* By the client's port, and by receiver. */
static uint32_t tickles[PORTS][OTHER + 1], reset_seq[PORTS][OTHER + 1];
static uint64_t pins[PORTS];
static bool is_in_doubt; /* for report() */

static void count_segment(void *context, const struct hf_segment *segment)
{
	const uint16_t port = ntohs(segment->conn->client_port);

	(void)context;
	if (segment->flags == HF_TCP_RST)
		reset_seq[port][segment->backend] = segment->seq;
	else
		tickles[port][segment->backend]++;
}

static uint64_t find_pin(void *context, const struct hf_conn_tuple *conn)
{
	(void)context;
	return pins[ntohs(conn->client_port)];
}

static struct hf_conn_tuple conn_of(uint16_t port, uint16_t pool)
{
	return (struct hf_conn_tuple){ .client_port = htons(port), .pool = pool, .family = 4 };
}

static void list(struct hf_conn_tuple *conns, uint32_t count)
{
	agents.by_backend[OLD].tuples = (struct hf_conn_tuples){ conns, count };
	agents.by_backend[OLD].list.as_of = now;
}

static void report(uint16_t port, uint8_t tcp_flags, uint16_t backend)
{
	const struct hf_segment_report segment = { conn_of(port, POOL), 111,	    222, backend,
						   tcp_flags,		is_in_doubt };

	hf_resets_on_report(&resets, &segment, now);
}

static void terminate(void)
{
	struct hf_pool_backend old = { POOL, OLD };

	assert_int_equal(hf_resets_set_terminated(&resets, &old, 1, now), 0);
}

static void run_as(struct hf_node_rank rank, int ms)
{
	memset(tickles, 0, sizeof(tickles));
	for (const int64_t end = now.ms + ms; now.ms < end; now.ms += 50)
		hf_resets_tick(&resets, rank, now);
}

static void run(int ms)
{
	run_as((struct hf_node_rank){ 0, 1 }, ms);
}

static void note_running(void *context, struct hf_pool_backend of)
{
	*(bool *)context = of.pool == POOL && of.backend == OLD;
}

static bool is_running(void)
{
	bool result = false;

	resets.context = &result;
	hf_resets_visit_running(&resets, note_running, now);
	resets.context = NULL;
	return result;
}

static int begin(void **state)
{
	static const struct hf_resets_ops ops = { count_segment, find_pin };

	(void)state;
	now = HF_MS(10000);
	is_in_doubt = false;
	resets = (struct hf_resets){ .ops = &ops, .agents = &agents };
	memset(&agents.by_backend[OLD], 0, sizeof(agents.by_backend[OLD]));
	memset(reset_seq, 0, sizeof(reset_seq));
	memset(pins, 0, sizeof(pins));
	return 0;
}

static int end(void **state)
{
	(void)state;
	hf_resets_free(&resets);
	return 0;
}

static void a_dead_servers_last_list_is_tickled_for_a_while(void **state)
{
	struct hf_conn_tuple conns[] = { conn_of(1, POOL), conn_of(2, POOL + 1) };

	(void)state;
	list(conns, 2);
	terminate();
	run(50);
	assert_int_equal(tickles[1][CLIENT], 4);
	assert_int_equal(tickles[2][CLIENT], 0);
	assert_true(is_running());
	run(6000);
	assert_int_equal(tickles[1][CLIENT], 16);

	terminate();
	run(60000);
	assert_int_equal(tickles[1][CLIENT], 0);
	assert_false(is_running());
}

static void a_server_that_returns_loses_its_ends(void **state)
{
	struct hf_conn_tuple conn = conn_of(1, POOL);

	(void)state;
	list(&conn, 1);
	terminate();
	run(10000);
	list(&conn, 1);
	run(50);
	assert_int_equal(tickles[1][OLD], 4);
	report(1, HF_TCP_RST, OTHER);
	assert_int_equal(reset_seq[1][OLD], 111);
	assert_int_equal(reset_seq[1][OTHER] + reset_seq[1][CLIENT], 0);
}

static void a_client_is_reset_if_no_backend_is_left(void **state)
{
	(void)state;
	terminate();
	report(1, HF_TCP_ACK, HF_NO_BACKEND);
	assert_int_equal(reset_seq[1][CLIENT], 222);
	assert_int_equal(reset_seq[1][OLD], 111);
}

static void only_the_list_ends_a_doubt(void **state)
{
	struct hf_conn_tuple conn = conn_of(1, POOL);

	(void)state;
	list(&conn, 1);
	terminate();
	is_in_doubt = true;
	report(1, HF_TCP_ACK, HF_NO_BACKEND);
	report(2, HF_TCP_ACK, HF_NO_BACKEND);
	assert_int_equal(reset_seq[1][CLIENT], 222);
	assert_int_equal(reset_seq[1][OLD], 111);
	assert_int_equal(reset_seq[2][CLIENT] + reset_seq[2][OLD], 0);
}

static void syns_cover_connections_that_are_younger_than_the_list(void **state)
{
	(void)state;
	report(1, HF_TCP_SYN, OLD);
	run(2000);
	list(NULL, 0);
	report(2, HF_TCP_SYN, OLD);
	report(3, HF_TCP_SYN, OTHER);
	terminate();
	run(50);
	assert_int_equal(tickles[2][CLIENT], 4);
	assert_int_equal(tickles[1][CLIENT] + tickles[3][CLIENT], 0);
}

static void without_lbhost_an_open_connection_outlasts_short_ones(void **state)
{
	(void)state;
	pins[1] = hf_pin(1 << 20, OLD, HF_PIN_ESTABLISHED);
	report(1, HF_TCP_SYN, OLD);
	for (int i = 0; i < 200000; i++)
		report(2, HF_TCP_SYN, OLD);
	terminate();
	run(50);
	assert_int_equal(tickles[1][CLIENT], 4);
	assert_int_equal(tickles[2][CLIENT], 0);
}

static void nodes_share_a_list_and_stand_in_for_each_other(void **state)
{
	struct hf_conn_tuple conns[] = { conn_of(2, POOL), conn_of(4, POOL) };

	(void)state;
	list(conns, 2);
	terminate();
	run_as((struct hf_node_rank){ 0, 2 }, 50);
	assert_int_equal(tickles[2][CLIENT], 0);
	assert_int_equal(tickles[4][CLIENT], 4);
	run_as((struct hf_node_rank){ 0, 2 }, 1000);
	assert_int_equal(tickles[2][CLIENT], 4);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_dead_servers_last_list_is_tickled_for_a_while),
		TEST(a_server_that_returns_loses_its_ends),
		TEST(a_client_is_reset_if_no_backend_is_left),
		TEST(only_the_list_ends_a_doubt),
		TEST(syns_cover_connections_that_are_younger_than_the_list),
		TEST(without_lbhost_an_open_connection_outlasts_short_ones),
		TEST(nodes_share_a_list_and_stand_in_for_each_other),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
