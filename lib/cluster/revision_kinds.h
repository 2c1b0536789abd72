/* SPDX-License-Identifier: BSD-2-Clause */
/* The kinds and states of revisions of the configuration (lbnode/config/core/revisions.h). They are
 * shared in KV entries. A revision's kind and its state can only advance, in the order of these
 * enums. */
#ifndef HF_REVISION_KINDS_H
#define HF_REVISION_KINDS_H

enum hf_revision_kind {
	/* In force only on the nodes that have loaded it. A revision from `lbctl apply` is of this
	 * kind, too, while it is tested on its canary node. */
	HF_REVISION_RELOAD,
	HF_REVISION_APPLY, /* applies to all nodes */
	/* Undoes the revisions after its `target` revision, up to its `parent`. */
	HF_REVISION_ROLLBACK,
};

enum hf_revision_state {
	HF_REVISION_UNCONFIRMED,
	HF_REVISION_EXPIRED, /* the revision was not confirmed in time, or its canary has failed */
	HF_REVISION_FINAL,
	/* Other nodes have rejected a revision that a node made while it was cut off from them. If
	 * the revision has no `isolation`, its own command has aborted it. */
	HF_REVISION_OVERRULED,
};

#endif
