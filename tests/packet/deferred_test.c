// SPDX-License-Identifier: BSD-2-Clause
/* When deferred pins are written (lbnode/bpf/hot/deferred.h). paths_test.c compares their contents
 * with those of other pins. */
#include <arpa/inet.h>
#include <bpf/libbpf.h>
#include <sched.h>
#include <string.h>

#include "lbnode/bpf/maps/deferral.h"
#include "lbnode/bpf/maps/flow_table.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char config[] =
	"cluster: {insecure: true}\n"
	"node: {name: n, addresses: [198.51.100.16/28]}\n"
	"services: [{address: 203.0.113.1, port: 53, protocol: udp, pool: p}]\n"
	"pools: [{name: p, backends: [{name: a, address: 192.0.2.1}, {name: b, address: "
	"192.0.2.2}]}]\n";

static struct harness h;
static cpu_set_t all_cpus;

static void run_on(int cpu)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET(cpu, &set);
	assert_int_equal(sched_setaffinity(0, sizeof(set), &set), 0);
}

/* Stays where it is if there is no other. */
static void move_to_other_cpu(void)
{
	const int own = sched_getcpu();

	for (int cpu = 0; cpu < CPU_SETSIZE; cpu++)
		if (cpu != own && CPU_ISSET(cpu, &all_cpus)) {
			run_on(cpu);
			return;
		}
}

static int begin(void **state)
{
	(void)state;
	run_on(sched_getcpu());
	harness_open(&h, config, HF_BUCKETS_MIN);
	harness_defer_pins(&h);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static struct frame datagram(uint16_t port, bool has_options)
{
	struct frame f;

	frame_ethernet(&f);
	frame_ipv4(&f, "192.0.2.77", "203.0.113.1");
	if (has_options)
		frame_ipv4_options(&f, 4);
	frame_udp(&f, port, 53);
	frame_finish(&f);
	return f;
}

/* Returns the id of the backend that gets it. */
static uint16_t send_as(uint16_t port, bool has_options)
{
	const struct frame f = datagram(port, has_options);
	struct outer o;

	expect_forwarded(&h, &f, &o);
	return harness_backend_id(&h, "p", o.destination[3] == 1 ? "a" : "b");
}

static uint16_t send_from(uint16_t port)
{
	return send_as(port, false);
}

static uint16_t pinned_backend(uint16_t port)
{
	const struct frame f = datagram(port, false);
	__u64 pin;

	return hf_flow_find((struct hf_flow_table){ h.flows, h.buckets }, harness_digest(&f), &pin)
		       ? hf_pin_backend(pin)
		       : HF_NO_BACKEND;
}

static void a_full_queue_is_written(void **state)
{
	uint16_t backend[3 * HF_PIN_QUEUE_SIZE];

	(void)state;
	for (int i = 0; i < 3 * HF_PIN_QUEUE_SIZE; i++) {
		backend[i] = send_from(5000 + i);
		assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_NEW),
				 (i + 1) / HF_PIN_QUEUE_SIZE * HF_PIN_QUEUE_SIZE);
	}
	for (int i = 0; i < 3 * HF_PIN_QUEUE_SIZE; i++)
		assert_int_equal(pinned_backend(5000 + i), backend[i]);
}

static void the_queues_of_all_cpus_are_written_once(void **state)
{
	const uint16_t first = send_from(5000);
	uint16_t second;

	(void)state;
	move_to_other_cpu();
	second = send_from(5001);
	assert_int_equal(pinned_backend(5000), HF_NO_BACKEND);
	harness_flush_pins(&h);
	assert_int_equal(pinned_backend(5000), first);
	assert_int_equal(pinned_backend(5001), second);
	memset(h.flows, 0, h.buckets * sizeof(*h.flows));
	for (int i = 2; i < 2 + HF_PIN_QUEUE_SIZE; i++)
		send_from(5000 + i);
	harness_flush_pins(&h);
	assert_int_equal(pinned_backend(5000) + pinned_backend(5001), HF_NO_BACKEND);
	assert_int_equal(harness_service_traffic(&h, 0).flows, 2 + HF_PIN_QUEUE_SIZE);
}

static void a_change_does_not_overtake_a_queued_pin(void **state)
{
	(void)state;
	for (int has_options = 0; has_options < 2; has_options++) {
		const uint16_t port = 5000 + has_options;

		memset(h.bpf->bss->deferral.mark, 0, HF_PIN_RANGES);
		harness_set_slots(&h, 1, HF_NO_BACKEND);
		assert_int_equal(send_from(port), 1);
		assert_int_equal(pinned_backend(port), HF_NO_BACKEND);
		hf_deferral_mark_all(&h.bpf->bss->deferral);
		harness_set_slots(&h, 2, 1);
		assert_int_equal(send_as(port, has_options), 1);
	}
}

/* With `may_peer_lack_lbnode`, the hot path makes such pins, and otherwise the search. */
static void a_flow_that_has_avoided_its_choice_stays_away(void **state)
{
	(void)state;
	for (int first = 5000; first <= 6000; first += 1000) {
		h.bpf->bss->may_peer_lack_lbnode = first == 5000;
		harness_set_nexthop(&h, "p", "a", 0);
		for (int port = first; port < first + 40; port++)
			assert_int_equal(send_from(port), harness_backend_id(&h, "p", "b"));
		harness_set_nexthop(&h, "p", "a", HARNESS_NEXTHOP_BACK);
		for (int port = first; port < first + 40; port++)
			assert_int_equal(send_from(port), harness_backend_id(&h, "p", "b"));
	}
}

static int count_request(void *count, void *data, size_t size)
{
	(void)data;
	*(int *)count += size == sizeof(struct hf_urgent_export);
	return 0;
}

static void the_second_datagram_shares_a_flow(void **state)
{
	int count = 0;
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), count_request, &count, NULL);

	(void)state;
	send_from(5000);
	send_from(5001);
	send_from(5001);
	assert_int_equal(pinned_backend(5001), HF_NO_BACKEND);
	harness_flush_pins(&h);
	ring_buffer__consume(ring);
	assert_int_equal(count, 1);
	ring_buffer__free(ring);
}

static void a_train_is_queued_twice_at_most(void **state)
{
	(void)state;
	for (int i = 0; i < 2 * HF_PIN_QUEUE_SIZE; i++)
		send_from(5000);
	assert_int_equal(pinned_backend(5000), HF_NO_BACKEND);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_full_queue_is_written),
		TEST(the_queues_of_all_cpus_are_written_once),
		TEST(a_change_does_not_overtake_a_queued_pin),
		TEST(a_flow_that_has_avoided_its_choice_stays_away),
		TEST(the_second_datagram_shares_a_flow),
		TEST(a_train_is_queued_twice_at_most),
	};

	sched_getaffinity(0, sizeof(all_cpus), &all_cpus);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
