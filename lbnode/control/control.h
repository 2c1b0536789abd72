/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder answers operators: lbctl's commands (proto/control.proto), and scrapes of the metrics
 * (node_metrics.h). Start with take_command() in control.c, which leads to a file for each kind of
 * command.
 */
#ifndef HF_LBNODE_CONTROL_H
#define HF_LBNODE_CONTROL_H

#include "lbnode/control/backend_answers.h"
#include "lbnode/control/draining.h"
#include "lbnode/control/explain.h"
#include "lbnode/control/facts.h"
#include "lbnode/control/learning.h"
#include "lbnode/control/past_answers.h"
#include "lbnode/control/probing.h"
#include "lbnode/control/service_answers.h"

struct hf_control;

struct hf_control_needs {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_reload *reload;
	struct hf_check_runner *checking;
	struct hf_changes *changes;
	/* These are only passed on: */
	struct hf_draining_needs draining;
	struct hf_backend_answers_needs backends;
	struct hf_service_answers_needs services;
	struct hf_facts_needs facts;
	struct hf_past_answers_needs past;
	struct hf_explain_needs explain;
	struct hf_probing_needs probing;
	struct hf_learning_needs learning;
};

/* Binds the socket, before rights are dropped. Close *control even if that fails. */
int hf_control_open(struct hf_control **control, const char *instance);
void hf_control_close(struct hf_control *control);
/* Between these two, commands are answered. */
void hf_control_start(struct hf_control *control, const struct hf_control_needs *needs);
void hf_control_stop(struct hf_control *control);

#endif
