// SPDX-License-Identifier: BSD-2-Clause
/* The life of a penalty, for backends without reports. Those with reports are in
 * tests/sim/passive/. */
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/passive/core/penalty.h"
#include "tests/unit/unit.h"

enum clients { NONE, UNANSWERED, ANSWERED };

static struct hf_penalties penalties;
static struct hf_config_pool pool;
static struct hf_backend_status usable[3];
static struct hf_suspect suspect;
static struct hf_stamp stamp;
static int changes;

static void count_change(const struct hf_suspect *s, const struct hf_penalty *p,
			 enum hf_penalty_state before)
{
	(void)s;
	changes += p->state != before;
}

static int begin(void **state)
{
	(void)state;
	penalties.count = changes = 0;
	penalties.on_change = count_change;
	pool = (struct hf_config_pool){ .name = "web", .passive = HF_CONFIG_PASSIVE_HALF };
	for (int i = 0; i < 3; i++)
		usable[i] = (struct hf_backend_status){
			.key = i + 1, .member.identity = i + 1, .weight = 100, .full_weight = 100
		};
	suspect = (struct hf_suspect){ &pool, usable, usable, .member_count = 2 };
	stamp.tenths = 1000;
	return 0;
}

static uint32_t share_after(int seconds, enum clients clients)
{
	suspect.evidence =
		(struct hf_evidence){ .seconds = 60,
				      .answers_no_client = clients == UNANSWERED,
				      .pool_connections = { 30, 21 },
				      .connections_started = clients ? 9 : 0,
				      .connections_answered = clients == ANSWERED ? 9 : 0 };
	for (int i = 0; i < seconds; i++) {
		stamp.tenths += HF_STAMPS_PER_SECOND;
		hf_penalties_evaluate(&penalties, &suspect, stamp);
		hf_penalties_end_round(&penalties);
	}
	return penalties.count ? penalties.items[0].share : HF_PENALTY_PARTS;
}

static void a_backend_is_tried_until_it_answers(void **state)
{
	(void)state;
	pool.slow_start_ms = 100000;
	assert_int_equal(share_after(1, UNANSWERED), 0);
	assert_int_equal(share_after(9, NONE), 0);
	assert_int_equal(share_after(1, NONE), 1);
	assert_int_equal(share_after(5, UNANSWERED), 0);
	assert_int_equal(share_after(14, NONE), 0); /* as long as it has been out */
	assert_int_equal(share_after(1, NONE), 1);
	assert_int_equal(share_after(50, ANSWERED), 5);
	assert_int_equal(share_after(50, ANSWERED), HF_PENALTY_PARTS);
	assert_int_equal(penalties.count, 0);
	assert_int_equal(changes, 5);
}

static void undrain_ends_a_penalty(void **state)
{
	(void)state;
	suspect.undrained_at = stamp; /* an earlier one does not */
	assert_int_equal(share_after(3, UNANSWERED), 0);
	suspect.undrained_at = stamp;
	assert_int_equal(share_after(3, UNANSWERED), HF_PENALTY_PARTS);
}

static void half_of_a_pool_stays(void **state)
{
	(void)state;
	share_after(1, UNANSWERED);
	suspect.member++;
	hf_penalties_evaluate(&penalties, &suspect, stamp);
	assert_int_equal(penalties.count, 1);
	pool.passive = HF_CONFIG_PASSIVE_DOWN;
	hf_penalties_evaluate(&penalties, &suspect, stamp);
	assert_int_equal(penalties.count, 2);
}

