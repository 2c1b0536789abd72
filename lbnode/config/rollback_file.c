// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes, removes and restores .FILE.rollback. That is a copy of the previous configuration, which
 * lies next to the configuration file (FILE) while a change waits for the operator's confirmation.
 * A rollback is then only a rename, and works on a full disk.
 *
 * A draft is a hidden file .FILE.SUFFIX that can be renamed over FILE: .FILE.rollback, or a
 * temporary one. If FILE's folder is read-only, no draft can be written, and a rollback uses the
 * copy of the previous text in lbnode's state folder.
 */
#include "lbnode/config/rollback_file.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/config/file_watch.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/text_file.h"
#include "lib/config/file_access.h"

/* A state file that exists while a change is unconfirmed, and makes a restart of lbnode roll back.
 * It holds the timeout in seconds, followed by HAS_DRAFT_LINE if .FILE.rollback was written. */
#define UNCONFIRMED_FILE "unconfirmed"
#define HAS_DRAFT_LINE	 "\nbeside the file\n"
#define DISK_TIMEOUT_S	 3
#define FILE_MAX	 (64 << 20)

struct paths {
	char file[PATH_MAX], draft[PATH_MAX + 32];
};

/* Resolves the path of FILE, and derives that of the draft with this suffix. */
static int find_paths(const char *config_path, const char *suffix, struct paths *p)
{
	const char *name;

	if (!realpath(config_path, p->file))
		return -errno;
	name = strrchr(p->file, '/') + 1;
	snprintf(p->draft, sizeof(p->draft), "%.*s.%s.%s", (int)(name - p->file), p->file, name,
		 suffix);
	return 0;
}

void hf_rollback_file_prepare(struct hf_rollback_file_job *job, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s)
{
	*job = (struct hf_rollback_file_job){ instance, config_path,
					      malloc(config->text_length + 1), config->text_length,
					      .confirm_s = confirm_s };
	if (job->text)
		memcpy(job->text, config->text, job->length);
	else
		snprintf(job->error, sizeof(job->error), "%s", strerror(ENOMEM));
}

void hf_rollback_file_free(struct hf_rollback_file_job *job)
{
	free(job->text);
	job->text = NULL;
}

static void set_write_error(struct hf_rollback_file_job *job, const char *location, int err)
{
	snprintf(job->error, sizeof(job->error),
		 "it can't promise a rollback, because it can't write to %.300s: %s; mend that, or "
		 "edit the file and run a plain `lbctl reload`",
		 location, strerror(-err));
}

/* Writes the text to a draft, and then writes the state file `marker_name` and waits until it is on
 * disk. A read-only folder is no error. Other failures set job->error. */
static void write_files(struct hf_rollback_file_job *job, const char *suffix,
			const char *marker_name, struct paths *p)
{
	const struct hf_new_file file = hf_config_new_file(job->text, job->length);
	int err = find_paths(job->config_path, suffix, p)
			  ?: hf_write_temp_file(p->file, p->draft, &file);
	const char *marker_text = HF_FORMAT("%u%s", job->confirm_s, err ? "\n" : HAS_DRAFT_LINE);

	if (err && !hf_is_read_only(err)) {
		set_write_error(job, HF_FORMAT("the folder of %s", job->config_path), err);
		return;
	}
	hf_sync_directory_of(p->draft);
	err = hf_state_save(job->instance, marker_name, marker_text, strlen(marker_text))
		      ?: hf_state_await(hf_state_last_seq(), DISK_TIMEOUT_S);
	if (err)
		set_write_error(job, HF_STATE_DIRECTORY, err);
}

/* Tests whether both files could be written, under temporary names. */
void hf_rollback_file_dry_run(struct hf_rollback_file_job *job)
{
	const char *name = HF_FORMAT("try-%d", gettid());
	struct paths p = { .draft = "" };

	write_files(job, name, name, &p);
	unlink(p.draft);
	hf_state_remove(job->instance, name);
}

void hf_rollback_file_write(struct hf_rollback_file_job *job)
{
	struct paths p;

	if (job->text)
		write_files(job, "rollback", UNCONFIRMED_FILE, &p);
}

void hf_rollback_file_drop(const char *instance, const char *config_path)
{
	struct paths p;

	if (find_paths(config_path, "rollback", &p) == 0 && unlink(p.draft) == 0)
		hf_sync_directory_of(p.draft);
	hf_state_remove(instance, UNCONFIRMED_FILE);
}

/* Returns the digest of the file's bytes, or 0 if it can't be read. */
static uint64_t digest_file(const char *path)
{
	uint64_t bytes = 0;
	char *text;

	if (hf_text_file_read(path, FILE_MAX, &text) == 0) {
		bytes = hf_text_digest_bytes(text, strlen(text));
		free(text);
	}
	return bytes;
}

/* Checks that the draft is a valid configuration: a newer release may have saved a text that this
 * release refuses. */
static int validate_draft(const char *draft)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	const int err = hf_config_load(draft, &config, &error);

	if (err)
		hf_error("the former configuration is not valid any more, and this one stays: %s",
			 error.text);
	hf_config_free(config);
	return err;
}

static int report_failure(const char *config_path, int err)
{
	if (!hf_is_read_only(err))
		hf_error("%s can't be replaced: %s; mend that, and run `lbctl history`",
			 config_path, strerror(-err));
	return err;
}

