// SPDX-License-Identifier: BSD-2-Clause
/*
 * Any bytes as what a daemon kept for its next start (docs/internals/formats.md): notices, the last
 * change, drained VIPs, the end of a lease, a last error. The start goes on, with what can be
 * understood. Kept members and configurations have fuzzers of their own.
 *
 * Each file that is opened below /var/lib/holdfast and /run/holdfast is these bytes.
 */
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "bgp/core/announce.h"
#include "bgp/files.h"
#include "lbnode/config/journal_file.h"
#include "lbnode/health/core/health.h"
#include "lbnode/migration/core/entries.h"
#include "lbnode/persist/kv_file.h"
#include "lib/cluster/change_id.h"
#include "lib/socket/last_error.h"
#include "lib/socket/program.h"
#include "tests/health_node.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);
int __real_open(const char *path, int flags, ...);
int __wrap_open(const char *path, int flags, ...);
FILE *__real_fopen(const char *path, const char *mode);
FILE *__wrap_fopen(const char *path, const char *mode);

static int kept;

static void must(bool condition)
{
	if (!condition)
		abort();
}

/* Returns where the file is: one that a daemon kept is in memory. */
static const char *find_file(const char *path, char own[32])
{
	if (strncmp(path, "/var/lib/holdfast/", 18) != 0 &&
	    strncmp(path, "/run/holdfast/", 14) != 0)
		return path;
	snprintf(own, 32, "/proc/self/fd/%d", kept);
	return own;
}

int __wrap_open(const char *path, int flags, ...)
{
	char own[32];
	va_list rest;
	int mode;

	va_start(rest, flags);
	mode = flags & O_CREAT ? va_arg(rest, int) : 0;
	va_end(rest);
	return __real_open(find_file(path, own), flags, mode);
}

FILE *__wrap_fopen(const char *path, const char *mode)
{
	char own[32];

	return __real_fopen(find_file(path, own), mode);
}

static uint32_t begin_no_probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return false;
}

static struct hf_probe_progress end_no_probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void post_nothing(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

static void note_change(void *context)
{
	(void)context;
}

static void take_notice(void *health, const struct hf_kv_entry *notice)
{
	static const struct hf_config config;

	hf_shared_restore(shared_of(health), notice, &config, HF_MS(1000));
	hf_migration_merge(shared_of(health), notice, HF_MS(1000));
}

static void read_notices(void)
{
	static const struct node_callbacks output = { begin_no_probe, end_no_probe, post_nothing,
						      note_change };
	struct hf_health *health = health_node_new(&output, NULL, 1, HF_STAMP(1000), HF_MS(1000));

	hf_kv_file_load("fuzz", take_notice, health);
	hf_health_tick(health, HF_MS(5000));
	health_node_delete(health);
}

static void read_drains(void)
{
	const struct hf_config_bgp rules = { .lease_time_ms = 1000 };
	struct hf_announcer announcer;

	hf_announcer_init(&announcer, &rules, HF_MS(1000));
	hf_drains_load("fuzz", &announcer, HF_MS(1000));
	must(announcer.count <= HF_VIPS_MAX);
	for (uint32_t i = 0; i < announcer.count; i++)
		must(announcer.vips[i].drained || announcer.vips[i].decision.version);
	hf_announcer_free(&announcer);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char words[HF_LAST_ERROR_SIZE];

	kept = memfd_create("kept", 0);
	must(write(kept, bytes, length) == (ssize_t)length);
	read_notices();
	read_drains();
	must(hf_journal_file_load("fuzz").unconfirmed <= HF_CHANGE_ID_MAX);
	hf_lease_end_load("fuzz");
	must(!strchr(hf_last_error_load(HOLDFAST__PROGRAM__PROGRAM_SYNCD, "fuzz", words), '\n'));
	close(kept);
	return 0;
}
