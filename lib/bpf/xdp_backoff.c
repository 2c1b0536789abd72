// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/xdp_backoff.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/mix.h"
#include "lib/base/replace_file.h"
#include "lib/base/time.h"
#include "lib/bpf/xdp_link.h"
#include "lib/daemon/preflight.h"

#define PATH_OF(instance) HF_FORMAT(HF_RUN_DIRECTORY "/%s.failed-starts", instance)

/* How long to leave the NICs alone, indexed by the number of failed starts. The first retry has no
 * pause. Later pauses are long enough for a link to come back. */
static const uint32_t pause_s[] = { 0, 0, 30, 60, 120, 300 };

#define FAILURES_MAX (sizeof(pause_s) / sizeof(pause_s[0]) - 1)

struct failed_starts {
	uint64_t interfaces; /* a hash of their ifindexes */
	uint32_t count;
	struct hf_ms last;
};

static struct failed_starts read_failed_starts(const struct hf_xdp_request *request)
{
	HF_AUTO_FCLOSE FILE *file = fopen(PATH_OF(request->instance), "re");
	struct failed_starts none = { .count = 0 }, stored;

	for (uint32_t i = 0; i < request->count; i++)
		none.interfaces += hf_hash_mix64(if_nametoindex(request->interfaces[i]));
	if (!file || fscanf(file, "%" SCNx64 " %u %" SCNd64, &stored.interfaces, &stored.count,
			    &stored.last.ms) != 3)
		return none;
	/* Ignore a count that is for other interfaces, or whose time is in the future. The latter
	 * happens if a container's /run survives a reboot, which resets the monotonic clock. */
	return stored.interfaces == none.interfaces && stored.last.ms <= hf_now().ms ? stored
										     : none;
}

static void print_failed_starts(FILE *out, const void *context)
{
	const struct failed_starts *f = context;

	fprintf(out, "%" PRIx64 " %u %" PRId64 "\n", f->interfaces, f->count, f->last.ms);
}

/* Returns an interface whose NIC may restart when it gets our native program, or NULL if there is
 * none. */
static const char *find_disrupted_interface(const struct hf_xdp_request *request)
{
	for (uint32_t i = 0; i < request->count; i++) {
		const char *name = request->interfaces[i];
		const uint32_t ifindex = if_nametoindex(name);

		if (ifindex && hf_nic_any_of(name, hf_nic_may_accept_xdp) &&
		    (!hf_xdp_has_program(ifindex) || hf_xdp_is_generic(ifindex) ||
		     hf_nic_any_of(name, hf_nic_may_restart_on_replace)))
			return name;
	}
	return NULL;
}

int hf_xdp_backoff_check(const struct hf_xdp_request *request)
{
	const struct failed_starts f = read_failed_starts(request);
	const int64_t left_s =
		pause_s[MIN(f.count, FAILURES_MAX)] - (hf_now().ms - f.last.ms) / 1000;
	const char *interface = left_s > 0 ? find_disrupted_interface(request) : NULL;

	if (!interface)
		return 0;
	hf_error("%u starts have failed, as logged before, and each may have restarted interface "
		 "%s; it is left alone for %" PRId64 " s more, or until `rm %s`",
		 f.count, interface, left_s, PATH_OF(request->instance));
	return -EAGAIN;
}

/* The count of failed starts, which is increased and saved if this start disturbs a NIC. It can be
 * static, since a process starts only once. */
static struct failed_starts pending;
static const char *pending_instance; /* NULL: nothing is pending */

void hf_xdp_backoff_begin(const struct hf_xdp_request *request)
{
	pending = read_failed_starts(request);
	pending_instance = find_disrupted_interface(request) ? request->instance : NULL;
}

void hf_xdp_backoff_record_attach(void)
{
	if (!pending_instance)
		return;
	pending.count++;
	pending.last = hf_now();
	hf_replace_file_printed(PATH_OF(pending_instance),
				(struct hf_new_file){ .mode = 0644, .is_volatile = true },
				print_failed_starts, &pending);
	pending_instance = NULL;
}

void hf_xdp_backoff_clear(const char *instance)
{
	pending_instance = NULL;
	unlink(PATH_OF(instance));
}
