/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs one feed: asks a source, and writes what it reports to a pool's member file. As a
 * controller it writes a file of services instead. */
#ifndef HF_FEED_DAEMON_H
#define HF_FEED_DAEMON_H

#include "feed/core/consul.h"
#include "feed/core/objects.h"
#include "feed/http.h"

struct hf_feed_settings {
	struct hf_feed_server server;
	bool is_consul;		       /* else it is Kubernetes */
	const char *name_space, *port; /* Kubernetes; port NULL: any */
	const char *service;	       /* NULL: it is a controller */
	struct hf_consul_tags tags;
	struct hf_controller_settings controller;
	const char *instance;
	const char *file;
	const char *node_report;	  /* a file (lib/discovery/node_report.h); NULL: none */
	struct hf_config_metrics metrics; /* port 0: none are served */
};

/* Runs until SIGTERM or SIGINT. If it was started by root, it becomes `user`. Returns 0 or a
 * negative errno, logged. */
int hf_feed_run(const struct hf_feed_settings *settings, const char *user);

#endif
