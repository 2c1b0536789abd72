/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs one feed: queries a source (Kubernetes or Consul), and writes what it reports to a pool's
 * member file. As a Kubernetes controller, the feed writes a service file instead. */
#ifndef HF_FEED_DAEMON_H
#define HF_FEED_DAEMON_H

#include "feed/core/consul.h"
#include "feed/core/objects.h"
#include "feed/http.h"

struct hf_feed_settings {
	struct hf_feed_server server;
	bool is_consul;		       /* the source is Consul; otherwise Kubernetes */
	const char *name_space, *port; /* for Kubernetes; `port` NULL: any port */
	const char *service;	       /* NULL: the feed is a controller */
	struct hf_consul_tags tags;
	struct hf_controller_settings controller;
	const char *instance;
	const char *file;
	/* Path of the node's report (lib/discovery/node_report.h); NULL: none. */
	const char *node_report;
	struct hf_config_metrics metrics; /* port 0: metrics are not served */
};

/* Runs until SIGTERM or SIGINT. If it was started by root, it becomes `user`. Returns 0 or a
 * negative errno, logged. */
int hf_feed_run(const struct hf_feed_settings *settings, const char *user);

#endif
