/* SPDX-License-Identifier: BSD-2-Clause */
/* Claims of backends whose lbhost returns nothing (bpf/old_host/claim.h). */
#ifndef HF_LBNODE_OLD_HOST_H
#define HF_LBNODE_OLD_HOST_H

struct hf_claimed;

/* `flows`: a struct hf_flows. */
void hf_take_claim_of_host(void *flows, const struct hf_claimed *claim);

#endif
