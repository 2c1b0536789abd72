// SPDX-License-Identifier: BSD-2-Clause
/* What a pool's members are while its source fails, is empty, changes or has not answered. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/discovery/discovery.h"
#include "lbnode/discovery/resolver.h"
#include "lbnode/discovery/source.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/discovery/feed_status.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define LISTED	      "backends: [{name: a, address: 10.0.0.1}]"
#define BY_FILE	      "discover: {file: %s/members}"
#define MAY_LACK      LISTED ", discover: {file: %s/members, allow_empty: true}"
#define BY_NAME(name) "discover: {dns: " name ", type: srv, server: '127.0.0.1:1'}"
#define NO_MEMBERS    "trouble=its source does not report web: " HF_FEED_NO_MEMBERS "\n"

static char folder[64], *stored;
static const struct hf_config *in_force;
static struct hf_discovery *discovery;
static uv_loop_t loop;
static bool has_changed;

/* There is only one pool, so there is one stored list. */
int hf_state_save(const char *instance, const char *suffix, const void *bytes, size_t length)
{
	free(stored);
	stored = strndup(bytes, length);
	return instance && suffix ? 0 : -1;
}

void *hf_state_load(const char *instance, const char *suffix, size_t *length)
{
	*length = stored ? strlen(stored) : 0;
	return instance && suffix && stored ? strdup(stored) : NULL;
}

static int removals;

void hf_state_remove(const char *instance, const char *suffix)
{
	assert_string_equal(instance, "test");
	assert_non_null(strstr(suffix, "members-old"));
	removals++;
}

static void put_file(const char *name, const char *text)
{
	FILE *file = fopen(HF_FORMAT("%s/new", folder), "w");

	fputs(text, file);
	fclose(file);
	rename(HF_FORMAT("%s/new", folder), HF_FORMAT("%s/%s", folder, name));
}

static void note_change(void *context)
{
	(void)context;
	has_changed = true;
}

/* A %s in `keys` stands for the folder. */
static const struct hf_config *make_config(const char *pool, const char *keys)
{
	const char *at = strstr(keys, "%s");
	const char *text = HF_FORMAT(
		HEAD "services: [{address: 192.0.2.1, port: 80, protocol: tcp, pool: %s}]\n"
		     "pools: [{name: %s, %.*s%s%s}]\n",
		pool, pool, (int)(at ? (size_t)(at - keys) : strlen(keys)), keys, at ? folder : "",
		at ? at + 2 : "");

	if (config_read(text, strlen(text)))
		fail_msg("%s", config_error.text);
	return config;
}

static void reload_pool(const char *pool, const char *keys)
{
	const struct hf_config *next = make_config(pool, keys);
	struct hf_discovery *former = discovery ?: hf_discovery_load(in_force ?: next, "test");

	discovery = hf_discovery_new(next, former, note_change, NULL);
	hf_discovery_commit(discovery);
	hf_discovery_delete(former);
	hf_config_free(in_force);
	in_force = next;
	hf_discovery_start(discovery, &loop);
}

static void reload(const char *keys)
{
	reload_pool("web", keys);
}

static void restart(const char *keys)
{
	hf_discovery_delete(discovery);
	discovery = NULL;
	reload(keys);
}

static void touch_status(uv_timer_t *timer)
{
	put_file("members.status", timer->data);
}

/* Writes the feed's status again and again, as a feed does, until the members must be made anew. */
static void report(const char *status)
{
	static uv_timer_t timer;

	uv_timer_init(&loop, &timer);
	timer.data = (void *)status;
	uv_timer_start(&timer, touch_status, 0, 100);
	for (has_changed = false; !has_changed;)
		uv_run(&loop, UV_RUN_ONCE);
	uv_close((uv_handle_t *)&timer, NULL);
	uv_run(&loop, UV_RUN_NOWAIT);
	hf_discovery_commit(discovery);
}

