// SPDX-License-Identifier: BSD-2-Clause
/* Which results of checks and probes let a canary pass. */
#include "lbctl/changes/canary_evidence.h"
#include "tests/unit/unit.h"

static struct view {
	Holdfast__BackendState b[2], *list[2];
	Holdfast__CheckVerification v[2];
	Holdfast__Backends backends;
	struct hf_node node;
} before, now;

static void init_view(struct view *w, uint64_t digest)
{
	for (int i = 0; i < 2; i++) {
		holdfast__backend_state__init(&w->b[i]);
		holdfast__check_verification__init(&w->v[i]);
		w->b[i].name = w->b[i].address = i ? "b" : "a";
		w->b[i].checked = w->b[i].verdict_up = true;
		w->b[i].verification = &w->v[i];
		w->v[i].digest = digest;
		w->v[i].fall = 3;
		w->list[i] = &w->b[i];
	}
	w->backends = (Holdfast__Backends){ .backends = w->list, .n_backends = 2 };
	w->node.backends = &w->backends;
}

/* The check has changed, and backend a has passed it. */
static int begin(void **state)
{
	(void)state;
	init_view(&before, 1);
	init_view(&now, 2);
	now.v[0].passed = true;
	return 0;
}

static const char *conclude(struct hf_evidence_report *r)
{
	const char *word = r->fault	   ? "fault"
			   : r->missing	   ? "missing"
			   : r->unverified ? "unverified"
					   : "pass";

	hf_evidence_report_free(r);
	return word;
}

static const char *evaluate(void)
{
	struct hf_evidence_report r = { .fault = NULL };

	hf_evidence_add_checks(&r, &before.node, &now.node);
	return conclude(&r);
}

static int judge_pool(void)
{
	struct hf_pool_outlook outlook = { .state = HF_OUTLOOK_UNKNOWN };

	hf_evidence_evaluate_pool(&outlook, &before.node, &now.node, "");
	return outlook.state;
}

static void a_pool_works_once_one_listed_backend_passes(void **state)
{
	(void)state;
	now.b[0].state = now.b[1].state = "up";
	now.v[1].failures = 3;
	assert_int_equal(judge_pool(), HF_OUTLOOK_WORKS);
	now.v[0].passed = false;
	now.v[0].failures = 1;
	assert_int_equal(judge_pool(), HF_OUTLOOK_AWAITED);
	now.v[0].failures = 3;
	assert_int_equal(judge_pool(), HF_OUTLOOK_FAILS);
	now.v[0].passed = now.b[0].fallback = true;
	assert_int_equal(judge_pool(), HF_OUTLOOK_FAILS);
}

static void a_changed_check_must_pass_unless_its_backend_was_down(void **state)
{
	(void)state;
	now.v[1].awaited = true;
	assert_string_equal(evaluate(), "missing");
	now.v[1].awaited = false;
	now.v[1].failures = 1;
	assert_string_equal(evaluate(), "missing");
	now.v[1].failures = 3;
	assert_string_equal(evaluate(), "fault");
	before.b[1].verdict_up = false;
	assert_string_equal(evaluate(), "pass");
}

static void a_pool_needs_exactly_one_primary(void **state)
{
	(void)state;
	now.b[0].one_primary = now.b[0].one_active = true;
	before.b[1].verdict_up = false;
	before.b[1].other_role = now.v[1].other_role = true;
	now.v[1].failures = 3;
	assert_string_equal(evaluate(), "pass");
	now.v[0] = now.v[1];
	assert_string_equal(evaluate(), "fault");
	now.v[0].passed = now.v[1].passed = true;
	assert_string_equal(evaluate(), "fault");
}

static const char *evaluate_result(char *protocol, struct hf_probe_result result, bool has_control)
{
	Holdfast__ServiceState s = HOLDFAST__SERVICE_STATE__INIT;
	struct hf_evidence_report r = { .fault = NULL };

	s.protocol = protocol;
	s.port = 80;
	if (has_control && !result.control)
		result.control = HF_OUTCOME_REFUSED;
	hf_evidence_add_probe(&r, &s, result);
	return conclude(&r);
}

static const char *evaluate_probe(char *protocol, enum hf_probe_outcome outcome, bool has_control)
{
	return evaluate_result(protocol, (struct hf_probe_result){ .outcome = outcome },
			       has_control);
}

static void a_failed_probe_counts_only_if_all_backends_confirm_it(void **state)
{
	Holdfast__ProbedBackend b[2] = { HOLDFAST__PROBED_BACKEND__INIT,
					 HOLDFAST__PROBED_BACKEND__INIT };
	Holdfast__ProbedBackend *list[] = { &b[0], &b[1] };
	Holdfast__Probed probed = HOLDFAST__PROBED__INIT;

	(void)state;
	probed.backends = list;
	probed.n_backends = 2;
	b[0].result = "refuses";
	b[0].is_confirmed = true;
	b[1].result = "silent";
	for (int is_confirmed = 0; is_confirmed < 2; is_confirmed++) {
		struct hf_probe_result result = { .outcome = HF_OUTCOME_NOT_SENT };

		b[1].is_confirmed = is_confirmed;
		hf_evidence_update_result(&result, &probed);
		assert_string_equal(evaluate_result("tcp", result, true),
				    is_confirmed ? "fault" : "unverified");
		result.control = HF_OUTCOME_ANSWERED; /* the firewalls admit the canary elsewhere */
		assert_string_equal(evaluate_result("tcp", result, true),
				    is_confirmed ? "fault" : "missing");
	}
}

static void a_backend_in_service_must_accept_what_others_do(void **state)
{
	Holdfast__ProbedBackend b[2] = { HOLDFAST__PROBED_BACKEND__INIT,
					 HOLDFAST__PROBED_BACKEND__INIT };
	Holdfast__ProbedBackend *list[] = { &b[0], &b[1] };
	Holdfast__Probed probed = HOLDFAST__PROBED__INIT;

	(void)state;
	probed.backends = list;
	probed.n_backends = 2;
	b[0].state = "up";
	b[0].result = "answers";
	b[1].name = "web2";
	b[1].result = "silent";
	for (int is_up = 0; is_up < 2; is_up++) {
		struct hf_probe_result result = { .outcome = HF_OUTCOME_NOT_SENT };

		b[1].state = is_up ? "up" : "down";
		hf_evidence_update_result(&result, &probed);
		assert_string_equal(evaluate_result("tcp", result, true),
				    is_up ? "missing" : "pass");
	}
}

static void a_silent_service_counts_only_where_probes_work(void **state)
{
	(void)state;
	assert_string_equal(evaluate_probe("tcp", HF_OUTCOME_ANSWERED, false), "pass");
	assert_string_equal(evaluate_probe("tcp", HF_OUTCOME_REFUSED, false), "fault");
	assert_string_equal(evaluate_probe("tcp", HF_OUTCOME_SILENT, true), "missing");
	assert_string_equal(evaluate_probe("tcp", HF_OUTCOME_SILENT, false), "unverified");
	assert_string_equal(evaluate_probe("udp", HF_OUTCOME_NOT_SENT, true), "unverified");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_pool_works_once_one_listed_backend_passes, begin),
		cmocka_unit_test_setup(a_changed_check_must_pass_unless_its_backend_was_down,
				       begin),
		cmocka_unit_test_setup(a_pool_needs_exactly_one_primary, begin),
		cmocka_unit_test(a_backend_in_service_must_accept_what_others_do),
		cmocka_unit_test(a_silent_service_counts_only_where_probes_work),
		cmocka_unit_test(a_failed_probe_counts_only_if_all_backends_confirm_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
