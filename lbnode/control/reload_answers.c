// SPDX-License-Identifier: BSD-2-Clause
/*
 * Handlers of lbctl's commands that change the configuration. Each hf_*_answer() function handles
 * one kind of request, and returns false if the connection must be closed.
 *
 * The shared sections of a configuration are the cluster-wide ones, which are the same on all
 * nodes. The staged sections are new shared sections that were uploaded to this node.
 *
 * - Stage: uploads the shared sections of `lbctl apply`, in chunks. A later request refers to them
 *   by their hash, in its field `staged`.
 * - Dry run: tests whether a reload would succeed.
 * - Reload: loads the configuration file, with the staged sections if there are any.
 * - Confirm: keeps a change that would otherwise be rolled back after `confirm_s` seconds.
 * - Rollback: returns to an earlier configuration.
 *
 * The last three are queued in config/changes.h, and answered when they have finished. A request's
 * field `change` is an id, which the change has on all nodes; 0: the request is for this node only.
 */
#include "lbnode/control/reload_answers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/config/changes.h"
#include "lbnode/config/reload.h"
#include "lbnode/config/rollback_file.h"
#include "lbnode/control/answer.h"
#include "lbnode/lbnode.h"
#include "lib/base/log.h"
#include "lib/cluster/change_id.h"
#include "lib/config/config.h"

/* Replies with a Done message, which reports a failure as well as a success. `error` is "" for a
 * success. Returns whether the message was sent. */
static bool send_done(struct hf_connection *to, const char *error)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)error;
	return hf_connection_send(to, HF_ANSWER(DONE, done, &body)) == 0;
}

bool hf_stage_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Stage *chunk,
		     struct hf_connection *to)
{
	return send_done(to, hf_staging_add(hf_changes_staging(deps->changes), chunk));
}

/* Called when a queued change has finished. An error is sent at once. A success goes to
 * hf_defer_done(), which replies after the cluster's key-value store, with its record of the
 * change, has been written to disk, or after that write has failed or timed out. */
static void send_change_result(const struct hf_requester *requester,
			       const struct hf_outcome *result)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)result->error;
	if (result->error[0])
		hf_deferred_reply_send(&requester->deferred, HF_ANSWER(DONE, done, &body));
	else
		hf_defer_done(requester->context, result->remark, result->warning,
			      requester->deferred);
}

static struct hf_requester make_requester(struct hf_reply_queue *replies,
					  const struct hf_connection *to)
{
	return (struct hf_requester){ send_change_result, replies, hf_connection_defer_reply(to) };
}

bool hf_reload_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		      struct hf_connection *to)
{
	/*
	 * The flags:
	 * - `announces` has nothing to do with BGP. It makes absent nodes catch up with the change
	 *   later, so it needs staged sections for them to fetch.
	 * - `is_canary` makes this node test the change before the others get it, so it needs a
	 *   confirmation timeout.
	 * - `reaches_others` says that lbctl sends the request to other nodes, too. This node then
	 *   does not count as isolated.
	 * - `is_fetched` says that this node has asked for the sections itself, to catch up. The
	 *   reload is refused if the node no longer needs them.
	 */
	struct hf_reload_request reload = { request->change,
					    request->confirm_s,
					    .announces = request->announces && request->staged.len,
					    .is_canary = request->is_canary && request->confirm_s,
					    .reaches_others = request->reaches_others,
					    .is_fetched = request->is_fetched };
	const struct hf_requester requester = make_requester(deps->replies, to);

	/* An id out of range is a protocol error. */
	if (request->change > HF_CHANGE_ID_MAX)
		return false;
	snprintf(reload.author, sizeof(reload.author), "%s", request->author);
	hf_changes_reload(deps->changes, &reload, request->staged.len ? &request->staged : NULL,
			  &requester);
	return true;
}

bool hf_confirm_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Confirm *request,
		       struct hf_connection *to)
{
	const struct hf_requester requester = make_requester(deps->replies, to);

	if (request->change > HF_CHANGE_ID_MAX)
		return false;
	hf_changes_confirm(deps->changes, request, &requester);
	return true;
}

static bool is_valid_rollback(const Holdfast__Rollback *request)
{
	if (request->change > HF_CHANGE_ID_MAX)
		return false;
	/* A rollback to a revision is a new change, so its id must exceed that of the latest. */
	if (request->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_TO)
		return request->parent < request->change;
	if (request->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_ABORT)
		return request->aborts;
	return request->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_OWN;
}