static int write_draft(const struct hf_restore_request *request, const struct paths *p)
{
	const struct hf_new_file file = hf_config_new_file(request->text, request->length);
	int err;

	if (!request->text) {
		hf_error("the former configuration was not kept, and this one stays; restore the "
			 "file by other means, and run `lbctl reload`");
		return -ENOENT;
	}
	err = hf_write_temp_file(p->file, p->draft, &file);
	return err ? report_failure(p->file, err) : 0;
}

const char *hf_unloaded_path(const char *file, uint32_t number, char path[HF_UNLOADED_PATH_SIZE])
{
	snprintf(path, HF_UNLOADED_PATH_SIZE, number > 1 ? "%s.unloaded.%u" : "%s.unloaded", file,
		 number);
	return path;
}

uint32_t hf_unloaded_find_number(const char *file, const char *edited)
{
	const uint64_t bytes = digest_file(edited);
	char copy[HF_UNLOADED_PATH_SIZE];
	uint32_t number = 1;

	while (access(hf_unloaded_path(file, number, copy), F_OK) == 0 &&
	       digest_file(copy) != bytes)
		number++;
	return number;
}

/* Saves a copy of the file if it has edits that were never loaded, that is, if it matches neither
 * the running text nor the one to restore. Returns the copy's number, or 0. Uses a hard link, which
 * needs no disk space. */
static uint32_t save_unloaded_edits(const struct hf_restore_request *request, const char *path)
{
	const uint64_t bytes = digest_file(path);
	char copy[HF_UNLOADED_PATH_SIZE];
	uint32_t number;

	if (!request->running_digest || bytes == request->running_digest ||
	    bytes == request->text_digest)
		return 0;
	number = hf_unloaded_find_number(path, path);
	return link(path, hf_unloaded_path(path, number, copy)) == 0 || errno == EEXIST ? number
											: 0;
}

/* Replaces FILE by the requested text. Uses .FILE.rollback if that has the text, and otherwise
 * writes a new draft. */
int hf_rollback_file_restore(struct hf_restore_request *request)
{
	struct paths p;
	int err = find_paths(request->config_path, "rollback", &p);
	const bool has_rollback_copy = !err && digest_file(p.draft) == request->text_digest;

	if (!err && !has_rollback_copy)
		err = find_paths(request->config_path, "restored", &p);
	if (err)
		return report_failure(request->config_path, err);
	err = (has_rollback_copy ? 0 : write_draft(request, &p)) ?: validate_draft(p.draft);
	if (!err) {
		request->unloaded_copy = save_unloaded_edits(request, p.file);
		err = rename(p.draft, p.file) < 0 ? report_failure(p.file, -errno) : 0;
	}
	if (!err)
		hf_sync_directory_of(p.file);
	else if (!has_rollback_copy)
		unlink(p.draft);
	return err;
}

/* Rolls back the change that was unconfirmed when the last lbnode ended. Returns -ENOENT if there
 * is no text to restore. */
static int restore_unconfirmed(const char *instance, const char *config_path, bool has_draft)
{
	struct hf_restore_request restore = { .config_path = config_path };
	struct paths p;
	char *text = NULL;
	int err = find_paths(config_path, "rollback", &p);

	/* The folder was read-only when the change was made, so the text is only in the state
	 * folder. */
	if (!has_draft) {
		restore.text = text =
			(char *)hf_saved_config_previous_text(instance, &restore.length);
		restore.text_digest = text ? hf_text_digest_bytes(text, restore.length) : 0;
	} else if (!err) {
		restore.text_digest = digest_file(p.draft);
	}
	/* A digest of 0 means that the text is missing. A confirmation or rollback removes the
	 * draft before the state file, so the last lbnode may have ended between the two. Then
	 * nothing is left to restore. */
	err = restore.text_digest ? hf_rollback_file_restore(&restore) : -ENOENT;
	free(text);
	return err;
}

/* Rolls back an unconfirmed change, and writes the path of the configuration to load to `path`.
 * That is a saved copy if FILE still has a change that must not be loaded. */
void hf_rollback_file_restore_at_start(const char *instance, const char *config_path,
				       char path[PATH_MAX])
{
	size_t length;
	char *marker = hf_state_load(instance, UNCONFIRMED_FILE, &length);
	const bool is_unconfirmed = marker && atoi(marker);
	const int err = is_unconfirmed ? restore_unconfirmed(instance, config_path,
							     strstr(marker, HAS_DRAFT_LINE))
				       : -ENOENT;

	free(marker);
	snprintf(path, PATH_MAX, "%s", config_path);
	/* A read-only FILE still has the unconfirmed change, so start with the saved previous
	 * text. */
	if (hf_is_read_only(err)) {
		hf_saved_config_previous_path(instance, path);
		hf_file_reject_at_start(instance, config_path, path);
	} else {
		/* FILE may still have a change that an earlier lbnode could not roll back, or whose
		 * test has failed. */
		hf_file_avoid_rejected(instance, path);
	}
	if (!err || hf_is_read_only(err))
		hf_warning("restarted before its configuration was confirmed, so the former one is "
			   "in force");
	if (is_unconfirmed)
		hf_rollback_file_drop(instance, config_path);
}
