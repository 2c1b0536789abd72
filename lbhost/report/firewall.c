// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/firewall.h"

#include <sys/param.h>

/* The pause between two runs of nft: at least PAUSE_MS, and PAUSE_SHARE times as long as the last
 * one took. */
#define PAUSE_MS    5000
#define PAUSE_SHARE 20
/* A result outlasts the pause by this time, so that it holds until the next one is there. */
#define OVERLAP_MS 10000

static void read_rules(uv_work_t *work)
{
	struct hf_firewall *f = work->data;

	f->is_read = !hf_ruleset_find(&f->rules);
}

static void on_rules_read(uv_work_t *work, int status)
{
	struct hf_firewall *f = work->data;
	const struct hf_ms now = hf_now();

	f->ignores_source =
		!status && f->is_read && f->rules.dropping_count && !f->rules.depends_on_source;
	f->due.ms = now.ms + MAX(PAUSE_MS, (now.ms - f->started_at.ms) * PAUSE_SHARE);
	f->valid_until.ms = f->due.ms + OVERLAP_MS;
}

bool hf_firewall_ignores_source(struct hf_firewall *f, uv_loop_t *loop, struct hf_ms now)
{
	if (now.ms >= f->due.ms) {
		f->due.ms = HF_NEVER;
		f->started_at = now;
		f->work.data = f;
		uv_queue_work(loop, &f->work, read_rules, on_rules_read);
	}
	return f->ignores_source && now.ms < f->valid_until.ms;
}
