// SPDX-License-Identifier: BSD-2-Clause
/* What nodes make of backends' reports and of their own counts, and the words for it. Faults over
 * time are in tests/sim/passive/. */
#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/migration/core/cause_texts.h"
#include "lbnode/passive/core/diagnosis.h"
#include "tests/unit/unit.h"

static struct hf_config_service service;
static const struct hf_config_service *const services[] = { &service };
static struct hf_config_pool pool;
static struct hf_host_report *own, *peer;
static struct hf_evidence e;

static struct hf_host_report *make_report(void)
{
	struct hf_host_report *r = calloc(1, sizeof(*r) + sizeof(r->service[0]));

	r->count = 1;
	r->service[0].key = (struct hf_report_key){ service.vips.address, 80, IPPROTO_TCP };
	r->service[0].own_port = 80;
	r->service[0].facts = HF_HAS_OPENED | HF_HAS_ANSWERED | HF_HAD_LISTENER;
	return r;
}

static int begin(void **state)
{
	(void)state;
	service =
		(struct hf_config_service){ .port = 80, .last_port = 80, .protocol = IPPROTO_TCP };
	hf_prefix_parse("203.0.113.10", &service.vips);
	pool = (struct hf_config_pool){ .encapsulation = HF_CONFIG_GUE,
					.gue_port = 6080,
					.check = { HF_CONFIG_CHECK_TCP, HF_CONFIG_THROUGH_TUNNEL,
						   .port = 80, .vip = service.vips.address } };
	own = make_report();
	peer = make_report();
	e = (struct hf_evidence){ services,
				  1,
				  own,
				  { peer },
				  1,
				  60,
				  true,
				  true,
				  .returns_tunnel_probes = true,
				  .pool_connections = { 30, 20 } };
	return 0;
}

static int end(void **state)
{
	(void)state;
	free(own);
	free(peer);
	return 0;
}

/* Five connections in each of the last ten seconds. */
static void fill(struct hf_host_report *r, enum hf_conn_result result, bool is_repeated)
{
	for (int i = 0; i < 10; i++) {
		r->service[0].second[i] =
			(struct hf_second_stats){ .syn_retries = is_repeated * 5 };
		r->service[0].second[i].count[result] = 5;
	}
}

static void must_contain(const struct hf_diagnosis *cause, const char *words, const char *remedy)
{
	if (!strstr(cause->text, words) || !strstr(cause->remedy, remedy))
		fail_msg("\"%s\", \"%s\"; not \"%s\", \"%s\"", cause->text, cause->remedy, words,
			 remedy);
}

static void must_find(enum hf_harm harm, const char *words, const char *remedy)
{
	const struct hf_outlier_finding finding = hf_outlier_detect(&e);
	struct hf_diagnosis cause;

	assert_int_equal(finding.harm, harm);
	hf_diagnosis_of_finding(&cause, &finding, &pool, &e);
	must_contain(&cause, words, remedy);
}

static void must_explain(const char *verdict, const char *words, const char *remedy)
{
	const struct hf_cause failure = hf_migration_parse_cause(verdict);
	struct hf_diagnosis cause;

	hf_diagnosis_explain(&cause, &failure, NULL, &pool, &e);
	must_contain(&cause, words, remedy);
}

static void facts_name_the_cause(void **state)
{
	struct hf_service_report *s = &own->service[0];

	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_DROPPED, true);
	must_find(HF_HARM_AVOIDABLE, "at 203.0.113.10:80, SYNs arrive, but get no answer",
		  "nft list");
	own->fault = (struct hf_host_fault){ HF_HOST_STRICT_RP_FILTER, "eth0" };
	must_find(HF_HARM_AVOIDABLE, "or its lbhost finds: eth0: rp_filter", "sysctl -w");
	s->facts |= HF_NO_ROUTE;
	hf_address_parse("198.51.100.7", &s->client);
	must_find(HF_HARM_AVOIDABLE, "no route for its answers to 198.51.100.7", "ip -4 route");
	s->facts |= HF_VIP_NOT_LOCAL;
	must_find(HF_HARM_AVOIDABLE, "does not have the VIP",
		  "ip address add 203.0.113.10/32 dev lo");
	fill(own, HF_RESULT_REFUSED, false);
	must_find(HF_HARM_AVOIDABLE, "its firewall rejects", "nft list");
	s->facts |= HF_NO_LISTENER;
	strcpy(s->unit, "nginx.service");
	must_find(HF_HARM_AVOIDABLE, "nothing listens on its port 80",
		  "systemctl start nginx.service");
	strcpy(s->unit, "x; reboot");
	must_find(HF_HARM_AVOIDABLE, "nothing listens", "Start the service");
}

