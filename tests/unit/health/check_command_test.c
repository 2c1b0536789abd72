// SPDX-License-Identifier: BSD-2-Clause
/* Checks by a command: its result, its output, and the processes that it starts. As root, this runs
 * without CAP_KILL, like lbnode. */
#include <cap-ng.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lbnode/health/probes/probe.h"
#include "lib/base/format.h"
#include "syncd/core/random.h"
#include "tests/unit/unit.h"

#define AS_NOBODY "setpriv --reuid 65534 --regid 65534 --clear-groups "

static uv_loop_t loop;
static struct hf_prober *prober;
static char folder[] = "/tmp/check-command-XXXXXX", result[256];

static void hear(void *context, bool good, const struct hf_cause *cause,
		 struct hf_reported_weight weight)
{
	(void)context;
	(void)weight;
	snprintf(result, sizeof(result), "%s", good ? "good" : cause->text);
}

static struct hf_probe *start(const char *program, const char *script)
{
	const char *in_folder = HF_FORMAT("cd %s; %s", folder, script);
	char *command[] = { (char *)program, "-c", (char *)in_folder };
	const struct hf_config_check check = { HF_CONFIG_CHECK_COMMAND, .command = command,
					       .command_count = 3 };
	const struct hf_probe_target target = { &check, "web", "be1", .address.family = 4 };

	result[0] = '\0';
	return hf_probe_start(prober, &target, hear, NULL);
}

static const char *run_program(const char *program, const char *script)
{
	assert_non_null(start(program, script));
	uv_run(&loop, UV_RUN_DEFAULT);
	return result;
}

static const char *run(const char *script)
{
	return run_program("/bin/sh", script);
}

/* Waits for a number that a script writes to the pipe. */
static int read_pipe(void)
{
	FILE *pipe = fopen(HF_FORMAT("%s/pipe", folder), "re");
	int number = 0;

	assert_int_equal(fscanf(pipe, "%d", &number), 1);
	fclose(pipe);
	return number;
}

static void the_exit_status_decides(void **state)
{
	(void)state;
	assert_string_equal(run("test $HOLDFAST_BACKEND/$HOLDFAST_POOL = be1/web"), "good");
	assert_string_equal(run("cat; head -c 3000000 /dev/zero"), "good");
	assert_string_equal(run("orphan=$(sleep 0.1 >/dev/null & echo $!); timeout 10 tail -s 0.01 "
				"--pid $orphan -f /dev/null"),
			    "good");
	assert_string_equal(run("exit 3"), "the command ended with 3");
	assert_string_equal(run("kill $$"), "the command was ended by signal 15");
	assert_string_equal(run_program("/missing", ""),
			    "can't run /missing: No such file or directory");
	run("echo 'exit $#' >plain; chmod +x plain");
	assert_string_equal(run_program(HF_FORMAT("%s/plain", folder), ""),
			    "the command ended with 2");
}

static void a_failure_shows_the_output(void **state)
{
	(void)state;
	assert_string_equal(run("echo ' no \"café\"'; printf '\\033[1m%%s\\r\\n' >&2; false"),
			    "the command ended with 1: no \"café\" ?[1m%s");
	assert_non_null(strstr(run("seq 100000; false"), "with 1: 1 2 3 "));
	assert_string_equal(strstr(result, " 99999"), " 99999 100000");
	assert_true(strlen(result) <= HF_CAUSE_MAX);
	if (geteuid() == 0)
		assert_string_equal(run(AS_NOBODY "sh -c 'echo x >/dev/stderr'"), "good");
}

/* A pipe holds less than is printed here, so the supervisor has read the first word. */
static void a_command_that_hangs_shows_its_output_too(void **state)
{
	struct hf_probe *probe =
		start("/bin/sh", "printf '%-200000s' waiting; echo 1 >pipe; sleep 60");

	(void)state;
	read_pipe();
	assert_string_equal(hf_probe_read_progress(probe).output, "waiting");
	hf_probe_cancel(probe);
	uv_run(&loop, UV_RUN_DEFAULT);
}

static void must_end(const char *wrapper)
{
	struct hf_probe *probe = start(
		"/bin/sh", HF_FORMAT("%s sh -c 'echo $$ >pipe; exec sleep 60'; sleep 60", wrapper));
	const int pid = read_pipe();

	hf_probe_cancel(probe);
	uv_run(&loop, UV_RUN_DEFAULT);
	assert_string_equal(result, "");
	if (access(HF_FORMAT("/proc/%d", pid), F_OK) == 0)
		fail_msg("a process under \"%s\" is left", wrapper);
}

static void all_descendants_end_when_time_is_up(void **state)
{
	(void)state;
	must_end("exec");
	must_end("timeout 60");
	must_end("setsid --fork");
	if (geteuid() != 0)
		skip();
	must_end("exec " AS_NOBODY);
	must_end("timeout 60 " AS_NOBODY "setsid --fork env -i timeout 60");
}

static void a_server_that_a_command_has_started_lives_on(void **state)
{
	(void)state;
	assert_string_equal(run("(cat second; seq 100000; echo $? >pipe) &"), "good");
	close(open(HF_FORMAT("%s/second", folder), O_WRONLY));
	assert_int_equal(read_pipe(), 0);
}

static void any_output_becomes_one_printable_line(void **state)
{
	struct hf_excerpt excerpt = { .length = 0 };
	char text[HF_EXCERPT_TEXT];
	struct hf_random random;

	(void)state;
	hf_random_seed(&random, 1);
	for (int i = 0; i < 10000; i++) {
		hf_excerpt_add(&excerpt, &(char){ (char)hf_random_below(&random, 256) }, 1);
		for (const char *c = hf_excerpt_format(&excerpt, text); *c; c++)
			assert_true((unsigned char)*c >= ' ');
	}
	assert_int_equal(strlen(text), sizeof(text) - 1);
}

static int begin(void **state)
{
	(void)state;
	capng_get_caps_process();
	capng_update(CAPNG_DROP, CAPNG_EFFECTIVE | CAPNG_PERMITTED, CAP_KILL);
	uv_loop_init(&loop);
	prober = hf_prober_new(&loop);
	return capng_apply(CAPNG_SELECT_CAPS) || !mkdtemp(folder) ||
	       strcmp(run("chmod 755 . && mkfifo -m 666 pipe second"), "good") != 0;
}

static int end(void **state)
{
	(void)state;
	run(HF_FORMAT("rm -r %s", folder));
	hf_prober_delete(prober);
	return uv_loop_close(&loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_exit_status_decides),
		cmocka_unit_test(a_failure_shows_the_output),
		cmocka_unit_test(a_command_that_hangs_shows_its_output_too),
		cmocka_unit_test(all_descendants_end_when_time_is_up),
		cmocka_unit_test(a_server_that_a_command_has_started_lives_on),
		cmocka_unit_test(any_output_becomes_one_printable_line),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
