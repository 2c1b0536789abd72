/* SPDX-License-Identifier: BSD-2-Clause */
/* The kinds and states of revisions of the configuration (lbnode/config/core/revisions.h). They
 * travel in notices. A revision only ever moves to a later value of each. */
#ifndef HF_REVISION_KINDS_H
#define HF_REVISION_KINDS_H

enum hf_revision_kind {
	HF_REVISION_RELOAD,   /* for the nodes that have loaded it; so is an apply on its canary */
	HF_REVISION_APPLY,    /* for all nodes */
	HF_REVISION_ROLLBACK, /* undoes the revisions after `target`, up to `parent` */
};

enum hf_revision_state {
	HF_REVISION_UNCONFIRMED,
	HF_REVISION_EXPIRED, /* it was not confirmed in time, or its canary has failed */
	HF_REVISION_FINAL,
	HF_REVISION_OVERRULED, /* other nodes have refused it, as when its author was alone */
};

#endif
