// SPDX-License-Identifier: BSD-2-Clause
/*
 * The flow table's code, the same as in the data plane, over plain memory: how many flows find a
 * place, and what threads that race on the same buckets can see.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/sweeper.h"
#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/dataplane/old_table.h"
#include "tests/unit/unit.h"

static struct hf_flow_table table;

static void make_table(uint32_t buckets)
{
	const size_t size = sizeof(struct hf_bucket) * buckets;

	table = (struct hf_flow_table){ aligned_alloc(64, size), buckets };
	assert_non_null(table.buckets);
	memset(table.buckets, 0, size);
}

/* xorshift64*, seeded: digests are as good as random. */
static uint64_t next_random(uint64_t *x)
{
	*x ^= *x >> 12;
	*x ^= *x << 25;
	*x ^= *x >> 27;
	return *x * 0x2545f4914f6cdd1dULL;
}

static void a_pin_holds_its_digest(void **state)
{
	const uint32_t sizes[] = { HF_BUCKETS_MIN, HF_BUCKETS_MIN + 64, 187520, 1000000,
				   12000000,	   HF_BUCKETS_MAX };
	uint64_t seed = 1;

	(void)state;
	for (int i = 0; i < 100000; i++) {
		/* The ends of the range, too. */
		uint64_t digest = i ? i == 1 ? ~0ULL : next_random(&seed) : 0;
		uint64_t pin = hf_pin(digest, 0xabcd, HF_PIN_UDP), tag = hf_pin_tag(pin);
		uint32_t buckets = sizes[i % 6], home = hf_primary_bucket(digest, buckets);
		uint32_t away = hf_alternate_bucket(home, tag);

		assert_int_equal(hf_pin_backend(pin), 0xabcd);
		assert_int_equal(hf_pin_state(pin), HF_PIN_UDP);
		assert_int_equal(hf_pin_flow_hash(pin, home, buckets), digest & ~0xffULL);
		assert_int_equal(hf_pin_flow_hash(pin | HF_PIN_IN_ALTERNATE, away, buckets),
				 digest & ~0xffULL);
		assert_int_not_equal(away, home);
		assert_int_equal(away / HF_PAGE_BUCKETS, home / HF_PAGE_BUCKETS);
		assert_true(away < buckets);
	}
}

/* Tables were of powers of 2 once, and an agent that takes one over must find its pins. */
static void old_tables_mean_the_same(void **state)
{
	uint64_t seed = 2;

	(void)state;
	for (uint32_t bits = 16; bits <= 24; bits++)
		for (int i = 0; i < 1000; i++) {
			uint64_t digest = next_random(&seed);

			assert_int_equal(hf_primary_bucket(digest, 1U << bits),
					 digest >> (64 - bits));
		}
}

/* The drawing in pin.h, arrow by arrow. */
static void packets_move_a_pin_on(void **state)
{
	const struct {
		enum hf_pin_state from;
		uint8_t flags;
		enum hf_pin_state to;
	} rows[] = {
		{ HF_PIN_EMBRYONIC, HF_TCP_SYN, HF_PIN_EMBRYONIC },
		{ HF_PIN_EMBRYONIC, HF_TCP_ACK, HF_PIN_ESTABLISHED },
		{ HF_PIN_EMBRYONIC, HF_TCP_RST, HF_PIN_RESET },
		{ HF_PIN_ESTABLISHED, HF_TCP_RST | HF_TCP_ACK, HF_PIN_RESET },
		{ HF_PIN_RESET, HF_TCP_ACK, HF_PIN_ESTABLISHED },
		{ HF_PIN_RESET, HF_TCP_SYN, HF_PIN_RESET },
		{ HF_PIN_TENTATIVE, HF_TCP_ACK, HF_PIN_TENTATIVE },
		{ HF_PIN_TENTATIVE, HF_TCP_FIN | HF_TCP_ACK, HF_PIN_CLOSING },
		{ HF_PIN_ESTABLISHED, HF_TCP_ACK, HF_PIN_ESTABLISHED },
		{ HF_PIN_ESTABLISHED, HF_TCP_SYN, HF_PIN_ESTABLISHED },
		{ HF_PIN_ESTABLISHED, HF_TCP_FIN | HF_TCP_ACK, HF_PIN_CLOSING },
		{ HF_PIN_CLOSING, HF_TCP_ACK, HF_PIN_CLOSING },
		{ HF_PIN_UDP_NEW, 0, HF_PIN_UDP_NEW },
		{ HF_PIN_UDP, 0, HF_PIN_UDP },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		uint64_t pin = hf_pin(1, 7, rows[i].from) + 4, after; /* idle for a while */

		after = hf_pin_after_packet(pin, rows[i].flags);
		assert_int_equal(hf_pin_state(after), rows[i].to);
		assert_int_equal(hf_pin_backend(after), 7);
		/* Packets of two different sweeps make it firm, but not those of a handshake. */
		assert_int_equal(after & HF_PIN_IDLE_MASK, rows[i].to == rows[i].from ? 0 : 1);
		/* What is fresh is not written again. */
		assert_int_equal(hf_pin_after_packet(after, rows[i].flags), after);
	}
}

