// SPDX-License-Identifier: BSD-2-Clause
/* When a node's failed test connection shows that clients fail, too. */
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/passive/core/evidence.h"
#include "tests/unit/unit.h"

static const struct hf_report_key key = { { { 1 }, 4 }, 80, IPPROTO_TCP };

static int rejecting_s; /* for so many seconds, the backend has dropped clients */

static bool confirms(uint16_t facts, enum hf_conn_result result)
{
	struct hf_host_report *report = calloc(1, sizeof(*report) + sizeof(report->service[0]));
	const struct hf_evidence e = { .report = report,
				       .had_lbhost = true,
				       .returns_tunnel_probes = true };
	bool is_confirmed;

	report->count = 1;
	report->service[0].key = key;
	report->service[0].facts = facts;
	report->service[0].check = result;
	for (int i = 0; i < rejecting_s; i++)
		report->service[0].second[i].count[HF_RESULT_DROPPED] = 1;
	is_confirmed = hf_evidence_confirms_probe(&e, &key, true);
	free(report);
	return is_confirmed;
}

static void a_firewall_may_admit_only_clients(void **state)
{
	(void)state;
	assert_false(confirms(HF_HAD_LISTENER, HF_RESULT_DROPPED));
	assert_false(confirms(HF_HAD_LISTENER, HF_RESULT_REFUSED));
	assert_false(confirms(HF_NO_LISTENER, HF_RESULT_DROPPED)); /* a container's */
	assert_false(confirms(HF_HAD_LISTENER | HF_HAS_OPENED, HF_RESULT_UNCONFIRMED));
	rejecting_s = 1; /* a scan */
	assert_false(confirms(HF_HAD_LISTENER, HF_RESULT_DROPPED));
	rejecting_s = 3;
	assert_true(confirms(HF_HAD_LISTENER, HF_RESULT_DROPPED));
	assert_false(confirms(HF_HAD_LISTENER | HF_HAS_OPENED, HF_RESULT_DROPPED));
	rejecting_s = 0;
}

static void other_causes_affect_any_client(void **state)
{
	(void)state;
	assert_true(confirms(HF_NO_LISTENER, HF_RESULT_REFUSED));
	assert_true(confirms(HF_NO_LISTENER | HF_HAD_LISTENER, HF_RESULT_DROPPED));
	assert_true(confirms(HF_HAD_LISTENER | HF_VIP_NOT_LOCAL, HF_RESULT_NONE));
	assert_true(confirms(HF_HAD_LISTENER, HF_RESULT_UNCONFIRMED));
}

static void without_a_report_only_a_dead_backend_or_tunnel_counts(void **state)
{
	struct hf_evidence e = { .report = NULL };

	(void)state;
	assert_true(hf_evidence_confirms_probe(&e, &key, false));
	assert_false(hf_evidence_confirms_probe(&e, &key, true));
	e.is_direct = true;
	assert_false(hf_evidence_confirms_probe(&e, &key, false));
	e.is_direct = false;
	e.answers_pings = true;
	assert_false(hf_evidence_confirms_probe(&e, &key, false));
	e.had_lbhost = true;
	assert_true(hf_evidence_confirms_probe(&e, &key, true));
	e.returns_tunnel_probes = true;
	assert_false(hf_evidence_confirms_probe(&e, &key, false));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_firewall_may_admit_only_clients),
		cmocka_unit_test(other_causes_affect_any_client),
		cmocka_unit_test(without_a_report_only_a_dead_backend_or_tunnel_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
