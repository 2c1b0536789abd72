/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out whether the host's firewall treats all sources alike. If it does, and rejects a node's
 * test connection, it rejects clients, too. nft reads the rules, in a worker thread. */
#ifndef HF_LBHOST_FIREWALL_H
#define HF_LBHOST_FIREWALL_H

#include <uv.h>

#include "lbhost/doctor/ruleset.h"
#include "lib/base/time.h"

/* Zero-initialize before use. The fields are private. */
struct hf_firewall {
	uv_work_t work;
	bool ignores_source;
	struct hf_ms started_at, valid_until;
	struct hf_ms due; /* when the rules may be read again; HF_NEVER while they are */
	/* Owned by the worker thread while it runs: */
	struct hf_ruleset rules;
	bool is_read;
};

/* Whether the firewall has rules that drop packets, and none that depends on the source address.
 * Returns false if that is not known. Starts to read the rules if that is due. */
bool hf_firewall_ignores_source(struct hf_firewall *firewall, uv_loop_t *loop, struct hf_ms now);

#endif
