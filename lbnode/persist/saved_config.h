/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Saved copies of the configuration file: the active one, and the previous one. `lbctl rollback
 * --node` restores the previous copy. After a reboot, lbnode also rebuilds its earlier Maglev
 * tables from the copies, to find the backends of connections that began before the last change.
 *
 * The configuration can name watched files, which lbnode reloads whenever they change: files with
 * further services, and lists of client addresses. Their last valid contents are saved, too.
 */
#ifndef HF_LBNODE_PERSIST_SAVED_CONFIG_H
#define HF_LBNODE_PERSIST_SAVED_CONFIG_H

#include <limits.h>
#include <stdint.h>

#include "lib/base/time.h"
#include "lib/config/config.h"

/* Saves the text of `config`, which has just become active. The copy that was active until now
 * becomes the previous one. If `was_unconfirmed`, that copy is dropped instead, since it had a
 * change that no operator confirmed. Errors are logged. The text comes from memory, since somebody
 * may be editing the file. */
void hf_saved_config_update(const char *instance, const struct hf_config *config,
			    bool was_unconfirmed);

/* Saves only the contents of the configuration's watched files. */
void hf_saved_config_update_files(const char *instance, const struct hf_config *config);

/* Returns the saved text of the watched file at `path`, which the caller frees, or NULL. */
char *hf_saved_config_file_text(const char *instance, const char *path, size_t *length);

/* Whether an lbnode of this instance has run here before. */
bool hf_saved_config_exists(const char *instance);

/* Loads the configuration that was active in this instance's previous lbnode. The caller frees it
 * with hf_config_free(). Returns NULL if there is none, or if it is no longer valid. */
const struct hf_config *hf_saved_config_load(const char *instance);

/* Loads the configuration before that one, if it was replaced less than `max_age` ago; otherwise
 * returns NULL. Pass the drain timeout: after that, what only this configuration had no longer has
 * connections. */
const struct hf_config *hf_saved_config_load_previous(const char *instance, struct hf_ms max_age);

void hf_saved_config_previous_path(const char *instance, char path[PATH_MAX]);

/* Return the saved copy of the active text, or of the previous one; NULL if there is none. The
 * caller frees the result. */
uint8_t *hf_saved_config_text(const char *instance, size_t *length);
uint8_t *hf_saved_config_previous_text(const char *instance, size_t *length);

#endif
