// SPDX-License-Identifier: BSD-2-Clause
/* The new flows of a sticky client go where its pin leads, as long as that backend keeps it. */
#include <bpf/bpf.h>
#include <netinet/in.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/base/format.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT "192.0.2.99"
#define VIP    "203.0.113.1"

enum port { PLAIN = 80, MPTCP, STATELESS };

#define CONFIG_WITH(keys)                                                                 \
	"cluster: {insecure: true}\n"                                                     \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"                             \
	"services:\n"                                                                     \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"                  \
	"  - {address: 203.0.113.1, port: 80, protocol: udp, pool: p}\n"                  \
	"  - {address: 203.0.113.1, port: 81, protocol: tcp, pool: p, mptcp: true}\n"     \
	"  - {address: 203.0.113.1, port: 82, protocol: udp, pool: p, stateless: true}\n" \
	"pools:\n"                                                                        \
	"  - name: p\n"                                                                   \
	"    affinity: client\n" keys "    backends:\n"                                   \
	"      - {name: be1, address: 192.0.2.1}\n"                                       \
	"      - {name: be2, address: 192.0.2.2}\n"                                       \
	"      - {name: be3, address: 192.0.2.3}\n"

static struct harness h;
static struct ring_buffer *held_ring, *questions;
static struct hf_held_packet held;
static struct hf_flow_query query;
static uint16_t next_port;

static int take_held(void *context, void *data, size_t size)
{
	(void)context;
	memcpy(&held, data, size);
	return 0;
}

static int take_query(void *context, void *data, size_t size)
{
	(void)context;
	if (size == sizeof(query))
		memcpy(&query, data, size);
	return 0;
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h, CONFIG_WITH(""), HF_BUCKETS_MIN);
	held_ring = ring_buffer__new(bpf_map__fd(h.bpf->maps.held), take_held, NULL, NULL);
	questions = ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), take_query, NULL, NULL);
	next_port = 2000;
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

static uint16_t id_of(int backend)
{
	return harness_backend_id(&h, "p", HF_FORMAT("be%d", backend));
}

static void choose(int backend)
{
	harness_set_slots(&h, id_of(backend), HF_NO_BACKEND);
}

static int backend_of(const struct frame *f)
{
	struct outer o;

	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	return o.destination[3];
}

static void begin_flow(struct frame *f, const char *client, uint8_t protocol, enum port port)
{
	frame_flow(f, protocol, client, next_port++, VIP, port, HF_TCP_SYN, 0);
}

static int new_flow(uint8_t protocol, enum port port)
{
	struct frame f;

	begin_flow(&f, CLIENT, protocol, port);
	return backend_of(&f);
}

static void expect_client_on(int backend)
{
	assert_int_equal(new_flow(IPPROTO_TCP, PLAIN), backend);
	assert_int_equal(new_flow(IPPROTO_UDP, PLAIN), backend);
	assert_int_equal(new_flow(IPPROTO_TCP, MPTCP), backend);
	assert_int_equal(new_flow(IPPROTO_UDP, STATELESS), backend);
}

static void a_client_stays_when_its_slot_changes(void **state)
{
	(void)state;
	choose(1);
	expect_client_on(1);
	choose(2);
	expect_client_on(1);
	harness_settle(&h);
	expect_client_on(1);
}

static void without_a_timeout_only_the_hash_counts(void **state)
{
	(void)state;
	harness_apply(&h, CONFIG_WITH("    affinity_timeout: 0\n"));
	choose(1);
	expect_client_on(1);
	choose(2);
	expect_client_on(2);
}

static void a_client_leaves_a_backend_that_is_down_for_good(void **state)
{
	(void)state;
	choose(1);
	expect_client_on(1);
	harness_set_down(&h, 0, true);
	choose(2);
	expect_client_on(2);
	harness_set_down(&h, 0, false);
	choose(1);
	expect_client_on(2);
}

static void a_client_leaves_a_backup_that_is_not_needed(void **state)
{
	(void)state;
	choose(1);
	expect_client_on(1);
	h.plan->pools[0].backends[0].weight = 0;
	harness_plan(&h, 1000);
	choose(2);
	expect_client_on(2);
}

static void a_closed_port_moves_the_client_for_all_services(void **state)
{
	const __u64 key = hf_port_penalty_key(0, htons(PLAIN), id_of(1));
	const struct hf_penalty_value closed = { .share = 0 };
	const int fd = bpf_map__fd(h.bpf->maps.penalties);

	(void)state;
	choose(1);
	expect_client_on(1);
	choose(2);
	assert_int_equal(bpf_map_update_elem(fd, &key, &closed, BPF_ANY), 0);
	h.bpf->bss->has_penalties = true;
	expect_client_on(2);
}

/* A node usually finds a backend down a moment before the cluster does. */
static void a_client_leaves_a_backend_that_fails_only_here(void **state)
{
	(void)state;
	choose(1);
	expect_client_on(1);
	h.plan->pools[0].backends[0].fails_only_locally = true;
	harness_plan(&h, 1000);
	choose(2);
	expect_client_on(2);
	harness_set_down(&h, 0, true);
	choose(3);
	expect_client_on(2);
}

static struct hf_cluster cluster;

