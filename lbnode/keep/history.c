// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/keep/history.h"

#include <errno.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "lbnode/keep/state_file.h"

#define IN_FORCE "yaml"
#define BEFORE	 "before.yaml"

static const char *name_learned(const char *path, char name[NAME_MAX])
{
	unsigned char hash[crypto_generichash_BYTES_MIN];
	char hex[2 * sizeof(hash) + 1];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)path, strlen(path), NULL, 0);
	snprintf(name, NAME_MAX, "services-%s",
		 sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash)));
	return name;
}

void hf_history_save_learned(const char *instance, const struct hf_config *config)
{
	char name[NAME_MAX];

	for (uint32_t i = 0; hf_config_followed(config, i); i++)
		if (config->learned.texts[i])
			hf_state_save(instance, name_learned(hf_config_followed(config, i), name),
				      config->learned.texts[i], config->learned.lengths[i]);
}

static int learn_last_good(const char *instance, const struct hf_config *config, uint32_t file,
			   const struct hf_config *now)
{
	const char *path = hf_config_followed(config, file);
	char name[NAME_MAX], *text;
	size_t length;
	int err;

	for (uint32_t i = 0; now && hf_config_followed(now, i); i++)
		if (now->learned.texts[i] && strcmp(hf_config_followed(now, i), path) == 0)
			return hf_config_learn(config, file, now->learned.texts[i],
					       now->learned.lengths[i]);
	text = hf_state_load(instance, name_learned(path, name), &length);
	err = text ? hf_config_learn(config, file, text, length) : -ENOENT;
	free(text);
	return err;
}

int hf_history_learn_file(const char *instance, const struct hf_config *config, uint32_t file,
			  const struct hf_config *now)
{
	int err = hf_config_learn(config, file, NULL, 0);

	if (err && err != -ENOMEM)
		err = learn_last_good(instance, config, file, now);
	return err == -ENOMEM ? err : 0;
}

int hf_history_learn(const char *instance, const struct hf_config *config,
		     const struct hf_config *now)
{
	int err = 0;

	for (uint32_t i = 0; hf_config_followed(config, i) && !err; i++)
		err = hf_history_learn_file(instance, config, i, now);
	return err;
}

/* If the configuration has not changed, the file keeps its time, which tells when it was put in
 * force. The former one is written first, so that it is not lost if this host dies in between. */
void hf_history_save(const char *instance, const struct hf_config *config, bool was_on_trial)
{
	size_t former_length;
	uint8_t *former = hf_state_load(instance, IN_FORCE, &former_length);

	if (!former || config->text_length != former_length ||
	    memcmp(config->text, former, former_length) != 0) {
		if (former && !was_on_trial)
			hf_state_save(instance, BEFORE, former, former_length);
		hf_state_save(instance, IN_FORCE, config->text, config->text_length);
	}
	free(former);
	hf_history_save_learned(instance, config);
}

void hf_history_path_before(const char *instance, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, HF_STATE_DIRECTORY "/%s." BEFORE, instance);
}

uint8_t *hf_history_text(const char *instance, size_t *length)
{
	return hf_state_load(instance, IN_FORCE, length);
}

uint8_t *hf_history_text_before(const char *instance, size_t *length)
{
	return hf_state_load(instance, BEFORE, length);
}

static const struct hf_config *load_kept(const char *instance, const char *what)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s.%s", instance, what);
	if (hf_config_load(path, &config, &error) < 0)
		return NULL;
	for (uint32_t i = 0; hf_config_followed(config, i); i++)
		learn_last_good(instance, config, i, NULL);
	return config;
}

const struct hf_config *hf_history_load(const char *instance)
{
	return load_kept(instance, IN_FORCE);
}

const struct hf_config *hf_history_load_before(const char *instance, struct hf_ms within)
{
	char path[PATH_MAX];
	struct stat about;

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s." IN_FORCE, instance);
	if (stat(path, &about) < 0 || time(NULL) - about.st_mtime > within.ms / 1000)
		return NULL;
	return load_kept(instance, BEFORE);
}

bool hf_history_exists(const char *instance)
{
	return hf_state_is_on_disk(instance, IN_FORCE);
}
