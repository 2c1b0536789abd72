// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/rollback_file.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/config/core/rollout.h"
#include "lbnode/keep/history.h"
#include "lbnode/keep/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"

#define UNCONFIRMED "unconfirmed"
#define HAS_DRAFT   "\nbeside the file\n"
#define DISK_S	    3

struct paths {
	char file[PATH_MAX], draft[PATH_MAX + 32];
};

static int find_paths(const char *config_path, const char *ending, struct paths *p)
{
	const char *name;

	if (!realpath(config_path, p->file))
		return -errno;
	name = strrchr(p->file, '/') + 1;
	snprintf(p->draft, sizeof(p->draft), "%.*s.%s.%s", (int)(name - p->file), p->file, name,
		 ending);
	return 0;
}

void hf_rollback_file_prepare(struct hf_rollback_file *w, const char *instance,
			      const char *config_path, const struct hf_config *config,
			      uint32_t confirm_s)
{
	*w = (struct hf_rollback_file){ instance, config_path, malloc(config->text_length + 1),
					config->text_length, .confirm_s = confirm_s };
	if (w->text)
		memcpy(w->text, config->text, w->length);
	else
		snprintf(w->error, sizeof(w->error), "%s", strerror(ENOMEM));
}

void hf_rollback_file_free(struct hf_rollback_file *w)
{
	free(w->text);
	w->text = NULL;
}

static void refuse(struct hf_rollback_file *w, const char *place, int err)
{
	snprintf(w->error, sizeof(w->error),
		 "it can't promise a rollback, because it can't write to %.300s: %s; mend that, or "
		 "edit the file and run a plain `lbctl reload`",
		 place, strerror(-err));
}

/* Writes the text beside the file, and then the state file `marker`. */
static void write_way(struct hf_rollback_file *w, const char *ending, const char *marker,
		      struct paths *p)
{
	const struct hf_new_file file = { w->text, w->length, .mode = 0644 };
	const char *seconds = HF_FORMAT("%u" HAS_DRAFT, w->confirm_s);
	int err = find_paths(w->config_path, ending, p) ?: hf_write_draft(p->file, p->draft, &file);

	if (err) {
		refuse(w, HF_FORMAT("the folder of %s", w->config_path), err);
		return;
	}
	hf_sync_directory_of(p->draft);
	err = hf_state_save(w->instance, marker, seconds, strlen(seconds))
		      ?: hf_state_await(hf_state_mark(), DISK_S);
	if (err)
		refuse(w, HF_STATE_DIRECTORY, err);
}

void hf_rollback_file_try(struct hf_rollback_file *w)
{
	const char *name = HF_FORMAT("try-%d", gettid());
	struct paths p = { .draft = "" };

	write_way(w, name, name, &p);
	unlink(p.draft);
	hf_state_remove(w->instance, name);
}

void hf_rollback_file_secure(struct hf_rollback_file *w)
{
	struct paths p;

	if (w->text)
		write_way(w, "rollback", UNCONFIRMED, &p);
}

void hf_rollback_file_drop(const char *instance, const char *config_path)
{
	struct paths p;

	if (find_paths(config_path, "rollback", &p) == 0 && unlink(p.draft) == 0)
		hf_sync_directory_of(p.draft);
	hf_state_remove(instance, UNCONFIRMED);
}

/* A later version may have kept a text that this version refuses. */
static int check_draft(const char *draft, uint64_t expected)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	int err = hf_config_load(draft, &config, &error);

	if (err) {
		hf_error("the former configuration is not valid any more, and this one stays: %s",
			 error.text);
	} else if (expected &&
		   hf_text_digests_make(config->text, config->text_length, 0).bytes != expected) {
		hf_error("the configuration before the last change was not kept, and this one "
			 "stays; "
			 "restore the file by other means, and run `lbctl reload`");
		err = -ESTALE;
	}
	hf_config_free(config);
	return err;
}

static int report_failure(const char *instance, const char *config_path, int err)
{
	hf_error("%s can't be replaced: %s; the former one is " HF_STATE_DIRECTORY
		 "/%s.before.yaml: copy it there, and `lbctl reload`",
		 config_path, strerror(-err), instance);
	return err;
}

static int draft_from_history(const char *instance, const struct paths *p)
{
	struct hf_new_file file = { .mode = 0644 };
	uint8_t *text = hf_history_text_before(instance, &file.length);
	int err;

	if (!text) {
		hf_error("there is no former configuration: this one has been in force all the "
			 "time");
		return -ENOENT;
	}
	file.bytes = text;
	err = hf_write_draft(p->file, p->draft, &file);
	free(text);
	return err ? report_failure(instance, p->file, err) : 0;
}

int hf_rollback_file_take(const char *instance, const char *config_path, bool is_on_trial,
			  uint64_t expected)
{
	struct paths p;
	int err = find_paths(config_path, "rollback", &p);

	if (err)
		return report_failure(instance, config_path, err);
	if (!is_on_trial || access(p.draft, F_OK) < 0)
		err = draft_from_history(instance, &p);
	if (!err)
		err = check_draft(p.draft, expected);
	if (!err && rename(p.draft, p.file) < 0)
		err = report_failure(instance, config_path, -errno);
	if (!err)
		hf_sync_directory_of(p.file);
	else if (!is_on_trial)
		unlink(p.draft);
	return err;
}

void hf_rollback_file_take_at_start(const char *instance, const char *config_path)
{
	size_t length;
	char *marker = hf_state_load(instance, UNCONFIRMED, &length);
	const bool is_on_trial = marker && atoi(marker),
		   has_draft = marker && strstr(marker, HAS_DRAFT);
	struct paths p;

	free(marker);
	if (!is_on_trial || find_paths(config_path, "rollback", &p) < 0)
		return;
	/* Without the draft, the trial had just ended. */
	if ((!has_draft || access(p.draft, F_OK) == 0) &&
	    hf_rollback_file_take(instance, config_path, has_draft, 0) == 0)
		hf_warning("restarted before its configuration was confirmed, so the former one is "
			   "in force");
	hf_rollback_file_drop(instance, config_path);
}