static void set_idle(uint64_t digest, enum hf_pin_state state, uint64_t idle)
{
	__u64 pin, *cell = hf_flow_find(table, digest, &pin);

	if (cell)
		*cell = (hf_pin_with_state(pin, state) & ~HF_PIN_IDLE_MASK) | idle;
}

/* Fetches the buckets of the digest that follows `ahead`. Large tables take longest in waiting for
 * memory. */
static void fetch_next(uint64_t *ahead)
{
	const uint64_t digest = next_random(ahead);
	const uint32_t home = hf_primary_bucket(digest, table.count);

	__builtin_prefetch(hf_flow_bucket(table, home));
	__builtin_prefetch(hf_flow_bucket(table, hf_alternate_bucket(home, digest >> 8)));
}

static uint64_t look_ahead(uint64_t seed)
{
	for (int i = 0; i < 8; i++)
		next_random(&seed);
	return seed;
}

/* Fills two thirds of the table with flows that are established. Returns how many they are. */
static uint64_t fill_table(uint32_t buckets, uint64_t seed)
{
	const uint64_t flows = (uint64_t)buckets * HF_BUCKET_PINS * 2 / 3;
	uint64_t ahead = look_ahead(seed);

	make_table(buckets);
	for (uint64_t i = 0; i < flows; i++) {
		uint64_t digest = next_random(&seed);

		fetch_next(&ahead);
		hf_flow_put(table, digest, hf_pin(digest, 1, HF_PIN_EMBRYONIC));
		set_idle(digest, HF_PIN_ESTABLISHED, 0);
	}
	return flows;
}

static uint64_t count_known(uint64_t flows, uint64_t seed)
{
	uint64_t known = 0, ahead = look_ahead(seed);
	__u64 pin;

	for (uint64_t i = 0; i < flows; i++, fetch_next(&ahead))
		known += hf_flow_find(table, next_random(&seed), &pin) != NULL &&
			 hf_pin_backend(pin) == 1;
	return known;
}

static void full_tables_keep_their_flows(void **state)
{
	const uint32_t buckets[] = { HF_BUCKETS_MIN, 187520, 3000000 };

	(void)state;
	for (size_t b = 0; b < sizeof(buckets) / sizeof(buckets[0]); b++) {
		uint64_t flows = fill_table(buckets[b], 42 + b);
		uint64_t lost = flows - count_known(flows, 42 + b);

		print_message("%lu flows in %lu pins: %lu without a pin, %.4f %%\n",
			      (unsigned long)flows, (unsigned long)buckets[b] * HF_BUCKET_PINS,
			      (unsigned long)lost, 100.0 * lost / flows);
		assert_true(lost < flows / 1000);
		free(table.buckets);
	}
}

/* However many newcomers there are, no established pin gives way. */
static void floods_displace_no_established_pin(void **state)
{
	uint64_t flows = fill_table(HF_BUCKETS_MIN, 7), known = count_known(flows, 7), seed = 8;

	(void)state;
	for (uint64_t i = 0; i < 10 * flows; i++) {
		uint64_t digest = next_random(&seed);

		hf_flow_put(table, digest,
			    hf_pin(digest, 2, i % 2 ? HF_PIN_EMBRYONIC : HF_PIN_TENTATIVE));
	}
	assert_int_equal(count_known(flows, 7), known);
	free(table.buckets);
}

/* An agent with a table of another size copies the pins, twice, and the second time only what has
 * happened since. */
