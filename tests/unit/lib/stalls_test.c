// SPDX-License-Identifier: BSD-2-Clause
/* What a daemon says when its loop has stood still. The clock is this test's. */
#include "lib/daemon/stalls.h"

#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/base/step.h"
#include "tests/unit/unit.h"

static int64_t clock_ms = 1;

struct hf_ms read_test_clock(void) __asm__("__wrap_hf_now");
struct hf_ms read_test_clock(void)
{
	return HF_MS(clock_ms);
}

static void write_slowly(int ms)
{
	HF_TIMED_STEP("writing");

	clock_ms += ms;
}

static void reload_slowly(int own_ms, int writing_ms)
{
	HF_TIMED_STEP("reloading");

	clock_ms += own_ms;
	write_slowly(writing_ms);
}

/* What is logged if these times pass between two ticks. */
static const char *log_of_turn(int outside_ms, int reloading_ms, int writing_ms)
{
	const uint64_t before = hf_log_last_number();
	uv_timer_t timer;
	uv_loop_t loop;

	uv_loop_init(&loop);
	hf_stalls_watch(&timer, &loop);
	write_slowly(5000); /* a slow start is not a stall */
	uv_run(&loop, UV_RUN_NOWAIT);
	clock_ms += outside_ms;
	reload_slowly(reloading_ms, writing_ms);
	uv_run(&loop, UV_RUN_ONCE);
	uv_close((uv_handle_t *)&timer, NULL);
	uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
	return hf_log_next_line(before) ? hf_log_next_line(before)->text : "";
}

static void stalls_are_logged_with_their_steps_and_counted(void **state)
{
	char metrics[1024] = "";
	FILE *out = fmemopen(metrics, sizeof(metrics), "w");

	(void)state;
	assert_string_equal(log_of_turn(250, 400, 500), "");
	assert_non_null(strstr(log_of_turn(0, 0, 1100), "1.1 s, 1.1 s of it while writing"));
	assert_non_null(strstr(log_of_turn(250, 500, 1500), "2.0 s, 1.5 s of it while writing"));
	assert_non_null(strstr(log_of_turn(250, 1500, 500), "2.0 s, 2.0 s of it while reloading"));
	assert_non_null(strstr(log_of_turn(3230, 10, 10), "3.0 s, in no single step"));
	hf_stalls_write_metrics(out);
	fclose(out);
	assert_non_null(strstr(metrics, "\nholdfast_loop_stalls_total 4\n"));
	assert_non_null(strstr(metrics, "\nholdfast_loop_stalled_seconds_total 8.1"));
}

static void the_watchdog_ends_a_daemon_that_names_its_step(void **state)
{
	char said[256] = "";
	int ends[2], status;

	(void)state;
	assert_int_equal(pipe(ends), 0);
	if (fork() == 0) {
		HF_TIMED_STEP("hanging");

		setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
		dup2(ends[1], STDERR_FILENO);
		hf_stalls_log_step_on_abort();
		raise(SIGABRT);
		_exit(0);
	}
	close(ends[1]);
	wait(&status);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
	assert_true(read(ends[0], said, sizeof(said) - 1) > 0);
	assert_non_null(strstr(said, "aborted while hanging\n"));
	close(ends[0]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stalls_are_logged_with_their_steps_and_counted),
		cmocka_unit_test(the_watchdog_ends_a_daemon_that_names_its_step),
	};

	hf_log_open("test", HF_LOG_NOTICE);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
