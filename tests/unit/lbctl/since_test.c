// SPDX-License-Identifier: BSD-2-Clause
/* The times that `lbctl events --since` accepts. */
#include <stdlib.h>
#include <time.h>

#include "lbctl/client/since.h"
#include "lbctl/each.h"
#include "tests/unit/unit.h"

#define MINUTE INT64_C(60000)
#define HOUR   (60 * MINUTE)
#define MIDNIGHT                                                                             \
	INT64_C(1774738800000)	   /* 2026-03-29 in Berlin, where summer time begins at 2:00 \
				    */
#define NOW (MIDNIGHT + 11 * HOUR) /* noon */

static void times_are_understood(void **state)
{
	static const struct {
		const char *text;
		int64_t ms;
	} cases[] = {
		{ "now", NOW },
		{ "90s", NOW - 90000 },
		{ "10m", NOW - 10 * MINUTE },
		{ "-10min", NOW - 10 * MINUTE },
		{ "1h30m", NOW - 90 * MINUTE },
		{ "1.5h", NOW - 90 * MINUTE },
		{ "2 days 1 hour ago", NOW - 49 * HOUR },
		{ "today", MIDNIGHT },
		{ "yesterday", MIDNIGHT - 24 * HOUR },
		{ "yesterday 23:00", MIDNIGHT - HOUR },
		{ "1:30", MIDNIGHT + 90 * MINUTE },
		{ "11:59:30.250", NOW - 29750 },
		{ "2026-03-29", MIDNIGHT },
		{ "2026-03-29 12:00", NOW },
		{ "2026-03-29T10:00:00Z", NOW },
		{ "2026-03-29 10:00 UTC", NOW },
		{ "2026-03-29T05:00-05:00", NOW },
		{ "@1774738800", MIDNIGHT },
	};

	(void)state;
	HF_EACH_IN (c, cases, sizeof(cases) / sizeof(cases[0])) {
		int64_t ms;

		if (!hf_since_parse(c->text, NOW, &ms) || ms != c->ms)
			fail_msg("\"%s\" is misunderstood", c->text);
	}
}

static void other_texts_are_refused(void **state)
{
	static const char *const texts[] = {
		"",
		"10",
		"m",
		"ago",
		"10x",
		"10 months",
		"1h30",
		"+10m",
		"--10m",
		"24:00",
		"12:60",
		"12:00:60",
		"12:00x",
		"12:",
		"@",
		"2026-02-30",
		"26-03-01",
		"2026-03-01 ",
		"todays",
		"1M",
		"9999999999w",
		"2026-03-01 12:00 CET",
	};
	int64_t ms;

	(void)state;
	HF_EACH_IN (text, texts, sizeof(texts) / sizeof(texts[0]))
		if (hf_since_parse(*text, NOW, &ms))
			fail_msg("\"%s\" is accepted", *text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(times_are_understood),
		cmocka_unit_test(other_texts_are_refused),
	};

	setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
