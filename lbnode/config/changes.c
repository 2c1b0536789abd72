// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/changes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/readiness.h"
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/config/catch_up.h"
#include "lbnode/config/reload_daemons.h"
#include "lbnode/config/record_file.h"
#include "lbnode/config/reload.h"
#include "lbnode/config/rollback_file.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/keep/history.h"
#include "lbnode/keep/notices_file.h"
#include "lbnode/keep/state_file.h"
#include "lbnode/lbnode.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"
#include "lib/config/digest.h"

#define REQUESTS_MAX 16 /* further ones are refused */
#define LOOK_MS	     1000
#define CLIENTS_MS   10000 /* after its last packet, a node has no clients */

struct request {
	enum { RELOAD, CONFIRM, ROLLBACK, FOLLOW /* the machine's own way back */ } kind;
	struct hf_asker asker; /* without answer(): nobody waits */
	struct hf_reload_order order;
	bool is_staged;
	Holdfast__RollbackWay way;
	uint64_t signature;
	char author[HF_OVERRIDE_TEXT_MAX + 1], reason[HF_OVERRIDE_TEXT_MAX + 1];
};

struct hf_changes {
	struct hf_changes_needs needs;
	struct hf_rollout rollout;
	struct request queue[REQUESTS_MAX];
	uint32_t count;
	bool is_busy;		       /* with the first request */
	bool has_new_way;	       /* which has made the way back */
	enum hf_unrecorded unrecorded; /* until the record is on disk */
	struct hf_staging staging;
	struct hf_rollback_file way_back;
	uv_work_t work;
	struct hf_catch_up catch_up;
	struct hf_daemon_reloads others;
	struct hf_lost_decision loss;
	struct hf_ms looked, had_clients;
	uint64_t forwarded;
	bool misses_node;
};

static void post_notice(void *changes, struct hf_notice notice)
{
	const struct hf_changes *c = changes;

	hf_health_post(c->needs.health, notice, hf_now());
}

/* The board goes first: a record must not be ahead of the rulings that it has followed. */
static void save_record(void *changes, const struct hf_change_record *record)
{
	const struct hf_changes_needs *n = &((struct hf_changes *)changes)->needs;

	hf_notices_save(n->lbnode->instance, hf_health_board(n->health));
	hf_record_file_save(n->lbnode->instance, record);
}

static void drop_way_back(void *changes)
{
	const struct hf_changes_needs *n = &((struct hf_changes *)changes)->needs;

	hf_rollback_file_drop(n->lbnode->instance, n->lbnode->config_path);
}

static void tell_news(void *changes, enum hf_rollout_news news)
{
	struct hf_changes *c = changes;

	hf_messages_log(news, &c->rollout, c->needs.lbnode->instance, &c->loss);
}

static struct hf_text_digests digest_text(const struct hf_changes_needs *n)
{
	return hf_text_digests_make(n->lbnode->config->text, n->lbnode->config->text_length,
				    n->reload->shared);
}

static void end_request(struct hf_changes *c, const char *error, const char *remark)
{
	const struct request done = c->queue[0];

	if (error[0] && c->has_new_way)
		drop_way_back(c);
	if (done.is_staged)
		hf_staging_end(&c->staging, error[0]);
	c->is_busy = c->has_new_way = false;
	memmove(c->queue, c->queue + 1, --c->count * sizeof(c->queue[0]));
	if (done.asker.answer)
		done.asker.answer(&done.asker, error, remark);
}

static void note_unrecorded(struct hf_changes *c, enum hf_unrecorded what)
{
	if (what != c->unrecorded)
		hf_record_file_note(c->needs.lbnode->instance, what);
	c->unrecorded = what;
}

static void on_reloaded(void *changes, const char *error);

static void commit_and_reload(struct hf_changes *c)
{
	const char *error;

	if (c->queue[0].order.is_applied)
		note_unrecorded(c, HF_UNRECORDED_APPLY);
	error = c->queue[0].is_staged ? hf_staging_commit(&c->staging) : "";
	if (error[0])
		end_request(c, error, "");
	else
		hf_reload_begin(c->needs.reload, on_reloaded, c);
}

