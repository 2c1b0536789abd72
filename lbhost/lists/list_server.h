/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder tells nodes which TCP connections this host has. Start here; sockets.h and
 * conntrack.h find them.
 *
 * Serves this host's connection list to nodes (lib/backend/connection_list.h). Nodes that ask at
 * about the same time share one list. However often they ask, listing takes at most half of a
 * processor. Nodes also fetch the reports on the services from this server, and give it the
 * host's roles.
 */
#ifndef HF_LBHOST_LIST_SERVER_H
#define HF_LBHOST_LIST_SERVER_H

#include <sys/queue.h>
#include <uv.h>

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/lists/close_events.h"
#include "lbhost/lists/nat_connections.h"
#include "lbhost/load/meter.h"
#include "lbhost/report/reporter.h"
#include "lib/base/time.h"

struct hf_list_server {
	uint16_t port; /* port that nodes connect to; 0: the server does not listen */
	/* Set by the caller. If either is NULL, there are no reports. */
	struct hf_reporter *reporter;
	struct hf_load_meter *meter;

	/* The remaining fields are private to list_server.c. */
	const struct hf_host *host;
	uv_tcp_t listener;
	uv_timer_t pause_timer;
	uv_work_t work;
	/* The last finished connection list, and the one being made. */
	struct shared_list *latest, *next;
	struct hf_nat_table nat; /* connections behind NAT; used by the thread that makes `next` */
	struct hf_close_events close_events;
	uv_poll_t close_poll;
	LIST_HEAD(, list_request) requests; /* the newest first */
	int last_error;
};

/* Starts the server, whose fields other than `reporter` and `meter` must be zero. It listens on a
 * free port of the loopback address, and BPF steers nodes' connections to it. Nodes connect to
 * HF_CONN_LIST_PORT or, if a service uses that, to the server's own port. Failures are logged. */
void hf_list_server_start(struct hf_list_server *server, uv_loop_t *loop, struct hf_host *host);
/* Ends all requests. The caller then closes the loop's other handles, and runs it once more. */
void hf_list_server_stop(struct hf_list_server *server);

/* Closes nodes' connections whose request or reply takes too long. Call it about once a second. */
void hf_list_server_expire(struct hf_list_server *server);

#endif
