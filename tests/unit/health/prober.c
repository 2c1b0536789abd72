// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/health/prober.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbnode/migration/core/cause_texts.h"
#include "lib/base/format.h"
#include "tests/unit/unit.h"

#define DEADLINE_MS 60000

struct hf_prober *prober;
struct hf_certificate certificate;
uint32_t exchange_timeout_ms;

static uv_loop_t loop;
static char folder[] = "/tmp/checks-XXXXXX", result[HF_CAUSE_MAX + 1];
static struct hf_probe *probe; /* NULL: it has ended */
static struct hf_ms started_at;
static struct {
	pid_t pid;
	FILE *output;
} servers[4];
static size_t server_count;

int prober_start(void **state)
{
	(void)state;
	signal(SIGPIPE, SIG_IGN);
	uv_loop_init(&loop);
	prober = hf_prober_new(&loop);
	return !prober;
}

int prober_stop(void **state)
{
	(void)state;
	if (probe)
		probe_time_out();
	hf_prober_delete(prober);
	uv_run(&loop, UV_RUN_DEFAULT);
	return uv_loop_close(&loop);
}

void folder_enter(void)
{
	assert_true(mkdtemp(folder) && chdir(folder) == 0);
	assert_int_equal(system("openssl req -x509 -nodes -subj /CN=test -newkey ec -pkeyopt "
				"ec_paramgen_curve:P-256 -keyout key -out crt 2>/dev/null && "
				"cat crt key >both.pem"),
			 0);
}

void folder_leave(void)
{
	while (server_count--) {
		kill(servers[server_count].pid, SIGKILL);
		waitpid(servers[server_count].pid, NULL, 0);
		fclose(servers[server_count].output);
	}
	assert_int_equal(system(HF_FORMAT("rm -r %s", folder)), 0);
}

const char *server_start(const char *command, const char *ready)
{
	static char line[512];
	int ends[2];
	FILE *output;

	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	servers[server_count].pid = fork();
	assert_true(servers[server_count].pid >= 0);
	if (!servers[server_count].pid) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		dup2(ends[1], STDOUT_FILENO);
		execl("/bin/sh", "sh", "-c", HF_FORMAT("exec %s", command), NULL);
		_exit(127);
	}
	close(ends[1]);
	output = servers[server_count++].output = fdopen(ends[0], "r");
	while (fgets(line, sizeof(line), output))
		if (strstr(line, ready))
			return strstr(line, ready) + strlen(ready);
	fprintf(stderr, "did not start; `scripts/setup test` installs it: %s\n", command);
	exit(EXIT_FAILURE);
}

int port_reserve(uint16_t *port)
{
	struct sockaddr_in address = { AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	socklen_t size = sizeof(address);

	assert_false(bind(fd, (struct sockaddr *)&address, size) ||
		     setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) ||
		     getsockname(fd, (struct sockaddr *)&address, &size));
	*port = ntohs(address.sin_port);
	return fd;
}

static void on_result(void *context, bool passed, const struct hf_cause *cause,
		      struct hf_reported_weight weight)
{
	(void)context;
	(void)weight;
	assert_non_null(probe);
	probe = NULL;
	snprintf(result, sizeof(result), "%s", passed ? "passed" : cause ? cause->text : "lost");
	/* Other nodes get only the text, and must find the same code in it. */
	if (!passed && cause)
		assert_int_equal(hf_migration_parse_cause(cause->text).code, cause->code);
}

void probe_start(struct hf_config_check check, uint16_t port)
{
	static struct hf_config_check copy;
	static struct hf_probe_target target;

	if (probe) /* a failed test has left it */
		probe_time_out();
	copy = check;
	copy.timeout_ms = copy.interval_ms = check.timeout_ms ?: DEADLINE_MS;
	target = (struct hf_probe_target){ &copy, .port = port, .certificate = certificate };
	target.timeout_ms = exchange_timeout_ms ?: DEADLINE_MS;
	hf_address_parse("127.0.0.1", &target.address);
	started_at = hf_now();
	probe = hf_probe_start(prober, &target, on_result, NULL);
	assert_non_null(probe);
}

void probe_run_once(void)
{
	assert_true(hf_now().ms < started_at.ms + DEADLINE_MS);
	poll(&(struct pollfd){ uv_backend_fd(&loop), POLLIN, 0 }, 1, 1);
	uv_run(&loop, UV_RUN_NOWAIT);
}

void probe_run_until(int fd, short events)
{
	while (poll(&(struct pollfd){ fd, events, 0 }, 1, 0) < 1)
		probe_run_once();
}

const char *probe_result(void)
{
	while (probe)
		probe_run_once();
	return result;
}

const char *probe_run(struct hf_config_check check, uint16_t port)
{
	probe_start(check, port);
	return probe_result();
}

void probe_await_output(const char *text)
{
	do {
		probe_run_once();
		if (!probe)
			fail_msg("the probe has ended: %s", result);
	} while (!strstr(hf_probe_read_progress(probe).output, text));
}

struct hf_probe_progress probe_time_out(void)
{
	struct hf_probe_progress progress;

	assert_non_null(probe);
	progress = hf_probe_read_progress(probe);
	hf_probe_cancel(probe);
	probe = NULL;
	return progress;
}
