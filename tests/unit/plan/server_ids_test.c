// SPDX-License-Identifier: BSD-2-Clause
/* Which names the data plane's map gets, and what a change of the plan does to it. */
#include "lbnode/plan/core/server_ids.h"

#include <errno.h>
#include <stdlib.h>

#include "tests/unit/unit.h"

static struct hf_config_backend be[] = {
	{ .name = "a",
	  .weight = 100,
	  .address = { .family = 4, .word = { 1 } },
	  .server_id = { 1 } },
	{ .name = "b",
	  .weight = 100,
	  .address = { .family = 4, .word = { 2 } },
	  .server_id = { 2 } },
	{ .name = "c",
	  .weight = 100,
	  .address = { .family = 4, .word = { 3 } },
	  .server_id = { 3 } },
};
static struct hf_config_pool pool = { .name = "web", .backends = be, .quic_count = 1 };
static struct hf_config config = { .pools = &pool, .pool_count = 1, .timeouts.drain_ms = 10000 };
static struct hf_backends *backends;

static int begin(void **state)
{
	(void)state;
	pool.quic[0] = (struct hf_config_quic){ 0, 1, 4, NULL };
	pool.quic[1] = (struct hf_config_quic){ 1, 1, 6, NULL };
	pool.quic_count = 1;
	backends = hf_backends_new();
	return backends ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	hf_backends_delete(backends);
	return 0;
}

/* Of the first `count` backends, after `now`. */
static struct hf_server_ids list_after(uint32_t count, const struct hf_server_ids *now)
{
	static const uint16_t pool_ids[] = { 7 };
	struct hf_server_ids ids;
	struct hf_plan *plan;

	pool.backend_count = count;
	plan = hf_plan_of_config(&config, NULL, HF_MS(0));
	assert_int_equal(hf_backends_apply(backends, plan, HF_MS(0)), 0);
	assert_int_equal(hf_server_ids_build(&ids, plan, pool_ids, backends, now), 0);
	hf_plan_delete(plan);
	return ids;
}

static struct hf_server_ids list(uint32_t count)
{
	static const struct hf_server_ids none;

	return list_after(count, &none);
}

static struct hf_server_id name(uint8_t first, uint16_t length)
{
	struct hf_server_id id = { .pool = 7, .length = length };

	*(uint8_t *)id.id = first;
	return id;
}

static uint32_t named(const struct hf_server_ids *ids, uint8_t first, uint16_t length)
{
	const struct hf_server_id id = name(first, length);
	const struct hf_server_id_entry *found = hf_server_ids_find(ids, &id);

	return found ? found->backend : 0;
}

static uint16_t id_of(int backend)
{
	return hf_backends_id(backends,
			      hf_backend_identity(&be[backend].address, HF_CONFIG_IPIP, 0));
}

static void every_length_has_all_names(void **state)
{
	struct hf_server_ids ids;

	(void)state;
	pool.quic_count = 2;
	ids = list(3);
	assert_int_equal(ids.count, 6);
	for (int i = 0; i < 3; i++) {
		assert_int_equal(named(&ids, i + 1, 5), id_of(i));
		assert_int_equal(named(&ids, i + 1, 7), id_of(i));
	}
	assert_int_equal(named(&ids, 4, 5), 0);
	assert_int_equal(named(&ids, 1, 6), 0);
	free(ids.entry);
}

/* Their connections go on; those of QUIC are named no more. */
static void who_has_left_keeps_its_cookie(void **state)
{
	struct hf_server_ids before, after;

	(void)state;
	pool.cookie_bits = 10;
	for (uint32_t i = 0; i < 3; i++)
		be[i].cookie_id = 11 + i;
	before = list(3);
	assert_int_equal(before.count, 6);
	be[0].cookie_id = 12; /* of the second one, which leaves with the third */
	after = list_after(1, &before);
	assert_int_equal(after.count, 3);
	assert_int_equal(named(&after, 12, 0), id_of(0));
	assert_int_equal(named(&after, 13, 0), id_of(2));
	free(before.entry);
	free(after.entry);
	pool.cookie_bits = 0;
}

/* What the map was told, by the name's first byte. */
struct told {
	uint32_t put[5];
	int removed[5], calls, refused;
};

static int put(void *context, const struct hf_server_id *id, const __u32 *backend)
{
	struct told *told = context;

	told->calls++;
	if (told->refused)
		return told->refused;
	if (backend)
		told->put[*(const uint8_t *)id->id] = *backend;
	else
		told->removed[*(const uint8_t *)id->id]++;
	return 0;
}

static void only_what_differs_is_changed(void **state)
{
	struct hf_server_ids now = list(2), next = list(3);
	struct told told = { 0 };

	(void)state;
	assert_int_equal(hf_server_ids_apply_diff(&now, &now, put, &told), 0);
	assert_int_equal(told.calls, 0);
	assert_int_equal(hf_server_ids_apply_diff(&now, &next, put, &told), 0);
	assert_int_equal(told.calls, 1);
	assert_int_equal(told.put[3], id_of(2));
	assert_int_equal(hf_server_ids_apply_diff(&next, &now, put, &told), 0);
	assert_int_equal(told.calls, 2);
	assert_int_equal(told.removed[3], 1);
	next.entry[0].backend = 9;
	assert_int_equal(hf_server_ids_apply_diff(&now, &next, put, &told), 0);
	assert_int_equal(told.put[1], 9);
	assert_int_equal(told.calls, 4);
	free(now.entry);
	free(next.entry);
}

static void a_full_map_is_told(void **state)
{
	struct hf_server_ids none = { 0 }, next = list(3);
	struct told told = { .refused = -E2BIG };

	(void)state;
	assert_int_equal(hf_server_ids_apply_diff(&none, &next, put, &told), -E2BIG);
	assert_int_equal(told.calls, 1);
	free(next.entry);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(every_length_has_all_names, begin, end),
		cmocka_unit_test_setup_teardown(who_has_left_keeps_its_cookie, begin, end),
		cmocka_unit_test_setup_teardown(only_what_differs_is_changed, begin, end),
		cmocka_unit_test_setup_teardown(a_full_map_is_told, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
