/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The order of the configurations that `lbctl apply` has put on the cluster, so that a node that
 * was away can tell that it is behind. No I/O.
 *
 * It is one notice, with the key 'c'. Its body has digests of shared sections
 * (lib/config/digest.h), 8 bytes each: that of the last one, and then of those that it has
 * replaced, the newest first.
 */
#ifndef HF_LBNODE_APPLIED_H
#define HF_LBNODE_APPLIED_H

#include "lib/board.h"

#define HF_APPLIED_MOST (HF_NOTICE_BODY_MAX / 8)

struct hf_applied_order {
	uint64_t version; /* of the notice; 0: there is none */
	uint64_t digest[HF_APPLIED_MOST];
	uint32_t count;
};

enum hf_applied_rank {
	HF_APPLIED_IN_FORCE,
	HF_APPLIED_BEHIND, /* it has one that was replaced */
	HF_APPLIED_EDITED, /* it has missed the last one, and its own was never the cluster's */
};

void hf_applied_read(const struct hf_board *board, struct hf_applied_order *order);

/* Makes `next` the last one, after `former`. Returns the notice, which points into `order`, and
 * still lacks its author and version. */
struct hf_notice hf_applied_add(struct hf_applied_order *order, uint64_t former, uint64_t next);

/* `own` is the digest of a node that has not had this order's last configuration in force yet. Once
 * it has, it differs only on purpose. */
enum hf_applied_rank hf_applied_rank(const struct hf_applied_order *order, uint64_t own);

#endif
