/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts an instance's state files from the formats of earlier releases, so that all other
 * readers know only the current ones.
 *
 * INSTANCE.version has the version of the files; up to release 0.5.0 there is none. A migration
 * first keeps them as INSTANCE.v0.SUFFIX, and writes the version 0. Each of its further steps can
 * be repeated, and the new version is written last, so a crash loses nothing. 0.5.0 reads the
 * converted files, too.
 */
#ifndef HF_LBNODE_MIGRATION_H
#define HF_LBNODE_MIGRATION_H

#include "lib/config/config.h"

/* Logs and returns -EPROTO if a later release has converted the files. Changes nothing. */
int hf_migration_check_version(const char *instance);

/* Converts the files, unless they are current. Call this with the instance's lock, before the state
 * writer is started. If the disk refuses them, the converted files stay queued for that writer, and
 * the next start tries again. Returns 0 or -ENOMEM. */
int hf_migration_run(const char *instance, const struct hf_config *config);

#endif
