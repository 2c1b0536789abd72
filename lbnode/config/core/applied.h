/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The order of the configurations that `lbctl apply` has put on the cluster, so that a node that
 * was away can tell that it is behind. No I/O.
 *
 * It is one notice, with the key 'c'. Its body has digests of shared sections
 * (lib/config/digest.h), 8 bytes each: that of the last one, and then of those that it has
 * replaced, the newest first. Seven more bytes follow, which release 0.3.0 ignores and does not
 * write: the id of the change (lib/cluster/change_id.h), and a byte of flags.
 */
#ifndef HF_LBNODE_CONFIG_APPLIED_H
#define HF_LBNODE_CONFIG_APPLIED_H

#include "lbnode/config/core/node_membership.h"

#define HF_APPLIED_MAX (HF_NOTICE_BODY_MAX / 8 - 1)

struct hf_applied_order {
	uint64_t version, author; /* of the notice; version 0: there is none */
	uint64_t digest[HF_APPLIED_MAX + 1];
	uint32_t count;
	uint64_t change;	     /* 0: an older release has posted it */
	enum hf_isolation isolation; /* of its author, until another node has accepted it */
	bool is_undone;		     /* the first two digests have changed places */
	bool overrules;		     /* it was posted again, in the place of one that has lost */
};

void hf_applied_read(const struct hf_board *board, struct hf_applied_order *order);

/* Posts it as a new decision if its version is 0. */
void hf_applied_post(const struct hf_poster *poster, const struct hf_applied_order *order);

/* Makes `next` the last one, after `former`. */
void hf_applied_add(struct hf_applied_order *order, uint64_t former, uint64_t next);

/* Counts the digest among those that were replaced. */
void hf_applied_add_replaced(struct hf_applied_order *order, uint64_t digest);

bool hf_applied_has(const struct hf_applied_order *order, uint64_t digest);
/* Whether it has both, and `newer` comes first. */
bool hf_applied_has_replaced(const struct hf_applied_order *order, uint64_t newer, uint64_t older);

#endif
