/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This node's part of `lbctl apply`. It collects the shared sections, and writes them, after its
 * own ones, to FILE.next for a trial. If that file has passed, it can change places with FILE.
 *
 * Other nodes can ask for all of this. So the new sections can't make lbnode run a program, or read
 * a file, that its configuration does not name yet.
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
	uint8_t hash[crypto_generichash_BYTES]; /* of the text, since its trial has begun */
	enum { HF_STAGING_OPEN, HF_STAGING_PASSED, HF_STAGING_BUSY, HF_STAGING_SWAPPED } state;
	struct hf_shared_digest digest; /* of the shared sections that have passed, */
	struct hf_ms passed_at;		/* and when */
	bool has_unloaded_edits;	/* FILE has some, which FILE.next lacks */
	char path[PATH_MAX], next_path[PATH_MAX + 8];
};

/* Functions that return a text return why they have failed, or "". */

const char *hf_staging_add(struct hf_staging *staging, const Holdfast__Stage *chunk);

/* Begins the trial of the text with this hash. The staging is busy until its caller sets `state`.
 */
const char *hf_staging_begin_dry_run(struct hf_staging *staging, const char *config_path,
				     ProtobufCBinaryData hash);

/* Writes FILE.next and loads it, as hf_config_load() does. `running` is the text in force. It
 * may run in another thread. */
int hf_staging_load(struct hf_staging *staging, const struct hf_text_digest *running,
		    const struct hf_config **config, struct hf_config_error *error);

const char *hf_staging_check_allowed(const struct hf_config *current, const struct hf_config *next);

/* Claims the file that has passed. The staging is busy until hf_staging_end(). */
const char *hf_staging_claim(struct hf_staging *staging, ProtobufCBinaryData hash);
/* Puts it in place. */
const char *hf_staging_commit(struct hf_staging *staging);

/* To be called after the reload. If that was refused, the former file returns. Otherwise
 * it is kept if it had edits that were never loaded, and the result is true. */
bool hf_staging_end(struct hf_staging *staging, bool is_refused);

#endif
