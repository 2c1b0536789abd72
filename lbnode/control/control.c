// SPDX-License-Identifier: BSD-2-Clause
/* lbnode's control socket: receives lbctl's commands (proto/control.proto), and dispatches each to
 * its handler. */
#include "lbnode/control/control.h"

#include <errno.h>
#include <stdlib.h>

#include "lbnode/config/changes.h"
#include "lbnode/control/client_sampling.h"
#include "lbnode/control/deferred_reply.h"
#include "lbnode/control/explainer.h"
#include "lbnode/control/history_answers.h"
#include "lbnode/control/overrides.h"
#include "lbnode/control/reload_answers.h"
#include "lbnode/control/scratch.h"
#include "lbnode/control/tracing.h"
#include "lbnode/control/vip_drains.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/dataplane/tap.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/plan/planner.h"
#include "lib/socket/server.h"

struct hf_control {
	struct hf_control_deps deps;
	struct hf_reload_answers_deps reloads;
	struct hf_server *server;
	/* Replies that wait until the effect of their command is on disk. */
	struct hf_reply_queue deferred;
	/* The helper process of `lbctl explain`. */
	struct hf_explainer explainer;
	/* The hook in the data plane that `tracing` and `sampling` share. */
	struct hf_tap tap;
	struct hf_tracing tracing;
	struct hf_sampling sampling;
	struct hf_manual_probe manual_probe;
};

/* Records in the gossiped key-value store that a node has left the cluster for good. Replies once
 * that entry is on disk. */
static bool forget_peer(struct hf_control *c, const Holdfast__ForgetPeer *peer,
			struct hf_connection *to)
{
	const struct hf_kv_entry *entry = hf_changes_forget_node(c->deps.changes, peer->id);

	return hf_defer_entries(&c->deferred, &entry, entry ? 1 : 0, to);
}

/* Calls the command's handler, which sends the reply, now or later. Returns false if the connection
 * must be closed. */
