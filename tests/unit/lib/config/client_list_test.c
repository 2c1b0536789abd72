// SPDX-License-Identifier: BSD-2-Clause
/* A service's lists of clients, in the configuration and in files as people save them. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/config/digest.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

/* The service stands in line 6. */
#define WITH(keys)                                                                              \
	HEAD "services:\n  - {address: 203.0.113.10, port: 80, protocol: tcp, pool: web, " keys \
	     "}\n" POOL

static void begin(const char *text)
{
	assert_int_equal(config_read(text, strlen(text)), 0);
}

static int learn(const char *text)
{
	return hf_config_merge_file(config, 0, text, strlen(text));
}

static uint64_t hash_of_file(const char *text)
{
	uint64_t hash;

	begin(WITH("deny_file: /denied"));
	assert_non_null(hf_config_client_file_error(config));
	assert_int_equal(learn(text), 0);
	assert_null(hf_config_client_file_error(config));
	hash = config->client_files[0].hash;
	hf_config_free(config);
	return hash;
}

static void expect_file_refused(const char *yaml, const char *text, size_t length, const char *why)
{
	begin(yaml);
	assert_int_equal(hf_config_merge_file(config, 0, text, length), -EINVAL);
	if (!strstr(hf_config_client_file_error(config), why))
		fail_msg("expected \"%s\" in: %s", why, hf_config_client_file_error(config));
	hf_config_free(config);
}

static void the_form_of_a_file_changes_nothing(void **state)
{
	static const char *const same[] = {
		"192.0.2.0/24\n2001:db8::/32",
		"\357\273\277192.0.2.0/24\r\n2001:db8::/32\r\n",
		"192.0.2.0/24\r2001:db8::/32\r",
		"# why\n\n\t2001:DB8::/32  # who\n; more\n192.0.2.0/24 ; SBL1\n",
		"192.0.2.9\n192.0.2.77/24\n192.0.2.0/24\n2001:db8::1\n2001:db8::/32\n",
	};
	const uint64_t hash = hash_of_file("192.0.2.0/24\n2001:db8::/32\n");

	(void)state;
	for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++)
		assert_int_equal(hash_of_file(same[i]), hash);
	assert_int_not_equal(hash_of_file("192.0.2.0/25\n2001:db8::/32\n"), hash);
	assert_int_not_equal(hash_of_file(""), hash);
}

static void a_wrong_line_refuses_the_file(void **state)
{
	static const char *const wrong[] = { "192.0.2.0/33", "192.0.2", "example.net",
					     "192.0.2.1 192.0.2.2", "<html>" };
	char text[80];

	(void)state;
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		snprintf(text, sizeof(text), "192.0.2.1\r\n\r\n%s\r\n", wrong[i]);
		expect_file_refused(WITH("deny_file: /denied"), text, strlen(text), "/denied:3: ");
	}
}

static void utf16_is_read(void **state)
{
	static const char little[] = "\xff\xfe"
				     "1\0.\0001\0.\0001\0.\0001\0\r\0\n\0#\0\n\x01",
			  big[] = "\xfe\xff\0"
				  "1\0.\0001\0.\0001\0.\0001\0\r\0\n\0#\x01\n";
	const uint64_t hash = hash_of_file("1.1.1.1");

	(void)state;
	for (int i = 0; i < 2; i++) {
		begin(WITH("allow_file: /allowed"));
		assert_int_equal(hf_config_merge_file(config, 0, i ? big : little, sizeof(big) - 1),
				 0);
		assert_int_equal(config->client_files[0].hash, hash);
		hf_config_free(config);
	}
}

static void a_file_has_a_limit(void **state)
{
	char *text = malloc(20 * (HF_CLIENT_LIST_MAX + 1)), *end = text;

	(void)state;
	for (uint32_t i = 0; i < HF_CLIENT_LIST_MAX; i++)
		end += sprintf(end, "10.%u.%u.%u\n", i >> 16, i >> 8 & 255, i & 255);
	begin(WITH("deny_file: /denied"));
	assert_int_equal(learn(text), 0);
	assert_int_equal(config->client_files[0].count, HF_CLIENT_LIST_MAX);
	hf_config_free(config);
	end += sprintf(end, "11.0.0.0\n");
	expect_file_refused(WITH("deny_file: /denied"), text, end - text, "more than 100,000");
	free(text);
}

