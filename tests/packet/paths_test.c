// SPDX-License-Identifier: BSD-2-Clause
/*
 * A packet's way does not depend on the path that it takes through the data plane. Generated
 * packets meet generated states of slot, pin and backend: on the hot path with a cold and a warm
 * cache, on the general path, with deferred pins, with IP options, and quoted by an ICMP error.
 *
 *	paths_test [SEED]
 */
#include <bpf/bpf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "tests/packet/verdict.h"
#include "tests/seed.h"
#include "tests/unit/unit.h"

#define CASES 10000
#define VIP4  "203.0.113.10"
#define VIP6  "2001:db8:cafe::10"
#define SERVICES(vip)                                                                  \
	"  - {address: '" vip "', port: 1, protocol: tcp, pool: p}\n"                  \
	"  - {address: '" vip "', port: 2, protocol: tcp, pool: p, mptcp: true}\n"     \
	"  - {address: '" vip "', port: 3, protocol: tcp, pool: p, stateless: true}\n" \
	"  - {address: '" vip "', port: 4, protocol: udp, pool: p}\n"

static const char config[] =
	"cluster: {insecure: true}\n"
	"node: {name: n, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"
	"services:\n" SERVICES(VIP4) SERVICES(
		VIP6) "pools:\n"
		      "  - {name: p, table_size: 307, backends: [{name: a, address: 192.0.2.1}, "
		      "{name: b, address: '2001:db8::2'}, {name: c, address: 192.0.2.3}]}\n";

/* A round has the same tables, and begins with full rate limits. It is too short to use up their
 * bursts, however fast the machine is. */
#define CASES_PER_ROUND 50

#define BACKENDS 3 /* the next id is nobody's */

enum path { COLD, WARM, GENERAL, DEFERRED, OPTIONS, QUOTED };

struct state {
	int family;
	uint16_t port, source_port;
	uint8_t flags;
	uint64_t digest, pin;
	bool has_samples, is_marked;
};

struct result {
	uint32_t verdict;
	struct frame frame;
	uint8_t to[16], ttl;
	uint64_t pin;
	uint32_t pins;
	uint64_t flows; /* that its service has counted */
};

static struct harness h;
static unsigned int seed;
static uint64_t clock_ahead;
static struct hf_slot slot; /* all are alike */
static uint32_t deferred_pins;

static uint32_t below(uint32_t n)
{
	return random() % n;
}

static void make_packet(struct frame *f, const struct state *s, uint8_t flags, bool has_options)
{
	frame_ethernet(f);
	if (s->family == 4)
		frame_ipv4(f, "192.0.2.200", VIP4);
	else
		frame_ipv6(f, "2001:db8:c1::1", VIP6);
	if (has_options && s->family == 4)
		frame_ipv4_options(f, 4);
	else if (has_options)
		frame_ipv6_extension(f, IPPROTO_DSTOPTS, 0);
	if (s->port == 4)
		frame_udp(f, s->source_port, s->port);
	else
		frame_tcp(f, s->source_port, s->port, flags);
	frame_finish(f);
}

