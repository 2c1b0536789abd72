// SPDX-License-Identifier: BSD-2-Clause
/* Subflows of MPTCP connections go where their connection is: by its token, which clients' packets
 * tell, and which may come from another node. */
#include <bpf/bpf.h>
#include <netinet/in.h>
#include <sodium.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/packet/base.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT "192.0.2.99"
#define OTHER  "192.0.2.98" /* the same client's */
#define VIP    "203.0.113.1"

#define CONFIG                                                                        \
	"cluster: {insecure: true}\n"                                                 \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"                         \
	"services:\n"                                                                 \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p, mptcp: true}\n" \
	"  - {address: 203.0.113.1, port: 81, protocol: tcp, pool: p}\n"              \
	"pools:\n"                                                                    \
	"  - name: p\n"                                                               \
	"    backends:\n"                                                             \
	"      - {name: be1, address: 192.0.2.1}\n"                                   \
	"      - {name: be2, address: 192.0.2.2}\n"                                   \
	"      - {name: be3, address: 192.0.2.3}\n"                                   \
	"      - {name: be4, address: 192.0.2.4}\n"

static struct harness h;
static struct outer o;
static struct ring_buffer *held_ring, *questions;
static struct hf_held_packet held;
static struct hf_flow_query question;
static struct hf_urgent_export urgent;
static int taken;

static int take_held(void *context, void *data, size_t size)
{
	(void)context;
	assert_int_equal(size, sizeof(held));
	memcpy(&held, data, sizeof(held));
	return 0;
}

static int take_question(void *context, void *data, size_t size)
{
	(void)context;
	if (size == sizeof(struct hf_early_export)) /* no backend here has lbhost */
		return 0;
	taken++;
	if (size == sizeof(question))
		memcpy(&question, data, size);
	else if (size == sizeof(urgent))
		memcpy(&urgent, data, size);
	else
		fail();
	return 0;
}

static int take_questions(void)
{
	taken = 0;
	ring_buffer__consume(questions);
	return taken;
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h, CONFIG, HF_BUCKETS_MIN);
	held_ring = ring_buffer__new(bpf_map__fd(h.bpf->maps.held), take_held, NULL, NULL);
	questions = ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), take_question, NULL, NULL);
	return 0;
}

static int end(void **state)
{
	(void)state;
	ring_buffer__free(held_ring);
	ring_buffer__free(questions);
	harness_close(&h);
	return 0;
}

static void segment(struct frame *f, const char *from, uint16_t port, uint16_t service,
		    uint8_t flags, const uint8_t *options, size_t length)
{
	frame_ethernet(f);
	frame_ipv4(f, from, VIP);
	frame_tcp(f, port, service, flags);
	f->bytes[f->l4 + 12] = (5 + length / 4) << 4;
	if (length)
		frame_append(f, options, length);
	frame_finish(f);
}

static int backend_of(const struct frame *f)
{
	expect_forwarded(&h, f, &o);
	return o.destination[3];
}

/* The server's key of the nth connection, as clients repeat it; and its token. */
static void make_keys(uint8_t option[20], uint32_t n)
{
	memcpy(option, (const uint8_t[]){ 30, 20, 1, 0x81, 9, 9, 9, 9, 9, 9, 9, 9 }, 12);
	memset(option + 12, 7, 4);
	memcpy(option + 16, &n, 4);
}

static void make_join(uint8_t option[12], uint32_t n)
{
	uint8_t keys[20], hash[crypto_hash_sha256_BYTES];

	make_keys(keys, n);
	crypto_hash_sha256(hash, keys + 12, 8);
	memcpy(option, (const uint8_t[]){ 30, 12, 0x10, 2 }, 4);
	memcpy(option + 4, hash, 4);
	memset(option + 8, 5, 4);
}

/* Opens the nth connection, and returns its backend. */
static int connect_to(uint16_t service, uint32_t n)
{
	const uint8_t capable[] = { 30, 4, 1, 0x81 };
	uint8_t keys[20];
	struct frame f;
	int backend;

	make_keys(keys, n);
	segment(&f, CLIENT, 1000 + n, service, HF_TCP_SYN, capable, sizeof(capable));
	backend = backend_of(&f);
	segment(&f, CLIENT, 1000 + n, service, HF_TCP_ACK, keys, sizeof(keys));
	assert_int_equal(backend_of(&f), backend);
	return backend;
}

static void join(struct frame *f, uint16_t port, uint16_t service, uint32_t n)
{
	uint8_t option[12];

	make_join(option, n);
	segment(f, OTHER, port, service, HF_TCP_SYN, option, sizeof(option));
}

