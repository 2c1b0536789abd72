// SPDX-License-Identifier: BSD-2-Clause
/*
 * Polls the configuration file for edits that lbnode has not loaded.
 *
 * An edit is rejected if it has failed its test on the first node (the canary), or if the operator
 * did not confirm it in time. Its digest is stored on disk, so that a restart of lbnode does not
 * load it. hf_text_edit_digest() computes that digest from two texts, and returns 0 if no value
 * differs. `running` always has the digests of the configuration that lbnode runs.
 */
#include "lbnode/config/file_watch.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lbnode/lbnode.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/mix.h"
#include "lib/base/text_file.h"
#include "lib/config/file_access.h"

#define REJECTED_FILE "rejected"
#define POLL_MS	      500
#define FILE_MAX      (64 << 20)

/* Returns the digests of the file, or all 0 if it is unreadable. `bytes` is the hash of the raw
 * text; the other digests need the YAML parser. If `bytes` is as in `cached`, which may be NULL,
 * the file is not parsed again. */
static struct hf_text_digest digest_file(const char *path, const struct hf_text_digest *cached)
{
	struct hf_text_digest digest = { .bytes = 0 };
	char *text;

	if (hf_text_file_read(path, FILE_MAX, &text) < 0)
		return digest;
	if (cached && cached->bytes == hf_text_digest_bytes(text, strlen(text)))
		digest = *cached;
	else
		digest = hf_text_digest_make(text, strlen(text));
	free(text);
	return digest;
}

static void save_rejected(const char *instance, uint64_t edit)
{
	const char *text = HF_FORMAT("%016" PRIx64 "\n", edit);

	if (edit)
		hf_state_save(instance, REJECTED_FILE, text, strlen(text));
	else
		hf_state_remove(instance, REJECTED_FILE);
}

/* `edit` is the digest of the rejected edit; 0 clears the rejection. */
static void set_rejected(struct hf_file_watch *w, uint64_t edit)
{
	if (edit != w->rejected_edit)
		save_rejected(w->lbnode->instance, edit);
	w->rejected_edit = edit;
}

void hf_file_watch_init(struct hf_file_watch *w, const struct hf_lbnode *lbnode,
			const struct hf_text_digest *running)
{
	*w = (struct hf_file_watch){ lbnode, digest_file(lbnode->config_path, running),
				     .rejected_edit = hf_state_load_number(lbnode->instance,
									   REJECTED_FILE, 16) };
	w->work.data = w;
	if (!hf_text_edit_digest(running, &w->file))
		set_rejected(w, 0);
}

/* Runs in a worker thread. */
static void read_file(uv_work_t *work)
{
	struct hf_file_watch *w = work->data;

	w->read_result = digest_file(w->lbnode->config_path, &w->read_result);
}

static void on_file_digested(uv_work_t *work, int status)
{
	struct hf_file_watch *w = work->data;

	(void)status;
	if (!w->is_read_stale)
		w->file = w->read_result;
	w->is_reading = w->is_read_stale = false;
}

void hf_file_watch_tick(struct hf_file_watch *w, struct hf_ms now)
{
	struct stat s = { .st_ino = 0 };
	uint64_t digest;

	if (w->is_reading || now.ms - w->polled_at.ms < POLL_MS)
		return;
	w->polled_at = now;
	stat(w->lbnode->config_path, &s);
	/* Never 0, since a `stat_digest` of 0 must force a read. */
	digest = hf_hash_mix64(hf_hash_mix64(hf_hash_mix64(s.st_ino) + s.st_ctim.tv_sec) +
			       s.st_ctim.tv_nsec) |
		 1;
	if (digest == w->stat_digest)
		return;
	hf_config_file_protect(w->lbnode->config_path); /* an editor may have replaced it */
	w->stat_digest = digest;
	w->read_result = w->file;
	w->is_reading = true;
	uv_queue_work(w->lbnode->loop, &w->work, read_file, on_file_digested);
}

/* The file has just been loaded, so the result of a read that is still in progress is stale. */
void hf_file_watch_on_loaded(struct hf_file_watch *w, const struct hf_text_digest *running)
{
	hf_config_file_protect(w->lbnode->config_path);
	w->file = *running;
	w->stat_digest = 0;
	w->is_read_stale = w->is_reading;
	set_rejected(w, 0);
}

void hf_file_watch_reject(struct hf_file_watch *w, const struct hf_text_digest *running)
{
	set_rejected(w, hf_text_edit_digest(running, &w->file));
}

void hf_file_watch_accept(struct hf_file_watch *w)
{
	set_rejected(w, 0);
}

const char *hf_file_watch_describe(const struct hf_file_watch *w,
				   const struct hf_text_digest *running)
{
	if (!hf_text_edit_digest(running, &w->file))
		return "";
	/* No digest of the values: the file is unreadable, or is not YAML. */
	if (!w->file.shared.ordered)
		return "can't be read, so a restart of lbnode would fail";
	if (hf_text_edit_digest(running, &w->file) == w->rejected_edit)
		return "has a change that has not passed its canary or was not confirmed; a "
		       "restart ignores it, but a reload would load it";
	return "has edits that are not loaded; the next reload or restart loads them";
}

static uint64_t digest_edit_between(const char *from_path, const char *to_path)
{
	const struct hf_text_digest from = digest_file(from_path, NULL);
	const struct hf_text_digest to = digest_file(to_path, NULL);

	return from.bytes ? hf_text_edit_digest(&from, &to) : 0;
}

/* For lbnode's start. If the file at `path` still has the rejected edit, overwrites `path` with the
 * path of the saved copy of the configuration that ran last. */
void hf_file_avoid_rejected(const char *instance, char path[PATH_MAX])
{
	const char *active_path = HF_FORMAT(HF_STATE_DIRECTORY "/%s.yaml", instance);
	const uint64_t rejected = hf_state_load_number(instance, REJECTED_FILE, 16);

	if (!rejected || digest_edit_between(active_path, path) != rejected)
		return;
	hf_warning("%s has a change that has not passed its canary or was not confirmed, so the "
		   "configuration of the last run stays; `lbctl reload` loads the file",
		   path);
	snprintf(path, PATH_MAX, "%s", active_path);
}

/* Marks the file at `path` as rejected; lbnode starts with the file `replacement` instead. */
void hf_file_reject_at_start(const char *instance, const char *path, const char *replacement)
{
	save_rejected(instance, digest_edit_between(replacement, path));
}
