/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* How the recorder names a flow, for BPF and C alike. Both directions have the same name. */
#ifndef HF_RECORDER_FLOW_H
#define HF_RECORDER_FLOW_H

#include "lib/packet/flow_hash.h"
#include "lib/packet/packet_summary.h"

/* Makes the lesser end of the flow its source. Returns whether the two were swapped. */
HF_INLINE bool hf_glance_normalise(struct hf_packet *p)
{
	int difference = 0;

	for (int i = 0; i < 4; i++)
		if (!difference && p->source[i] != p->destination[i])
			difference = p->source[i] < p->destination[i] ? -1 : 1;
	if (!difference)
		difference = p->source_port <= p->destination_port ? -1 : 1;
	if (difference < 0)
		return false;
	hf_reverse_tuple(p);
	return true;
}

/* Hashes a normalised flow. The hash only tells flows apart, so the key is not a secret. */
HF_INLINE __u32 hf_glance_flow(const struct hf_packet *p)
{
	const struct hf_sip_key key = { 0x686f6c6466617374ULL, 0x7265636f72646572ULL };

	return hf_flow_hash(p, key);
}

#endif
