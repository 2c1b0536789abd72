// SPDX-License-Identifier: BSD-2-Clause
/* What the controller reports, in Events and to its node. */
#include "feed/core/obstacles.h"
#include "tests/unit/feed/feed_objects.h"

static void the_status_has_the_reason_of_each_service(void **state)
{
	const struct hf_feed_status *status;

	(void)state;
	for (int i = 0; i < HF_FEED_STATUS_LISTED_MAX; i++)
		put(HF_SERVICES, HF_FORMAT("a%d", i), "");
	put(HF_SERVICES, "b", NOTE("address-pool", "x\\ntrouble=forged"));
	put(HF_SERVICES, "c", HAS("203.0.113.1"));
	put(HF_SERVICES, "d", HAS("203.0.113.2") "," NOTE("loadBalancerIPs", "203.0.113.2"));
	status = read_status();
	assert_int_equal(status->unserved, HF_FEED_STATUS_LISTED_MAX + 3);
	assert_non_null(strstr(status->listed[0].reason, "request an address of a pool"));
	assert_non_null(strstr(status->listed[1].reason,
			       "-n n service/c --overwrite holdfast/address-pool=default`"));
	assert_non_null(strstr(status->listed[2].reason, "no address pool named"));
	assert_string_equal(status->listed[3].reason, "it waits for an address");
	assert_string_equal(status->error, "");
	assert_string_equal(outcome("c", HAS("203.0.113.1") "," NOTE("address-pool", "default")),
			    "192.0.2.255");
}

static void a_suggested_pool_has_both_families(void **state)
{
	(void)state;
	put(HF_SERVICES, "a",
	    "'status': {'loadBalancer': {'ingress': [{'ip': '203.0.113.1'}, {'ip': "
	    "'2001:db8::1'}]}}");
	hf_ranges_add(&c->settings.ranges, "both=198.18.0.1,2001:db8::1", false);
	assert_non_null(strstr(read_status()->listed[0].reason, "address-pool=both"));
}

static void a_lease_that_nobody_can_write_is_a_fault(void **state)
{
	struct hf_feed_source *s = &c->writer.source;
	struct hf_feed_request q;

	(void)state;
	s->ops->next_request(s, &q, HF_MS(1));
	s->ops->on_end(s, &(struct hf_feed_response){ .status = 409 }, HF_MS(2), 0);
	assert_null(hf_writer_lease_error(&c->writer));
	s->ops->next_request(s, &q, HF_MS(1000));
	s->ops->on_end(s, &(struct hf_feed_response){ .error = "timed out" }, HF_MS(6000), 0);
	assert_string_equal(hf_writer_lease_error(&c->writer), "timed out");
	put(HF_K8S_LEASES, "holdfast", "'spec': {'holderIdentity': 'other_1'}");
	assert_null(hf_writer_lease_error(&c->writer));
}

/* Returns what the Event about the Service a says, or "". */
static const char *after_report(const char *report, int64_t ms)
{
	static char text[HF_FORMAT_SIZE];
	char *copy = report ? strdup(report) : NULL;

	hf_obstacles_update(&c->view, copy, HF_MS(ms));
	free(copy);
	return hf_unserved_explain(&c->view, c->view.table[HF_SERVICES].record[0], text) ?: "";
}

static void lasting_obstacles_of_the_nodes_are_explained(void **state)
{
	const char *down = "192.0.3.1 17 80 served\n192.0.3.1 6 80 down\n";
	const int64_t late = HF_OBSTACLE_GRACE_MS;

	(void)state;
	put(HF_SERVICES, "a", HAS("192.0.3.1"));
	assert_string_equal(after_report(down, 0), "");
	assert_string_equal(after_report(down, late - 1), "");
	assert_non_null(strstr(after_report(down, late), "workers are down"));
	assert_non_null(strstr(after_report("192.0.3.1 6 80 taken\n", late), "another host"));
	assert_non_null(strstr(after_report("192.0.3.1 6 80 unannounced\n", late), "IPv4"));
	assert_non_null(strstr(after_report("", late), "refuse"));
	assert_string_equal(after_report("192.0.3.1 6 80 unheard-of\n", late), "");
	assert_string_equal(after_report(down, 2 * late), "");
	assert_string_equal(after_report(NULL, 4 * late), "");
}

static void an_event_outlasts_a_busy_server(void **state)
{
	static const char lease[] = "{\"metadata\": {\"resourceVersion\": \"9\"}}";
	struct hf_feed_source *s = &c->writer.source;
	int events = 0;

	(void)state;
	c->writer.is_leader = true;
	put(HF_SERVICES, "a", NOTE("address-pool", "none"));
	for (struct hf_ms now = HF_MS(1); now.ms < 20000; now.ms += 100) {
		struct hf_feed_response answer = { .status = 201 };
		struct hf_feed_request q;

		s->ops->next_request(s, &q, now);
		if (!q.path)
			continue;
		if (strstr(q.path, "/events") && !events++)
			answer.status = 429;
		s->ops->on_data(s, answer.status, lease, strlen(lease));
		s->ops->on_end(s, &answer, now, 0);
	}
	assert_int_equal(events, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(the_status_has_the_reason_of_each_service, begin,
						end),
		cmocka_unit_test_setup_teardown(a_suggested_pool_has_both_families, begin, end),
		cmocka_unit_test_setup_teardown(a_lease_that_nobody_can_write_is_a_fault, begin,
						end),
		cmocka_unit_test_setup_teardown(lasting_obstacles_of_the_nodes_are_explained, begin,
						end),
		cmocka_unit_test_setup_teardown(an_event_outlasts_a_busy_server, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