static void secure_way_back(uv_work_t *work)
{
	hf_rollback_file_secure(&((struct hf_changes *)work->data)->way_back);
}

static void on_way_back_secured(uv_work_t *work, int status)
{
	struct hf_changes *c = work->data;

	(void)status;
	hf_rollback_file_free(&c->way_back);
	if (!c->needs.lbnode->is_running)
		drop_way_back(c);
	else if (c->way_back.error[0])
		end_request(c, c->way_back.error, "");
	else
		commit_and_reload(c);
}

static void begin_reload(struct hf_changes *c, struct request *q)
{
	const struct hf_changes_needs *n = &c->needs;

	c->has_new_way =
		hf_rollout_admit(&c->rollout, &q->order, q->is_staged ? c->staging.digest : 0);
	if (!c->has_new_way) {
		commit_and_reload(c);
		return;
	}
	hf_rollback_file_prepare(&c->way_back, n->lbnode->instance, n->lbnode->config_path,
				 n->lbnode->config, q->order.confirm_s);
	uv_queue_work(n->lbnode->loop, &c->work, secure_way_back, on_way_back_secured);
}

static void go_back(struct hf_changes *c, const struct request *q)
{
	const struct hf_change_record *record = &c->rollout.record;
	const struct hf_changes_needs *n = &c->needs;
	const uint64_t before = hf_log_last();
	int err;

	if (!q->order.goes_back)
		note_unrecorded(c, HF_UNRECORDED_ROLLBACK);
	err = hf_rollback_file_take(n->lbnode->instance, n->lbnode->config_path,
				    record->is_on_trial, record->former_text);
	if (err) {
		if (!q->order.goes_back)
			hf_rollout_stayed(&c->rollout, err == -ENOSPC || err == -EDQUOT, hf_now());
		end_request(c, hf_log_error_since(before), "");
		return;
	}
	hf_warning("%s, by %s%s%s",
		   record->is_undone && q->kind != ROLLBACK
			   ? "took the last change again"
			   : "rolled back to the previous configuration",
		   q->author, q->reason[0] ? ": " : "", q->reason);
	hf_daemon_reloads_start(&c->others, n->lbnode->loop, n->lbnode->instance);
	hf_reload_begin(n->reload, on_reloaded, c);
}

static struct hf_ms staged_at(const struct hf_changes *c)
{
	return c->staging.state == HF_STAGING_PASSED ? c->staging.passed_at : HF_MS(0);
}

/* Returns whether this node must go back. */
static bool turn_machine(struct hf_changes *c)
{
	struct hf_rollout *r = &c->rollout;
	const enum hf_rollout_step step = hf_rollout_turn(r, staged_at(c), hf_now());

	/* What is no longer wanted would count as a change of this node alone. */
	if (c->catch_up.digest != r->wanted && c->catch_up.digest != r->text.shared)
		hf_catch_up_stop(&c->catch_up);
	if (step == HF_ROLLOUT_FETCH)
		hf_catch_up_run(&c->catch_up, c->needs.lbnode->loop, c->needs.lbnode->instance,
				r->wanted, !hf_rollout_is_catching_up(r));
	return step == HF_ROLLOUT_GO_BACK;
}

static void begin_rollback(struct hf_changes *c, struct request *q)
{
	q->order.goes_back = q->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_OWN;
	if (!q->order.goes_back &&
	    !hf_rollout_rule(&c->rollout, q->order.change, q->signature,
			     q->way == HOLDFAST__ROLLBACK_WAY__ROLLBACK_UNDO))
		end_request(c, "", "left as it is: the last change did not change it");
	else if (q->order.goes_back || turn_machine(c))
		go_back(c, q);
	else
		end_request(c, "",
			    c->rollout.record.has_skipped
				    ? "fetches the previous configuration from another node"
				    : "");
}

/* A node that had rolled back alone takes the change again. */
static void begin_confirm(struct hf_changes *c, struct request *q)
{
	if (!hf_rollout_confirm(&c->rollout, q->order.change)) {
		end_request(c, "there is nothing to confirm here", "");
		return;
	}
	hf_notice("configuration confirmed by %s", q->author);
	snprintf(q->reason, sizeof(q->reason), "it had been rolled back here, but is confirmed");
	if (turn_machine(c))
		go_back(c, q);
	else
		end_request(c, "", "");
}

