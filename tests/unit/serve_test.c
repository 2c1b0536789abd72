// SPDX-License-Identifier: BSD-2-Clause
/* `lbctl serve` says by HTTP what `lbctl --json` prints of the same fake cluster, and only to those
 * who may ask. */
#include "tests/unit/unit.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/fake_cluster.h"
#include "tests/unit/http.h"

#define INSTANCE   "serve-test"
#define OPEN_PATH  "/run/holdfast/serve.http"
#define TOKEN_PATH "/run/holdfast/token.http"
#define TOKEN_FILE "/run/holdfast/token"
#define TOKEN	   "0123456789abcdef0123"

static pid_t servers[2]; /* at OPEN_PATH, and at TOKEN_PATH */

static int get(const char *target, const char *headers)
{
	return http_ask(OPEN_PATH, "GET", target, headers);
}

/* What lbctl prints itself. */
static char *run_lbctl(const char *command)
{
	char line[256], *text = calloc(1, HTTP_ANSWER_MAX);
	FILE *pipe;

	snprintf(line, sizeof(line), "%s --instance " INSTANCE " %s --json 2>/dev/null",
		 getenv("LBCTL"), command);
	pipe = popen(line, "r");
	assert_non_null(pipe);
	assert_true(fread(text, 1, HTTP_ANSWER_MAX - 1, pipe) > 0);
	pclose(pipe);
	return text;
}

