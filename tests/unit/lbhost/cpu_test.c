// SPDX-License-Identifier: BSD-2-Clause
/* Processor use, from copies of the kernel's files in a directory. */
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lbhost/load/cpu.h"
#include "lib/base/format.h"
#include "tests/unit/unit.h"

static char root[32];
static struct hf_cpu_source source = { root, NULL };
static struct hf_cpu_reading before;

static void put(const char *name, const char *text)
{
	char path[256];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s", root, name);
	for (char *slash = path; (slash = strchr(slash + 1, '/')); *slash = '/') {
		*slash = '\0';
		mkdir(path, 0700);
	}
	file = fopen(path, "we");
	fputs(text, file);
	fclose(file);
}

/* In hundredths of a second. Half of the busy time is stolen, and half of the rest is iowait. */
static void put_host(int busy, int idle)
{
	put("proc/stat", HF_FORMAT("cpu  %d 0 0 %d %d 0 0 %d 77 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n",
				   busy / 2, idle / 2, idle / 2, busy / 2));
}

static void put_usage(const char *cgroup, int ms)
{
	put(HF_FORMAT("sys/fs/cgroup/%s/cpu.stat", cgroup),
	    HF_FORMAT("usage_usec %d\nuser_usec 1\n", 1000 * ms));
}

static int start(void **state)
{
	(void)state;
	strcpy(root, "/tmp/hf-cpu-XXXXXX");
	if (!mkdtemp(root))
		return -1;
	put_host(0, 0);
	return 0;
}

static int stop(void **state)
{
	(void)state;
	return system(HF_FORMAT("rm -r %s", root));
}

static void start_second(const char *cgroup)
{
	source.cgroup = cgroup;
	assert_int_equal(hf_cpu_read(&source, HF_MS(1000), &before), 0);
}

static void start_second_in_v2(void)
{
	put("sys/fs/cgroup/cgroup.controllers", "cpu\n");
	put("sys/fs/cgroup/a/b/cpu.max", "max 100000\n");
	put_usage("a", 0);
	put_usage("a/b", 0);
	start_second("a/b");
	put_host(200, 600);
}

static long percent(void)
{
	struct hf_cpu_reading after;

	assert_int_equal(hf_cpu_read(&source, HF_MS(2000), &after), 0);
	return lround(100 * hf_cpu_utilisation(&before, &after));
}

static void the_host_is_busy_when_it_is_not_idle(void **state)
{
	(void)state;
	start_second(NULL);
	put_host(200, 600);
	assert_int_equal(percent(), 25);
}

static void a_cgroup_is_measured_against_its_tightest_limit(void **state)
{
	(void)state;
	start_second_in_v2();
	put_usage("a/b", 1500);
	put_usage("a", 1800);
	assert_int_equal(percent(), 20); /* of its own 1.5 s, and 6 idle ones */
	put("sys/fs/cgroup/a/b/cpuset.cpus.effective", "0-3,6\n");
	assert_int_equal(percent(), 30);
	put("sys/fs/cgroup/a/b/cpu.max", "150000 50000\n");
	assert_int_equal(percent(), 50);
	put("sys/fs/cgroup/a/cpu.max", "200000 100000\n");
	assert_int_equal(percent(), 90);
}

static void a_starved_cgroup_does_not_look_idle(void **state)
{
	(void)state;
	start_second_in_v2();
	put_usage("a/b", 100);
	put_host(800, 0);
	assert_int_equal(percent(), 100);
}

static void a_niced_job_leaves_its_time_to_the_service(void **state)
{
	(void)state;
	start_second(NULL);
	put("proc/stat", "cpu  100 300 0 0 0 0 0 0\n");
	assert_int_equal(percent(), 25);
	put_host(0, 0);
	put("sys/fs/cgroup/a/cpuset.cpus.effective", "0-3\n");
	start_second_in_v2();
	put("proc/stat", "cpu  100 300 0 0 0 0 0 0\n");
	put_usage("a", 4000);
	put_usage("a/b", 1000);
	assert_int_equal(percent(), 25);
}

static void a_niced_cgroup_can_be_saturated(void **state)
{
	(void)state;
	start_second_in_v2();
	put("proc/stat", "cpu  0 400 0 0 0 0 0 0\n");
	put_usage("a/b", 4000);
	assert_int_equal(percent(), 100);
}

static void a_containers_quota_counts(void **state)
{
	(void)state;
	put("sys/fs/cgroup/cpu.max", "10000 100000\n");
	put_usage("", 0);
	start_second_in_v2();
	put_usage("", 90);
	put_usage("a/b", 80);
	assert_int_equal(percent(), 90);
}

static void a_template_units_cgroup_needs_no_backslash(void **state)
{
	static char path[] = "system-my\\x2dapp.slice";

	(void)state;
	put("sys/fs/cgroup/cgroup.controllers", "cpu\n");
	put_usage(path, 0);
	start_second(path);
	hf_cgroup_escape(path);
	assert_null(strchr(path, '\\'));
	start_second(path);
}

static void version_1_has_other_files(void **state)
{
	(void)state;
	put("sys/fs/cgroup/cpuacct/a/cpuacct.usage", "1000000000\n");
	put("sys/fs/cgroup/cpu/a/cpu.cfs_period_us", "100000\n");
	put("sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "-1\n");
	start_second("a");
	put_host(200, 160);
	put("sys/fs/cgroup/cpuacct/a/cpuacct.usage", "1400000000\n");
	assert_int_equal(percent(), 20);
	put("sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "50000\n");
	assert_int_equal(percent(), 80);
}

static void a_cgroup_that_is_gone_or_new_has_no_figure(void **state)
{
	(void)state;
	start_second_in_v2();
	put_usage("a/b", 5000);
	start_second("a/b");
	put_usage("a/b", 10);
	assert_int_equal(percent(), -100);
	source.cgroup = "a/c";
	assert_int_equal(hf_cpu_read(&source, HF_MS(3000), &before), -ENOENT);
}

static void a_path_may_have_the_mount_point(void **state)
{
	(void)state;
	assert_string_equal(hf_cgroup_path("/sys/fs/cgroup/system.slice/a"), "system.slice/a");
	assert_string_equal(hf_cgroup_path("/system.slice/a"), "system.slice/a");
	assert_string_equal(hf_cgroup_path("/sys/fs/cgroup/cpu/a"), "a");
	assert_null(hf_cgroup_path("/"));
	assert_null(hf_cgroup_path("a/../../b"));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, start, stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_host_is_busy_when_it_is_not_idle),
		TEST(a_cgroup_is_measured_against_its_tightest_limit),
		TEST(a_starved_cgroup_does_not_look_idle),
		TEST(a_niced_job_leaves_its_time_to_the_service),
		TEST(a_niced_cgroup_can_be_saturated),
		TEST(a_containers_quota_counts),
		TEST(a_template_units_cgroup_needs_no_backslash),
		TEST(version_1_has_other_files),
		TEST(a_cgroup_that_is_gone_or_new_has_no_figure),
		cmocka_unit_test(a_path_may_have_the_mount_point),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
