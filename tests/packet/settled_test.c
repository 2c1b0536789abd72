// SPDX-License-Identifier: BSD-2-Clause
/* Settled slots (docs/internals/connections.md): packets between the real programs of a node and a
 * backend. The backend has the addresses of all of them, and no connection unless a test makes one.
 */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <ctype.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/dataplane/penalty_map.h"
#include "lbnode/homes/core/agents.h"
#include "lbnode/network/core/probe_frame.h"
#include "lib/packet/returns.h"
#include "lib/packet/tunnel.h"
#include "lbnode/network/core/vip_probe_frame.h"
#include "tests/packet/host.h"
#include "tests/packet/samples.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CONFIG(encapsulation)                                                             \
	"cluster: {insecure: true}\n"                                                     \
	"node: {name: n, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"          \
	"services:\n"                                                                     \
	"  - {address: " VIP4 ", port: 80, protocol: tcp, pool: p}\n"                     \
	"  - {address: " VIP4 ", port: 80, protocol: udp, pool: p}\n"                     \
	"  - {address: '" VIP6 "', port: 80, protocol: tcp, pool: p}\n"                   \
	"pools:\n"                                                                        \
	"  - {name: p, last_chance: false, encapsulation: " encapsulation ", backends: [" \
	"{name: a, address: 192.0.2.1}, {name: b, address: '2001:db8::2'}, "              \
	"{name: c, address: 192.0.2.3}, {name: d, address: '2001:db8::4'}]}\n"

enum { A = 1, B, C, D }; /* their ids, and the last bytes of their addresses */

static struct harness h;
static struct frame ack;

static int begin(void **state)
{
	harness_open(&h, *state, HF_BUCKETS_MIN);
	harness_settle(&h);
	host_add_local("192.0.2.1", HF_HOST_OWN);
	host_add_local("2001:db8::2", HF_HOST_OWN);
	host_add_local("192.0.2.3", HF_HOST_OWN);
	host_add_local("2001:db8::4", HF_HOST_OWN);
	host_client_packet(&ack, 4, HF_TCP_ACK);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static void set_slots(uint16_t choice, uint16_t previous, uint16_t home)
{
	harness_fill_slots(
		&h, (struct hf_slot){ .backend = choice, .previous = previous, .home = home });
}

static struct frame frame_of(const uint8_t *bytes, size_t length)
{
	struct frame f = { .length = length };

	memcpy(f.bytes, bytes, length);
	return f;
}

/* The backends that the packet visits: capitals may send it back, a small letter may not. */
static const char *path_of(const struct frame *packet)
{
	static char path[16];
	struct frame f = *packet;
	struct outer o;

	memset(path, 0, sizeof(path));
	for (int i = 0; i < 15 && verdict_run(&h, &f) == XDP_TX; i++) {
		assert_null(outer_decode(verdict_out, verdict_length, &o));
		assert_memory_equal(o.inner, packet->bytes + packet->l3, o.inner_length);
		path[i] = (o.ttl == 255 ? 'A' : 'a') - A + o.destination[o.family == 4 ? 3 : 15];
		f = frame_of(verdict_out, verdict_length);
		if (host_inward(&f) != XDP_TX)
			break;
		assert_int_equal(host_out_length, f.length);
		f = frame_of(host_out, host_out_length);
	}
	return path;
}

static uint32_t count_pins(void)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < h.buckets * HF_BUCKET_PINS; i++)
		count += h.flows[i / HF_BUCKET_PINS].pin[i % HF_BUCKET_PINS] != 0;
	return count;
}

static void pin_as(uint16_t backend, enum hf_pin_state state)
{
	const uint64_t digest = harness_digest(&ack);

	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, digest,
		    hf_pin(digest, backend, state));
}

static void send_syns(uint16_t first, uint16_t count)
{
	struct frame f;

	for (uint16_t port = first; port < first + count; port++)
		for (int i = 0; i < 2; i++) {
			frame_flow(&f, IPPROTO_TCP, CLIENT4, port, VIP4, 80,
				   i ? HF_TCP_ACK : HF_TCP_SYN, 0);
			assert_int_equal(verdict_run(&h, &f), XDP_TX);
		}
}

