// SPDX-License-Identifier: BSD-2-Clause
/*
 * Saves and loads copies of the active and the previous configuration, as state files of the
 * instance.
 *
 * The configuration can name watched files, which lbnode reloads whenever they change: files with
 * further services, and lists of client addresses. config->learned.texts[] has their last valid
 * contents. These are saved, too, for the case that a file is missing or invalid later.
 */
#include "lbnode/persist/saved_config.h"

#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "lbnode/persist/state_file.h"

#define ACTIVE_FILE   "yaml"
#define PREVIOUS_FILE "before.yaml"

/* Returns the name of the state file with the copy of the watched file at `path`. */
static const char *name_of_copy(const char *path, char name[NAME_MAX])
{
	unsigned char hash[crypto_generichash_BYTES_MIN];
	char hex[2 * sizeof(hash) + 1];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)path, strlen(path), NULL, 0);
	snprintf(name, NAME_MAX, "services-%s",
		 sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash)));
	return name;
}

static void save_if_changed(const char *instance, const char *name, const void *text, size_t length)
{
	size_t old_length;
	uint8_t *old_text = hf_state_load(instance, name, &old_length);

	if (!old_text || length != old_length || memcmp(text, old_text, length) != 0)
		hf_state_save(instance, name, text, length);
	free(old_text);
}

void hf_saved_config_update_files(const char *instance, const struct hf_config *config)
{
	char name[NAME_MAX];

	for (uint32_t i = 0; hf_config_watched_file(config, i); i++)
		if (config->learned.texts[i])
			save_if_changed(instance,
					name_of_copy(hf_config_watched_file(config, i), name),
					config->learned.texts[i], config->learned.lengths[i]);
}

char *hf_saved_config_file_text(const char *instance, const char *path, size_t *length)
{
	char name[NAME_MAX], *text = hf_state_load(instance, name_of_copy(path, name), length);

	if (text)
		return text;
	/* An empty list is a list, too. */
	*length = 0;
	return hf_state_is_on_disk(instance, name) ? strdup("") : NULL;
}

/* Saves the active text. The old one becomes the previous text, unless it `was_unconfirmed`, which
 * makes it unfit for a rollback. It is written first, so that a crash in between does not lose it.
 * An unchanged text is not written again, so the file's mtime shows when it became active. */
void hf_saved_config_update(const char *instance, const struct hf_config *config,
			    bool was_unconfirmed)
{
	size_t old_length;
	uint8_t *old_text = hf_state_load(instance, ACTIVE_FILE, &old_length);

	if (!old_text || config->text_length != old_length ||
	    memcmp(config->text, old_text, old_length) != 0) {
		if (old_text && !was_unconfirmed)
			hf_state_save(instance, PREVIOUS_FILE, old_text, old_length);
		hf_state_save(instance, ACTIVE_FILE, config->text, config->text_length);
	}
	free(old_text);
	hf_saved_config_update_files(instance, config);
}

void hf_saved_config_previous_path(const char *instance, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, HF_STATE_DIRECTORY "/%s." PREVIOUS_FILE, instance);
}

uint8_t *hf_saved_config_text(const char *instance, size_t *length)
{
	return hf_state_load(instance, ACTIVE_FILE, length);
}

uint8_t *hf_saved_config_previous_text(const char *instance, size_t *length)
{
	return hf_state_load(instance, PREVIOUS_FILE, length);
}

static const struct hf_config *load_copy(const char *instance, const char *suffix)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s.%s", instance, suffix);
	if (hf_config_load(path, &config, &error) < 0)
		return NULL;
	for (uint32_t i = 0; hf_config_watched_file(config, i); i++) {
		size_t length;
		char *text = hf_saved_config_file_text(instance, hf_config_watched_file(config, i),
						       &length);

		if (text)
			hf_config_merge_file(config, i, text, length);
		free(text);
	}
	return config;
}

const struct hf_config *hf_saved_config_load(const char *instance)
{
	return load_copy(instance, ACTIVE_FILE);
}

/* Returns NULL if the previous configuration was replaced more than `max_age` ago. */
const struct hf_config *hf_saved_config_load_previous(const char *instance, struct hf_ms max_age)
{
	char path[PATH_MAX];
	struct stat info;

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s." ACTIVE_FILE, instance);
	if (stat(path, &info) < 0 || time(NULL) - info.st_mtime > max_age.ms / 1000)
		return NULL;
	return load_copy(instance, PREVIOUS_FILE);
}

bool hf_saved_config_exists(const char *instance)
{
	return hf_state_is_on_disk(instance, ACTIVE_FILE);
}
