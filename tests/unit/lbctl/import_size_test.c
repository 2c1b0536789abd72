// SPDX-License-Identifier: BSD-2-Clause
/* The limits of an import, and the indexes that keep large imports fast. */
#include "tests/unit/lbctl/imported.h"

#include "lbctl/import/lexer.h"
#include "lbctl/import/lookup.h"
#include "lbctl/memory.h"

static void test_ipvsadm_finds_entries_after_deletions(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	hf_import_ipvsadm(&import, "test",
			  "-A -t 192.0.2.1:80\n-a -t 192.0.2.1:80 -r 10.0.0.1\n-C\n"
			  "-A -t 192.0.2.1:80\n-a -t 192.0.2.1:80 -r 10.0.0.1\n"
			  "-A -u 192.0.2.1:80\n-D -t 192.0.2.1:80\n-A -t 192.0.2.1:80\n"
			  "-a -t 192.0.2.1:80 -r 10.0.0.1\n-a -t 192.0.2.1:80 -r 10.0.0.2\n"
			  "-d -t 192.0.2.1:80 -r 10.0.0.1\n-a -t 192.0.2.1:80 -r 10.0.0.1\n"
			  "-e -t 192.0.2.1:80 -r 10.0.0.2 -w 7\n");
	assert_int_equal(import.diagnostic_count, 0);
	assert_int_equal(import.server_count, 2);
	assert_int_equal(import.servers[0].protocol, HF_VIRTUAL_UDP);
	assert_int_equal(import.servers[1].real_count, 2);
	assert_string_equal(HF_ADDRESS_STR(&import.servers[1].reals[0].address), "10.0.0.2");
	assert_int_equal(import.servers[1].reals[0].weight, 7);
	hf_import_free(&import);
}

#define SERVER(address, lines) "virtual_server " address " {\nprotocol TCP\n" lines "}\n"
#define REAL(address)	       "real_server " address " {\n}\n"

static void test_pools_get_the_first_free_number(void **state)
{
	static const char *const names[] = { "tcp-192.0.2.1-80", "tcp-2", "udp-192.0.2.1-80",
					     "udp-2", "tcp-3" };
	struct hf_import import = { 0 };

	(void)state;
	import_text(&import,
		    /* clang-format off */
		    SERVER("192.0.2.1 80", REAL("10.0.0.1"))
		    SERVER("192.0.2.1 80", "")
		    SERVER("192.0.2.1 80", "protocol UDP\n")
		    SERVER("192.0.2.1 80", "protocol UDP\n")
		    SERVER("192.0.2.1 80", ""));
	/* clang-format on */
	for (size_t i = 0; i < COUNT(names); i++)
		assert_string_equal(import.servers[i].name, names[i]);
	hf_import_free(&import);
}

static void test_only_written_services_have_vips(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	import_text(&import,
		    /* clang-format off */
		    "virtual_server_group g {\n198.51.100.0/24 80\n}\n"
		    SERVER("192.0.2.1 80", "")
		    SERVER("192.0.2.2 80", "")
		    SERVER("192.0.2.2 81", REAL("10.0.0.1"))
		    SERVER("group g", REAL("192.0.2.1") REAL("192.0.2.2") REAL("198.51.100.7")));
	/* clang-format on */
	assert_false(import.servers[3].reals[0].is_left_out);
	assert_true(import.servers[3].reals[1].is_left_out);
	assert_true(import.servers[3].reals[2].is_left_out);
	hf_import_free(&import);
}

static void test_lookup_finds_the_first_statement(void **state)
{
	struct hf_import import = { 0 };
	const struct hf_statement *root =
		hf_import_read(&import, "test", "b 2\na\nb 1\nb 1\nunclosed {\nb 3\n", NULL);

	(void)state;
	assert_int_equal(hf_import_find(root, "b", NULL)->place.line, 1);
	assert_int_equal(hf_import_find(root, "b", NULL)->next_same->place.line, 3);
	assert_int_equal(hf_import_find(root, "b", "1")->place.line, 3);
	assert_null(hf_import_find(root, "a", "")->next_same);
	assert_null(hf_import_find(root, "b", "3"));
	assert_null(hf_import_find(root, "z", NULL));
	assert_null(hf_import_find(root->first, "b", NULL));
	assert_int_equal(hf_import_find(root->last, "b", "3")->place.line, 6);
	hf_import_free(&import);
}

/* Imports ipvsadm's rules for `count` services, of which the first `addresses` have a VIP, and the
 * others a firewall mark. Only the first has a real server. Returns the number of services that
 * would be written. */
static uint32_t import_services(struct hf_import *import, uint32_t count, uint32_t addresses)
{
	HF_SCOPED char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	for (uint32_t i = 0; i < count; i++)
		if (i < addresses)
			fprintf(out, "-A -t 10.%u.%u.%u:80\n", i >> 16, i >> 8 & 255, i & 255);
		else
			fprintf(out, "-A -f %u\n", i);
	fputs("-a -t 10.0.0.0:80 -r 192.0.2.1\n", out);
	fclose(out);
	hf_import_ipvsadm(import, "test", text);
	return hf_import_convert(import);
}

/* Frees the import. */
static void expect_refusal(struct hf_import *import, const char *text)
{
	assert_int_equal(import->count_of[HF_IMPORT_REFUSED], 1);
	assert_int_equal(import->diagnostic_count, 1);
	if (!strstr(import->diagnostics[0].text, text))
		fail_msg("%s", import->diagnostics[0].text);
	hf_import_free(import);
}

static void test_far_too_many_servers_are_refused(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	assert_int_equal(import_services(&import, 104097, 104097), 0);
	expect_refusal(
		&import,
		"104097 virtual servers need 104097 services, but Holdfast has at most 4096");
}

static void test_skipped_servers_do_not_count(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	assert_int_equal(import_services(&import, 104097, 4097), 1);
	expect_loss(&import, "10.0.16.0 port 80: Holdfast has at most 4096 services", "marks");
}

static void test_groups_expand_to_a_limit(void **state)
{
	HF_SCOPED char *text = NULL;
	struct hf_import below = { 0 }, beyond = { 0 };

	(void)state;
	hf_append_text(&text, "virtual_server_group g { 10.0.0.1-10.0.15.160 80 } ");
	for (int i = 0; i < 250; i++)
		hf_append_text(&text, "virtual_server group g { } ");
	hf_import_keepalived(&below, "test", text, NULL);
	assert_int_equal(below.diagnostic_count, 0);
	hf_import_free(&below);
	hf_append_text(&text, "virtual_server group g { } virtual_server group g { }");
	hf_import_keepalived(&beyond, "test", text, NULL);
	expect_refusal(&beyond, "group g: groups expand to 1004000 addresses");
}

static void test_refusal_counts_vrrp_instances(void **state)
{
	struct hf_import import = { 0 };

	(void)state;
	hf_import_keepalived(&import, "test", "~SEQ(N, 300) vrrp_instance v$N { }\n", NULL);
	expect_refusal(&import, "300 instances and groups of VRRP, but the limit is 256");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ipvsadm_finds_entries_after_deletions),
		cmocka_unit_test(test_pools_get_the_first_free_number),
		cmocka_unit_test(test_only_written_services_have_vips),
		cmocka_unit_test(test_lookup_finds_the_first_statement),
		cmocka_unit_test(test_far_too_many_servers_are_refused),
		cmocka_unit_test(test_skipped_servers_do_not_count),
		cmocka_unit_test(test_groups_expand_to_a_limit),
		cmocka_unit_test(test_refusal_counts_vrrp_instances),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
