// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a backend's report: it is refused, or can be judged and explained in printable
 * words. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/passive/core/diagnosis.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void expect_printable(const struct hf_diagnosis *cause)
{
	if (strpbrk(cause->text, "\n\r\033") || strpbrk(cause->remedy, "\n\r\033"))
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const struct hf_config_service all = { .vips.address.family = 4,
					       .last_port = UINT16_MAX,
					       .protocol = IPPROTO_TCP };
	const struct hf_config_service *services[] = { &all };
	struct hf_config_pool pool = { .check = { HF_CONFIG_CHECK_TCP,
						  .through = HF_CONFIG_THROUGH_TUNNEL } };
	struct hf_evidence e = { services, 1, .peer_count = 1, .seconds = 60, .had_lbhost = true };
	struct hf_host_report *report;
	struct hf_outlier_finding finding;
	struct hf_diagnosis cause;

	if (hf_report_read(bytes, length, &report) != 0)
		return 0;
	e.report = e.peer[0] = report;
	e.returns_tunnel_probes = length % 2;
	pool.check.vip = report->count ? report->service[0].key.vip : pool.check.vip;
	pool.check.port = report->count ? report->service[0].key.port : 0;
	finding = hf_outlier_detect(&e);
	hf_outlier_reevaluate(&finding, &e);
	hf_diagnosis_of_finding(&cause, &finding, &pool, &e);
	expect_printable(&cause);
	hf_diagnosis_explain(&cause, &(struct hf_cause){ HF_CAUSE_SILENT, "no answer" }, NULL,
			     &pool, &e);
	expect_printable(&cause);
	free(report);
	return 0;
}