static void another_size_costs_no_pin(void **state)
{
	const uint32_t buckets = 187520;
	struct hf_bucket_export_state *marks = calloc(buckets, sizeof(*marks));
	struct hf_old_table old = { .count = HF_BUCKETS_MIN * 2 };
	__u64 pin = 0, *cell;
	uint64_t flows = fill_table(old.count, 3), known = count_known(flows, 3),
		 digest = 0x4242 << 8;

	(void)state;
	old.buckets = table.buckets;
	old.export_states = calloc(old.count, sizeof(*old.export_states));
	memset(old.export_states, 5, old.count * sizeof(*old.export_states));
	make_table(buckets);
	hf_old_table_copy(&old, table, marks);
	assert_in_range(count_known(flows, 3), known - known / 1000, known);
	cell = hf_flow_find(table, next_random(&(uint64_t){ 3 }), &pin);
	assert_non_null(cell);
	assert_int_equal(marks[(cell - (__u64 *)table.buckets) / 8]
				 .cell[(cell - (__u64 *)table.buckets) % 8]
				 .when,
			 0x505);
	/* It has begun on the former program, and this one has met it in the middle. */
	hf_flow_put((struct hf_flow_table){ old.buckets, old.count }, digest,
		    hf_pin(digest, 9, HF_PIN_ESTABLISHED));
	hf_flow_put(table, digest, hf_pin(digest, 8, HF_PIN_TENTATIVE));
	hf_old_table_copy(&old, table, marks);
	assert_non_null(hf_flow_find(table, digest, &pin));
	assert_int_equal(hf_pin_backend(pin), 9);
	free(marks);
	free(old.export_states);
	free(old.buckets);
	free(table.buckets);
}

static void the_longest_idle_gives_way_first(void **state)
{
	const uint32_t buckets = HF_BUCKETS_MIN;
	uint64_t digest = 0, newcomer = 0x0000123456789a00ULL, tag = newcomer >> 8;
	struct hf_bucket *home, *away;

	(void)state;
	make_table(buckets);
	home = hf_flow_bucket(table, hf_primary_bucket(newcomer, buckets));
	away = hf_flow_bucket(table,
			      hf_alternate_bucket(hf_primary_bucket(newcomer, buckets), tag));
	for (int i = 0; i < HF_BUCKET_PINS; i++) {
		home->pin[i] = hf_pin(digest + (i << 9), 1, HF_PIN_EMBRYONIC);
		away->pin[i] = hf_pin(digest + (i << 9), 1, HF_PIN_ESTABLISHED);
	}
	home->pin[5] += 8;
	assert_int_equal(hf_flow_put(table, newcomer, hf_pin(newcomer, 3, HF_PIN_EMBRYONIC)),
			 HF_INSERTED_EVICTING);
	assert_int_equal(hf_pin_backend(home->pin[5]), 3);
	/* An empty cell in the away bucket is better than anyone's place at home. */
	away->pin[2] = 0;
	newcomer += 1ULL << 20;
	tag = newcomer >> 8;
	away = hf_flow_bucket(table,
			      hf_alternate_bucket(hf_primary_bucket(newcomer, buckets), tag));
	assert_int_equal(hf_flow_put(table, newcomer, hf_pin(newcomer, 4, HF_PIN_EMBRYONIC)),
			 HF_INSERTED);
	assert_true(away->pin[2] & HF_PIN_IN_ALTERNATE);
	free(table.buckets);
}

static enum hf_insert_result begin_flow(uint64_t digest)
{
	__u64 pin = hf_pin(digest, 3, HF_PIN_EMBRYONIC);
	enum hf_insert_result inserted = hf_flow_insert(table, digest, pin);

	return inserted == HF_INSERT_FAILED
		       ? hf_flow_force_insert(table, digest, pin, HF_COST_ACTIVE)
		       : inserted;
}

/* Where there is no other place, weak pins give way first, then those that have been silent for
 * longest, and never what is alive. */