static void only_a_sample_of_new_connections_gets_pins(void **state)
{
	const uint64_t began = verdict_us();
	uint32_t sample;

	(void)state;
	set_slots(A, 0, A);
	send_syns(2000, 2000);
	sample = count_pins();
	expect_limited(sample, 20, 100000, began);
	assert_int_equal(harness_backend_traffic(&h, A).flows, 2000);
	h.bpf->bss->pool_modes[0] = HF_POOL_PINS_NEW;
	send_syns(5000, 100);
	h.bpf->bss->pool_modes[0] = HF_POOL_SKIPS_PINS;
	set_slots(B, A, A);
	send_syns(6000, 100);
	set_slots(A, 0, A);
	harness_set_host(&h, A, true, false);
	send_syns(7000, 100);
	assert_int_equal(count_pins(), sample + 300);
}

static uint32_t count_marked_ranges(void)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < HF_PIN_RANGES; i++)
		count += i % 64 && h.bpf->bss->pin_ranges.pools[i];
	return count;
}

/* As if each SYN were for another backend, which had its last sample `ago` microseconds ago. */
static void send_syns_to_many(uint16_t first, uint16_t count, uint64_t ago)
{
	const uint32_t backend = A, all = HF_SAMPLE_CELL_ALL;
	const int watched = bpf_map__fd(h.bpf->maps.watched);
	uint64_t last;

	for (uint16_t port = first; port < first + count; port++) {
		send_syns(port, 1);
		bpf_map_lookup_elem(watched, &all, &last); /* up to 2 s ahead */
		last -= ago;
		bpf_map_update_elem(watched, &backend, &last, 0);
	}
}

static void samples_leave_most_ranges_alone(void **state)
{
	const uint64_t began = verdict_us();
	uint32_t pins;

	(void)state;
	set_slots(A, 0, A);
	send_syns_to_many(2000, 6000, 3000000);
	assert_in_range(count_marked_ranges(), 350, 410 + (verdict_us() - began) / 5000);
	assert_true(count_pins() > count_marked_ranges() + 6000 / 64 / 2);
	send_syns_to_many(8000, 1, 13000000);
	pins = count_pins();
	send_syns_to_many(9000, 500, 13000000);
	assert_int_equal(count_pins(), pins + 500);
	harness_set_host_facts(&h, A,
			       (struct hf_lbhost_flags){ .visible_services = UINT32_MAX,
							 .return_support = true,
							 .has_conn_list = true });
	send_syns_to_many(10000, 1000, 3000000);
	assert_int_equal(count_pins(), pins + 1500);
}

static void backends_are_tried_in_turn(void **state)
{
	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		int connection = host_connect(family);

		host_client_packet(&ack, family, HF_TCP_ACK);
		set_slots(B, C, A);
		assert_string_equal(path_of(&ack), "A");
		close(connection);
		assert_string_equal(path_of(&ack), "ABCa");
		set_slots(B, A, B);
		assert_string_equal(path_of(&ack), "BAb");
	}
	assert_int_equal(count_pins(), 0);
}

static void a_silent_home_comes_last(void **state)
{
	(void)state;
	set_slots(B, A, A);
	harness_set_host(&h, A, false, false);
	assert_string_equal(path_of(&ack), "Ba");
	harness_set_host(&h, A, true, true);
	harness_set_host(&h, B, false, false);
	assert_string_equal(path_of(&ack), "Ab");
}

static void a_returned_packet_is_sampled_once(void **state)
{
	struct hf_tap tap = { 0 };

	(void)state;
	set_slots(A, 0, A);
	samples_open(&h, &tap);
	for (int i = 0; i < 2; i++) {
		assert_true(strlen(path_of(&ack)) > 1);
		assert_int_equal(samples_read().packets, 1);
	}
	samples_close();
}

static void wrong_and_overlooked_pins_cost_a_detour(void **state)
{
	int connection;

	(void)state;
	set_slots(A, 0, A);
	pin_as(D, HF_PIN_ESTABLISHED);
	assert_string_equal(path_of(&ack), "ADAd");
	harness_end_turn(&h);
	connection = host_connect(4);
	assert_string_equal(path_of(&ack), "D");
	close(connection);
	assert_string_equal(path_of(&ack), "DAd");
	/* A return proves nothing, so the pin stays. */
	connection = host_connect(4);
	assert_string_equal(path_of(&ack), "D");
	close(connection);
}

/* A list pins the flow while its packet is at the slot's home. If D counted as tried, other nodes
 * would be asked, and one without that list would have the connection reset. */