static void begin_requests(struct hf_changes *c)
{
	while (c->count && !c->is_busy) {
		struct request *q = &c->queue[0];

		c->is_busy = true;
		if (q->kind == RELOAD)
			begin_reload(c, q);
		else if (q->kind == CONFIRM)
			begin_confirm(c, q);
		else if (q->kind == ROLLBACK)
			begin_rollback(c, q);
		else
			go_back(c, q);
	}
}

static void on_reloaded(void *changes, const char *error)
{
	struct hf_changes *c = changes;
	const struct request *q = &c->queue[0];
	const struct hf_changes_needs *n = &c->needs;

	if (!error[0])
		hf_history_save(n->lbnode->instance, n->lbnode->config,
				q->kind == RELOAD && c->rollout.record.is_on_trial);
	if (q->kind == RELOAD || q->order.goes_back) {
		if (!error[0])
			hf_rollout_reloaded(&c->rollout, &q->order, digest_text(n), hf_now());
	} else if (error[0]) {
		hf_rollout_stayed(&c->rollout, false, hf_now());
	} else {
		hf_rollout_went_back(&c->rollout, digest_text(n));
	}
	/* An operator has decided again. */
	if (!error[0] && q->asker.answer && !q->order.catches_up)
		c->loss.until.ms = 0;
	end_request(c, error, "");
}

static void refuse_request(const struct hf_asker *asker, const char *error)
{
	if (asker->answer)
		asker->answer(asker, error, "");
}

static void add_request(struct hf_changes *c, const struct request *q,
			const ProtobufCBinaryData *staged)
{
	const char *error = c->count == REQUESTS_MAX ? "too many reloads are waiting" : "";

	if (!error[0] && staged)
		error = hf_staging_claim(&c->staging, *staged);
	if (error[0]) {
		refuse_request(&q->asker, error);
		return;
	}
	c->queue[c->count++] = *q;
	begin_requests(c);
}

/* Signals share a reload that has not begun yet. */
void hf_changes_reload(struct hf_changes *c, const struct hf_reload_order *order,
		       const ProtobufCBinaryData *staged, const struct hf_asker *asker)
{
	struct request q = { .kind = RELOAD, .order = *order, .is_staged = staged };

	if (asker)
		q.asker = *asker;
	else if (c->count > 1 && c->queue[c->count - 1].kind == RELOAD)
		return;
	add_request(c, &q, staged);
}

void hf_changes_confirm(struct hf_changes *c, const Holdfast__Confirm *request,
			const struct hf_asker *asker)
{
	struct request q = { CONFIRM, *asker, .order.change = request->change };

	snprintf(q.author, sizeof(q.author), "%s", request->author);
	add_request(c, &q, NULL);
}

void hf_changes_roll_back(struct hf_changes *c, const Holdfast__Rollback *request,
			  const struct hf_asker *asker)
{
	struct request q = { ROLLBACK, *asker, .order.change = request->change, .way = request->way,
			     .signature = request->signature };

	snprintf(q.author, sizeof(q.author), "%s", request->author);
	snprintf(q.reason, sizeof(q.reason), "%s", request->reason);
	add_request(c, &q, NULL);
}

static void follow_machine(struct hf_changes *c)
{
	const struct hf_rollout *r = &c->rollout;
	const struct hf_change_ruling ruling =
		hf_ruling_read(r->peers.poster.board, r->record.change);
	struct request q = { .kind = FOLLOW, .author = "lbnode" };

	snprintf(q.reason, sizeof(q.reason), "%s",
		 ruling.state == HF_RULING_UNDONE ? "an operator has rolled the change back"
		 : ruling.state == HF_RULING_DONE ? "an operator has kept the change"
						  : "the new one was not confirmed in time");
	add_request(c, &q, NULL);
}