static void few_failures_at_each_backend_add_up(void **state)
{
	(void)state;
	for (int ago = 0; ago < 30; ago += 10)
		own->service[0].second[ago].count[HF_RESULT_REFUSED] = 1;
	assert_int_equal(hf_outlier_detect(&e).harm, HF_HARM_NONE);
	for (int ago = 3; ago < 30; ago += 10)
		peer->service[0].second[ago].count[HF_RESULT_REFUSED] = 1;
	must_find(HF_HARM_CERTAIN, "its firewall rejects", "nft list");
	peer->service[0].second[1].count[HF_RESULT_ANSWERED] = 1;
	assert_int_equal(hf_outlier_detect(&e).harm, HF_HARM_NONE);
}

static void a_container_may_have_a_full_queue(void **state)
{
	struct hf_service_report *s = &own->service[0];

	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_DROPPED, true);
	must_find(HF_HARM_AVOIDABLE, "its firewall drops them, or NAT leads them", "nft list");
	strcpy(s->unit, "docker.service");
	must_find(HF_HARM_AVOIDABLE, "no answer: a container's accept queue may be", "ss -ltnp");
	s->unit[0] = '\0';
	s->facts = HF_HAS_OPENED | HF_HAS_ANSWERED | HF_NO_LISTENER;
	must_find(HF_HARM_AVOIDABLE, "no answer: a container's accept queue may be", "ss -ltnp");
}

static void a_failure_everywhere_needs_real_clients(void **state)
{
	(void)state;
	fill(own, HF_RESULT_UNCONFIRMED, false);
	fill(peer, HF_RESULT_UNCONFIRMED, false);
	must_find(HF_HARM_NONE, "", "");
	fill(own, HF_RESULT_UNCONFIRMED, true);
	must_find(HF_HARM_CERTAIN, "do not arrive: a stateful firewall", "`conntrack -S`");
	must_find(HF_HARM_CERTAIN, "or a router", "(uRPF).");
	own->service[0].facts = 0;
	must_find(HF_HARM_POSSIBLE, "do not arrive", "");
	e.service_has_answered = (const bool[]){ true }; /* before its lbhost was restarted */
	must_find(HF_HARM_CERTAIN, "do not arrive", "");
	e.service_has_answered = NULL;
	fill(own, HF_RESULT_ABANDONED, false); /* it has never answered, and may not be meant to */
	must_find(HF_HARM_NONE, "", "");
	own->service[0].facts = HF_HAS_ANSWERED; /* long polls */
	must_find(HF_HARM_NONE, "", "");
	own->service[0].facts |= HF_LOSES_CLIENTS;
	own->service[0].second[4].served = 1; /* on an old connection */
	must_find(HF_HARM_NONE, "", "");
	own->service[0].second[4].served = 0;
	must_find(HF_HARM_CERTAIN, "its service hangs", "ss -ltnp sport = :80");
}

static void idle_connections_are_no_hang(void **state)
{
	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_IDLE, false);
	must_find(HF_HARM_AVOIDABLE, "sends nothing", "");
	for (int i = 0; i < 10; i++)
		peer->service[0].second[i].count[HF_RESULT_PENDING] = 20;
	must_find(HF_HARM_NONE, "", "");
	fill(peer, HF_RESULT_ANSWERED, false);
	for (int i = 0; i < 10; i++)
		own->service[0].second[i].count[HF_RESULT_ANSWERED] = 1;
	must_find(HF_HARM_NONE, "", "");
}