static bool dispatch_command(void *context, struct hf_connection *from, const ProtobufCMessage *any)
{
	const Holdfast__ToNode *message = (const Holdfast__ToNode *)any;
	struct hf_control *c = context;
	const struct hf_control_deps *deps = &c->deps;

	/* Free the memory in which the previous command's reply was built. */
	hf_scratch_clear();
	switch (message->body_case) {
	case HOLDFAST__TO_NODE__BODY_DRAIN:
		return hf_answer_drain(&deps->drain, message->drain, from);
	case HOLDFAST__TO_NODE__BODY_UNDRAIN:
		return hf_answer_undrain(&deps->drain, message->undrain, from);
	case HOLDFAST__TO_NODE__BODY_STATE:
		return hf_answer_state(&deps->drain, from);
	case HOLDFAST__TO_NODE__BODY_OVERRIDE:
		return hf_overrides_answer_set(hf_planner_plan(deps->planner), deps->check_runner,
					       &c->deferred, message->override, from);
	case HOLDFAST__TO_NODE__BODY_DECIDE_VIP:
		return hf_vip_drains_answer(&c->deferred, message->decide_vip, from);
	case HOLDFAST__TO_NODE__BODY_SPREAD:
		return hf_answer_spread(&c->deferred, message->spread, from);
	case HOLDFAST__TO_NODE__BODY_FORGET:
		return forget_peer(c, message->forget, from);
	case HOLDFAST__TO_NODE__BODY_OVERRIDES:
		return hf_overrides_answer_list(hf_planner_plan(deps->planner),
						deps->check_runner->health, deps->shared,
						message->overrides->from, from);
	case HOLDFAST__TO_NODE__BODY_BACKENDS:
		return hf_answer_backends(&deps->backends, message->backends, from);
	case HOLDFAST__TO_NODE__BODY_FACTS:
		return hf_answer_node_status(&deps->node_status, from);
	case HOLDFAST__TO_NODE__BODY_SERVICES:
		return hf_answer_services(&deps->services, message->services, from);
	case HOLDFAST__TO_NODE__BODY_WRITTEN:
		return hf_answer_config_text(deps->changes, deps->lbnode, message->written, from);
	case HOLDFAST__TO_NODE__BODY_HISTORY:
		return hf_answer_history(deps->changes, from);
	case HOLDFAST__TO_NODE__BODY_LOG:
		return hf_answer_log(message->log->after, from);
	case HOLDFAST__TO_NODE__BODY_RELOAD:
		return hf_reload_answer(&c->reloads, message->reload, from);
	case HOLDFAST__TO_NODE__BODY_TRIAL:
		return hf_dry_run_answer(&c->reloads, message->trial, from);
	case HOLDFAST__TO_NODE__BODY_STAGE:
		return hf_stage_answer(&c->reloads, message->stage, from);
	case HOLDFAST__TO_NODE__BODY_CONFIRM:
		return hf_confirm_answer(&c->reloads, message->confirm, from);
	case HOLDFAST__TO_NODE__BODY_ROLLBACK:
		return hf_rollback_answer(&c->reloads, message->rollback, from);
	case HOLDFAST__TO_NODE__BODY_EXPLAIN:
		return hf_answer_explain(&deps->explain, &c->explainer, message->explain, from);
	case HOLDFAST__TO_NODE__BODY_TRACE:
		return hf_tracing_answer(&c->tracing, message->trace, from);
	case HOLDFAST__TO_NODE__BODY_CLIENTS:
		return hf_sampling_answer(&c->sampling, message->clients, from);
	case HOLDFAST__TO_NODE__BODY_PROBE:
		return hf_manual_probe_answer(&c->manual_probe, message->probe, from);
	case HOLDFAST__TO_NODE__BODY_PAST:
		return hf_answer_traffic_history(&deps->traffic_history, message->past->from, from);
	case HOLDFAST__TO_NODE__BODY_LEARN:
		return hf_answer_import(&deps->import, message->learn, from);
	case HOLDFAST__TO_NODE__BODY__NOT_SET:
	default: /* a command of a later release */
		return false;
	}
}

int hf_control_open(struct hf_control **control, const char *instance)
{
	static const struct hf_server_callbacks callbacks = { .on_message = dispatch_command };
	struct hf_control *c = *control = calloc(1, sizeof(*c));

	if (!c)
		return -ENOMEM;
	return hf_server_open(&c->server, HOLDFAST__PROGRAM__PROGRAM_LBNODE, instance, &callbacks,
			      c);
}

void hf_control_close(struct hf_control *c)
{
	if (c)
		hf_server_close(c->server);
	free(c);
}

void hf_control_start(struct hf_control *c, const struct hf_control_deps *deps)
{
	const struct hf_lbnode *lbnode = deps->lbnode;

	c->deps = *deps;
	c->reloads = (struct hf_reload_answers_deps){ lbnode, deps->reload, deps->changes,
						      &c->deferred };
	c->explainer = (struct hf_explainer){ .instance = lbnode->instance,
					      .live = deps->dataplane->bpf,
					      .loop = lbnode->loop };
	hf_reply_queue_init(&c->deferred, lbnode, deps->shared, deps->check_runner);
	hf_server_start(c->server, lbnode->loop);
	hf_manual_probe_init(&c->manual_probe, lbnode->loop, &deps->manual_probe);
	c->tap.data_plane = deps->dataplane->bpf;
	hf_tracing_init(&c->tracing, lbnode->loop, deps->forwarding, &c->tap);
	hf_sampling_init(&c->sampling, lbnode->loop, deps->forwarding, &c->tap);
}

void hf_control_stop(struct hf_control *c)
{
	hf_reply_queue_stop(&c->deferred);
	hf_manual_probe_stop(&c->manual_probe);
	hf_tracing_stop(&c->tracing);
	hf_sampling_stop(&c->sampling);
	hf_explainer_stop(&c->explainer);
	hf_server_close(c->server);
	c->server = NULL;
}