static void a_pin_that_comes_during_the_search_is_tried(void **state)
{
	struct frame f;
	struct outer o;

	(void)state;
	set_slots(A, D, A);
	assert_int_equal(verdict_run(&h, &ack), XDP_TX);
	f = frame_of(verdict_out, verdict_length);
	assert_int_equal(host_inward(&f), XDP_TX);
	f = frame_of(host_out, host_out_length);
	pin_as(D, HF_PIN_ESTABLISHED);
	assert_int_equal(verdict_run(&h, &f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_int_equal(o.destination[15], D);
	assert_int_equal(o.ttl, HF_RETURN_TTL);
}

/* Its other services may be hidden, and its new lbhost has not seen a socket of this one yet. */
static void a_restarted_lbhost_still_returns_what_a_wrong_pin_sends(void **state)
{
	(void)state;
	set_slots(A, 0, A);
	pin_as(D, HF_PIN_ESTABLISHED);
	hf_mark_pool_pin_range(&h.bpf->bss->pin_ranges, harness_digest(&ack), 0);
	harness_set_host_facts(
		&h, D,
		(struct hf_lbhost_flags){ .return_support = true, .has_hidden_sockets = true });
	assert_string_equal(path_of(&ack), "d");
	h.bpf->bss->ever_visible_services[D] = UINT32_MAX;
	harness_end_turn(&h);
	assert_string_equal(path_of(&ack), "DAd");
}

/* As while another pool changes. */
static void a_slot_that_stays_reads_only_marked_pins(void **state)
{
	const uint64_t digest = harness_digest(&ack);

	(void)state;
	h.bpf->bss->pool_modes[0] = HF_POOL_PINS_NEW;
	set_slots(A, 0, A);
	pin_as(D, HF_PIN_ESTABLISHED);
	h.bpf->bss->pin_ranges.pools[hf_pin_range(digest)] =
		hf_pool_bit(&h.bpf->bss->pin_ranges, 1);
	assert_memory_equal(path_of(&ack), "AD", 2);
	assert_true(hf_may_have_pin(&h.bpf->bss->pin_ranges, digest, 0));
	harness_end_turn(&h);
	assert_int_equal(path_of(&ack)[0], 'D');
}

static void a_pin_to_an_absent_backend_comes_last(void **state)
{
	const int connection = host_connect(4);

	(void)state;
	set_slots(A, 0, A);
	pin_as(D, HF_PIN_ESTABLISHED);
	hf_mark_pool_pin_range(&h.bpf->bss->pin_ranges, harness_digest(&ack), 0);
	h.bpf->bss->ever_visible_services[D] = UINT32_MAX;
	harness_set_host(&h, D, false, false);
	assert_string_equal(path_of(&ack), "A");
	h.bpf->bss->pool_modes[0] = HF_POOL_PINS_ALL; /* as on a node that has just booted */
	harness_end_turn(&h);
	assert_string_equal(path_of(&ack), "A");
	close(connection);
	assert_string_equal(path_of(&ack), "Ad");
	h.bpf->bss->ever_visible_services[D] = 0;
	harness_end_turn(&h);
	assert_string_equal(path_of(&ack), "d");
}

static void a_udp_flow_leaves_an_absent_backend_that_is_down(void **state)
{
	struct frame datagram;
	uint64_t digest;

	(void)state;
	frame_flow(&datagram, IPPROTO_UDP, CLIENT4, 4242, VIP4, 80, 0, 0);
	digest = harness_digest(&datagram);
	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, digest,
		    hf_pin(digest, D, HF_PIN_UDP));
	harness_set_down(&h, D - A, true);
	harness_set_host(&h, D, false, false);
	h.bpf->bss->ever_visible_services[D] = UINT32_MAX;
	set_slots(A, 0, A);
	assert_string_equal(path_of(&datagram), "a");
}

/* Such a guess would be followed for good, although other nodes may know the flow. */
static void a_lost_return_leaves_no_guess_that_cannot_be_denied(void **state)
{
	(void)state;
	set_slots(A, 0, 0);
	harness_set_host(&h, A, true, false);
	assert_int_equal(verdict_run(&h, &ack), XDP_TX);
	assert_int_equal(harness_counter(&h, HF_COUNT_TRIES), 1);
	assert_int_equal(count_pins(), 0);
	harness_set_host_facts(
		&h, A,
		(struct hf_lbhost_flags){ .visible_services = UINT32_MAX, .return_support = true });
	assert_int_equal(verdict_run(&h, &ack), XDP_TX);
	assert_int_equal(count_pins(), 1);
}

/* Uses up a service's rate of strays on all CPUs, for nearly 4 s from the last one. */
static void use_up_strays(uint16_t service)
{
	const int map = bpf_map__fd(h.bpf->maps.second_chances);
	const uint32_t key = HF_CPU_STRAYS + service;
	uint64_t turn[1024] = { 0 }, last = 0;

	assert_int_equal(bpf_map_lookup_elem(map, &key, turn), 0);
	for (int i = 0; i < 1024; i++)
		last = turn[i] > last ? turn[i] : last;
	for (int i = 0; i < 1024; i++)
		turn[i] = last + 8000000;
	assert_int_equal(bpf_map_update_elem(map, &key, turn, 0), 0);
}

static const char *path_from(uint16_t port, uint8_t tcp_flags)
{
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, CLIENT4, port, VIP4, 80, tcp_flags, 0);
	return path_of(&f);
}

