/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder answers operators: lbctl's commands (proto/control.proto), and scrapes of the metrics
 * (node_metrics.h). Start with take_command() in control.c, which leads to a file for each kind of
 * command.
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
	const struct hf_reload *reload;
	struct hf_check_runner *check_runner;
	struct hf_changes *changes;
	/* These are only passed on: */
	struct hf_drain_answers_deps drain;
	struct hf_backend_answers_deps backends;
	struct hf_service_answers_deps services;
	struct hf_node_status_deps node_status;
	struct hf_traffic_history_answers_deps traffic_history;
	struct hf_explain_deps explain;
	struct hf_manual_probe_deps manual_probe;
	struct hf_import_deps import;
};

/* Binds the socket, before rights are dropped. Close *control even if that fails. */
int hf_control_open(struct hf_control **control, const char *instance);
void hf_control_close(struct hf_control *control);
/* Between these two, commands are answered. */
void hf_control_start(struct hf_control *control, const struct hf_control_deps *deps);
void hf_control_stop(struct hf_control *control);

#endif