/* Returns the pool's state. */
static struct hf_source_state assert_members(const char *expected)
{
	struct hf_all_members *members = hf_discovery_build_members(discovery, NULL);
	const struct hf_source_state state = members->pools->source;
	char names[200] = "", *end = names;

	for (uint32_t i = 0; i < members->pools->count; i++)
		end = stpcpy(end, HF_FORMAT("%s%s", i ? " " : "", members->pools->member[i].name));
	hf_all_members_delete(members);
	assert_string_equal(names, expected);
	return state;
}

static const char *failure(void)
{
	return hf_discovery_error(discovery, 0) ?: "";
}

static void a_bad_file_is_a_failure(void **state)
{
	(void)state;
	reload(BY_FILE);
	assert_string_equal(failure(), "No such file or directory");
	put_file("members", "# none\n");
	reload(BY_FILE);
	assert_string_equal(failure(), "it has no members");
	reload(LISTED ", " BY_FILE);
	assert_string_equal(failure(), "");
	put_file("members", "b 10.0.0.2\nc 10.0.0,3\n");
	reload(BY_FILE);
	assert_non_null(strstr(failure(), "line 2"));
}

static void a_list_beyond_the_limit_is_a_failure(void **state)
{
	char *text = malloc(65536 * 16), *end = text;

	(void)state;
	put_file("members", "b 10.0.0.2\n");
	reload(BY_FILE);
	for (uint32_t i = 0; i < 65536; i++)
		end += sprintf(end, "10.1.%u.%u\n", i / 256, i % 256);
	put_file("members", text);
	free(text);
	reload(BY_FILE);
	assert_members("b");
	assert_non_null(strstr(failure(), "limit is 65535"));
}

static void a_list_that_cannot_be_applied_is_not_stored(void **state)
{
	struct hf_discovery *former;

	(void)state;
	put_file("members", "b 10.0.0.2\n");
	reload(BY_FILE);
	put_file("members", "c 10.0.0.3\n");
	former = discovery;
	discovery = hf_discovery_new(in_force, former, note_change, NULL);
	hf_discovery_delete(former);
	assert_true(hf_discovery_reject_longest_list(discovery, "too long"));
	assert_false(hf_discovery_reject_longest_list(discovery, "too long"));
	hf_discovery_commit(discovery);
	assert_members("b");
	assert_string_equal(failure(), "too long");
	assert_null(strstr(stored, "10.0.0.3"));
}

static void a_dead_name_server_is_a_failure_after_a_reload_too(void **state)
{
	(void)state;
	reload(BY_NAME("web.lab.test"));
	while (!failure()[0])
		uv_run(&loop, UV_RUN_ONCE);
	reload(BY_NAME("web.lab.test"));
	assert_non_null(strstr(failure(), "DNS servers"));
}

static void former_backends_stay_until_a_new_source_answers(void **state)
{
	(void)state;
	reload("backends: [{name: a, address: 10.0.0.1}, {name: z, address: 10.0.0.9, backup: "
	       "true}]");
	reload(BY_NAME("typo.lab.test"));
	assert_members("a");
	restart(BY_NAME("typo.lab.test"));
	assert_members("a");
	reload_pool("www", BY_FILE);
	assert_members("a");
	assert_true(hf_discovery_is_switching_source(discovery, 0));
	put_file("members", "b 10.0.0.2\n");
	reload_pool("www", BY_FILE);
	assert_members("b");
	assert_string_equal(failure(), "");
}

static void a_stored_list_belongs_to_its_source(void **state)
{
	(void)state;
	stored = strdup("# source: srv other.lab.test\n10.0.0.2\n");
	reload(BY_NAME("web.lab.test"));
	assert_members("");
	put_file("members", "b 10.0.0.2\n");
	reload(BY_FILE);
	reload(LISTED);
	restart(LISTED ", " BY_NAME("web.lab.test"));
	assert_members("a");
}