static void nobody_is_tried_before_a_settled_home_that_returns_nothing(void **state)
{
	(void)state;
	set_slots(A, B, A);
	harness_set_host(&h, A, false, false);
	assert_string_equal(path_from(1, HF_TCP_ACK), "a");
	pin_as(A, HF_PIN_TENTATIVE);
	assert_string_equal(path_of(&ack), "a");
}

static void the_previous_backend_is_tried_while_its_slot_is_fresh(void **state)
{
	(void)state;
	harness_fill_slots(
		&h, (struct hf_slot){ A, .previous = B, .flags = HF_SLOT_RECENTLY_CHANGED, A });
	harness_set_host(&h, A, false, false);
	assert_string_equal(path_from(1, HF_TCP_ACK), "Ba");
}

static void floods_of_strays_end_at_the_node(void **state)
{
	struct frame other;

	(void)state;
	set_slots(A, 0, A);
	send_syns(2000, 50); /* the samples */
	assert_string_equal(path_from(1, HF_TCP_ACK), "Aa");
	use_up_strays(0);
	assert_string_equal(path_from(2, HF_TCP_ACK), "A");
	set_slots(B, A, A);
	assert_string_equal(path_from(3, HF_TCP_ACK), "AB");
	assert_int_equal(harness_counter(&h, HF_COUNT_DROP_STRAY), 2);
	/* Not a flow that sends again, has just begun, or belongs to another service. */
	assert_string_equal(path_from(3, HF_TCP_ACK), "ABa");
	set_slots(A, 0, A);
	assert_string_equal(path_from(4, HF_TCP_SYN), "A");
	assert_string_equal(path_from(4, HF_TCP_ACK), "Aa");
	host_client_packet(&other, 6, HF_TCP_ACK);
	assert_string_equal(path_of(&other), "Aa");
	/* A backend that could not be tried still gets the packet. */
	set_slots(B, A, A);
	harness_set_host(&h, A, false, false);
	assert_string_equal(path_from(5, HF_TCP_ACK), "Ba");
}

/* As a record of the port's former connection is, until the sweeper has come by. */
static void a_pin_that_a_syn_has_followed_is_not_overlooked(void **state)
{
	struct frame syn;

	(void)state;
	set_slots(A, D, A);
	harness_set_host(&h, A, true, false);
	pin_as(D, HF_PIN_ESTABLISHED);
	host_client_packet(&syn, 4, HF_TCP_SYN);
	assert_string_equal(path_of(&syn), "D");
	assert_int_equal(path_of(&ack)[0], 'D');
}

static void backends_without_a_list_are_tried_too(void **state)
{
	(void)state;
	set_slots(A, 0, A);
	harness_set_host(&h, D, true, false);
	h.bpf->bss->unreconciled_backends[0].backend[0] = D;
	assert_string_equal(path_of(&ack), "ADa");
	assert_int_equal(count_pins(), 0);
}

static void make_all_askable(void)
{
	for (int id = A; id <= D; id++)
		h.bpf->bss->returning_backends.backend[id] = id;
	h.bpf->bss->returning_backends.of_pool[0] = (union hf_span){ .first = A, .count = D };
}

static void the_whole_pool_is_tried_before_a_reset(void **state)
{
	const char *path;

	(void)state;
	set_slots(A, 0, A);
	make_all_askable();
	path = path_of(&ack);
	assert_int_equal(strlen(path), 5);
	assert_true(strchr(path, 'B') && strchr(path, 'C') && strchr(path, 'D') && path[4] == 'a');
	assert_int_equal(count_pins(), 0);
	assert_int_equal(harness_backend_traffic(&h, D).packets, 0);
	h.bpf->bss->pool_tries_until += 2500000; /* beyond the rate limit */
	assert_string_equal(path_of(&ack), "A");
}

