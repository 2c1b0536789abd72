// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/watched_files.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lbnode/config/file_progress.h"
#include "lbnode/persist/saved_config.h"
#include "lib/base/mix.h"

/* What is known of a file from its last reading. */
struct history {
	struct hf_former_text text;
	struct hf_file_progress progress;
	char *saved; /* the storage of `text`, if that is from the state directory */
};

static struct history find_history(const struct hf_watched_files *files, const char *path)
{
	const struct hf_config *c = files->current;
	struct history h = { .saved = NULL };

	for (uint32_t i = 0; c && hf_config_watched_file(c, i); i++) {
		if (!c->learned.texts[i] || strcmp(hf_config_watched_file(c, i), path) != 0)
			continue;
		h.text = (struct hf_former_text){ c->learned.texts[i], c->learned.lengths[i] };
		if (i >= c->service_file_count)
			h.progress = c->client_files[i - c->service_file_count].progress;
		return h;
	}
	h.text.bytes = h.saved = hf_saved_config_file_text(files->instance, path, &h.text.length);
	return h;
}

static int load_file(const struct hf_watched_files *files, const struct hf_config *config,
		     uint32_t file)
{
	const char *path = hf_config_watched_file(config, file);
	const struct history h = find_history(files, path);
	int err;

	if (file < config->service_file_count)
		err = hf_config_merge_file(config, file, NULL, 0);
	else
		err = hf_config_update_client_file(
			config, file, &h.text,
			hf_file_progress_update(path, h.progress, files->is_reload, hf_now()));
	if (err && err != -ENOMEM && h.text.bytes)
		err = hf_config_merge_file(config, file, h.text.bytes, h.text.length);
	free(h.saved);
	return err == -ENOMEM ? err : 0;
}

/* Takes ownership of `saved`, which may be NULL. */
static int inherit_saved_lists(const struct hf_config *config, const struct hf_config *saved)
{
	const int err = saved ? hf_config_inherit_lists(config, saved, NULL) : 0;

	hf_config_free(saved);
	return err;
}

/* At the start, the services that still drain are those of the saved configurations. */
static int inherit_lists(const struct hf_watched_files *files, const struct hf_config *config)
{
	if (files->current)
		return hf_config_inherit_lists(config, files->current, files->has_drained);
	return inherit_saved_lists(config, hf_saved_config_load(files->instance))
		       ?: inherit_saved_lists(config, hf_saved_config_load_previous(
							      files->instance, HF_MS(HF_NEVER)));
}

int hf_watched_files_load_clients(const struct hf_watched_files *files,
				  const struct hf_config *config)
{
	int err = 0;

	for (uint32_t i = 0; i < config->client_file_count && !err; i++)
		err = load_file(files, config, config->service_file_count + i);
	return err;
}

int hf_watched_files_load(const struct hf_watched_files *files, const struct hf_config *config)
{
	int err = 0;

	for (uint32_t i = 0; i < config->service_file_count && !err; i++)
		err = load_file(files, config, i);
	return err ?: inherit_lists(files, config) ?: hf_watched_files_load_clients(files, config);
}

uint64_t hf_watched_files_digest(const struct hf_config *config)
{
	uint64_t digest = 1;

	for (uint32_t i = 0; hf_config_watched_file(config, i); i++) {
		struct stat s = { .st_ino = 0 };

		stat(hf_config_watched_file(config, i), &s);
		digest = hf_hash_mix64(hf_hash_mix64(digest + s.st_ino) + s.st_size);
		digest = hf_hash_mix64(digest + s.st_ctim.tv_sec) + s.st_ctim.tv_nsec;
	}
	return digest;
}

bool hf_watched_files_any_finished(const struct hf_config *config)
{
	for (uint32_t i = 0; i < config->client_file_count; i++) {
		const struct hf_client_list *list = &config->client_files[i];

		if (list->progress.unfinished_since.ms &&
		    !hf_file_progress_update(list->file, list->progress, false, hf_now())
			     .unfinished_since.ms)
			return true;
	}
	return false;
}
