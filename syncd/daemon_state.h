/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * State that the daemon's parts share: udp.c, streams.c, calls.c, seeds.c, node_socket.c. daemon.c
 * creates it before them, and it lasts until the process exits. No part depends on daemon.c.
 *
 * The parts call the core directly, and need not do anything afterwards: before the loop waits
 * again, daemon.c sets the core's timer, and makes the parts send what is due.
 */
#ifndef HF_SYNCD_DAEMON_STATE_H
#define HF_SYNCD_DAEMON_STATE_H

#include <stdio.h>
#include <uv.h>

#include "lib/base/log.h"
#include "lib/config/config.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

struct hf_syncd {
	uv_loop_t loop;
	struct hf_sync *sync;
	/* A reload replaces the configuration: keep no pointer into it. */
	const struct hf_config *config;
	const char *instance; /* names this syncd's sockets, and those of the node's programs */
	struct hf_us started;
	char reload_error[HF_LOG_TEXT]; /* why the last reload was refused; "": it was not */
	/* Reloads configuration, keys and seeds; a dry run only validates them. If they are
	 * invalid, the old ones stay in force. Returns the error text, which is also logged, or
	 * "". */
	const char *(*reload)(struct hf_syncd *syncd, bool is_dry_run);
};

struct hf_daemon_options;

/* daemon.c. Runs until SIGTERM or SIGINT, and then until it has left the cluster. A second signal
 * ends it at once. Returns 0, or a negative errno, which is logged; -EINVAL: the configuration is
 * invalid. */
int hf_daemon_run(const struct hf_daemon_options *options);

/* events.c. Logs an event of the core, with the previous state, the new one and the reason. */
void hf_log_event(const struct hf_sync *sync, const struct hf_event *event);

/* metrics.c. Writes the metrics of a struct hf_syncd (lib/daemon/metrics_server.h). */
void hf_syncd_metrics(void *syncd, FILE *out);

#endif