static void no_reset_comes_after_a_change_hint(void **state)
{
	const struct hf_backend peer = { .encapsulation = HF_ENCAP_GUE_OVER_IPV4,
					 .source = { htonl(0xc6336421) },
					 .address = { htonl(0xc6336401) } };
	const struct hf_nexthop hop = { .macs = { 2 } };
	uint8_t bytes[HF_VIP_PROBE_FRAME_MAX];
	struct frame hint;

	(void)state;
	set_slots(A, 0, A);
	for (uint64_t key = HARNESS_KEY0 + 1; key >= HARNESS_KEY0; key--) {
		assert_string_equal(path_of(&ack), "Aa");
		frame_take(&hint, bytes,
			   hf_hint_write_frame(bytes, &hop, &peer, UINT32_MAX,
					       (struct hf_sip_key){ key, HARNESS_KEY1 }));
		verdict_run(&h, &hint);
	}
	assert_string_equal(path_of(&ack), "A");
	for (int i = 0; i < HF_HINT_BITS; i++)
		h.bpf->bss->hint_until_us[i] -= HF_HINT_US;
	assert_string_equal(path_of(&ack), "Aa");
}

static void a_pool_that_is_too_large_to_scan_waits_with_a_reset(void **state)
{
	(void)state;
	set_slots(A, 0, A);
	h.bpf->bss->returning_backends.of_pool[0].is_too_large = true;
	assert_string_equal(path_of(&ack), "A");
	h.bpf->bss->has_failed_over[0] = true;
	assert_string_equal(path_of(&ack), "Aa");
}

static void no_reset_comes_while_a_backend_cannot_be_asked(void **state)
{
	(void)state;
	set_slots(A, 0, A);
	make_all_askable();
	harness_set_host(&h, C, false, false);
	harness_set_host(&h, D, false, false);
	assert_string_equal(path_of(&ack), "AB");
	assert_int_equal(harness_counter(&h, HF_COUNT_DROP_STRAY), 1);
}

/* A node that has just started may get packets before any of its probes has come back. */
static void no_reset_comes_before_the_first_answer_of_any_backend(void **state)
{
	(void)state;
	set_slots(A, 0, 0);
	h.bpf->bss->pool_modes[0] = HF_POOL_PINS_ALL;
	make_all_askable();
	for (int id = A; id <= D; id++)
		harness_set_host(&h, id, false, false);
	h.bpf->bss->has_returning_backends = false;
	assert_string_equal(path_of(&ack), "A");
	assert_string_equal(path_of(&ack), "A");
	assert_int_equal(count_pins(), 0);

	h.bpf->bss->returning_backends.of_pool[0].count = 0; /* none has lbhost */
	assert_string_equal(path_of(&ack), "a");
	assert_int_equal(count_pins(), 1);
}

/* No list will name the flow, so the backend that keeps its packet gets a pin. */
static void a_pool_without_homes_learns_from_returns(void **state)
{
	const int connection = host_connect(4);

	(void)state;
	h.bpf->bss->pool_modes[0] = HF_POOL_PINS_ALL;
	set_slots(B, A, 0);
	assert_string_equal(path_from(1, HF_TCP_ACK), "BAb");
	assert_int_equal(count_pins(), 0);
	assert_string_equal(path_of(&ack), "B");
	assert_int_equal(count_pins(), 1);
	close(connection);
}

static void a_new_connection_does_not_follow_an_old_pin(void **state)
{
	struct frame syn;
	int connection;

	(void)state;
	set_slots(A, 0, A);
	pin_as(D, HF_PIN_ESTABLISHED);
	hf_mark_pool_pin_range(&h.bpf->bss->pin_ranges, harness_digest(&ack), 0);
	host_client_packet(&syn, 4, HF_TCP_SYN);
	assert_string_equal(path_of(&syn), "A");
	/* Its packets do not depend on the pin's backend, which may just have died. */
	connection = host_connect(4);
	assert_string_equal(path_of(&ack), "A");
	close(connection);
	/* The SYN may be forged, so the pin stays, and counts again after one detour. */
	assert_string_equal(path_of(&ack), "ADAd");
	harness_end_turn(&h);
	assert_string_equal(path_of(&ack), "DAd");
	harness_set_host(&h, D, false, false);
	assert_string_equal(path_of(&syn), "d");
}

static void syns_with_options_get_no_more_pins(void **state)
{
	const uint64_t began = verdict_us();
	struct frame f;

	(void)state;
	set_slots(A, 0, A);
	for (uint16_t port = 1; port <= 2000; port++) {
		frame_ethernet(&f);
		(port % 2 ? frame_ipv4 : frame_ipv6)(&f, port % 2 ? CLIENT4 : CLIENT6,
						     port % 2 ? VIP4 : VIP6);
		if (port % 2)
			frame_ipv4_options(&f, 4);
		else
			frame_ipv6_extension(&f, IPPROTO_DSTOPTS, 0);
		frame_tcp(&f, port, 80, HF_TCP_SYN);
		frame_finish(&f);
		assert_int_equal(verdict_run(&h, &f), XDP_TX);
	}
	expect_limited(count_pins() / 2, 20, 100000, began); /* two services */
}

