// SPDX-License-Identifier: BSD-2-Clause
/* Each address of the API answers what its OpenAPI file says, and outlasts clients that mean ill.
 */
#include "tests/unit/unit.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/fake_cluster.h"
#include "tests/unit/http.h"

#define INSTANCE "api-test"
#define PATH	 "/run/holdfast/api.http"
#define CLIENTS	 200 /* more than the server takes connections */

static json_t *api; /* the OpenAPI file */

/* What a reference stands for. */
static const json_t *resolve(const json_t *schema)
{
	const char *name = json_string_value(json_object_get(schema, "$ref"));
	const json_t *schemas = json_object_get(json_object_get(api, "components"), "schemas");

	return name ? json_object_get(schemas, strrchr(name, '/') + 1) : schema;
}

/* A property of the schema, or of one that it includes; NULL: there is none. */
static const json_t *find_property(const json_t *schema, const char *name)
{
	const json_t *found = json_object_get(json_object_get(schema, "properties"), name);
	const json_t *included = json_array_get(json_object_get(schema, "allOf"), 0);

	return found || !included ? found : find_property(resolve(included), name);
}

static bool has_type(const json_t *value, const char *type)
{
	static const char *const names[] = {
		[JSON_OBJECT] = "object",   [JSON_ARRAY] = "array", [JSON_STRING] = "string",
		[JSON_INTEGER] = "integer", [JSON_REAL] = "number", [JSON_TRUE] = "boolean",
		[JSON_FALSE] = "boolean",   [JSON_NULL] = "null",
	};

	return strcmp(names[json_typeof(value)], type) == 0 ||
	       (json_is_integer(value) && strcmp(type, "number") == 0);
}

static void must_have_type(const json_t *schema, const json_t *value, const char *where)
{
	const json_t *types = json_object_get(schema, "type"),
		     *names = json_object_get(schema, "enum");
	bool is_right =
		!types || (json_is_string(types) && has_type(value, json_string_value(types)));
	bool is_named = !names;
	json_t *one;
	size_t i;

	json_array_foreach ((json_t *)types, i, one)
		is_right |= has_type(value, json_string_value(one));
	json_array_foreach ((json_t *)names, i, one)
		is_named |= json_equal(one, value);
	if (!is_right || !is_named)
		fail_msg("%s is not as its schema says", where);
}

/* Stricter than JSON Schema: what is not described must not be there. */
static void must_fit(const json_t *reference, const json_t *value, const char *where)
{
	const json_t *schema = resolve(reference);
	const char *name;
	json_t *entry;
	size_t i;

	if (!schema)
		fail_msg("%s has no schema", where);
	must_have_type(schema, value, where);
	json_array_foreach (json_object_get(schema, "required"), i, entry)
		if (!json_object_get(value, json_string_value(entry)))
			fail_msg("%s lacks %s", where, json_string_value(entry));
	json_array_foreach ((json_t *)value, i, entry)
		must_fit(json_object_get(schema, "items"), entry, where);
	json_object_foreach ((json_t *)value, name, entry)
		must_fit(find_property(schema, name), entry, name);
}

/* The body may be several values: events. */
static void body_must_fit(const json_t *operation, const char *status, const char *path)
{
	const json_t *answer = json_object_get(json_object_get(operation, "responses"), status);
	const json_t *content = json_object_get(answer, "content");
	const char *type = json_object_iter_key(json_object_iter((json_t *)content));
	const json_t *schema = json_object_get(json_object_get(content, type), "schema");
	const char *at = http_body(), *end = at + strlen(at);

	assert_non_null(strstr(http_answer, type));
	do {
		json_error_t error;
		json_t *value =
			json_loadb(at, end - at, JSON_DISABLE_EOF_CHECK | JSON_DECODE_ANY, &error);

		assert_non_null(value);
		must_fit(schema, value, path);
		json_decref(value);
		at += error.position;
		at += strspn(at, "\n");
	} while (at < end);
}

/* The path, with what it needs. */
static const char *write_target(const char *path, const json_t *operation, char target[200])
{
	const json_t *first = json_array_get(json_object_get(operation, "parameters"), 0);
	bool needs = json_is_true(json_object_get(first, "required"));
	const char *optional = strstr(path, "/clients") ? "?for=1" : ""; /* its default takes 2 s */

	snprintf(target, 200, "%s%s", path,
		 needs ? "?client=192.0.2.7:42&vip=203.0.113.10:80" : optional);
	return target;
}

