/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's control socket. This folder answers lbctl's commands (proto/control.proto) and scrapes
 * of the metrics (node_metrics.h). Start with dispatch_command() in control.c, which leads to one
 * file for each kind of command.
 */
#ifndef HF_LBNODE_CONTROL_H
#define HF_LBNODE_CONTROL_H

#include "lbnode/control/backend_answers.h"
#include "lbnode/control/drain_answers.h"
#include "lbnode/control/explain.h"
#include "lbnode/control/import_connections.h"
#include "lbnode/control/manual_probe.h"
#include "lbnode/control/node_status.h"
#include "lbnode/control/service_answers.h"
#include "lbnode/control/traffic_history_answers.h"

struct hf_control;

struct hf_control_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_dataplane *dataplane;
	const struct hf_reload *reload;
	struct hf_shared_state *shared;
	struct hf_check_runner *check_runner;
	struct hf_changes *changes;
	/* The remaining fields are the dependencies of the command handlers. control.c only passes
	 * them on. */
	struct hf_drain_answers_deps drain;
	struct hf_backend_answers_deps backends;
	struct hf_service_answers_deps services;
	struct hf_node_status_deps node_status;
	struct hf_traffic_history_answers_deps traffic_history;
	struct hf_explain_deps explain;
	struct hf_manual_probe_deps manual_probe;
	struct hf_import_deps import;
};

/* Allocates *control and binds the control socket. Call this before privileges are dropped. Returns
 * 0 or a negative errno. The caller must close *control even after a failure. */
int hf_control_open(struct hf_control **control, const char *instance);
void hf_control_close(struct hf_control *control);
/* Starts and stops answering commands. */
void hf_control_start(struct hf_control *control, const struct hf_control_deps *deps);
void hf_control_stop(struct hf_control *control);

#endif