/* The new text and the former one mostly have the same entries, which count once. */
static void a_long_list_with_a_wrong_line_still_revokes(void **state)
{
	char path[] = "/tmp/holdfast-denied-XXXXXX", yaml[512];
	char *text = malloc(20 * HF_CLIENT_LIST_MAX), *end = text;
	const int fd = mkstemp(path);
	struct hf_former_text former = { .bytes = text };

	(void)state;
	for (uint32_t i = 1; i < HF_CLIENT_LIST_MAX; i++)
		end += sprintf(end, "10.%u.%u.%u\n", i >> 16, i >> 8 & 255, i & 255);
	former.length = end - text;
	assert_true(dprintf(fd, "%s<html>\n11.0.0.0\n", text) > 0);
	close(fd);
	snprintf(yaml, sizeof(yaml), WITH("deny_file: %s"), path);
	begin(yaml);
	assert_int_equal(
		hf_config_update_client_file(config, 0, &former, (struct hf_file_progress){ 0 }),
		0);
	assert_int_equal(config->client_files[0].count, HF_CLIENT_LIST_MAX);
	hf_config_free(config);
	unlink(path);
	free(text);
}

static void wrong_keys_are_refused(void **state)
{
	(void)state;
	config_refuse(WITH("deny: [192.0.2.1, me]"), 6, "services[0].deny[1]", "not an address");
	config_refuse(WITH("allow: ['2001:db8::/32']"), 6, "services[0].allow", "no IPv4 prefix");
	config_refuse(WITH("allow: []"), 6, "allow", "empty");
	config_refuse(WITH("allow_file: here"), 6, "services[0].allow_file", "not a full path");
}

static void a_service_file_names_no_file(void **state)
{
	(void)state;
	begin(HEAD "service_files: [/services]\n");
	assert_int_equal(learn("{pools: [{name: p, backends: []}], services: ["
			       "{address: 203.0.113.1, port: 1, protocol: tcp, pool: p, "
			       "deny_file: /etc/shadow}, "
			       "{address: 203.0.113.1, port: 2, protocol: tcp, pool: p, "
			       "allow: [192.0.2.0/24]}]}"),
			 0);
	assert_non_null(strstr(config->learned.faults[0].text, "not allowed"));
	assert_int_equal(config->service_count, 1);
	assert_int_equal(config->services[0].allow.list[0]->count, 1);
	hf_config_free(config);
}

static uint64_t digest_of(const char *yaml)
{
	uint64_t digest;

	begin(yaml);
	digest = hf_config_digest(config);
	hf_config_free(config);
	return digest;
}

static void nodes_compare_their_lists(void **state)
{
	const uint64_t digest = digest_of(WITH("deny: [192.0.2.1, 192.0.2.2]"));

	(void)state;
	assert_int_equal(digest_of(WITH("deny: [192.0.2.2, 192.0.2.1]")), digest);
	assert_int_not_equal(digest_of(WITH("deny: [192.0.2.1, 192.0.2.3]")), digest);
	assert_int_not_equal(digest_of(WITH("allow: [192.0.2.1, 192.0.2.2]")), digest);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_form_of_a_file_changes_nothing),
		cmocka_unit_test(a_wrong_line_refuses_the_file),
		cmocka_unit_test(utf16_is_read),
		cmocka_unit_test(a_file_has_a_limit),
		cmocka_unit_test(a_long_list_with_a_wrong_line_still_revokes),
		cmocka_unit_test(wrong_keys_are_refused),
		cmocka_unit_test(a_service_file_names_no_file),
		cmocka_unit_test(nodes_compare_their_lists),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