static void a_closed_port_is_out_for_as_long_as_it_is_closed(void **state)
{
	struct hf_member_ports *ports = calloc(1, sizeof(*ports) + 2 * sizeof(ports->port[0]));

	(void)state;
	ports->count = 1;
	ports->port[0] =
		(struct hf_port){ { { { 1 }, 4 }, 514, IPPROTO_UDP }, .state = HF_PORT_CLOSED };
	suspect.ports = ports;
	pool.passive = HF_CONFIG_PASSIVE_REPORT;
	assert_int_equal(share_after(200, NONE), 0);
	assert_int_equal(changes, 1);
	assert_false(hf_penalties_summarise(&penalties, &suspect).keeps_clients);
	usable[1].weight = usable[1].full_weight = 0;
	share_after(1, NONE);
	assert_true(hf_penalties_summarise(&penalties, &suspect).keeps_clients);
	ports->port[0].state = HF_PORT_OPEN;
	assert_int_equal(share_after(1, NONE), HF_PENALTY_PARTS);

	/* Silence may be this node's fault, unless something else on that host answers. */
	ports->port[0].state = HF_PORT_CLOSED;
	ports->port[0].answer = HF_PORT_IS_SILENT;
	assert_int_equal(share_after(1, NONE), HF_PENALTY_PARTS);
	ports->port[ports->count++].answer = HF_PORT_ACCEPTS;
	assert_int_equal(share_after(1, NONE), 0);
	free(ports);
}

static uint64_t next_substitute(void)
{
	share_after(1, NONE);
	return penalties.items[0].substitute;
}

static void a_spare_backup_serves_a_port_that_all_others_have_closed(void **state)
{
	struct hf_member_ports *ports = calloc(1, sizeof(*ports) + sizeof(ports->port[0]));
	struct hf_config_service https = { .port = 443, .last_port = 443, .protocol = IPPROTO_TCP },
				 http;

	(void)state;
	https.vips = (struct hf_prefix){ { { 1 }, 4 }, 32 };
	http = https;
	http.port = http.last_port = 80;
	ports->count = 1;
	ports->port[0] = (struct hf_port){ hf_service_report_key(&https), .state = HF_PORT_CLOSED };
	suspect.ports = ports;
	suspect.member_count = 3;
	usable[2].weight = 0;
	assert_int_equal(next_substitute(), 2);
	assert_false(hf_penalties_let_serve(&penalties, &usable[2], &https));

	usable[1].weight = 0;
	usable[1].state = HF_USABLE_DRAINED;
	assert_int_equal(next_substitute(), 3);
	assert_true(hf_penalties_let_serve(&penalties, &usable[2], &https));
	assert_false(hf_penalties_let_serve(&penalties, &usable[2], &http));
	assert_false(hf_penalties_summarise(&penalties, &suspect).keeps_clients);

	pool.has_one_active = true;
	assert_int_equal(next_substitute(), 0);
	assert_true(hf_penalties_summarise(&penalties, &suspect).keeps_clients);
	pool.has_one_active = false;
	assert_int_equal(next_substitute(), 3);
	ports->port[0].state = HF_PORT_OPEN;
	assert_int_equal(next_substitute(), 0);
	free(ports);
}

static void a_backend_that_serves_udp_is_not_down(void **state)
{
	const struct hf_config_service tcp = { .protocol = IPPROTO_TCP },
				       udp = { .protocol = IPPROTO_UDP };
	const struct hf_config_service *services[] = { &tcp, &udp };

	(void)state;
	share_after(1, UNANSWERED);
	suspect.evidence.services = services;
	suspect.evidence.service_count = 1;
	assert_true(hf_penalties_summarise(&penalties, &suspect).is_down);
	suspect.evidence.service_count = 2;
	assert_false(hf_penalties_summarise(&penalties, &suspect).is_down);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_backend_is_tried_until_it_answers, begin),
		cmocka_unit_test_setup(undrain_ends_a_penalty, begin),
		cmocka_unit_test_setup(half_of_a_pool_stays, begin),
		cmocka_unit_test_setup(a_closed_port_is_out_for_as_long_as_it_is_closed, begin),
		cmocka_unit_test_setup(a_spare_backup_serves_a_port_that_all_others_have_closed,
				       begin),
		cmocka_unit_test_setup(a_backend_that_serves_udp_is_not_down, begin),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
