/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Saved copies of the configuration file: the active one, and the previous one. A node that
 * restarts with an empty flow table rebuilds its earlier Maglev tables from them, so that each slot
 * (Maglev bucket) knows its previous backend. `lbctl rollback --node` restores the previous copy.
 *
 * The last good contents of the watched files (service files and client lists) are saved, too.
 */
#ifndef HF_LBNODE_PERSIST_SAVED_CONFIG_H
#define HF_LBNODE_PERSIST_SAVED_CONFIG_H

#include <limits.h>
#include <stdint.h>

#include "lib/base/time.h"
#include "lib/config/config.h"

/* Saves the text of `config`, which has just become active. The text that was active until now
 * becomes the previous one, unless it `was_unconfirmed`. Errors are logged (state_file.h). The
 * configuration file is not read again, since somebody may be writing it. */
void hf_saved_config_update(const char *instance, const struct hf_config *config,
			    bool was_unconfirmed);

/* Saves only the contents of the configuration's watched files. */
void hf_saved_config_update_files(const char *instance, const struct hf_config *config);

/* Loads the watched files into a new configuration. If a file is missing or invalid, its last good
 * text is used: that in `current`, which may be NULL, or else the saved copy. May run in any
 * thread. Returns 0 or -ENOMEM. */
int hf_load_watched_files(const char *instance, const struct hf_config *config,
			  const struct hf_config *current);
/* Like hf_load_watched_files(), for the file with this index only. */
int hf_load_watched_file(const char *instance, const struct hf_config *config, uint32_t file,
			 const struct hf_config *current);

/* Whether an lbnode of this instance has run here before. */
bool hf_saved_config_exists(const char *instance);

/* Loads the configuration that was active in this instance's previous lbnode. The caller frees it
 * with hf_config_free(). Returns NULL if there is none, or if it is no longer valid. */
const struct hf_config *hf_saved_config_load(const char *instance);

/* Loads the configuration before that one, if it was replaced less than `max_age` ago, so that the
 * backends and services that only it has would still be draining. Otherwise returns NULL. */
const struct hf_config *hf_saved_config_load_previous(const char *instance, struct hf_ms max_age);

void hf_saved_config_previous_path(const char *instance, char path[PATH_MAX]);

/* Return the active text, and the previous one, or NULL if there is none. The caller frees the
 * result. */
uint8_t *hf_saved_config_text(const char *instance, size_t *length);
uint8_t *hf_saved_config_previous_text(const char *instance, size_t *length);

#endif