static void make_error(struct frame *f, const struct state *s)
{
	const char *vip = s->family == 4 ? VIP4 : VIP6;
	const char *client = s->family == 4 ? "192.0.2.200" : "2001:db8:c1::1";
	char router[40];
	struct frame quoted;

	frame_flow(&quoted, s->port == 4 ? IPPROTO_UDP : IPPROTO_TCP, vip, s->port, client,
		   s->source_port, HF_TCP_ACK, 0);
	snprintf(router, sizeof(router), s->family == 4 ? "198.18.%u.1" : "2001:db8:%u::1",
		 below(256));
	frame_ethernet(f);
	(s->family == 4 ? frame_ipv4 : frame_ipv6)(f, router, vip);
	frame_icmp(f, s->family == 4 ? 3 : 2, s->family == 4 ? 4 : 0, 1400);
	frame_append(f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
	frame_finish(f);
}

static void generate_tables(void)
{
	const uint16_t choice = 1 + below(BACKENDS);
	const enum hf_pool_mode mode = below(3);
	const uint16_t home = below(2) ? choice : below(BACKENDS + 1);

	for (uint32_t i = 0; i < BACKENDS; i++) {
		const bool returns = below(4);

		harness_set_down(&h, i, !below(5));
		harness_set_host(&h, i + 1, returns, returns && below(4));
	}
	slot = (struct hf_slot){ .backend = choice,
				 .previous = below(BACKENDS + 1),
				 .flags = below(2),
				 .home = mode == HF_POOL_PINS_ALL ? 0 : home };
	harness_fill_slots(&h, slot);
	h.bpf->bss->pool_modes[0] = mode;
	h.bpf->bss->do_tables_differ[0] = !below(8);
	if (mode == HF_POOL_PINS_ALL)
		harness_defer_pins(&h);
	h.bpf->bss->deferral.is_on = false;
	if (!below(4))
		harness_set_nexthop(&h, "p", "a", 0);
}

static struct state generate_state(void)
{
	static const uint8_t flags[] = { HF_TCP_SYN, HF_TCP_ACK, HF_TCP_ACK | HF_TCP_FIN,
					 HF_TCP_RST, HF_TCP_SYN | HF_TCP_ACK };
	static const uint8_t tcp[] = { HF_PIN_EMBRYONIC, HF_PIN_TENTATIVE, HF_PIN_ESTABLISHED,
				       HF_PIN_CLOSING, HF_PIN_RESET };
	static const uint8_t idle[] = { 0, HF_PIN_IDLE_NEW, HF_PIN_IDLE_SILENT,
					HF_PIN_IDLE_UNASSURED };
	struct state s = { .family = below(2) ? 4 : 6,
			   .port = below(2) ? 1 : 1 + below(4),
			   .source_port = 1024 + below(60000),
			   .flags = flags[below(5)],
			   .has_samples = below(2),
			   .is_marked = below(2) };
	const enum hf_pin_state state = s.port == 4 ? HF_PIN_UDP_NEW + below(2) : tcp[below(5)];
	struct frame f;

	if (s.port == 2 && h.bpf->bss->pool_modes[0] != HF_POOL_PINS_ALL)
		s.port = 1; /* pools with MPTCP have no homes */
	make_packet(&f, &s, s.flags, false);
	s.digest = harness_digest(&f);
	if (below(3))
		s.pin = (hf_pin(s.digest, 1 + below(BACKENDS + 1), state) & ~HF_PIN_IDLE_MASK) |
			idle[below(4)];
	return s;
}

/* Finds the data plane's clock, by the time at which the next sample is due. */
static void read_clock(void)
{
	const struct state s = { .family = 4, .port = 1, .source_port = 1 };
	const uint32_t id = 1;
	struct frame f;

	harness_settle(&h);
	harness_fill_slots(&h, (struct hf_slot){ .backend = id, .home = id });
	make_packet(&f, &s, HF_TCP_SYN, false);
	verdict_run(&h, &f);
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(h.bpf->maps.watched), &id, &clock_ahead),
			 0);
	clock_ahead -= verdict_us();
	h.flows[hf_primary_bucket(harness_digest(&f), h.buckets)] = (struct hf_bucket){ { 0 } };
}

/* Leaves all samples of the backends and of the settled services, or none for nearly 2 s. */
static void set_samples(bool are_left)
{
	const uint32_t cells[] = {
		1, 2, 3, HF_MAX_BACKENDS, HF_MAX_BACKENDS + 4, HF_SAMPLE_CELL_ALL
	};
	const uint64_t due = are_left ? 0 : verdict_us() + clock_ahead + 3700000;

	for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++)
		bpf_map_update_elem(bpf_map__fd(h.bpf->maps.watched), &cells[i], &due, 0);
}

/* The flow's bucket has nothing but its pin. */
static struct hf_bucket *restore(const struct state *s)
{
	struct hf_bucket *bucket = &h.flows[hf_primary_bucket(s->digest, h.buckets)];

	*bucket = (struct hf_bucket){ { 0 } };
	if (s->pin)
		hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, s->digest, s->pin);
	h.bpf->bss->pin_ranges.pools[hf_pin_range(s->digest)] = s->is_marked;
	set_samples(s->has_samples);
	return bucket;
}

static uint32_t run_general(const struct frame *f)
{
	struct hf_frame_run run = { f->bytes, f->length, 0, verdict_out, sizeof(verdict_out) };
	const int action = hf_program_run(h.bpf->progs.holdfast_general, &run);

	assert_true(action >= 0);
	verdict_length = run.out_length;
	return action;
}