static void answers_fit_their_schemas(void **state)
{
	const char *path;
	json_t *entry;

	(void)state;
	assert_true(json_object_size(json_object_get(api, "paths")) > 10);
	json_object_foreach (json_object_get(api, "paths"), path, entry) {
		const json_t *operation = json_object_get(entry, "get");
		char target[200];

		assert_int_equal(http_ask(PATH, "GET", write_target(path, operation, target), ""),
				 200);
		body_must_fit(operation, "200", path);
		snprintf(target, sizeof(target), "%s?nonsense=1", path);
		assert_int_equal(http_ask(PATH, "GET", target, ""), 400);
		body_must_fit(operation, "400", path);
	}
}

/* By HEAD, by If-None-Match, and by methods that would change something. */
static void all_addresses_obey_http(void **state)
{
	static const char *const others[] = {
		"POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE"
	};
	const char *path;
	json_t *entry;

	(void)state;
	json_object_foreach (json_object_get(api, "paths"), path, entry) {
		char target[200];

		write_target(path, json_object_get(entry, "get"), target);
		assert_int_equal(http_ask(PATH, "HEAD", target, ""), 200);
		assert_non_null(strstr(http_answer, "ETag: "));
		assert_string_equal(http_body(), "");
		assert_int_equal(http_ask(PATH, "GET", target, "If-None-Match: *\r\n"), 304);
		assert_string_equal(http_body(), "");
		for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
			assert_int_equal(http_ask(PATH, others[i], target, ""), 405);
	}
}

static void huge_headers_are_refused(void **state)
{
	static char request[200000];
	int length = snprintf(request, sizeof(request), "GET /api/v1/nodes" HTTP_OWN "Cookie: ");

	(void)state;
	memset(request + length, 'x', sizeof(request) - length);
	memcpy(request + sizeof(request) - 4, "\r\n\r\n", 4);
	assert_int_not_equal(http_send(PATH, request, sizeof(request)), 200);
	assert_int_equal(http_ask(PATH, "GET", "/api/v1/nodes", ""), 200);
}

/* Some say nothing, and some begin a header that they never end. */
static void clients_without_a_request_stop_nobody(void **state)
{
	int clients[CLIENTS];

	(void)state;
	for (int i = 0; i < CLIENTS; i++) {
		clients[i] = http_connect(PATH);
		assert_true(clients[i] >= 0);
		if (i % 2)
			send(clients[i], "GET / HTTP/1.1\r\nHost:", 21, MSG_NOSIGNAL);
	}
	assert_int_equal(http_ask(PATH, "GET", "/api/v1/status", ""), 200);
	for (int i = 0; i < CLIENTS; i++)
		close(clients[i]);
}

/* They have room for themselves, and leave some for the page. */
static void clients_that_never_read_stop_nobody(void **state)
{
	static const char request[] =
		"GET /api/v1/events" HTTP_OWN "Accept: text/event-stream\r\n\r\n";
	int clients[CLIENTS], status = 0;

	(void)state;
	for (int i = 0; i < CLIENTS; i++) {
		clients[i] = http_connect(PATH);
		assert_true(clients[i] >= 0);
		send(clients[i], request, strlen(request), MSG_NOSIGNAL);
	}
	for (int i = 0; i < 1000 && status != 200; i++) {
		status = http_ask(PATH, "GET", "/api/v1/status", "");
		usleep(10000);
	}
	assert_int_equal(status, 200);
	for (int i = 0; i < CLIENTS; i++)
		close(clients[i]);
}

static void add_history(struct fake_node *n)
{
	static Holdfast__Revision revision = HOLDFAST__REVISION__INIT;
	static Holdfast__HistoryEntry entry = HOLDFAST__HISTORY_ENTRY__INIT, *entries = &entry;

	entry.revision = &revision;
	n->history.entries = &entries;
	n->history.n_entries = 1;
}

static int load_api(void **state)
{
	(void)state;
	if (http_ask(PATH, "GET", "/api/v1/openapi.json", "") == 200)
		api = json_loads(http_body(), 0, NULL);
	return api ? 0 : -1;
}

static int free_api(void **state)
{
	(void)state;
	json_decref(api);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(answers_fit_their_schemas),
		cmocka_unit_test(all_addresses_obey_http),
		cmocka_unit_test(huge_headers_are_refused),
		cmocka_unit_test(clients_without_a_request_stop_nobody),
		cmocka_unit_test(clients_that_never_read_stop_nobody),
	};
	pid_t server;
	int status;

	for (int i = 0; i < 2; i++)
		fake_node_init(&fake_nodes[i], i);
	fake_node_add_dead(&fake_nodes[0]);
	add_history(&fake_nodes[0]);
	if (fake_cluster_open(INSTANCE, FAKE_ALL) < 0) {
		perror("the sockets can't be made");
		return 1;
	}
	server = http_start(INSTANCE, PATH, NULL);
	status = cmocka_run_group_tests(tests, load_api, free_api);
	status |= !http_stop(server);
	fake_cluster_close();
	return status;
}
