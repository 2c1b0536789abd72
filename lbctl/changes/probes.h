/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes a node connect to a service's backends through their tunnels, as clients' packets do. */
#ifndef HF_LBCTL_CHANGES_PROBES_H
#define HF_LBCTL_CHANGES_PROBES_H

#include "lbctl/client/query.h"

struct hf_probe_run {
	const char *instance;
	const struct hf_node *node;
	const Holdfast__ServiceState *service;
	uint32_t timeout_ms;
	bool (*is_decided)(const Holdfast__Probed *so_far);
	bool knocks;   /* the servers' programs see no connection */
	uint32_t from; /* the first backend of the next page; 0 again after the last */
	/* Owns the last result. The caller frees it with hf_query_free_answers(). */
	struct hf_daemon_query query;
};

/* Probes the next page of backends, until the result is decided or the time is up. Returns NULL if
 * the service has no TCP, or the node can't probe it. */
const Holdfast__Probed *hf_probe_next_page(struct hf_probe_run *run);

/* Whether the service is one TCP port of one address. Backends need not serve all of a range, so
 * only then does a failed probe prove something. */
bool hf_probe_is_conclusive(const Holdfast__ServiceState *service);

/* Whether another backend accepts the node's connection to the service, but this one does not. Only
 * the first page is probed. */
bool hf_probe_singles_out(const char *instance, const struct hf_node *node,
			  const Holdfast__ServiceState *service, const char *backend);

bool hf_probe_has_answered(const Holdfast__ProbedBackend *backend);
/* Whether the backend is up and in service, as far as its checks say. */
bool hf_probe_is_counted_on(const Holdfast__ProbedBackend *backend);

#endif