static void full_tables_take_newcomers(void **state)
{
	struct hf_bucket *home;

	(void)state;
	make_table(HF_BUCKETS_MIN);
	for (uint32_t i = 0; i < HF_PAGE_BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			hf_flow_bucket(table, i)->pin[j] =
				hf_pin((uint64_t)j << 9, 1, HF_PIN_ESTABLISHED) & ~HF_PIN_IDLE_MASK;
	home = hf_flow_bucket(table, 0);
	assert_int_equal(begin_flow(1 << 20), HF_INSERT_FAILED);
	home->pin[2] |= 6;
	home->pin[4] |= 7;
	home->pin[6] |= HF_PIN_IDLE_UNASSURED;
	assert_int_equal(begin_flow(1 << 20), HF_INSERTED_EVICTING);
	assert_int_equal(hf_pin_backend(home->pin[6]), 3);
	/* A flood takes the place from itself. */
	for (uint64_t i = 2; i < 100; i++)
		assert_int_equal(begin_flow(i << 20), HF_INSERTED_EVICTING);
	assert_int_equal(hf_pin_backend(home->pin[4]), 1);
	set_idle(99 << 20, HF_PIN_ESTABLISHED, 0);
	assert_int_equal(begin_flow(100 << 20), HF_INSERTED_EVICTING);
	assert_int_equal(hf_pin_backend(home->pin[4]), 3);
	/* Records of others' flows take no firm pin's place. */
	set_idle(100 << 20, HF_PIN_ESTABLISHED, 0);
	assert_int_equal(hf_flow_put(table, 101 << 20, hf_pin(101 << 20, 3, HF_PIN_ESTABLISHED)),
			 HF_INSERT_FAILED);
	assert_int_equal(hf_pin_backend(home->pin[2]), 1);
	free(table.buckets);
}

/*
 * Two threads play two CPUs: they insert, hit and move on flows of a few buckets, the sweeper ages
 * them and takes them away. Each flow's backend is a function of its digest, so a pin that shows
 * one flow's digest with another's backend is caught at once.
 */
#define RACE_FLOWS  256
#define RACE_ROUNDS 3000000

static uint64_t race_digest[RACE_FLOWS];
static atomic_uint race_mixed, race_running;

static uint16_t backend_of(uint64_t digest)
{
	return (digest >> 8) * 0x9e3779b97f4a7c15ULL >> 48;
}

static void *play_cpu(void *argument)
{
	uint64_t seed = (uintptr_t)argument;
	__u64 pin;

	for (int i = 0; i < RACE_ROUNDS; i++) {
		uint64_t r = next_random(&seed), digest = race_digest[r % RACE_FLOWS];
		__u64 *cell = hf_flow_find(table, digest, &pin);
		uint8_t flags = r >> 32 & 7 ? HF_TCP_ACK : HF_TCP_FIN;

		if (!cell) {
			hf_flow_put(table, digest,
				    hf_pin(digest, backend_of(digest), HF_PIN_EMBRYONIC));
			continue;
		}
		if (hf_pin_backend(pin) != backend_of(digest))
			race_mixed++;
		hf_pin_swap(cell, pin, hf_pin_after_packet(pin, flags));
	}
	race_running--;
	return NULL;
}

static bool none_is_gone(void *context, uint16_t id)
{
	(void)context;
	(void)id;
	return false;
}

static const struct hf_sweep_callbacks view = { .is_backend_gone = none_is_gone };

static void *play_sweeper(void *argument)
{
	static struct hf_sweeper sweeper;
	int64_t now = 0;

	(void)argument;
	hf_sweeper_init(&sweeper, table.buckets, 4, HF_MS(0));
	for (int s = 0; s < HF_PIN_STATES; s++)
		sweeper.timeout[s] = HF_MS(8000);
	while (race_running)
		hf_sweeper_sweep_slice(&sweeper, HF_MS(now += 500), &view);
	return NULL;
}

static void racing_cpus_never_mix_up_flows(void **state)
{
	pthread_t thread[3];
	uint64_t seed = 99;

	(void)state;
	make_table(HF_BUCKETS_MIN);
	/* All of them at home in four buckets: 32 cells for 256 flows, so that cells change hands.
	 */
	for (int i = 0; i < RACE_FLOWS; i++)
		race_digest[i] = (next_random(&seed) >> 18 | (uint64_t)(i % 4) << 48) & ~0xffULL;
	race_running = 2;
	pthread_create(&thread[0], NULL, play_cpu, (void *)1);
	pthread_create(&thread[1], NULL, play_cpu, (void *)2);
	pthread_create(&thread[2], NULL, play_sweeper, NULL);
	for (int i = 0; i < 3; i++)
		pthread_join(thread[i], NULL);
	assert_int_equal(race_mixed, 0);
	free(table.buckets);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_pin_holds_its_digest),
		cmocka_unit_test(packets_move_a_pin_on),
		cmocka_unit_test(old_tables_mean_the_same),
		cmocka_unit_test(full_tables_keep_their_flows),
		cmocka_unit_test(another_size_costs_no_pin),
		cmocka_unit_test(floods_displace_no_established_pin),
		cmocka_unit_test(the_longest_idle_gives_way_first),
		cmocka_unit_test(full_tables_take_newcomers),
		cmocka_unit_test(racing_cpus_never_mix_up_flows),
	};

	return cmocka_run_group_tests_name("flow table", tests, NULL, NULL);
}