static void clients_count_more_than_connections(void **state)
{
	struct hf_second_stats *now = own->service[0].second;

	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_CUT, false);
	now->unanswered = peer->service[0].second[0].connected = 1; /* its only client */
	must_find(HF_HARM_AVOIDABLE, "closes without an answer", "");
	peer->service[0].second[0].connected = 3;
	must_find(HF_HARM_NONE, "", "");
	now->unanswered = 3;
	must_find(HF_HARM_AVOIDABLE, "closes without an answer", "");
	now->served = 0xf0;
	must_find(HF_HARM_NONE, "", "");
}

static void overload_is_only_reported(void **state)
{
	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_ABANDONED, false);
	own->service[0].facts |= HF_ANSWERS_QUICKLY | HF_IS_SLOW;
	must_find(HF_HARM_AVOIDABLE, "hangs", "");
	peer->service[0].facts |= HF_IS_SLOW;
	must_find(HF_HARM_CERTAIN, "too little capacity", "Add backends");
}

static void other_services_do_not_count(void **state)
{
	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_REFUSED, false);
	service.port = service.last_port = 443;
	must_find(HF_HARM_NONE, "", "");
	service.port = 0;
	must_find(HF_HARM_AVOIDABLE, "rejects", "");
	own->service[0].facts = 0; /* a scan of a closed port */
	must_find(HF_HARM_NONE, "", "");
}

static void unread_requests_need_no_new_connections(void **state)
{
	(void)state;
	own->service[0].unread = 20;
	must_find(HF_HARM_NONE, "", ""); /* it is busy, and still sends */
	own->service[0].silent_s = 6;
	must_find(HF_HARM_AVOIDABLE, "nobody reads the requests of 20", "");
	peer->service[0].silent_s = 6;
	must_find(HF_HARM_CERTAIN, "nobody reads the requests of 20", "");
}

static void the_report_overrules_a_nodes_counts(void **state)
{
	(void)state;
	e.answers_no_client = true;
	must_find(HF_HARM_AVOIDABLE, "", "");
	e.pool_connections.begun = e.pool_connections.answered; /* another pool's clients fail */
	must_find(HF_HARM_NONE, "", "");
	e.pool_connections.begun += 10;
	fill(own, HF_RESULT_ANSWERED, false);
	must_find(HF_HARM_NONE, "", "");
	e.returns_tunnel_probes = false; /* other nodes' clients are served */
	must_find(HF_HARM_AVOIDABLE, "a filter on the path drops GUE", "UDP port 6080");
}

static void most_clients_may_fail_everywhere(void **state)
{
	(void)state;
	fill(own, HF_RESULT_ABANDONED, false);
	for (int i = 0; i < 10; i++)
		own->service[0].second[i].count[HF_RESULT_ANSWERED] = 1;
	peer->service[0] = own->service[0];
	must_find(HF_HARM_NONE, "", ""); /* these may be long polls */
	own->service[0].facts |= HF_ANSWERS_QUICKLY;
	must_find(HF_HARM_CERTAIN, "answers most clients too late", "");
}

static void failed_checks_are_explained(void **state)
{
	const char *silent = "no answer within 500 ms";

	(void)state;
	own->service[0].check = HF_RESULT_UNCONFIRMED;
	must_explain(silent, "within 500 ms; its answers leave the host", "uRPF");
	strcpy(own->service[0].unit, "web.service");
	must_explain("status 500", "status 500", "journalctl -n 30 -u web.service");
	e = (struct hf_evidence){ .had_lbhost = true,
				  .has_sent_conn_list = true,
				  .answers_pings = true };
	e.report_error = -ECONNREFUSED;
	must_explain(silent, "its lbhost does not run", "systemctl restart lbhost");
	e.node_presence = HF_PRESENCE_LEFT;
	must_explain(silent, "its lbhost has ended with its node", "remove it from the pool");
	e.report_error = -ETIMEDOUT;
	must_explain(silent, "the host is down", "");
	e.had_lbhost = false;
	must_explain(silent, "its own address answers pings", "");
	must_explain("clients get no answer", "though its checks through the tunnel are good", "");
}