static void says_what_lbctl_prints(void **state)
{
	static const char *const pairs[][2] = {
		{ "status", "status" },
		{ "status --node b", "status?node=b" },
		{ "nodes", "nodes" },
		{ "services", "services" },
		{ "backends --pool web --state up", "backends?pool=web&state=up" },
		{ "flows", "flows" },
		{ "sync", "sync" },
		{ "bgp", "bgp" },
		{ "counters", "counters" },
		{ "overrides", "overrides" },
		{ "diff", "diff" },
		{ "events -c 2", "events?count=2" },
		{ "explain --syn 192.0.2.7:42 203.0.113.10:80",
		  "explain?syn=1&client=192.0.2.7:42&vip=203.0.113.10:80" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		char target[128], *printed;

		fake_cluster_rewind();
		printed = run_lbctl(pairs[i][0]);
		fake_cluster_rewind();
		snprintf(target, sizeof(target), "/api/v1/%s", pairs[i][1]);
		assert_int_equal(get(target, ""), 200);
		assert_string_equal(http_body(), printed);
		free(printed);
	}
}

static void totals_are_sums(void **state)
{
	json_t *totals;
	json_int_t flows = 0;

	(void)state;
	fake_cluster_rewind();
	assert_int_equal(get("/api/v1/totals", ""), 200);
	totals = json_loads(http_body(), 0, NULL);
	assert_non_null(totals);
	assert_int_equal(json_integer_value(json_object_get(totals, "nodes")), 2);
	json_unpack(totals, "{s:[{s:I}]}", "backends", "flows", &flows);
	assert_int_equal(flows, fake_nodes[0].backend[0].pins + fake_nodes[1].backend[0].pins);
	json_decref(totals);
}

static void describes_itself(void **state)
{
	json_t *api;

	(void)state;
	assert_int_equal(get("/api/v1/openapi.json", ""), 200);
	api = json_loads(http_body(), 0, NULL);
	assert_non_null(json_object_get(json_object_get(api, "paths"), "/api/v1/status"));
	assert_non_null(json_object_get(json_object_get(api, "paths"), "/api/v1/explain"));
	assert_null(json_object_get(json_object_get(api, "paths"), "/api/v1/drain"));
	json_decref(api);
}

static void answers_once_by_etag(void **state)
{
	char headers[128], etag[40] = "";

	(void)state;
	assert_int_equal(get("/api/v1/overrides", ""), 200);
	assert_int_equal(sscanf(strstr(http_answer, "ETag: "), "ETag: %39s", etag), 1);
	snprintf(headers, sizeof(headers), "If-None-Match: %s\r\n", etag);
	assert_int_equal(get("/api/v1/overrides", headers), 304);
	assert_string_equal(http_body(), "");
	assert_int_equal(get("/api/v1/overrides", "If-None-Match: \"other\"\r\n"), 200);
}

static void streams_events(void **state)
{
	const char *request = "GET /api/v1/events" HTTP_OWN "Accept: text/event-stream\r\n\r\n";
	int fd = http_connect(OPEN_PATH);
	size_t used = 0;
	ssize_t got;

	(void)state;
	send(fd, request, strlen(request), MSG_NOSIGNAL);
	do {
		got = recv(fd, http_answer + used, sizeof(http_answer) - 1 - used, 0);
		used += got > 0 ? got : 0;
		http_answer[used] = '\0';
	} while (got > 0 && !strstr(http_answer, "lbnode of node 1 speaks"));
	close(fd);
	assert_non_null(strstr(http_answer, "text/event-stream"));
	assert_non_null(strstr(http_answer, "data: {"));
	assert_true(got > 0);
}

static void refuses_other_sites(void **state)
{
	static const char *const evil[] = {
		"GET /api/v1/status HTTP/1.1\r\nConnection: close\r\nHost: evil.example\r\n\r\n",
		"GET /api/v1/status HTTP/1.1\r\nConnection: close\r\n"
		"Host: localhost.evil.example\r\n\r\n",
		"GET /api/v1/status HTTP/1.1\r\nConnection: close\r\nHost: "
		"localhost:80.evil\r\n\r\n",
		"GET / HTTP/1.0\r\n\r\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(evil) / sizeof(evil[0]); i++)
		assert_int_equal(http_send(OPEN_PATH, evil[i], strlen(evil[i])), 403);
	assert_int_equal(get("/api/v1/nodes", "Origin: http://evil.example\r\n"), 403);
	assert_int_equal(get("/api/v1/nodes", "Origin: null\r\n"), 403);
	assert_int_equal(get("/api/v1/nodes", "Origin: http://localhost\r\n"), 200);
}

/* A picture or a link of another page has no Origin. A link to the status page itself is fine. */
static void refuses_questions_of_other_pages(void **state)
{
	(void)state;
	assert_int_equal(get("/api/v1/nodes", "Sec-Fetch-Site: cross-site\r\n"), 403);
	assert_int_equal(get("/api/v1/nodes", "Sec-Fetch-Site: same-site\r\n"), 403);
	assert_int_equal(get("/api/v1/nodes", "Sec-Fetch-Site: same-origin\r\n"), 200);
	assert_int_equal(get("/api/v1/nodes", "Sec-Fetch-Site: none\r\n"), 200);
	assert_int_equal(get("/", "Sec-Fetch-Site: cross-site\r\n"), 200);
}

static void only_reads(void **state)
{
	static const char head[] = "HEAD /api/v1/overrides" HTTP_OWN "\r\n";
	static const char post[] = "POST /api/v1/overrides" HTTP_OWN "Content-Length: 2\r\n\r\n{}";

	(void)state;
	assert_int_equal(http_send(OPEN_PATH, head, strlen(head)), 200);
	assert_string_equal(http_body(), "");
	assert_int_equal(http_send(OPEN_PATH, post, strlen(post)), 405);
	assert_int_equal(get("/api/v1/drain", ""), 404);
	assert_int_equal(get("/api/v1/reload", ""), 404);
}

static void says_what_is_wrong(void **state)
{
	(void)state;
	assert_int_equal(get("/nothing", ""), 404);
	assert_int_equal(get("/api/v1/", ""), 404);
	assert_int_equal(get("/../../../etc/passwd", ""), 404);
	assert_int_equal(get("/api/v1/nodes?node=zz", ""), 400);
	assert_int_equal(get("/api/v1/nodes?%3Cscript%3E=1", ""), 400);
	assert_int_equal(get("/api/v1/flows?count=-1", ""), 400);
	assert_int_equal(get("/api/v1/flows?all=no", ""), 400);
	assert_int_equal(get("/api/v1/diff?FILE=/etc/shadow", ""), 400);
	assert_int_equal(get("/api/v1/explain?vip=203.0.113.10:80", ""), 400);
	assert_int_equal(get("/api/v1/explain?client=a&vip=b", ""), 400);
	assert_non_null(strstr(http_body(), "is not a client"));
}

static void survives_nonsense(void **state)
{
	static char long_line[100000];
	static const char *const nonsense[] = {
		"",
		"\r\n\r\n",
		"GET\r\n\r\n",
		"\x16\x03\x01\x02\x01\x01\xff\xff\r\n\r\n",
		"GET /api/v1/nodes?node=%00%ff%" HTTP_OWN "\r\n",
		"GET /api/v1/status HTTP/1.1\r\nHost: localhost\r\nContent-Length: -5\r\n\r\n",
		"GET /api/v1/status HTTP/9.9\r\nHost localhost\r\n\r\n",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(nonsense) / sizeof(nonsense[0]); i++)
		http_send(OPEN_PATH, nonsense[i], strlen(nonsense[i]));
	memset(long_line, 'A', sizeof(long_line));
	memcpy(long_line, "GET /", 5);
	assert_int_not_equal(http_send(OPEN_PATH, long_line, sizeof(long_line)), 200);
	assert_int_equal(get("/", ""), 200);
}

static void wants_its_token(void **state)
{
	static const char none[] = "GET /api/v1/nodes" HTTP_OWN "\r\n";
	static const char wrong[] =
		"GET /api/v1/nodes" HTTP_OWN "Authorization: Bearer " TOKEN "4\r\n\r\n";
	static const char right[] =
		"GET /api/v1/nodes" HTTP_OWN "Authorization: Bearer " TOKEN "\r\n\r\n";
	static const char page[] = "GET /" HTTP_OWN "\r\n";

	(void)state;
	assert_int_equal(http_send(TOKEN_PATH, none, strlen(none)), 401);
	assert_non_null(strstr(http_answer, "WWW-Authenticate: Bearer"));
	assert_int_equal(http_send(TOKEN_PATH, wrong, strlen(wrong)), 401);
	assert_int_equal(http_send(TOKEN_PATH, right, strlen(right)), 200);
	assert_int_equal(http_send(TOKEN_PATH, page, strlen(page)), 200);
}

/* The exit status of `lbctl serve` with these options, which it must refuse. */
static int refuse_options(const char *options)
{
	char line[256];

	snprintf(line, sizeof(line), "timeout 5 %s serve %s 2>/dev/null", getenv("LBCTL"), options);
	return system(line) >> 8;
}

static void is_not_open_by_chance(void **state)
{
	(void)state;
	assert_int_equal(refuse_options("--listen 0.0.0.0:1"), 2);
	assert_int_equal(refuse_options("--listen [::]:1 --token-file " TOKEN_FILE), 2);
	assert_int_equal(refuse_options("--listen 192.0.2.1:1 --tls-cert a --tls-key b"), 2);
	assert_int_equal(refuse_options("--listen 127.0.0.1:1 --tls-cert a"), 2);
	assert_int_equal(refuse_options("--listen 127.0.0.1:1 --token-file /dev/null"), 2);
	assert_int_equal(refuse_options("--listen localhost"), 2);
	assert_int_equal(refuse_options("--listen " TOKEN_FILE), 1);
	assert_int_equal(access(TOKEN_FILE, F_OK), 0);
}

/* An old socket is in nobody's way, but one on which a program listens stays that program's. */
static void takes_nobodys_socket(void **state)
{
	char line[256], said[256] = "";
	FILE *pipe;

	(void)state;
	snprintf(line, sizeof(line), "timeout 5 %s serve --listen " OPEN_PATH " 2>&1",
		 getenv("LBCTL"));
	pipe = popen(line, "r");
	assert_non_null(fgets(said, sizeof(said), pipe));
	assert_int_equal(pclose(pipe) >> 8, 1);
	snprintf(line, sizeof(line), "process %d listens there", servers[0]);
	assert_non_null(strstr(said, line));
	assert_int_equal(get("/", ""), 200);
	/* lbnode's, which is no stream. */
	assert_int_equal(refuse_options("--listen /run/holdfast/" INSTANCE ".control"), 1);
	assert_int_equal(access("/run/holdfast/" INSTANCE ".control", F_OK), 0);
	assert_true(http_stop(servers[1]));
	assert_int_equal(access(TOKEN_PATH, F_OK), 0);
	servers[1] = http_start(INSTANCE, TOKEN_PATH, TOKEN_FILE);
	assert_int_equal(http_ask(TOKEN_PATH, "GET", "/", ""), 200);
}

static int test_servers(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(says_what_lbctl_prints),
		cmocka_unit_test(totals_are_sums),
		cmocka_unit_test(describes_itself),
		cmocka_unit_test(answers_once_by_etag),
		cmocka_unit_test(streams_events),
		cmocka_unit_test(refuses_other_sites),
		cmocka_unit_test(refuses_questions_of_other_pages),
		cmocka_unit_test(only_reads),
		cmocka_unit_test(says_what_is_wrong),
		cmocka_unit_test(survives_nonsense),
		cmocka_unit_test(wants_its_token),
		cmocka_unit_test(is_not_open_by_chance),
		cmocka_unit_test(takes_nobodys_socket),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

int main(void)
{
	FILE *token;
	int status;

	for (int i = 0; i < 2; i++)
		fake_node_init(&fake_nodes[i], i);
	if (fake_cluster_open(INSTANCE, FAKE_ALL) < 0) {
		perror("the sockets can't be made");
		return 1;
	}
	token = fopen(TOKEN_FILE, "w");
	fprintf(token, "%s\n", TOKEN);
	fclose(token);
	servers[0] = http_start(INSTANCE, OPEN_PATH, NULL);
	servers[1] = http_start(INSTANCE, TOKEN_PATH, TOKEN_FILE);
	status = test_servers();
	for (int i = 0; i < 2; i++)
		status |= !http_stop(servers[i]);
	fake_cluster_close();
	return status;
}
