// SPDX-License-Identifier: BSD-2-Clause
/* Which claims count, the table of members, and local health. */
#include "syncd/core/member.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/local_health.h"
#include "syncd/core/random.h"
#include "tests/unit/unit.h"

static struct hf_member_claim claim(uint32_t incarnation, enum hf_member_state state, uint64_t boot)
{
	return (struct hf_member_claim){ .identity = { 1, boot },
					 .incarnation = incarnation,
					 .state = state };
}

static void hear(struct hf_member *m, const struct hf_member_claim *c)
{
	if (!hf_claim_supersedes(c, m))
		return;
	m->identity = c->identity;
	m->incarnation = c->incarnation;
	m->state = c->state;
}

static void rules(void **state)
{
	struct hf_member m = { .identity = { 1, 5 }, .incarnation = 3, .state = HF_MEMBER_SUSPECT };
	struct hf_member_claim c;

	(void)state;
	c = claim(3, HF_MEMBER_ALIVE, 5);
	assert_false(hf_claim_supersedes(&c, &m));
	c = claim(3, HF_MEMBER_SUSPECT, 5);
	assert_false(hf_claim_supersedes(&c, &m));
	c = claim(3, HF_MEMBER_DEAD, 5);
	assert_true(hf_claim_supersedes(&c, &m));
	c = claim(4, HF_MEMBER_ALIVE, 5);
	assert_true(hf_claim_supersedes(&c, &m));
	c = claim(2, HF_MEMBER_LEFT, 5);
	assert_false(hf_claim_supersedes(&c, &m));
	c = claim(3, HF_MEMBER_SUSPECT, 6);
	assert_true(hf_claim_supersedes(&c, &m));
}

/* Whatever the order in which claims are heard, the end is the same. */
static void order_does_not_matter(void **state)
{
	struct hf_member_claim c[12];
	struct hf_member first = { 0 }, m;
	struct hf_random random;

	(void)state;
	hf_random_seed(&random, 3);
	for (int round = 0; round < 500; round++) {
		for (int i = 0; i < 12; i++)
			c[i] = claim(1 + hf_random_below(&random, 3), hf_random_below(&random, 4),
				     1 + hf_random_below(&random, 3));
		for (int order = 0; order < 20; order++) {
			memset(&m, 0, sizeof(m));
			for (int i = 0; i < 12; i++)
				hear(&m, &c[(i * (order % 2 ? 5 : 7) + order) % 12]);
			if (order == 0)
				first = m;
			assert_int_equal(m.incarnation, first.incarnation);
			assert_int_equal(m.state, first.state);
			assert_true(m.identity.boot_id == first.identity.boot_id);
		}
	}
}

static void table(void **state)
{
	static struct hf_members members;
	char name[16];

	(void)state;
	memset(&members, 0, sizeof(members));
	for (int i = 0; i < HF_MEMBERS_MAX; i++) {
		snprintf(name, sizeof(name), "n%d", i);
		assert_non_null(hf_members_add(&members, hf_member_id(name)));
	}
	assert_null(hf_members_add(&members, 12345));
	for (int i = 0; i < HF_MEMBERS_MAX; i += 3) {
		struct hf_member *m;

		snprintf(name, sizeof(name), "n%d", i);
		m = hf_members_find(&members, hf_member_id(name));
		assert_non_null(m);
		hf_members_set_live(&members, m, true);
		if (i % 2)
			hf_members_remove(&members, m);
	}
	for (int i = 0; i < HF_MEMBERS_MAX; i++) {
		snprintf(name, sizeof(name), "n%d", i);
		assert_int_equal(hf_members_find(&members, hf_member_id(name)) == NULL,
				 i % 3 == 0 && i % 2);
	}
	for (uint32_t i = 0; i < members.live_count; i++)
		assert_int_equal(members.live[i]->live_index, i);
	hf_members_clear(&members);
}

/* News of two lives may cross, and the former be taken for the present one for a while. */
static void a_life_that_returns_has_not_forgotten(void **state)
{
	static struct hf_members members;
	struct hf_member *m;

	(void)state;
	memset(&members, 0, sizeof(members));
	m = hf_members_add(&members, 1);
	m->identity.boot_id = 10;
	assert_true(hf_member_accept_counter(m, 5));
	assert_false(hf_member_accept_counter(m, 5));
	for (uint64_t boot = 11; boot < 10 + HF_MEMBER_RUNS; boot++) {
		m->identity.boot_id = boot;
		assert_true(hf_member_accept_counter(m, 5));
		assert_false(hf_member_accept_counter(m, 5));
	}
	m->identity.boot_id = 10;
	assert_false(hf_member_accept_counter(m, 5));
	assert_true(hf_member_accept_counter(m, 6));
	hf_members_clear(&members);
}

static void ids(void **state)
{
	(void)state;
	/* On the wire: never change them. SipHash-1-3 in Python says so, too. */
	assert_true(hf_member_id("lb1") == 0xa06fdf7c73775572ULL);
	assert_true(hf_member_id("lb1") != hf_member_id("lb2"));
	assert_true(hf_member_id("a-name-of-more-than-eight") != hf_member_id("a-name-o"));
}

static void health(void **state)
{
	struct hf_local_health h;
	struct hf_us calm;

	(void)state;
	hf_local_health_init(&h);
	calm = hf_local_health_timeout(&h);
	assert_true(calm.us >= HF_MILLISECONDS(50).us);
	assert_true(hf_local_health_evidence(&h) > 1.4 && hf_local_health_evidence(&h) < 1.6);
	/* One in five pings lost, both ways: 36 %. Each proves less. */
	for (int i = 0; i < 2000; i++)
		hf_local_health_count_ping(&h, i * 37 % 100 >= 36);
	assert_true(hf_local_health_evidence(&h) > 0.3 && hf_local_health_evidence(&h) < 0.65);
	hf_local_health_worsen(&h, 3);
	assert_true(hf_local_health_timeout(&h).us == 4 * calm.us);
	for (int i = 0; i < 10; i++)
		hf_local_health_improve(&h);
	assert_true(hf_local_health_timeout(&h).us == calm.us);
	hf_local_health_worsen(&h, 1000);
	assert_int_equal(h.awareness, HF_AWARENESS_MAX);
	/* A slow network is waited for. */
	hf_local_health_init(&h);
	for (int i = 0; i < 100; i++)
		hf_local_health_add_rtt(&h, HF_MILLISECONDS(80 + i % 20));
	assert_true(hf_local_health_timeout(&h).us > HF_MILLISECONDS(100).us);
	assert_true(hf_local_health_timeout(&h).us < HF_MILLISECONDS(200).us);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(rules),
		cmocka_unit_test(order_does_not_matter),
		cmocka_unit_test(table),
		cmocka_unit_test(ids),
		cmocka_unit_test(a_life_that_returns_has_not_forgotten),
		cmocka_unit_test(health),
	};

	return cmocka_run_group_tests_name("member", tests, NULL, NULL);
}
