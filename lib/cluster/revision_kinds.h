/* SPDX-License-Identifier: BSD-2-Clause */
/* The kinds and states of revisions of the configuration (lbnode/config/core/revisions.h). They are
 * shared in KV entries. A revision only ever moves to a later value of each. */
#ifndef HF_REVISION_KINDS_H
#define HF_REVISION_KINDS_H

enum hf_revision_kind {
	/* Applies to the nodes that have loaded it, as does an apply on its canary. */
	HF_REVISION_RELOAD,
	HF_REVISION_APPLY,    /* applies to all nodes */
	HF_REVISION_ROLLBACK, /* undoes the revisions after `target`, up to `parent` */
};

enum hf_revision_state {
	HF_REVISION_UNCONFIRMED,
	HF_REVISION_EXPIRED, /* the revision was not confirmed in time, or its canary has failed */
	HF_REVISION_FINAL,
	/* Other nodes have refused the revision, as when its author was alone. */
	HF_REVISION_OVERRULED,
};

#endif