bool hf_rollback_answer(const struct hf_reload_answers_deps *deps,
			const Holdfast__Rollback *request, struct hf_connection *to)
{
	const struct hf_requester requester = make_requester(deps->replies, to);

	if (!is_valid_rollback(request))
		return false;
	hf_changes_roll_back(deps->changes, request, &requester);
	return true;
}

/* A dry run in progress. A worker thread loads the file, and the event loop then checks it. */
struct dry_run {
	const struct hf_reload_answers_deps *deps;
	struct hf_staging *staging; /* NULL: test the file as it is */
	/* The active configuration, which a rollback would restore; its `text` is NULL if none is
	 * needed. */
	struct hf_rollback_file_job rollback_file;
	struct hf_deferred_reply deferred;
	uv_work_t work;
	const struct hf_config *config; /* NULL: the file is invalid */
	struct hf_config_error error;
	struct hf_text_digest active_digest;
	struct hf_text_digest digest; /* of `config` */
};

/* Runs in a worker thread. Parses the new configuration, and tests whether the file for a rollback
 * can be written. */
static void load_dry_run(uv_work_t *work)
{
	struct dry_run *run = work->data;

	if (run->staging
		    ? hf_staging_load(run->staging, &run->active_digest, &run->config, &run->error)
		    : hf_config_load(run->deps->lbnode->config_path, &run->config, &run->error))
		run->config = NULL;
	if (run->config)
		run->digest = hf_text_digest_make(run->config->text, run->config->text_length);
	if (run->config && run->rollback_file.text)
		hf_rollback_file_dry_run(&run->rollback_file);
}

/* Returns why a reload would refuse the file, or "". hf_reload_validate() only logs its reason, so
 * that is read back from the log. */
static const char *evaluate_dry_run(const struct dry_run *run)
{
	const uint64_t log_mark = hf_log_last_number();
	const char *error = "";

	if (!run->config)
		return run->error.text;
	if (run->staging)
		error = hf_staging_check_allowed(run->deps->lbnode->config, run->config);
	if (!error[0] && !hf_reload_validate(run->deps->reload, run->config))
		error = hf_log_error_since(log_mark);
	return error[0] ? error : run->rollback_file.error;
}

/* Runs in the event loop. Replies, unless lbnode is shutting down, and records whether the staged
 * sections have passed. */
static void on_dry_run_loaded(uv_work_t *work, int status)
{
	struct dry_run *run = work->data;
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	(void)status;
	if (run->deps->lbnode->is_running) {
		body.error = (char *)evaluate_dry_run(run);
		body.shared = run->digest.shared.unordered;
		body.is_rejected = run->config &&
				   hf_merge_classify_edit(
					   &hf_changes_rollout(run->deps->changes)->history,
					   &run->active_digest, &run->digest) == HF_EDIT_REJECTED;
		if (run->staging) {
			/* After a failure, HF_STAGING_OPEN frees the staging area for another
			 * upload or dry run. A reload needs HF_STAGING_PASSED. */
			run->staging->state = body.error[0] ? HF_STAGING_OPEN : HF_STAGING_PASSED;
			run->staging->digest = run->digest.shared;
			run->staging->passed_at = hf_now();
		}
		hf_deferred_reply_send(&run->deferred, HF_ANSWER(DONE, done, &body));
	}
	hf_rollback_file_free(&run->rollback_file);
	hf_config_free(run->config);
	free(run);
}

bool hf_dry_run_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		       struct hf_connection *to)
{
	struct hf_staging *staging = hf_changes_staging(deps->changes);
	struct dry_run *run = calloc(1, sizeof(*run));
	const char *error = run ? "" : strerror(ENOMEM);

	if (run && request->staged.len)
		error = hf_staging_begin_dry_run(staging, deps->lbnode->config_path,
						 request->staged);
	if (!run || error[0]) {
		free(run);
		return send_done(to, error);
	}
	run->deps = deps;
	run->active_digest = deps->reload->active_digest;
	run->staging = request->staged.len ? staging : NULL;
	/* A change that may be rolled back needs a copy of the active configuration on disk. */
	if (request->confirm_s || (run->staging && request->change))
		hf_rollback_file_prepare(&run->rollback_file, deps->lbnode->instance,
					 deps->lbnode->config_path, deps->lbnode->config,
					 request->confirm_s);
	run->deferred = hf_connection_defer_reply(to);
	run->work.data = run;
	uv_queue_work(deps->lbnode->loop, &run->work, load_dry_run, on_dry_run_loaded);
	return true;
}