static void look_around(struct hf_changes *c, struct hf_ms now)
{
	const uint64_t forwarded = hf_dataplane_count(c->needs.dataplane, HF_COUNT_FORWARDED);

	c->looked = now;
	if (forwarded != c->forwarded)
		c->had_clients = now;
	c->forwarded = forwarded;
	c->misses_node = hf_node_membership_may_miss(&c->rollout.peers);
}

static void keep_company(struct hf_changes *c, struct hf_ms now)
{
	const struct hf_changes_needs *n = &c->needs;
	const struct hf_sync_status *sync = n->sync;
	const bool has_clients = c->had_clients.ms && now.ms - c->had_clients.ms < CLIENTS_MS;

	hf_node_membership_update(&c->rollout.peers, hf_health_self(n->health), sync->heard,
				  sync->heard_count, now);
	hf_node_membership_tick(&c->rollout.peers, n->lbnode->config->node.name,
				has_clients || !hf_health_is_isolated(n->health),
				hf_health_stamp(n->health, now), now);
}

void hf_changes_tick(struct hf_changes *c)
{
	const struct hf_ms now = hf_now();

	if (now.ms - c->looked.ms >= LOOK_MS)
		look_around(c, now);
	keep_company(c, now);
	hf_messages_check_overrides(hf_health_last_loss(c->needs.health), &c->loss);
	if (c->unrecorded && !c->is_busy && hf_state_outcome(hf_state_mark()) == 0)
		note_unrecorded(c, HF_UNRECORDED_NONE);
	begin_requests(c);
	if (!c->is_busy && turn_machine(c))
		follow_machine(c);
	hf_readiness_set_behind(c->needs.readiness, hf_rollout_is_catching_up(&c->rollout));
}

struct hf_changes *hf_changes_new(const struct hf_changes_needs *needs)
{
	struct hf_changes *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->needs = *needs;
	c->work.data = c;
	return c;
}

/* The digests of the text that was in force when lbnode last ran; all 0 if that is unknown. */
static struct hf_text_digests digest_last_run(const struct hf_changes_needs *n)
{
	struct hf_text_digests digests = { .bytes = 0 };
	size_t length;
	char *text = (char *)hf_history_text(n->lbnode->instance, &length);

	if (text)
		digests = hf_text_digests_make(text, length, n->reload->shared);
	if (text && digests.bytes != digest_text(n).bytes)
		digests.shared = hf_config_shared_digest(text, length);
	free(text);
	return digests;
}

void hf_changes_begin(struct hf_changes *c)
{
	const struct hf_changes_needs *n = &c->needs;
	const struct hf_rollout_calls calls = { save_record, drop_way_back, tell_news, c };
	const struct hf_poster poster = { hf_health_board(n->health), post_notice, c };
	const struct hf_change_record stored = hf_record_file_load(n->lbnode->instance);
	const struct hf_text_digests before = digest_last_run(n);
	uint64_t seed;

	c->unrecorded = stored.unrecorded;
	randombytes_buf(&seed, sizeof(seed));
	hf_history_save(n->lbnode->instance, n->lbnode->config, false);
	hf_rollout_start(&c->rollout, &calls, poster, &stored, before, digest_text(n), seed,
			 hf_now());
}

void hf_changes_stop(struct hf_changes *c)
{
	hf_catch_up_stop(&c->catch_up);
	hf_daemon_reloads_stop(&c->others);
}

void hf_changes_delete(struct hf_changes *c)
{
	if (c)
		free(c->staging.text);
	free(c);
}

const struct hf_notice *hf_changes_forget(struct hf_changes *c, uint64_t node)
{
	return hf_node_membership_forget(&c->rollout.peers, node);
}

bool hf_changes_misses_node(const struct hf_changes *c)
{
	const struct hf_sync_status *sync = c->needs.sync;

	return c->misses_node || sync->lacks_node || !sync->connected;
}

struct hf_staging *hf_changes_staging(struct hf_changes *c)
{
	return &c->staging;
}

const struct hf_rollout *hf_changes_rollout(const struct hf_changes *c)
{
	return &c->rollout;
}

const struct hf_lost_decision *hf_changes_loss(const struct hf_changes *c)
{
	return hf_now().ms < c->loss.until.ms ? &c->loss : NULL;
}