static void other_packets_are_handled_as_always(void **state)
{
	struct frame f, quoted;

	(void)state;
	set_slots(A, 0, A);
	frame_flow(&f, IPPROTO_TCP, VIP4, 1, VIP4, 80, HF_TCP_ACK, 0);
	expect_dropped(&h, &f, HF_COUNT_DROP_SOURCE);
	frame_flow(&quoted, IPPROTO_TCP, VIP4, 80, CLIENT4, 1234, HF_TCP_ACK, 0);
	frame_ethernet(&f);
	frame_ipv4(&f, "192.0.2.200", VIP4);
	frame_icmp(&f, 3, 4, 1400);
	frame_append(&f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
	frame_finish(&f);
	assert_string_equal(path_of(&f), "Aa");
	set_slots(B, A, A);
	assert_string_equal(path_of(&f), "ABa");
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1, VIP4, 80, 0, 20);
	assert_string_equal(path_of(&f), "b");
	assert_int_equal(count_pins(), 1);
}

static void only_a_backend_that_was_tried_can_return_a_packet(void **state)
{
	struct frame f, syn;

	(void)state;
	set_slots(A, 0, A);
	host_ipip(&f, &ack, "192.0.2.1", NODE4);
	assert_int_equal(verdict_run(&h, &f), XDP_TX);
	host_ipip(&f, &ack, "192.0.2.3", NODE4);
	expect_dropped(&h, &f, HF_COUNT_DROP_TUNNEL);
	host_client_packet(&syn, 4, HF_TCP_SYN);
	host_ipip(&f, &syn, "192.0.2.1", NODE4);
	expect_dropped(&h, &f, HF_COUNT_DROP_TUNNEL);
}

#define WITHOUT_ADDRESSES                                                     \
	"cluster: {insecure: true}\nnode: {name: n}\n"                        \
	"services: [{address: " VIP4 ", port: 80, protocol: tcp, pool: p}]\n" \
	"pools: [{name: p, backends: [{name: a, address: 192.0.2.1}]}]\n"

/* Tunnels then come from the node's own address, to which others may go as well. */
static void returns_work_without_node_addresses(void **state)
{
	const struct hf_address own = { .word = { inet_addr(NODE4) } };
	struct frame f, other;

	(void)state;
	set_slots(A, 0, A);
	h.bpf->bss->tunnel_sources[hf_address_hash(own.word) % HF_SOURCE_CELLS] =
		hf_address_hash(own.word);
	host_ipip(&f, &ack, "192.0.2.1", NODE4);
	assert_int_equal(verdict_run(&h, &f), XDP_TX);
	host_ipip(&f, &ack, "192.0.2.1", "198.51.100.99");
	expect_passed(&h, &f);
	frame_flow(&other, IPPROTO_TCP, CLIENT4, 1, "10.1.2.3", 80, HF_TCP_ACK, 0);
	host_ipip(&f, &other, "192.0.2.1", NODE4);
	expect_passed(&h, &f);
}

static int take_probe(void *context, void *data, size_t size)
{
	assert_int_equal(size, sizeof(struct hf_return_probe));
	memcpy(context, data, size);
	return 0;
}

/* Of a probe for VIP4 by GUE. */
static struct udphdr *udp_of_probe(uint8_t *end)
{
	return (void *)(end - sizeof(struct hf_return_probe) - sizeof(struct iphdr) - HF_GUE_BYTES);
}

enum probe_form { AS_SENT, FROM_UNPRIVILEGED_PORT };

static struct hf_return_probe probe(uint32_t id, const char *vip, enum probe_form form)
{
	const struct hf_nexthop hop = { .macs = { 2, [6] = 2 } };
	struct hf_backend entry;
	struct hf_return_probe_params p = { &entry, &hop, .id = id, .secret = 4711 };
	struct hf_return_probe answer;
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.claims), take_probe, &answer, NULL);
	struct frame f;

	hf_address_parse(vip, &p.vip);
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(h.bpf->maps.backends), &id, &entry), 0);
	p.is_unprivileged = form == FROM_UNPRIVILEGED_PORT;
	f.length = hf_probe_frame_write(f.bytes, &p);
	assert_int_equal(host_inward(&f), XDP_TX);
	f = frame_of(host_out, host_out_length);
	assert_int_equal(verdict_run(&h, &f), XDP_DROP);
	assert_int_equal(ring_buffer__consume(ring), 1);
	ring_buffer__free(ring);
	assert_true(answer.backend == id && answer.secret == p.secret);
	return answer;
}

