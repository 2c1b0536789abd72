// SPDX-License-Identifier: BSD-2-Clause
/* The first line of each file in tests/golden/configs is the digest that it has in every version.
 * Those of files that d90eb36 accepts were computed by that version's own code. */
#include <glob.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/schema.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

static uint64_t read_digest(const char *path)
{
	FILE *file = fopen(path, "r");
	unsigned long digest;

	assert_non_null(file);
	assert_int_equal(fscanf(file, "# %16lx", &digest), 1);
	fclose(file);
	return digest;
}

static void files_keep_their_digests(void **state)
{
	uint64_t digest;
	glob_t files;

	(void)state;
	assert_int_equal(glob(HF_SOURCE_DIR "/tests/golden/configs/*.yaml", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		if (hf_config_load(files.gl_pathv[i], &config, &config_error) < 0)
			fail_msg("%s", config_error.text);
		digest = hf_config_digest(config);
		if (digest != read_digest(files.gl_pathv[i]))
			fail_msg("%s has the digest %016lx; lib/config/digest.c says what must not "
				 "change",
				 files.gl_pathv[i], digest);
		hf_config_free(config);
	}
	globfree(&files);
}

/* Changes the key's member, or changes it back. Of texts and bytes, it changes their number. */
static void toggle_member(const struct hf_config_key *key, char *section)
{
	static const char *former;
	static const char changed[] = "changed";
	const char **text;

	if (key->kind != HF_KEY_TEXT && key->kind != HF_KEY_NAME) {
		section[key->count_offset ? key->count_offset : key->offset] ^= 1;
		return;
	}
	text = (const char **)(section + key->offset);
	if (*text == changed) {
		*text = former;
	} else {
		former = *text;
		*text = changed;
	}
}

static void expect_key_counts(const struct hf_config_key *key, char *section)
{
	const uint64_t digest = hf_config_digest(config);

	/* These count by the members of affinity_ipv4 and cookie_bits, and by has_preempt_false. */
	if (strcmp(key->name, "affinity") == 0 || strcmp(key->name, "cookie") == 0 ||
	    strcmp(key->name, "preempt") == 0)
		return;
	if (!key->size)
		fail_msg("%s has no member for the digest", key->name);
	toggle_member(key, section);
	if (hf_config_digest(config) == digest)
		fail_msg("%s does not change the digest; see lib/config/digest.c", key->name);
	toggle_member(key, section);
}

/* Of a list, the first entry stands for all. */
static void expect_keys_count(const struct hf_config_key *keys, char *section)
{
	for (const struct hf_config_key *key = keys; key->name; key++) {
		char *member = section + key->offset;

		if (key->digest == HF_DIGEST_NEVER)
			continue;
		if (key->kind == HF_KEY_LIST && !key->is_array)
			expect_keys_count(key->keys, *(char **)member);
		else if (key->keys)
			expect_keys_count(key->keys, member);
		else
			expect_key_counts(key, section);
	}
}

static void shared_keys_change_the_digest(void **state)
{
	static const char text[] =
		HEAD SERVICES "announce: {arp: true}\n"
			      "bgp: {local_as: 64602}\n"
			      "pools:\n"
			      "  - name: web\n"
			      "    check: {type: tcp}\n"
			      "    quic_lb: [{}]\n"
			      "    backends: [{name: be1, address: 192.0.2.1, backup: true}]\n"
			      "  - {name: other, discover: {dns: other}}\n";

	(void)state;
	assert_int_equal(config_read(text, strlen(text)), 0);
	expect_keys_count(hf_config_keys, (char *)config);
	hf_config_free(config);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(files_keep_their_digests),
		cmocka_unit_test(shared_keys_change_the_digest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