static void subflows_follow_their_connection(void **state)
{
	struct frame f;

	(void)state;
	for (uint32_t n = 0; n < 40; n++) {
		int backend = connect_to(80, n);

		join(&f, 2000 + n, 80, n);
		assert_int_equal(backend_of(&f), backend);
		segment(&f, OTHER, 2000 + n, 80, HF_TCP_ACK, NULL, 0);
		assert_int_equal(backend_of(&f), backend);
		/* And once more from that port, when that subflow has ended. */
		segment(&f, OTHER, 2000 + n, 80, HF_TCP_ACK | HF_TCP_FIN, NULL, 0);
		assert_int_equal(backend_of(&f), backend);
		backend = connect_to(80, 100 + n);
		join(&f, 2000 + n, 80, 100 + n);
		assert_int_equal(backend_of(&f), backend);
	}
	assert_int_equal(harness_counter(&h, HF_COUNT_JOINS), 80);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_NEW), 160);
	assert_int_equal(harness_service_traffic(&h, 0).flows, 160);
	assert_int_equal(harness_service_traffic(&h, 0).packets, 40 * 8);
}

/* The packet with the keys may be lost, and the first one with data has them, too. A repeated SYN
 * changes nothing. */
static void data_has_the_keys_too(void **state)
{
	uint8_t keys[24] = { 0 };
	struct frame f;
	int backend;

	(void)state;
	for (uint32_t n = 0; n < 20; n++) {
		segment(&f, CLIENT, 1000 + n, 80, HF_TCP_SYN, NULL, 0);
		backend = backend_of(&f);
		assert_int_equal(backend_of(&f), backend);
		make_keys(keys, n);
		keys[1] = 24;
		segment(&f, CLIENT, 1000 + n, 80, HF_TCP_ACK, keys, sizeof(keys));
		assert_int_equal(backend_of(&f), backend);
		join(&f, 2000 + n, 80, n);
		assert_int_equal(backend_of(&f), backend);
	}
}

/* A subflow that was refused leaves a pin, and its port may soon be another one's. */
static void refused_subflows_give_way(void **state)
{
	struct frame f;
	int backend;

	(void)state;
	for (uint32_t n = 0; n < 20; n++) {
		join(&f, 2000 + n, 80, n); /* of no connection */
		backend_of(&f);
		backend = connect_to(80, 100 + n);
		join(&f, 2000 + n, 80, 100 + n);
		assert_int_equal(backend_of(&f), backend);
		/* But no established one does, whatever token its SYN has. */
		segment(&f, OTHER, 2000 + n, 80, HF_TCP_ACK, NULL, 0);
		assert_int_equal(backend_of(&f), backend);
		connect_to(80, 200 + n);
		join(&f, 2000 + n, 80, 200 + n);
		assert_int_equal(backend_of(&f), backend);
	}
}

/* A port that was another connection's, whose pin lives. */
static void old_ports_have_keys_too(void **state)
{
	struct frame f;
	int backend;

	(void)state;
	for (uint32_t n = 0; n < 20; n++) {
		segment(&f, CLIENT, 1000 + n, 80, HF_TCP_SYN, NULL, 0);
		backend = backend_of(&f);
		segment(&f, CLIENT, 1000 + n, 80, HF_TCP_ACK, NULL, 0);
		assert_int_equal(backend_of(&f), backend);
		assert_int_equal(backend_of(&f), backend);
		assert_int_equal(connect_to(80, n), backend);
		join(&f, 2000 + n, 80, n);
		assert_int_equal(backend_of(&f), backend);
	}
}

static int count_pins(void)
{
	int pins = 0;

	for (uint32_t i = 0; i < h.buckets; i++)
		for (int k = 0; k < HF_BUCKET_PINS; k++)
			pins += h.flows[i].pin[k] != 0;
	return pins;
}

/* Not even one that is reset, or silent for a while, before each packet with other keys. */
static void a_connection_has_one_token(void **state)
{
	uint8_t keys[20];
	struct frame f;
	__u64 pin = 0, *cell;

	(void)state;
	connect_to(80, 0);
	assert_int_equal(count_pins(), 2);
	for (uint32_t n = 1; n < 100; n++) {
		segment(&f, CLIENT, 1000, 80, HF_TCP_RST, NULL, 0);
		backend_of(&f);
		make_keys(keys, n);
		segment(&f, CLIENT, 1000, 80, HF_TCP_ACK, keys, sizeof(keys));
		backend_of(&f);
		cell = hf_flow_find((struct hf_flow_table){ h.flows, h.buckets },
				    harness_digest(&f), &pin);
		*cell = hf_pin_armed(pin);
		backend_of(&f);
	}
	assert_int_equal(count_pins(), 2);
}

