// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/leave.h"

#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lbhost/vips.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/daemon/preflight.h"

#define LEAVING_FILE(instance) HF_FORMAT(HF_RUN_DIRECTORY "/lbhost-%s.leaving", instance)

/* Seconds for a drain request to take effect: lbhost sees the file, a node's probe fetches the
 * request, and the nodes update their tables. */
#define PROPAGATION_S 3
#define TIMEOUT_S     10
#define DRAIN_S	      60

int hf_host_leave(const char *instance)
{
	const struct hf_new_file empty = { "", 0, .mode = 0644, .is_volatile = true };
	struct hf_address client;
	int err, seconds = 0;

	if (!hf_preflight_is_locked("lbhost", instance)) {
		hf_notice("lbhost does not run, so nobody can tell the nodes");
		return 0;
	}
	err = hf_replace_file(LEAVING_FILE(instance), &empty);
	if (err) {
		hf_error("can't write %s: %s; try it with sudo", LEAVING_FILE(instance),
			 strerror(-err));
		return err;
	}
	hf_preflight_unblock_signals();
	for (;
	     seconds < TIMEOUT_S && (seconds < PROPAGATION_S || hf_vips_find_client(NULL, &client));
	     seconds++)
		sleep(1);
	hf_notice("asked the nodes to drain this backend for a minute%s",
		  seconds < TIMEOUT_S ? "" : "; it still has connections");
	return 0;
}

bool hf_host_is_leaving(const char *instance)
{
	struct stat status;

	return stat(LEAVING_FILE(instance), &status) == 0 && time(NULL) - status.st_mtime < DRAIN_S;
}

void hf_host_cancel_leave(const char *instance)
{
	unlink(LEAVING_FILE(instance));
}