/* The range is marked only if the invariant demands it. */
static uint32_t run_deferred(const struct state *s, const struct frame *f)
{
	struct hf_deferral *deferral = &h.bpf->bss->deferral;
	const struct hf_flow_table table = { h.flows, h.buckets };
	__u64 before = 0, after = 0;
	uint32_t verdict;

	deferral->mark[hf_pin_range(s->digest)] =
		slot.flags || (s->pin && hf_pin_backend(s->pin) != slot.backend);
	deferral->is_on = true;
	verdict = verdict_run(&h, f);
	deferral->is_on = false;
	hf_flow_find(table, s->digest, &before);
	harness_flush_pins(&h);
	hf_flow_find(table, s->digest, &after);
	deferred_pins += before != after;
	return verdict;
}

static uint64_t count_flows(const struct state *s)
{
	return harness_service_traffic(&h, s->port - 1 + (s->family == 6 ? 4 : 0)).flows;
}

static struct result send_by(const struct state *s, enum path path)
{
	struct hf_bucket *bucket;
	struct result r = { 0 };
	struct outer o;
	struct frame f;

	harness_end_turn(&h);
	make_packet(&f, s, HF_TCP_ACK, false);
	if (path == WARM && restore(s))
		verdict_run(&h, &f);
	bucket = restore(s);
	if (path == QUOTED)
		make_error(&f, s);
	else
		make_packet(&f, s, s->flags, path == OPTIONS);
	r.flows = count_flows(s);
	if (path == DEFERRED)
		r.verdict = run_deferred(s, &f);
	else
		r.verdict = path == GENERAL ? run_general(&f) : verdict_run(&h, &f);
	r.flows = count_flows(s) - r.flows;
	r.frame.length = verdict_length;
	memcpy(r.frame.bytes, verdict_out, verdict_length);
	if (r.verdict == XDP_TX && !outer_decode(verdict_out, verdict_length, &o)) {
		memcpy(r.to, o.destination, o.family == 4 ? 4 : 16);
		r.ttl = o.ttl;
	}
	for (int i = 0; i < HF_BUCKET_PINS; i++) {
		r.pins += bucket->pin[i] != 0;
		r.pin |= bucket->pin[i];
	}
	*bucket = (struct hf_bucket){ { 0 } };
	return r;
}

static void must(bool holds, const char *claim, int number, enum path path)
{
	if (!holds)
		fail_msg("seed %u, case %d, path %d: failed: %s", seed, number, path, claim);
}

static bool is_same_frame(const struct frame *a, const struct frame *b)
{
	return a->length == b->length && memcmp(a->bytes, b->bytes, a->length) == 0;
}

static void compare_paths(const struct state *s, int number)
{
	const struct result cold = send_by(s, COLD);

	must(cold.pins <= 1, "a flow has one pin at most", number, COLD);
	for (enum path path = WARM; path <= OPTIONS; path++) {
		const struct result r = send_by(s, path);

		must(r.verdict == cold.verdict, "the verdict is the same", number, path);
		must(r.pin == cold.pin && r.pins == cold.pins, "so is the table", number, path);
		must(r.flows == cold.flows, "so is the count of flows", number, path);
		must(!memcmp(r.to, cold.to, sizeof(r.to)) && r.ttl == cold.ttl, "so is the tunnel",
		     number, path);
		must(path == OPTIONS || is_same_frame(&r.frame, &cold.frame), "so is the frame",
		     number, path);
	}
	if (s->flags == HF_TCP_ACK) {
		const struct result r = send_by(s, QUOTED);
		/* The packet has left a backend that is down, where the error still belongs. */
		const bool has_moved =
			s->port == 4 && hf_pin_backend(cold.pin) != hf_pin_backend(s->pin);

		must(r.pin == s->pin, "an error changes no pin", number, QUOTED);
		must(has_moved || !memcmp(r.to, cold.to, sizeof(r.to)),
		     "an error goes where its flow goes", number, QUOTED);
	}
}

static void all_paths_agree(void **state)
{
	(void)state;
	printf("seed %u\n", seed);
	srandom(seed);
	harness_open(&h, config, HF_BUCKETS_MIN);
	read_clock();
	for (int i = 0; i < CASES; i++) {
		struct state s;

		if (i % CASES_PER_ROUND == 0) {
			generate_tables();
			harness_forgive(&h);
		}
		s = generate_state();
		compare_paths(&s, i);
	}
	assert_true(deferred_pins > 20);
	harness_close(&h);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(all_paths_agree) };

	seed = argc > 1 ? strtoul(argv[1], NULL, 10) : test_seed();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