static void probes_tell_whether_lbhost_runs(void **state)
{
	(void)state;
	host_programs->bss->list_port = 77;
	for (int i = 0; i < 8; i++) {
		host_programs->bss->agent_alive_until = i & 4 ? UINT64_MAX : 1;
		assert_int_equal(probe(i & 1 ? A : B, i & 2 ? VIP4 : VIP6, AS_SENT).list_port,
				 i & 4 ? 77 : 0);
	}
	assert_int_equal(probe(A, VIP4, AS_SENT).node_version, 2);
	assert_int_equal(probe(A, VIP4, AS_SENT).host_version, HF_LBHOST_VERSION);
	for (int counter = 0; counter < HF_COUNTER_END; counter++)
		assert_int_equal(harness_counter(&h, counter), 0);
}

static long count_bytes_beyond_datagram(void)
{
	uint8_t *end = host_out + host_out_length;

	return end - (uint8_t *)udp_of_probe(end) - ntohs(udp_of_probe(end)->len);
}

static void a_users_socket_gets_no_ticket_but_a_spare_probe_does(void **state)
{
	(void)state;
	host_programs->bss->ticket = 0x12345678;
	for (int i = 0; i < 2; i++) {
		assert_int_equal(probe(i ? A : B, VIP4, AS_SENT).ticket, 0x12345678);
		assert_int_equal(count_bytes_beyond_datagram(), 0);
		assert_int_equal(probe(i ? A : B, VIP4, FROM_UNPRIVILEGED_PORT).ticket, 0x12345678);
		assert_int_equal(count_bytes_beyond_datagram(), 4);
	}
}

#define BY(test, encapsulation) \
	cmocka_unit_test_prestate_setup_teardown(test, begin, end, CONFIG(encapsulation))

static void set_share(uint16_t port, uint32_t share)
{
	struct hf_penalty_entry entry = { hf_port_penalty_key(0, htons(port), A),
					  { .share = share } };

	hf_penalty_map_write(h.bpf, &entry, 1);
}

static const char *path_of_flow(uint16_t port, uint8_t protocol, uint8_t flags)
{
	struct frame f;

	frame_flow(&f, protocol, CLIENT4, port, VIP4, 80, flags, 0);
	return path_of(&f);
}

/* Of 400 new flows. */
static int count_at_a(uint16_t first, uint8_t protocol)
{
	int count = 0;

	for (uint16_t port = first; port < first + 400; port++)
		count += toupper(*path_of_flow(port, protocol, HF_TCP_SYN)) == 'A';
	return count;
}

static void a_penalty_keeps_only_its_services_new_connections_away(void **state)
{
	(void)state;
	set_share(81, 0);
	assert_in_range(count_at_a(1000, IPPROTO_TCP), 60, 140);
	set_share(80, 0);
	assert_int_equal(count_at_a(1000, IPPROTO_TCP), 0); /* SYNs that are repeated */
	assert_int_equal(count_at_a(2000, IPPROTO_TCP), 0);
	assert_in_range(count_at_a(2000, IPPROTO_UDP), 60, 140);
	set_share(80, 1);
	assert_in_range(count_at_a(3000, IPPROTO_TCP), 1, 25);
}

static void udp_flows_leave_a_closed_port_for_good(void **state)
{
	struct hf_penalty_entry entry = { hf_port_penalty_key(1, htons(80), A), { .share = 0 } };

	(void)state;
	assert_in_range(count_at_a(1000, IPPROTO_UDP), 60, 140);
	hf_penalty_map_write(h.bpf, &entry, 1);
	assert_int_equal(count_at_a(1000, IPPROTO_UDP), 0);
	assert_in_range(count_at_a(1000, IPPROTO_TCP), 60, 140);
	hf_penalty_map_write(h.bpf, &entry, 0);
	assert_int_equal(count_at_a(1000, IPPROTO_UDP), 0);
}

