// SPDX-License-Identifier: BSD-2-Clause
/* Which keys a reload can't change: by value, by text, or by a function of the program's own. */
#include <stdio.h>
#include <string.h>

#include "lib/base/log.h"
#include "lib/daemon/fixed_keys.h"
#include "tests/unit/unit.h"

static bool has_halved(const struct hf_config *now, const struct hf_config *next)
{
	return next->flows <= now->flows / 2;
}

static const struct hf_fixed_key keys[] = {
	HF_FIXED_TEXT("cluster.name", cluster.name),
	HF_FIXED_VALUE("cluster.port", cluster.port),
	HF_FIXED_VALUE("metrics", metrics),
	{ .name = "tables.flows", .has_changed = has_halved },
	{ .name = NULL },
};

static struct hf_config now, next;

static void begin(void)
{
	now = (struct hf_config){ .cluster = { .name = "lab", .port = 6090 }, .flows = 1000 };
	next = now;
}

/* The reload is refused, since this key has changed. */
static void must_name(const char *key)
{
	uint64_t before = hf_log_last_number();
	char text[128];

	assert_false(hf_config_may_reload("x.yaml", keys, &now, &next));
	snprintf(text, sizeof(text), "x.yaml: %s has changed, which needs a restart", key);
	assert_string_equal(hf_log_error_since(before), text);
}

static void what_is_equal_may_stay(void **state)
{
	char other[] = "lab";

	(void)state;
	begin();
	next.cluster.name = other;
	next.flows = 501;
	next.node.weight = 7;
	assert_true(hf_config_may_reload("x.yaml", keys, &now, &next));
	now.cluster.name = next.cluster.name = NULL;
	assert_true(hf_config_may_reload("x.yaml", keys, &now, &next));
}

static void what_has_changed_is_named(void **state)
{
	(void)state;
	begin();
	next.cluster.name = "la";
	must_name("cluster.name");
	next.cluster.name = NULL;
	must_name("cluster.name");
	begin();
	next.cluster.port++;
	must_name("cluster.port");
	begin();
	next.metrics.port = 1;
	must_name("metrics");
	begin();
	next.flows = 500;
	must_name("tables.flows");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_equal_may_stay),
		cmocka_unit_test(what_has_changed_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
