// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/reload_answers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/agent/catch_up.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/reload.h"
#include "lbnode/agent/rollout.h"
#include "lbnode/control/answers.h"
#include "lib/config/config.h"
#include "lib/log.h"
#include "proto/control.pb-c.h"

bool hf_reload_answers_send(struct hf_connection *to, const char *error)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)error;
	return hf_connection_send(to, HF_ANSWER(DONE, done, &body)) == 0;
}

bool hf_reload_answers_ask(struct hf_reload_answers *a, const Holdfast__Reload *request,
			   struct hf_connection *to)
{
	const char *error = a->count == HF_RELOADS_ASKED ? "too many reloads are waiting" : "";
	uint64_t number;

	if (!error[0] && request->staged.len)
		error = hf_staging_commit(&a->staging, request->staged);
	if (error[0])
		return hf_reload_answers_send(to, error);
	if (request->staged.len) {
		a->staged = a->reload->number + 1;
		a->replaced = request->is_last ? hf_reload_shared_digest(a->reload) : 0;
	}
	number = hf_reload_begin(a->reload);
	if (hf_reload_is_over(a->reload, number))
		return hf_reload_answers_send(to, a->reload->error);
	a->waiting[a->count].answer = hf_connection_later(to);
	a->waiting[a->count].confirm_s = request->confirm_s;
	a->waiting[a->count++].number = number;
	return true;
}

void hf_reload_answers_give(void *answers, uint64_t number, const char *error)
{
	struct hf_reload_answers *a = answers;
	Holdfast__Done body = HOLDFAST__DONE__INIT;
	uint32_t left = 0, confirm_s = 0;

	body.error = (char *)error;
	if (a->staged && a->staged <= number) {
		hf_staging_end(&a->staging, error[0]);
		a->staged = 0;
		if (a->replaced && !error[0])
			hf_catch_up_announce(a->reload->parts->catch_up, a->replaced);
	}
	for (uint32_t i = 0; i < a->count; i++)
		if (a->waiting[i].number <= number && a->waiting[i].confirm_s)
			confirm_s = a->waiting[i].confirm_s;
	if (!error[0])
		hf_rollout_expect(a->rollout, confirm_s);
	for (uint32_t i = 0; i < a->count; i++)
		if (a->waiting[i].number > number)
			a->waiting[left++] = a->waiting[i];
		else
			hf_later_answer(&a->waiting[i].answer, HF_ANSWER(DONE, done, &body));
	a->count = left;
}

struct trial {
	const struct hf_parts *parts;
	struct hf_staging *staging; /* NULL: the file is tried as it is */
	struct hf_later answer;
	uv_work_t work;
	const struct hf_config *config; /* NULL: it is not valid */
	struct hf_config_error error;
};

static void read_trial(uv_work_t *work)
{
	struct trial *t = work->data;

	if (t->staging ? hf_staging_load(t->staging, &t->config, &t->error)
		       : hf_config_load(t->parts->config_path, &t->config, &t->error))
		t->config = NULL;
}

static void on_trial_read(uv_work_t *work, int status)
{
	struct trial *t = work->data;
	Holdfast__Done body = HOLDFAST__DONE__INIT;
	uint64_t before = hf_log_last();

	(void)status;
	if (t->parts->is_running) {
		if (!t->config)
			body.error = t->error.text;
		else if (t->staging)
			body.error = (char *)hf_staging_judge(t->parts->config, t->config);
		if (!body.error[0] && !hf_reload_could_take(t->parts->reload, t->config))
			body.error = (char *)hf_log_error_since(before);
		if (t->staging)
			t->staging->state = body.error[0] ? HF_STAGING_OPEN : HF_STAGING_PASSED;
		hf_later_answer(&t->answer, HF_ANSWER(DONE, done, &body));
	}
	hf_config_free(t->config);
	free(t);
}

bool hf_trial_answer(struct hf_reload_answers *a, const Holdfast__Reload *request,
		     struct hf_connection *to)
{
	const struct hf_parts *p = a->reload->parts;
	struct trial *t = calloc(1, sizeof(*t));
	const char *error = t ? "" : strerror(ENOMEM);

	if (t && request->staged.len)
		error = hf_staging_begin(&a->staging, p->config_path, request->staged);
	if (!t || error[0]) {
		free(t);
		return hf_reload_answers_send(to, error);
	}
	t->parts = p;
	t->staging = request->staged.len ? &a->staging : NULL;
	t->answer = hf_connection_later(to);
	t->work.data = t;
	if (uv_queue_work(p->loop, &t->work, read_trial, on_trial_read) == 0)
		return true;
	free(t);
	return false;
}
