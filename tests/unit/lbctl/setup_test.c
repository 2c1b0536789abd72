// SPDX-License-Identifier: BSD-2-Clause
/* What `lbctl join` and `lbctl apply` rest on: the handshake, and sections of a file. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/setup/handshake.h"
#include "lib/base/format.h"
#include "lib/config/sections.h"
#include "tests/seed.h"
#include "tests/unit/unit.h"

#define SECRET "the cluster key"

struct exchange {
	struct hf_join_token token;
	struct hf_join_key_pair joiner, node;
	struct hf_join_request request;
	uint8_t reply[sizeof(SECRET) + HF_JOIN_OVERHEAD];
};

static struct exchange exchange_with(const struct hf_join_token *token)
{
	struct exchange e;

	randombytes_buf(&e.token, sizeof(e.token));
	if (token)
		e.token = *token;
	crypto_kx_keypair(e.joiner.public_key, e.joiner.secret_key);
	crypto_kx_keypair(e.node.public_key, e.node.secret_key);
	e.request = (struct hf_join_request){ .host_name = "web2" };
	memcpy(e.request.public_key, e.joiner.public_key, sizeof(e.request.public_key));
	hf_join_sign(&e.token, &e.request);
	assert_true(hf_join_seal(&e.token, &e.node, &e.request, SECRET, sizeof(SECRET), e.reply));
	return e;
}

static bool opens(const struct exchange *e, const uint8_t *reply, size_t length)
{
	char text[sizeof(SECRET)];

	if (!hf_join_open(&e->token, &e->joiner, reply, length, text))
		return false;
	assert_string_equal(text, SECRET);
	return true;
}

static void a_changed_or_short_message_is_refused(void **state)
{
	struct exchange e = exchange_with(NULL);

	(void)state;
	assert_true(hf_join_is_invited(&e.token, &e.request));
	assert_true(opens(&e, e.reply, sizeof(e.reply)));
	for (size_t i = 0; i < sizeof(e.request); i++) {
		((uint8_t *)&e.request)[i] ^= 1;
		assert_false(hf_join_is_invited(&e.token, &e.request));
		((uint8_t *)&e.request)[i] ^= 1;
	}
	for (size_t i = 0; i < sizeof(e.reply); i++) {
		assert_false(opens(&e, e.reply, i));
		e.reply[i] ^= 1;
		assert_false(opens(&e, e.reply, sizeof(e.reply)));
		e.reply[i] ^= 1;
	}
}

static void both_ends_need_the_token(void **state)
{
	struct exchange e = exchange_with(NULL), other = exchange_with(NULL);

	(void)state;
	assert_false(hf_join_is_invited(&e.token, &other.request));
	assert_true(hf_join_seal(&other.token, &other.node, &e.request, SECRET, sizeof(SECRET),
				 other.reply));
	assert_false(opens(&e, other.reply, sizeof(other.reply)));
}

static void the_token_does_not_open_a_recorded_reply(void **state)
{
	const struct exchange recorded = exchange_with(NULL),
			      later = exchange_with(&recorded.token);

	(void)state;
	assert_false(opens(&later, recorded.reply, sizeof(recorded.reply)));
}

static void expect_sections(const char *text, unsigned int kinds, const char *expected)
{
	char *got = NULL;
	size_t size;
	FILE *out = open_memstream(&got, &size);

	hf_sections_write(out, text, strlen(text), kinds);
	fclose(out);
	assert_string_equal(got, expected);
	free(got);
}

static void sections_keep_their_comments(void **state)
{
	static const char text[] = "# head\n\ncluster:\n  name: a\n# about pools\npools:\n"
				   "- name: web\n  node: x\n\"bgp\" : {local_as: 1}\nnodes: 1";

	(void)state;
	expect_sections(text, HF_SECTIONS_CLUSTER, "# head\n\ncluster:\n  name: a\n");
	expect_sections(text, HF_SECTIONS_HOST, "\"bgp\" : {local_as: 1}\n");
	expect_sections(text, HF_SECTIONS_SHARED,
			"# about pools\npools:\n- name: web\n  node: x\nnodes: 1\n");
}

#define SHARED                                                                     \
	"services: [{address: 192.0.2.100, port: 80, protocol: tcp, pool: web}]\n" \
	"pools:\n- name: web\n  backends:\n  - {name: a, address: 192.0.2.21}\n"
#define LEFT_OUT "#  - {name: b, address: 192.0.2.22}"

static void expect_applied(const char *text, const char *expected)
{
	const struct hf_config *config = hf_load_sections(
		"file", text, strlen(text), "cluster: {key_file: /key}\nnode: {name: a}\n");

	assert_non_null(config);
	expect_sections(HF_FORMAT("%.*s", (int)config->text_length, config->text),
			HF_SECTIONS_SHARED, expected);
	hf_config_free(config);
}

static void apply_keeps_a_last_comment_and_can_be_repeated(void **state)
{
	(void)state;
	expect_applied(SHARED, SHARED);
	expect_applied(SHARED LEFT_OUT, SHARED LEFT_OUT "\n\n");
	expect_applied(SHARED LEFT_OUT "\n", SHARED LEFT_OUT "\n\n");
	expect_applied(SHARED LEFT_OUT "\n\n", SHARED LEFT_OUT "\n\n");
}

static void marks_of_editors_and_documents_are_left_out(void **state)
{
	(void)state;
	expect_sections("\xef\xbb\xbfnode:\r\n  name: a\r\npools: []\r\n", HF_SECTIONS_SHARED,
			"pools: []\r\n");
	expect_sections("%YAML 1.1\n---\npools: []\n...\n", HF_SECTIONS_SHARED, "pools: []\n");
}

static void the_parser_finds_the_sections(void **state)
{
	static const char text[] =
		"# caf\xc3\xa9\npools: [{name: \"a\nnode: b\"},\ntables: c]\nnode: {}\n";

	(void)state;
	expect_sections(text, HF_SECTIONS_OWN, "node: {}\n");
	expect_sections("  node:\n    name: a\n  pools: []\n", HF_SECTIONS_NODE,
			"node:\n  name: a\n");
	expect_sections("{\"node\":{\"name\":\"\xc3\xa9\"},\n\"pools\":[\n]}", HF_SECTIONS_SHARED,
			"\"pools\": [\n]\n");
	expect_sections("node: {}\nbgp: [\npools: []\n", HF_SECTIONS_SHARED, "bgp: [\npools: []\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_changed_or_short_message_is_refused),
		cmocka_unit_test(both_ends_need_the_token),
		cmocka_unit_test(the_token_does_not_open_a_recorded_reply),
		cmocka_unit_test(the_parser_finds_the_sections),
		cmocka_unit_test(sections_keep_their_comments),
		cmocka_unit_test(apply_keeps_a_last_comment_and_can_be_repeated),
		cmocka_unit_test(marks_of_editors_and_documents_are_left_out),
	};

	test_seed_sodium();
	return sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
