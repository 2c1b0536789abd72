// SPDX-License-Identifier: BSD-2-Clause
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

static bool send_done(struct hf_connection *to, const char *error)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)error;
	return hf_connection_send(to, HF_ANSWER(DONE, done, &body)) == 0;
}

bool hf_stage_answer(const struct hf_reload_answers_needs *n, const Holdfast__Stage *piece,
		     struct hf_connection *to)
{
	return send_done(to, hf_staging_add(hf_changes_staging(n->changes), piece));
}

static void answer_change(const struct hf_requester *asker, const struct hf_outcome *outcome)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)outcome->error;
	if (outcome->error[0])
		hf_later_answer(&asker->deferred, HF_ANSWER(DONE, done, &body));
	else
		hf_keeping_answer_done(asker->context, outcome->remark, outcome->warning,
				       asker->deferred);
}

static struct hf_requester make_asker(struct hf_keeping *keeping, const struct hf_connection *to)
{
	return (struct hf_requester){ answer_change, keeping, hf_connection_later(to) };
}

bool hf_reload_answer(const struct hf_reload_answers_needs *n, const Holdfast__Reload *request,
		      struct hf_connection *to)
{
	struct hf_reload_request reload = { request->change,
					    request->confirm_s,
					    .announces = request->announces && request->staged.len,
					    .is_canary = request->is_canary && request->confirm_s,
					    .reaches_others = request->reaches_others,
					    .is_fetched = request->is_fetched };
	const struct hf_requester asker = make_asker(n->keeping, to);

	if (request->change > HF_CHANGE_ID_MAX)
		return false;
	snprintf(reload.author, sizeof(reload.author), "%s", request->author);
	hf_changes_reload(n->changes, &reload, request->staged.len ? &request->staged : NULL,
			  &asker);
	return true;
}

bool hf_confirm_answer(const struct hf_reload_answers_needs *n, const Holdfast__Confirm *request,
		       struct hf_connection *to)
{
	const struct hf_requester asker = make_asker(n->keeping, to);

	if (request->change > HF_CHANGE_ID_MAX)
		return false;
	hf_changes_confirm(n->changes, request, &asker);
	return true;
}

bool hf_rollback_answer(const struct hf_reload_answers_needs *n, const Holdfast__Rollback *request,
			struct hf_connection *to)
{
	const struct hf_requester asker = make_asker(n->keeping, to);

	if (request->change > HF_CHANGE_ID_MAX ||
	    (request->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_TO &&
	     request->parent >= request->change))
		return false;
	hf_changes_roll_back(n->changes, request, &asker);
	return true;
}

struct trial {
	const struct hf_reload_answers_needs *needs;
	struct hf_staging *staging;	       /* NULL: the file is tried as it is */
	struct hf_rollback_file rollback_file; /* without a text if none is needed */
	struct hf_later answer;
	uv_work_t work;
	const struct hf_config *config; /* NULL: it is not valid */
	struct hf_config_error error;
	struct hf_text_digest running;
	struct hf_shared_digest digest; /* of the staged sections */
};

static void read_trial(uv_work_t *work)
{
	struct trial *t = work->data;

	if (t->staging ? hf_staging_load(t->staging, &t->running, &t->config, &t->error)
		       : hf_config_load(t->needs->lbnode->config_path, &t->config, &t->error))
		t->config = NULL;
	if (t->config && t->staging)
		t->digest = hf_text_digest_make(t->config->text, t->config->text_length).shared;
	if (t->config && t->rollback_file.text)
		hf_rollback_file_dry_run(&t->rollback_file);
}

/* Returns why the file can't be taken, or "". */
static const char *judge_trial(const struct trial *t)
{
	const uint64_t before = hf_log_last();
	const char *error = "";

	if (!t->config)
		return t->error.text;
	if (t->staging)
		error = hf_staging_check_allowed(t->needs->lbnode->config, t->config);
	if (!error[0] && !hf_reload_validate(t->needs->reload, t->config))
		error = hf_log_error_since(before);
	return error[0] ? error : t->rollback_file.error;
}

static void on_trial_read(uv_work_t *work, int status)
{
	struct trial *t = work->data;
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	(void)status;
	if (t->needs->lbnode->is_running) {
		body.error = (char *)judge_trial(t);
		if (t->staging) {
			t->staging->state = body.error[0] ? HF_STAGING_OPEN : HF_STAGING_PASSED;
			t->staging->digest = t->digest;
			t->staging->passed_at = hf_now();
		}
		hf_later_answer(&t->answer, HF_ANSWER(DONE, done, &body));
	}
	hf_rollback_file_free(&t->rollback_file);
	hf_config_free(t->config);
	free(t);
}

bool hf_trial_answer(const struct hf_reload_answers_needs *n, const Holdfast__Reload *request,
		     struct hf_connection *to)
{
	struct hf_staging *staging = hf_changes_staging(n->changes);
	struct trial *t = calloc(1, sizeof(*t));
	const char *error = t ? "" : strerror(ENOMEM);

	if (t && request->staged.len)
		error = hf_staging_begin_dry_run(staging, n->lbnode->config_path, request->staged);
	if (!t || error[0]) {
		free(t);
		return send_done(to, error);
	}
	t->needs = n;
	t->running = n->reload->digest;
	t->staging = request->staged.len ? staging : NULL;
	if (request->confirm_s || (t->staging && request->change))
		hf_rollback_file_prepare(&t->rollback_file, n->lbnode->instance,
					 n->lbnode->config_path, n->lbnode->config,
					 request->confirm_s);
	t->answer = hf_connection_later(to);
	t->work.data = t;
	uv_queue_work(n->lbnode->loop, &t->work, read_trial, on_trial_read);
	return true;
}
