/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This node's part of `lbctl apply`. It receives the shared (cluster-wide) sections of the new
 * configuration, and writes them, after the node's own sections, to FILE.next for a dry run. If the
 * dry run passes, FILE.next can be swapped with the configuration file, FILE.
 *
 * Other nodes can request all of this. So the new sections must not make lbnode run a program, or
 * read a file, that its current configuration does not name.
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
	char *text;
	size_t length;
	uint8_t hash[crypto_generichash_BYTES]; /* hash of `text`, set when its dry run begins */
	enum { HF_STAGING_OPEN, HF_STAGING_PASSED, HF_STAGING_BUSY, HF_STAGING_SWAPPED } state;
	struct hf_shared_digest digest; /* digest of the shared sections that passed the dry run */
	struct hf_ms passed_at;		/* when the dry run passed */
	bool has_unloaded_edits;	/* FILE has unloaded edits that FILE.next lacks */
	char path[PATH_MAX], next_path[PATH_MAX + 8];
};

/* Appends a chunk of the new sections. This function, and the others that return a string, return
 * an error message, or "" on success. */

const char *hf_staging_add(struct hf_staging *staging, const Holdfast__Stage *chunk);

/* Begins the dry run of the text with this hash. The staging stays busy until the caller sets
 * `state`. */
const char *hf_staging_begin_dry_run(struct hf_staging *staging, const char *config_path,
				     ProtobufCBinaryData hash);

/* Writes FILE.next and loads it, as hf_config_load() does. `running` has the digests of the active
 * configuration. May run in a worker thread. */
int hf_staging_load(struct hf_staging *staging, const struct hf_text_digest *running,
		    const struct hf_config **config, struct hf_config_error *error);

/* Checks that `next` has no change that a remote request may not make, such as a new command or
 * file. */
const char *hf_staging_check_allowed(const struct hf_config *current, const struct hf_config *next);

/* Reserves the file that has passed its dry run. The staging stays busy until hf_staging_end(). */
const char *hf_staging_claim(struct hf_staging *staging, ProtobufCBinaryData hash);
/* Swaps FILE.next with the configuration file. */
const char *hf_staging_commit(struct hf_staging *staging);

/* Call this after the reload. If the reload was refused, the previous file is swapped back.
 * Otherwise, if the previous file had unloaded edits, it is saved as FILE.unloaded, and true is
 * returned. */
bool hf_staging_end(struct hf_staging *staging, bool is_refused);

#endif