/* The node has a peer, but no next hop for it. All slots have just changed to backend 2. */
static void join_a_changed_cluster(void)
{
	static const struct hf_cluster nothing;
	static uint16_t owners[HF_SHARDS]; /* the first node */
	static struct hf_cluster_report report = {
		.self = 2,
		.node = { { .id = 1, .ready = true }, { .id = 2, .ready = true } },
		.node_count = 2,
		.replicas = 1,
		.owners = owners,
	};

	hf_address_parse("198.51.100.33", &report.node[0].address);
	hf_address_parse("198.51.100.17", &report.node[1].address);
	assert_int_equal(hf_cluster_build(&cluster, &report, &nothing), 0);
	harness_put_cluster(&h, &cluster);
	harness_fill_slots(&h, (struct hf_slot){ id_of(2), .flags = HF_SLOT_RECENTLY_CHANGED });
}

static void an_unknown_client_waits_for_the_owners(void **state)
{
	struct outer o;
	struct frame f;
	__u64 pin = 0, *cell;

	(void)state;
	join_a_changed_cluster();
	begin_flow(&f, CLIENT, IPPROTO_TCP, PLAIN);
	expect_dropped(&h, &f, HF_COUNT_CLIENTS_HELD);
	assert_int_equal(ring_buffer__consume(held_ring), 1);
	assert_int_equal(ring_buffer__consume(questions), 1);
	assert_true(query.is_client && held.awaits_client);
	assert_int_equal(query.flow_hash, held.datagram_key);
	assert_int_equal(query.tentative_backend, id_of(2));
	cell = hf_flow_find((struct hf_flow_table){ h.flows, h.buckets }, query.flow_hash, &pin);
	assert_non_null(cell);
	*cell = hf_pin_with_backend(pin, id_of(3));
	assert_int_equal(verdict_run_held(&h, &held), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_int_equal(o.destination[3], 3);
	assert_int_equal(new_flow(IPPROTO_TCP, MPTCP), 3);
}

static void in_a_slot_that_has_not_changed_nobody_waits(void **state)
{
	(void)state;
	join_a_changed_cluster();
	harness_fill_slots(&h, (struct hf_slot){ id_of(2), .flags = 0 });
	expect_client_on(2);
}

/* The datagram may be of a flow that the client has left on the slot's choice. */
static void other_nodes_see_the_datagram_of_a_client_that_has_moved(void **state)
{
	struct frame f;

	(void)state;
	choose(1);
	assert_int_equal(new_flow(IPPROTO_TCP, PLAIN), 1);
	join_a_changed_cluster();
	harness_set_cluster(&h, &cluster);
	harness_fill_slots(&h, (struct hf_slot){ id_of(2), .flags = 0 });
	begin_flow(&f, CLIENT, IPPROTO_UDP, PLAIN);
	verdict_run(&h, &f);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 1);
}

static void a_client_that_repeats_its_syn_is_asked_about_in_a_flood(void **state)
{
	struct frame f;

	(void)state;
	join_a_changed_cluster();
	begin_flow(&f, CLIENT, IPPROTO_TCP, PLAIN);
	/* Its clock is in steps of some milliseconds, so use the rate up until a SYN finds none. */
	for (uint32_t i = 0; !harness_counter(&h, HF_COUNT_DROP_CLIENT); i++) {
		assert_in_range(i, 0, 65535);
		begin_flow(&f, HF_FORMAT("198.18.%u.%u", i >> 8, i & 255), IPPROTO_TCP, PLAIN);
		assert_int_equal(verdict_run(&h, &f), XDP_DROP);
		ring_buffer__consume(held_ring);
		ring_buffer__consume(questions);
	}
	expect_dropped(&h, &f, HF_COUNT_CLIENTS_HELD);
}

static void forged_sources_evict_nothing_established(void **state)
{
	struct frame f;

	(void)state;
	for (uint32_t bucket = 0; bucket < h.buckets; bucket++)
		for (uint64_t i = 0; i < HF_BUCKET_PINS; i++)
			h.flows[bucket].pin[i] = hf_pin(i << 8, id_of(1), HF_PIN_UDP);
	for (uint32_t i = 0; i < 250; i++) {
		begin_flow(&f, HF_FORMAT("198.18.0.%u", i), IPPROTO_UDP, STATELESS);
		backend_of(&f);
	}
	for (uint32_t bucket = 0; bucket < h.buckets; bucket++)
		for (uint32_t i = 0; i < HF_BUCKET_PINS; i++)
			assert_int_equal(hf_pin_state(h.flows[bucket].pin[i]), HF_PIN_UDP);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(a_client_stays_when_its_slot_changes),
		T(without_a_timeout_only_the_hash_counts),
		T(a_client_leaves_a_backend_that_is_down_for_good),
		T(a_client_leaves_a_backup_that_is_not_needed),
		T(a_closed_port_moves_the_client_for_all_services),
		T(a_client_leaves_a_backend_that_fails_only_here),
		T(an_unknown_client_waits_for_the_owners),
		T(in_a_slot_that_has_not_changed_nobody_waits),
		T(other_nodes_see_the_datagram_of_a_client_that_has_moved),
		T(a_client_that_repeats_its_syn_is_asked_about_in_a_flood),
		T(forged_sources_evict_nothing_established),
	};

	return cmocka_run_group_tests_name("sticky", tests, NULL, NULL);
}
