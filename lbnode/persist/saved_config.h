/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies of the configuration file: of the one in force, and of the one before it. A node that
 * starts again with an empty flow table builds its former tables from them, so that each slot knows
 * its previous backend. `lbctl rollback --node` restores the second copy.
 */
#ifndef HF_LBNODE_PERSIST_SAVED_CONFIG_H
#define HF_LBNODE_PERSIST_SAVED_CONFIG_H

#include <limits.h>
#include <stdint.h>

#include "lib/base/time.h"
#include "lib/config/config.h"

/* Keeps the text of the configuration, which is now in force. The one that was in force until now
 * becomes the one before it, unless it was on trial. Errors are logged (state_file.h). The
 * file is not read again, since somebody may be writing it. */
void hf_saved_config_update(const char *instance, const struct hf_config *config,
			    bool was_unconfirmed);

/* Keeps only the texts of the files that it follows. */
void hf_saved_config_update_files(const char *instance, const struct hf_config *config);

/* Lets a new configuration learn the files it follows. For one that is missing or invalid, the last
 * good text stands in: that of `now`, which may be NULL, or the one that was kept. It may run in
 * any thread. Returns 0 or -ENOMEM. */
int hf_load_watched_files(const char *instance, const struct hf_config *config,
			  const struct hf_config *current);
/* The same for one of them. */
int hf_load_watched_file(const char *instance, const struct hf_config *config, uint32_t file,
			 const struct hf_config *current);

/* Whether an lbnode of this instance has run here before. */
bool hf_saved_config_exists(const char *instance);

/* Loads the copy that this instance's former lbnode kept. The caller frees it with
 * hf_config_free(). Returns NULL if there is none, or if it is not valid any more. */
const struct hf_config *hf_saved_config_load(const char *instance);

/* The same for the one before it, if it was in force until less than `within` ago. What only that
 * one has would still drain. */
const struct hf_config *hf_saved_config_load_previous(const char *instance, struct hf_ms max_age);

void hf_saved_config_previous_path(const char *instance, char path[PATH_MAX]);

/* Return the text in force, and the one before it. The caller frees them. NULL: there is none. */
uint8_t *hf_saved_config_text(const char *instance, size_t *length);
uint8_t *hf_saved_config_previous_text(const char *instance, size_t *length);

#endif
