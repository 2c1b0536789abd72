// SPDX-License-Identifier: BSD-2-Clause
/* One machine: what lbnode does around its cores (lbnode/config/changes.c, health/runner.c), with
 * files that a power cut or a full disk keeps from being written. */
#include <stdlib.h>
#include <string.h>

#include "lib/base/mix.h"
#include "tests/health_node.h"
#include "tests/sim/state/world.h"

#define SYNCED_MS 300 /* after syncd is ready: backends list their connections */

struct hf_ms now_at(const struct node *n)
{
	return hf_us_to_ms(sim_local(n->host, world.sim->now));
}

static struct hf_stamp wall_of(const struct node *n)
{
	return HF_STAMP(true_time().tenths + n->clock_error);
}

/* The digest of the bytes is the file itself, so a journal is also the store of its texts. */
static struct hf_text_digest digest_file(struct file file)
{
	struct hf_text_digest digest = { .shared = { file.text, hf_hash_mix64(file.text) },
					 .own = hf_hash_mix64(file.own + 1) };

	memcpy(&digest.bytes, &file, sizeof(file));
	return digest;
}

static struct file load_stored(const struct hf_journal_entry *entry)
{
	struct file file;

	memcpy(&file, &entry->text.bytes, sizeof(file));
	return file;
}

bool has_stored(const struct hf_journal *journal, uint64_t text)
{
	return hf_journal_find_values(journal, digest_file((struct file){ .text = text }).shared);
}

static uint64_t find_edit(struct file from, struct file to)
{
	const struct hf_text_digest before = digest_file(from), after = digest_file(to);

	return hf_text_edit_digest(&before, &after);
}

static struct hf_kv_store *copy_board(const struct hf_kv_store *from)
{
	struct hf_kv_store *to = hf_kv_store_new(1);
	const struct hf_kv_entry *notice;

	for (uint64_t cursor = 0; (notice = hf_kv_next(from, &cursor));)
		hf_kv_put(to, notice);
	return to;
}

static void write_board(struct node *n)
{
	hf_kv_store_free(n->disk.board);
	n->disk.board = copy_board(store_of(n->health));
	n->disk.known = n->saved.known;
}

/* The order is that of lbnode's thread. A power cut may come after any of them. */
static void write_files(struct node *n, uint32_t count)
{
	if (count > 0)
		n->disk.in_force = n->saved.in_force;
	if (count > 1)
		n->disk.rejected = n->saved.rejected;
	if (count > 2)
		write_board(n);
	if (count > 3)
		n->disk.journal = n->saved.journal;
}

bool node_flush(struct node *n)
{
	if (n->is_full)
		return false;
	write_files(n, 4);
	n->disk.unrecorded = HF_MARKER_NONE;
	n->is_dirty = false;
	return true;
}

static uint32_t backend_of(const struct node *n, uint32_t target)
{
	return server_of(hf_health_target(n->health, target)->member);
}

static uint32_t start_probe(void *node, uint32_t target)
{
	struct node *n = node;

	if (!n->is_unplugged && world.is_alive[backend_of(n, target)])
		n->answer_at[backend_of(n, target)] = now_at(n).ms + 1 + draw(20);
	return 1;
}

static struct hf_probe_progress give_up_probe(void *node, uint32_t target)
{
	((struct node *)node)->answer_at[backend_of(node, target)] = 0;
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void post_to_syncd(void *node, const struct hf_kv_entry *notice)
{
	struct node *n = node;

	hf_sync_publish(n->host->sync, notice, 1, sim_local(n->host, world.sim->now));
	sim_schedule(n->host);
}

static void note_change(void *node)
{
	struct node *n = node;

	n->has_changed = n->is_dirty = true;
}

static void post_to_board(void *node, struct hf_kv_entry notice)
{
	struct node *n = node;

	hf_shared_publish(shared_of(n->health), notice, now_at(n));
}

static void save_journal(void *node, const struct hf_journal *journal)
{
	struct node *n = node;

	n->saved.journal = *journal;
	n->is_dirty = true;
}

static void drop_rollback_file(void *node)
{
	((struct node *)node)->rollback_file.text = 0;
}

static void note_event(void *node, enum hf_rollout_event event)
{
	sim_note(world.sim, "%s: event %d", ((struct node *)node)->host->name, event);
}

void node_weigh(struct node *n)
{
	n->has_changed = false;
	hf_health_compute_weights(n->health, n->layout->members, 0, n->planned, now_at(n));
	hf_health_compute_weights(n->health, n->layout->members, 1, n->planned + WEB_BACKENDS,
				  now_at(n));
	for (uint32_t i = 0; i < BACKENDS; i++)
		n->usable[server_of(&n->planned[i].member)] = n->planned[i];
}

static struct hf_text_digest put_in_force(struct node *n, struct file file)
{
	struct layout *former = n->layout;