/* However many ports it has. */
static void a_source_has_a_rate_of_tokens(void **state)
{
	const uint64_t began = verdict_us();

	(void)state;
	for (uint32_t n = 0; n < 6000; n++)
		connect_to(80, n);
	expect_limited(count_pins() - 6000, 4096, 10000, began);
	assert_int_equal(harness_counter(&h, HF_COUNT_TOKENS_LIMITED), 12000 - count_pins());
}

/* How many of 40 subflows go to their connection's backend: a fourth does by chance. */
static int count_joined(uint16_t service)
{
	struct frame f;
	int joined = 0;

	for (uint32_t n = 0; n < 40; n++) {
		int backend = connect_to(service, n);

		join(&f, 2000 + n, service, n);
		joined += backend_of(&f) == backend;
	}
	return joined;
}

static void only_where_it_is_asked_for(void **state)
{
	(void)state;
	assert_in_range(count_joined(81), 0, 39);
	assert_int_equal(harness_counter(&h, HF_COUNT_JOINS), 0);
	assert_int_equal(count_joined(80), 40);
}

/* The connection began on another node: its owners are asked, and the SYN waits. */
static void unknown_connections_are_asked_for(void **state)
{
	static const struct hf_cluster alone = { .self = 1, .own_family = 4 };
	const struct hf_flow_table table = { h.flows, h.buckets };
	uint16_t be3 = harness_backend_id(&h, "p", "be3");
	struct frame f;

	(void)state;
	harness_put_cluster(&h, &alone);
	for (uint32_t n = 0; n < 20; n++) {
		uint64_t dropped = harness_counter(&h, HF_COUNT_DROP_JOIN);

		join(&f, 2000 + n, 80, n);
		expect_dropped(&h, &f, HF_COUNT_JOINS_HELD);
		assert_int_equal(ring_buffer__consume(held_ring), 1);
		assert_int_equal(take_questions(), 1);
		assert_true(question.is_join);
		assert_int_equal(question.flow_hash, held.datagram_key);
		/* Nobody knows it. The client tries again, and now they do. */
		assert_int_equal(verdict_run_held(&h, &held), XDP_DROP);
		assert_int_equal(harness_counter(&h, HF_COUNT_DROP_JOIN), dropped + 1);
		assert_int_equal(ring_buffer__consume(held_ring), 0);
		hf_flow_insert(table, question.flow_hash,
			       hf_pin(question.flow_hash, be3, HF_PIN_ESTABLISHED));
		assert_int_equal(verdict_run_held(&h, &held), XDP_TX);
		assert_null(outer_decode(verdict_out, verdict_length, &o));
		assert_int_equal(o.destination[3], 3);
		segment(&f, OTHER, 2000 + n, 80, HF_TCP_ACK, NULL, 0);
		assert_int_equal(backend_of(&f), 3);
	}
}

/* A connection is told to others as soon as its keys are seen. */
static void connections_are_told_at_once(void **state)
{
	struct frame f;

	(void)state;
	connect_to(80, 5);
	assert_int_equal(take_questions(), 1);
	connect_to(81, 6);
	assert_int_equal(take_questions(), 0);
	join(&f, 2000, 80, 5);
	backend_of(&f);
	assert_int_not_equal(urgent.flow_hash, 0);
}

/* Made-up tokens cost nobody a pin. */
static void floods_of_joins_leave_nothing(void **state)
{
	static const struct hf_cluster alone = { .self = 1, .own_family = 4 };
	struct frame f;

	(void)state;
	harness_put_cluster(&h, &alone);
	for (uint32_t n = 0; n < 30000; n++) {
		join(&f, 1024 + n, 80, n);
		assert_int_equal(verdict_run(&h, &f), XDP_DROP);
	}
	assert_int_equal(count_pins(), 0);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(subflows_follow_their_connection), T(data_has_the_keys_too),
		T(refused_subflows_give_way),	     T(old_ports_have_keys_too),
		T(only_where_it_is_asked_for),	     T(unknown_connections_are_asked_for),
		T(connections_are_told_at_once),     T(floods_of_joins_leave_nothing),
		T(a_connection_has_one_token),	     T(a_source_has_a_rate_of_tokens),
	};

	return cmocka_run_group_tests_name("subflow", tests, NULL, NULL);
}