static void a_diverted_connection_is_found_without_its_pin(void **state)
{
	uint16_t port = 1000;
	char tries[] = "A?";

	(void)state;
	set_share(80, 0);
	while (port < 2000 && *path_of_flow(port, IPPROTO_TCP, HF_TCP_ACK) != 'A')
		port++;
	tries[1] = toupper(*path_of_flow(port, IPPROTO_TCP, HF_TCP_SYN));
	memset(h.flows, 0, h.buckets * sizeof(*h.flows));
	set_share(80, HF_PENALTY_PARTS);
	assert_memory_equal(path_of_flow(port, IPPROTO_TCP, HF_TCP_ACK), tries, 2);
}

/* As if A were the only regular server, and D a spare backup. */
static void a_closed_ports_substitute_needs_no_slots(void **state)
{
	struct hf_penalty_entry entries[] = { { hf_port_penalty_key(0, htons(80), A), { 0, D } },
					      { hf_port_penalty_key(1, htons(80), A), { 0, D } } };

	(void)state;
	set_slots(A, HF_NO_BACKEND, A);
	assert_int_equal(count_at_a(1000, IPPROTO_UDP), 400);
	hf_penalty_map_write(h.bpf, entries, 2);
	assert_int_equal(toupper(*path_of_flow(1000, IPPROTO_UDP, 0)), 'D');
	assert_int_equal(toupper(*path_of_flow(1000, IPPROTO_TCP, HF_TCP_SYN)), 'D');
	assert_int_equal(toupper(*path_of_flow(1000, IPPROTO_TCP, HF_TCP_ACK)), 'D');
	/* A node without the pin finds the connection, too. */
	memset(h.flows, 0, h.buckets * sizeof(*h.flows));
	hf_penalty_map_write(h.bpf, entries, 2);
	assert_memory_equal(path_of_flow(1001, IPPROTO_TCP, HF_TCP_ACK), "AD", 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		BY(only_a_sample_of_new_connections_gets_pins, "ipip"),
		BY(a_pin_that_a_syn_has_followed_is_not_overlooked, "ipip"),
		BY(samples_leave_most_ranges_alone, "ipip"),
		BY(backends_are_tried_in_turn, "ipip"),
		BY(backends_are_tried_in_turn, "gue"),
		BY(a_silent_home_comes_last, "ipip"),
		BY(a_returned_packet_is_sampled_once, "gue"),
		BY(wrong_and_overlooked_pins_cost_a_detour, "gue"),
		BY(a_pin_that_comes_during_the_search_is_tried, "ipip"),
		BY(a_restarted_lbhost_still_returns_what_a_wrong_pin_sends, "ipip"),
		BY(a_pin_to_an_absent_backend_comes_last, "ipip"),
		BY(a_udp_flow_leaves_an_absent_backend_that_is_down, "ipip"),
		BY(a_slot_that_stays_reads_only_marked_pins, "ipip"),
		BY(a_lost_return_leaves_no_guess_that_cannot_be_denied, "ipip"),
		BY(floods_of_strays_end_at_the_node, "ipip"),
		BY(nobody_is_tried_before_a_settled_home_that_returns_nothing, "ipip"),
		BY(the_previous_backend_is_tried_while_its_slot_is_fresh, "ipip"),
		BY(backends_without_a_list_are_tried_too, "ipip"),
		BY(the_whole_pool_is_tried_before_a_reset, "ipip"),
		BY(no_reset_comes_after_a_change_hint, "ipip"),
		BY(a_pool_that_is_too_large_to_scan_waits_with_a_reset, "ipip"),
		BY(no_reset_comes_while_a_backend_cannot_be_asked, "ipip"),
		BY(no_reset_comes_before_the_first_answer_of_any_backend, "ipip"),
		BY(a_pool_without_homes_learns_from_returns, "gue"),
		BY(a_new_connection_does_not_follow_an_old_pin, "ipip"),
		BY(syns_with_options_get_no_more_pins, "ipip"),
		cmocka_unit_test_prestate_setup_teardown(returns_work_without_node_addresses, begin,
							 end, WITHOUT_ADDRESSES),
		BY(other_packets_are_handled_as_always, "ipip"),
		BY(only_a_backend_that_was_tried_can_return_a_packet, "ipip"),
		BY(probes_tell_whether_lbhost_runs, "ipip"),
		BY(probes_tell_whether_lbhost_runs, "gue"),
		BY(a_users_socket_gets_no_ticket_but_a_spare_probe_does, "gue"),
		BY(a_penalty_keeps_only_its_services_new_connections_away, "ipip"),
		BY(udp_flows_leave_a_closed_port_for_good, "ipip"),
		BY(a_closed_ports_substitute_needs_no_slots, "ipip"),
		BY(a_diverted_connection_is_found_without_its_pin, "ipip"),
	};

	return cmocka_run_group_tests(tests, host_begin, host_end);
}