static void only_total_silence_counts_without_a_report(void **state)
{
	static const struct {
		uint64_t begun, answered, pool_begun, pool_answered;
		bool is_missing;
	} cases[] = {
		{ 100, 0, 200, 100, true },   { 5, 0, 15, 10, true },
		{ 4, 0, 200, 196, false },    /* one dead client */
		{ 300, 50, 400, 150, false }, /* SYNs at another pool's VIP */
		{ 100, 0, 100, 0, false },    { 12, 0, 62, 25, false },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct hf_answer_rate backend = { .last = { .begun = cases[i].begun,
								  .answered = cases[i].answered } };
		const struct hf_answer_rate all = {
			.last = { .begun = cases[i].pool_begun, .answered = cases[i].pool_answered }
		};

		assert_int_equal(hf_answer_rate_is_failing(&backend, &all), cases[i].is_missing);
	}
}

/* Replaces the backend's report with what a node reads from these bytes. */
static void receive_report(const uint8_t *bytes, size_t length)
{
	struct hf_host_report *got;

	assert_int_equal(hf_report_read(bytes, length - 1, &got), -EAGAIN);
	assert_int_equal(hf_report_read(bytes, length, &got), 0);
	free(own);
	e.report = own = got;
}

static void a_backend_chooses_no_remedy(void **state)
{
	static uint8_t bytes[HF_REPORT_SIZE_MAX];
	static const char *const names[] = { "a;reboot", "$(id)", "-a", "a b", "..", "" };

	(void)state;
	fill(peer, HF_RESULT_ANSWERED, false);
	fill(own, HF_RESULT_DROPPED, true);
	own->fault = (struct hf_host_fault){ HF_HOST_HAS_LRO, "bond0.20" };
	receive_report(bytes, hf_report_write(bytes, own));
	must_find(HF_HARM_AVOIDABLE, "finds: bond0.20: large", "ethtool -K bond0.20 lro off");
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(own->fault.interface, sizeof(own->fault.interface), "%s", names[i]);
		receive_report(bytes, hf_report_write(bytes, own));
		must_find(HF_HARM_AVOIDABLE, "its lbhost finds a fault", "lbhost --doctor");
	}
	own->fault = (struct hf_host_fault){ HF_HOST_FAULT_CODES, "eth0" };
	must_find(HF_HARM_AVOIDABLE, "its lbhost finds a fault", "lbhost --doctor");

	fill(own, HF_RESULT_REFUSED, false);
	own->service[0].facts |= HF_NO_LISTENER;
	strcpy(own->service[0].unit, "poweroff.target");
	must_find(HF_HARM_AVOIDABLE, "nothing listens", "Start the service");
}

static void only_format_2_is_read(void **state)
{
	static uint8_t bytes[HF_REPORT_SIZE_MAX];
	const size_t length = hf_report_write(bytes, own);
	struct hf_host_report *got;

	(void)state;
	assert_memory_equal(bytes, "\0\2", 2);
	bytes[1] = 1;
	assert_int_equal(hf_report_read(bytes, length, &got), -EPROTO);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(facts_name_the_cause, begin, end),
		cmocka_unit_test_setup_teardown(few_failures_at_each_backend_add_up, begin, end),
		cmocka_unit_test_setup_teardown(a_container_may_have_a_full_queue, begin, end),
		cmocka_unit_test_setup_teardown(a_failure_everywhere_needs_real_clients, begin,
						end),
		cmocka_unit_test_setup_teardown(idle_connections_are_no_hang, begin, end),
		cmocka_unit_test_setup_teardown(other_services_do_not_count, begin, end),
		cmocka_unit_test_setup_teardown(unread_requests_need_no_new_connections, begin,
						end),
		cmocka_unit_test_setup_teardown(the_report_overrules_a_nodes_counts, begin, end),
		cmocka_unit_test_setup_teardown(failed_checks_are_explained, begin, end),
		cmocka_unit_test_setup_teardown(clients_count_more_than_connections, begin, end),
		cmocka_unit_test_setup_teardown(overload_is_only_reported, begin, end),
		cmocka_unit_test_setup_teardown(most_clients_may_fail_everywhere, begin, end),
		cmocka_unit_test_setup_teardown(a_backend_chooses_no_remedy, begin, end),
		cmocka_unit_test_setup_teardown(only_format_2_is_read, begin, end),
		cmocka_unit_test(only_total_silence_counts_without_a_report),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