static void only_very_many_old_lists_of_removed_pools_are_deleted(void **state)
{
	const char *create = HF_FORMAT("cd %s && touch test.members-new && touch -d '8 days ago' "
				       "test.members-web $(seq -f test.members-old%%g $1)",
				       folder);

	(void)state;
	reload(LISTED);
	assert_int_equal(system(HF_FORMAT("set 1000; %s", create)), 0);
	hf_stored_lists_prune(in_force, folder, "test");
	assert_int_equal(removals, 0);
	assert_int_equal(system(HF_FORMAT("set 1100; %s", create)), 0);
	hf_stored_lists_prune(in_force, folder, "test");
	assert_int_equal(removals, 1100);
	assert_int_equal(system(HF_FORMAT("rm %s/test.members-*", folder)), 0);
}

static void only_the_feed_confirms_its_file_after_a_start(void **state)
{
	(void)state;
	put_file("members", "b 10.0.0.2\n");
	reload(BY_FILE);
	assert_false(assert_members("b").is_unconfirmed);
	put_file("members", HF_FEED_FILE_HEAD "b 10.0.0.2\n");
	put_file("members.status", "");
	restart(BY_FILE);
	assert_true(assert_members("b").is_unconfirmed);
	report("");
	assert_false(assert_members("b").is_unconfirmed);
}

static void an_empty_source_keeps_its_last_members(void **state)
{
	(void)state;
	put_file("members", "b 10.0.0.2\n");
	reload(BY_FILE);
	report(NO_MEMBERS);
	assert_true(assert_members("b").is_empty);
	report("");
	assert_false(assert_members("b").is_empty);
	put_file("members", "");
	reload(BY_FILE);
	assert_true(assert_members("b").is_empty);
}

static void the_last_member_of_a_file_leaves_only_if_that_is_allowed(void **state)
{
	(void)state;
	put_file("members", "b 10.0.0.2\n");
	reload(LISTED ", " BY_FILE);
	put_file("members", "");
	reload(LISTED ", " BY_FILE);
	assert_members("a b");
	reload(MAY_LACK);
	assert_members("a");
	assert_string_equal(failure(), "");
}

static void a_feed_may_be_empty_also_while_it_fails(void **state)
{
	(void)state;
	put_file("members", HF_FEED_FILE_HEAD "b 10.0.0.2\n");
	reload(MAY_LACK);
	report(NO_MEMBERS);
	assert_members("a");
	put_file("members.status", "trouble=its source does not report web: timeout\n");
	restart(MAY_LACK);
	assert_members("a");
	report("");
	assert_members("a b");
}

static int set_up(void **state)
{
	(void)state;
	strcpy(folder, "/tmp/holdfast-discovery-XXXXXX");
	return mkdtemp(folder) ? uv_loop_init(&loop) : -1;
}

static int tear_down(void **state)
{
	(void)state;
	hf_discovery_delete(discovery);
	uv_run(&loop, UV_RUN_DEFAULT);
	hf_config_free(in_force);
	free(stored);
	discovery = NULL;
	in_force = NULL;
	stored = NULL;
	unlink(HF_FORMAT("%s/members", folder));
	unlink(HF_FORMAT("%s/members.status", folder));
	return rmdir(folder) ?: uv_loop_close(&loop);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		TEST(a_bad_file_is_a_failure),
		TEST(a_list_beyond_the_limit_is_a_failure),
		TEST(a_list_that_cannot_be_applied_is_not_stored),
		TEST(a_dead_name_server_is_a_failure_after_a_reload_too),
		TEST(former_backends_stay_until_a_new_source_answers),
		TEST(a_stored_list_belongs_to_its_source),
		TEST(only_very_many_old_lists_of_removed_pools_are_deleted),
		TEST(only_the_feed_confirms_its_file_after_a_start),
		TEST(an_empty_source_keeps_its_last_members),
		TEST(the_last_member_of_a_file_leaves_only_if_that_is_allowed),
		TEST(a_feed_may_be_empty_also_while_it_fails),
	};

	if (argc && strcmp(argv[0], HF_RESOLVER_NAME) == 0)
		return hf_resolver_main();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
