// SPDX-License-Identifier: BSD-2-Clause
/* What `lbctl apply`, and so any holder of the cluster key, can't make a node run or read. */
#include <string.h>

#include "lbnode/config/staging.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define WITH(service, pool)                                                                      \
	"cluster: {key_file: /key}\nnode: {addresses: [198.51.100.1]}\n"                         \
	"services: [{address: 203.0.113.10, port: 80, protocol: tcp, pool: web, " service "}]\n" \
	"pools: [{name: web, backends: [{name: b, address: 192.0.2.1}], " pool "}]\n"
#define KNOWN WITH("", "check: {type: command, command: [/bin/true]}")

static const struct hf_config *load(const char *text)
{
	if (config_read(text, strlen(text)) < 0)
		fail_msg("not valid: %s", text);
	return config;
}

static void only_known_commands_and_files_may_be_named(void **state)
{
	static const char *const files[] = {
		WITH("", "check: {type: command, command: [/bin/sh]}"),
		WITH("", "check: {type: command, command: [/bin/true, x]}"),
		WITH("", "check: {type: https, cert_file: /x, key_file: /y}"),
		WITH("", "discover: {file: /x}"),
		WITH("", "quic_lb: [{key_file: /x}]"),
		WITH("", "cookie: timestamps, cookie_key_file: /x"),
		WITH("allow_file: /x", ""),
		WITH("deny_file: /x", ""),
		KNOWN "service_files: [/x]\n",
		KNOWN "bgp: {local_as: 64512, include: /x/vips.conf}\n",
	};
	const struct hf_config *now = load(KNOWN);

	(void)state;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		const struct hf_config *next = load(files[i]);

		if (!strstr(hf_staging_check_allowed(now, next), "names a new"))
			fail_msg("not refused: %s", files[i]);
		assert_string_equal(hf_staging_check_allowed(next, next), "");
		hf_config_free(next);
	}
	hf_config_free(now);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_known_commands_and_files_may_be_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