	n->layout = layout_new(file.text);
	hf_health_configure(n->health, n->layout->members, now_at(n));
	layout_delete(former);
	node_weigh(n);
	n->is_dirty = true;
	n->saved.in_force = file;
	n->saved.rejected *= find_edit(file, n->file) != 0;
	n->text = file.text;
	sim_note(world.sim, "%s: has text %lu", n->host->name, (unsigned long)n->text);
	return digest_file(file);
}

static void start_health(struct node *n, struct file file)
{
	static const struct node_callbacks output = { start_probe, give_up_probe, post_to_syncd,
						      note_change };
	struct layout *next = layout_new(file.text);
	const struct hf_kv_entry *notice;

	n->health = health_node_new(&output, n, draw(UINT32_MAX), wall_of(n), now_at(n));
	for (uint64_t cursor = 0; n->disk.board && (notice = hf_kv_next(n->disk.board, &cursor));)
		hf_shared_restore(shared_of(n->health), notice, &next->config, now_at(n));
	layout_delete(next);
	layout_delete(n->layout);
	n->layout = n->disk.in_force.text ? layout_new(n->disk.in_force.text) : NULL;
	hf_health_restore_members(n->health, n->layout ? n->layout->members : NULL);
	put_in_force(n, file);
	hf_health_set_syncd_connected(n->health, true, now_at(n));
	for (uint64_t cursor = 0; (notice = hf_kv_next(store_of(n->health), &cursor));)
		post_to_syncd(n, notice);
}

static void start_rollout(struct node *n)
{
	const struct hf_rollout_calls calls = { save_journal, drop_rollback_file, note_event, n };
	const struct hf_publisher poster = { store_of(n->health), post_to_board, n };
	const struct hf_text_digest text = digest_file(n->saved.in_force);

	hf_rollout_init(&n->rollout, &calls, poster, &n->disk.journal,
			hf_shared_stamp(shared_of(n->health), now_at(n)), now_at(n));
	hf_rollout_start(&n->rollout, &text, "", n->disk.unrecorded);
}

static bool is_file_rejected(const struct node *n)
{
	return n->disk.rejected && n->disk.rejected == find_edit(n->disk.in_force, n->file);
}

void node_boot(struct node *n)
{
	if (is_up(n))
		return;
	n->host->wall_error = (int32_t)world.skipped + n->clock_error;
	sim_start(world.sim, n->host->index);
	n->saved = n->disk;
	n->has_news = n->has_changed = true;
	n->has_had_clients = n->is_leaving = false;
	n->checker_count = n->fetched_at = n->ready_at = 0;
	memset(n->answer_at, 0, sizeof(n->answer_at));
	if (n->rollback_file.text)
		n->file = n->rollback_file;
	n->rollback_file.text = 0;
	n->is_own_in_revision |= n->disk.in_force.text && n->disk.in_force.text != n->file.text &&
				 n->disk.in_force.own != n->file.own && !n->disk.unrecorded;
	start_health(n, is_file_rejected(n) ? n->disk.in_force : n->file);
	start_rollout(n);
}

void node_cut_power(struct node *n)
{
	if (!is_up(n))
		return;
	if (n->is_dirty && !n->is_full)
		write_files(n, draw(5));
	sim_crash(world.sim, n->host->index, true);
	health_node_delete(n->health);
	n->health = NULL;
}

/* The first nodes are web's backends, too, and drain those with themselves. */
static void follow_drain(struct node *n)
{
	const bool is_drained = hf_health_find_node_drain(n->health, n->host->name);
	struct hf_override drain = { HF_OVERRIDE_DRAIN, .is_automatic = true,
				     .reason = HF_DRAIN_WITH_NODE };
	struct hf_override own;

	if (n->host->index >= WEB_BACKENDS)
		return;
	write_target(n->layout, n->host->index, drain.target);
	own = hf_override_find_auto_drain(store_of(n->health), drain.target);
	if (!is_drained && n->is_leaving)
		drain.expires.tenths =
			hf_shared_stamp(shared_of(n->health), now_at(n)).tenths + 60 * SECOND;
	if (!is_drained && !n->is_leaving && own.action)
		hf_health_end_override(n->health, &drain, now_at(n));
	else if ((is_drained || n->is_leaving) &&
		 !(own.action && !own.expires.tenths == is_drained))
		hf_health_set_override(n->health, &drain, now_at(n));
}

void node_shut_down(struct node *n)
{
	if (!is_up(n))
		return;
	sim_note(world.sim, "%s: shuts down", n->host->name);
	n->is_leaving = true;
	run_for(1000);
	node_flush(n);
	node_cut_power(n);
}

bool node_reload(struct node *n, struct hf_reload_request request, uint64_t staged)
{
	const struct hf_shared_digest digest = digest_file((struct file){ .text = staged }).shared;
	const bool secures =
		hf_rollout_prepare_reload(&n->rollout, &request, staged ? &digest : NULL);
	struct hf_text_digest text;

	if (request.is_fetched && !request.is_catch_up)
		return false;
	if ((n->is_etc_full && staged) || (secures && (n->is_etc_full || !node_flush(n))))
		return false;
	if (secures)
		n->rollback_file = n->saved.in_force;
	if (request.is_from_apply)
		n->disk.unrecorded = HF_MARKER_WRITE;
	n->file.text = staged ?: n->file.text;
	text = put_in_force(n, n->file);
	hf_rollout_on_reloaded(&n->rollout, &request, &text, "", now_at(n));
	return true;
}

/* Renaming the rollback file needs no room on the disk. */
static bool restore_goal(struct node *n, bool is_asked)
{
	struct file file = load_stored(n->rollout.goal.stored);
	struct hf_text_digest text;

	if (!n->rollout.restores_whole_file)
		file.own = n->saved.in_force.own;
	n->disk.unrecorded = is_asked ? HF_MARKER_ROLLBACK : HF_MARKER_WRITE;
	n->is_dirty = true;
	if (n->is_etc_full && memcmp(&file, &n->rollback_file, sizeof(file)) != 0) {
		sim_note(world.sim, "%s: can't write its file", n->host->name);
		hf_rollout_on_restore_failed(&n->rollout, true, now_at(n));
		return false;
	}
	n->file = file;
	text = put_in_force(n, file);
	hf_rollout_on_restored(&n->rollout, &text);
	return true;
}

bool node_tick_rollout(struct node *n, bool is_asked)
{
	const enum hf_rollout_step step =
		hf_rollout_tick(&n->rollout, HF_MS(n->staged_at), now_at(n));

	if (!hf_shared_digest_equal(n->fetched, n->rollout.goal.digest))
		n->fetched_at = 0;
	if (step == HF_ROLLOUT_FETCH && !n->fetched_at) {
		n->fetched = n->rollout.goal.digest;
		n->fetched_at = now_at(n).ms + 50 + draw(300);
	}
	return step != HF_ROLLOUT_RESTORE || restore_goal(n, is_asked);
}

static void end_fetch(struct node *n)
{
	n->fetched_at = 0;
	EACH_NODE (source)
		if (can_ask(n, source) &&
		    has_stored(&source->rollout.journal, n->fetched.unordered)) {
			node_reload(n, (struct hf_reload_request){ .is_fetched = true },
				    n->fetched.unordered);
			return;
		}
}

static void watch_file(struct node *n)
{
	const struct hf_text_digest running = digest_file(n->saved.in_force);
	const struct hf_text_digest file = digest_file(n->file);

	if (n->saved.rejected == hf_text_edit_digest(&running, &file) ||
	    hf_merge_classify_edit(&n->rollout.history, &running, &file) != HF_EDIT_REJECTED)
		return;
	n->saved.rejected = hf_text_edit_digest(&running, &file);
	n->is_dirty = true;
}

static void follow_members(struct node *n)
{
	const struct hf_sync *sync = n->host->sync;
	uint64_t checkers[NODES_MOST], heard[NODES_MOST];
	uint32_t count = 0;

	for (uint32_t i = 0; i < sync->members.count; i++)
		if (hf_member_may_own(sync->members.all[i]))
			checkers[count++] = sync->members.all[i]->identity.id;
	for (uint32_t i = 0; i < sync->members.live_count; i++)
		heard[i] = sync->members.live[i]->identity.id;
	if (!hf_sync_knows_owners(sync))
		return;
	if (count != n->checker_count ||
	    memcmp(checkers, n->checkers, count * sizeof(*checkers)) != 0) {
		memcpy(n->checkers, checkers, sizeof(checkers));
		n->checker_count = count;
		health_node_set_nodes(n->health, n->host->id, checkers, count, now_at(n));
	}
	hf_node_membership_update(&n->rollout.peers, hf_shared_self_id(shared_of(n->health)), heard,
				  sync->members.live_count, now_at(n));
	if (!n->ready_at && sync->self->facts.ready)
		n->ready_at = now_at(n).ms;
}

/* From a copy, since health posts while it reads. */
static void follow_board(struct node *n)
{
	struct hf_kv_store *copy = copy_board(hf_sync_board(n->host->sync));
	const struct hf_kv_entry *notice;

	n->has_news = false;
	for (uint64_t cursor = 0; (notice = hf_kv_next(copy, &cursor));)
		hf_shared_merge(shared_of(n->health), notice, 1, now_at(n));
	hf_kv_store_free(copy);
}

static void run_checks(struct node *n)
{
	const struct hf_ms now = now_at(n);

	for (uint32_t target = 0; target < BACKENDS; target++) {
		int64_t *answer_at = &n->answer_at[backend_of(n, target)];

		if (!*answer_at || now.ms < *answer_at)
			continue;
		*answer_at = 0;
		hf_health_on_probe_result(n->health, target, true, NULL, now);
	}
	if (now.ms >= hf_health_deadline(n->health).ms)
		hf_health_tick(n->health, now);
}

static bool do_nodes_agree(const struct node *n)
{
	EACH_NODE (other)
		if (can_ask(n, other) && other->text != n->text)
			return false;
	return true;
}

static void plan(struct node *n)
{
	const bool is_synced = n->ready_at && now_at(n).ms - n->ready_at >= SYNCED_MS;
	const struct hf_config_pool *db = &n->layout->pools[1];

	if (n->has_changed)
		node_weigh(n);
	follow_drain(n);
	n->has_had_clients |= is_synced && world.has_clients && !n->is_unplugged;
	if (!is_synced)
		return;
	hf_health_update_preferred(n->health, db, n->planned + WEB_BACKENDS, db->backend_count,
				   n->has_had_clients, now_at(n));
	if (do_nodes_agree(n))
		hf_health_record_active(n->health, db, n->planned + WEB_BACKENDS, db->backend_count,
					now_at(n));
}

void node_tick(struct node *n)
{
	const struct hf_us local = sim_local(n->host, world.sim->now);

	hf_sync_set_wall_clock(n->host->sync, wall_of(n), local);
	sim_schedule(n->host);
	hf_shared_set_clock(shared_of(n->health), hf_sync_clock(n->host->sync, local), now_at(n));
	follow_members(n);
	if (n->has_news)
		follow_board(n);
	run_checks(n);
	plan(n);
	hf_node_membership_tick(&n->rollout.peers, n->host->name,
				!hf_health_has_lost_cluster(n->health),
				hf_shared_stamp(shared_of(n->health), now_at(n)), now_at(n));
	if (n->fetched_at && now_at(n).ms >= n->fetched_at)
		end_fetch(n);
	watch_file(n);
	node_tick_rollout(n, false);
	if (n->is_dirty && !draw(4))
		node_flush(n);
	if (!n->is_dirty)
		n->disk.known = n->saved.known;
}

uint32_t node_active(const struct node *n)
{
	uint32_t b = WEB_BACKENDS;

	while (b < BACKENDS && !n->usable[b].weight)
		b++;
	return b;
}
