// SPDX-License-Identifier: BSD-2-Clause
/*
 * Watches a member file: a list of a pool's backends, which an operator or holdfast-feed ("the
 * feed") writes. The feed copies the list from an upstream such as Kubernetes, and writes a status
 * file beside it. Both files are polled, so they may be replaced, be missing for a while, or lie on
 * any file system. hf_file_source_read() applies their contents.
 *
 * A feed's member file can be stale: the feed leaves it unchanged while its upstream fails or is
 * empty, and it survives a reboot. So its list counts as confirmed (known to be current) only once
 * the feed writes the file again, or reports in the status file that its upstream has answered.
 */
#include <errno.h>
#include <stdlib.h>

#include "lbnode/discovery/source.h"
#include "lbnode/persist/feed_file.h"
#include "lib/base/format.h"
#include "lib/discovery/member_file.h"

#define POLL_MS 500

struct hf_file_source {
	struct hf_source *source;
	uv_fs_poll_t members_poll, status_poll;
	int open_handles; /* number of the two poll handles that are still open */
};

/* Records that the source's list is known to be current. */
static void mark_confirmed(struct hf_source *source)
{
	struct hf_source_state state = source->info.state;

	state.is_unconfirmed = false;
	hf_source_set_state(source, state);
}

/* Handles a file without members. Normally the last list stays, unless the pool allows an empty
 * one. */
static void handle_empty_file(struct hf_source *source, const char *reason)
{
	const struct hf_config_pool *pool = source->pool;

	/* Accept the empty list if the pool's configured backends can serve, and this source has
	 * not reported members before. An inherited list came from the pool's previous source. */
	if (pool->backend_count && (!source->list->count || source->info.is_inherited))
		hf_source_set_members(source, NULL, 0, "");
	else
		hf_source_set_empty(source, reason);
}

/* Reads the feed's status file, and updates `is_feed_empty`. Returns whether the feed's upstream
 * has answered, with members or with an empty list. Returns false and changes nothing if there is
 * no status file, or it reports another error. */
static bool read_feed_status(struct hf_source *source)
{
	struct hf_source_info *info = &source->info;
	struct hf_feed_status status;

	if (!hf_feed_file_read(source->pool->discover.file, &status) ||
	    (status.error[0] && !hf_feed_status_is_empty(&status)))
		return false;
	/* The flag is stored on disk with the list, so a change of it must be saved. */
	info->is_saved &= info->is_feed_empty == hf_feed_status_is_empty(&status);
	info->is_feed_empty = hf_feed_status_is_empty(&status);
	return true;
}

/* Reads the member file and the status file, and passes the members or the error to the source. */
void hf_file_source_read(struct hf_source *source)
{
	const char *path = source->pool->discover.file;
	struct hf_endpoint_list list = { NULL, 0 };
	char reason[128];
	const int err = hf_member_file_read(path, &list, reason, sizeof(reason));

	read_feed_status(source);
	if (!err)
		source->info.state.is_operators = !hf_feed_file_is_generated(path);
	/* The feed's upstream is empty, so the members in the file are stale. Drop them if the pool
	 * may be empty. */
	if (source->info.is_feed_empty && source->pool->discover.allows_empty)
		hf_source_set_members(source, NULL, 0, "");
	else if (err == -ENODATA)
		handle_empty_file(source, reason);
	else if (err)
		hf_source_fail(source, reason);
	else
		hf_source_set_members(source, list.member, list.count, "");
	/* An operator's file is current as soon as it can be read. A feed's file may be from before
	 * a reboot. */
	if ((!err || err == -ENODATA) && !hf_feed_file_is_generated(path))
		mark_confirmed(source);
	hf_endpoint_list_clear(&list);
}

static void on_members_change(uv_fs_poll_t *poll, int status, const uv_stat_t *before,
			      const uv_stat_t *now)
{
	struct hf_source *source = ((struct hf_file_source *)poll->data)->source;

	(void)before;
	(void)now;
	/* `status` is 0 if the file exists. A newly written file supersedes an earlier status of
	 * "no members". */
	if (!status && source->info.is_feed_empty)
		source->info.is_feed_empty = source->info.is_saved = false;
	hf_file_source_read(source);
	/* A file that was just written is current. */
	if (!status && !source->info.last_error[0])
		mark_confirmed(source);
}

/* Called when the status file changes. A running feed touches that file every few seconds. */
static void on_status_change(uv_fs_poll_t *poll, int status, const uv_stat_t *before,
			     const uv_stat_t *now)
{
	struct hf_source *source = ((struct hf_file_source *)poll->data)->source;
	const bool was_empty = source->info.is_feed_empty;

	(void)before;
	(void)now;
	if (status || !read_feed_status(source))
		return;
	if (source->info.is_feed_empty != was_empty || source->info.state.is_unconfirmed)
		hf_file_source_read(source);
	mark_confirmed(source);
}

struct hf_file_source *hf_file_source_new(struct hf_source *source, uv_loop_t *loop)
{
	const char *path = source->pool->discover.file;
	struct hf_file_source *file = calloc(1, sizeof(*file));

	if (!file)
		return NULL;
	file->source = source;
	file->members_poll.data = file->status_poll.data = file;
	file->open_handles = 2;
	uv_fs_poll_init(loop, &file->members_poll);
	uv_fs_poll_init(loop, &file->status_poll);
	uv_fs_poll_start(&file->members_poll, on_members_change, path, POLL_MS);
	uv_fs_poll_start(&file->status_poll, on_status_change,
			 HF_FORMAT("%s" HF_FEED_STATUS_SUFFIX, path), POLL_MS);
	/* The file may have changed since hf_discovery_new() read it. */
	hf_file_source_read(source);
	return file;
}

static void on_poll_closed(uv_handle_t *handle)
{
	struct hf_file_source *file = handle->data;

	if (!--file->open_handles)
		free(file);
}

void hf_file_source_delete(struct hf_file_source *file)
{
	uv_close((uv_handle_t *)&file->members_poll, on_poll_closed);
	uv_close((uv_handle_t *)&file->status_poll, on_poll_closed);
}
