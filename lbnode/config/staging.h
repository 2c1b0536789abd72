/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This node's part of `lbctl apply`, which changes the configuration of all nodes. A configuration
 * has shared sections, which are the same on all nodes, and each node's own sections. The steps
 * are:
 * 1. hf_staging_add() receives the new shared sections.
 * 2. A dry run writes them, after the node's own sections, to FILE.next, and validates that file.
 * 3. hf_staging_claim() and hf_staging_commit() swap FILE.next with the configuration file, FILE.
 * 4. The caller reloads, and calls hf_staging_end().
 *
 * These requests can come from other nodes. So the new sections must not make lbnode run a program,
 * or read a file, that its current configuration does not name.
 */
#ifndef HF_LBNODE_STAGING_H
#define HF_LBNODE_STAGING_H

#include <limits.h>
#include <sodium.h>

#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/config/text_digest.h"
#include "proto/control.pb-c.h"

struct hf_staging {
	/* The shared sections that have been received so far. */
	char *text;
	size_t length;
	uint8_t hash[crypto_generichash_BYTES]; /* hash of `text`, set when its dry run begins */
	/* OPEN: accepts sections. PASSED: the dry run has succeeded. BUSY: in use by a dry run or a
	 * reload. SWAPPED: busy, and FILE.next has been swapped with FILE. */
	enum { HF_STAGING_OPEN, HF_STAGING_PASSED, HF_STAGING_BUSY, HF_STAGING_SWAPPED } state;
	struct hf_shared_digest digest; /* digest of the shared sections that passed the dry run */
	struct hf_ms passed_at;		/* when the dry run passed */
	/* FILE has edits that were never loaded, and that FILE.next lacks. */
	bool has_unloaded_edits;
	/* The paths of FILE and of FILE.next. */
	char path[PATH_MAX], next_path[PATH_MAX + 8];
};

/* Appends a chunk of the new sections. This function, and the others that return a string, return
 * an error message, or "" on success. */

const char *hf_staging_add(struct hf_staging *staging, const Holdfast__Stage *chunk);

/* Begins the dry run, if the received text has this hash. The state is then BUSY, until the caller
 * sets it to PASSED or OPEN. */
const char *hf_staging_begin_dry_run(struct hf_staging *staging, const char *config_path,
				     ProtobufCBinaryData hash);

/* Writes FILE.next and loads it, as hf_config_load() does. `running` has the digests of the active
 * configuration. Safe to call in a worker thread. */
int hf_staging_load(struct hf_staging *staging, const struct hf_text_digest *running,
		    const struct hf_config **config, struct hf_config_error *error);

/* Refuses `next` if it has a change that only root on this node is allowed to make, such as naming
 * a new command or file. */
const char *hf_staging_check_allowed(const struct hf_config *current, const struct hf_config *next);

/* Reserves the staged sections for a reload, if they have this hash and have passed their dry run.
 * The state is then BUSY until hf_staging_end(). */
const char *hf_staging_claim(struct hf_staging *staging, ProtobufCBinaryData hash);
/* Swaps FILE.next with the configuration file. */
const char *hf_staging_commit(struct hf_staging *staging);

/* Call this after the reload. If the reload was refused, the previous file is swapped back. If it
 * succeeded and the previous file had edits that were never loaded, that file is saved
 * (hf_unloaded_path()). Returns the number of that copy, or else 0. */
uint32_t hf_staging_end(struct hf_staging *staging, bool is_refused);

#endif
