/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The table of all services' lists of clients. It is one array, which is replaced as a whole: first
 * a cell for each service's id, then the lists. */
#ifndef HF_LBNODE_BPF_FILTER_TYPES_H
#define HF_LBNODE_BPF_FILTER_TYPES_H

#include <bpf/bpf_endian.h>

#include "lib/packet/base.h"

#define HF_FILTER_STEPS 17 /* of a binary search, for lists of up to 131,072 ranges */

/* An address as a number; one of IPv4 is in the upper half of `high`. */
struct hf_filter_key {
	__u64 high, low;
};

/* A list's ranges of one family: cells in ascending order, which don't overlap. */
struct hf_filter_list {
	__u32 first; /* 0: there is no such list */
	__u32 count;
};

union hf_filter_cell {
	struct {
		struct hf_filter_list allow[2], deny[2];
	};
	struct {
		struct hf_filter_key first, last;
	};
};

HF_INLINE struct hf_filter_key hf_filter_key_of(const __u32 address[4])
{
	return (struct hf_filter_key){
		(__u64)bpf_ntohl(address[0]) << 32 | bpf_ntohl(address[1]),
		(__u64)bpf_ntohl(address[2]) << 32 | bpf_ntohl(address[3]),
	};
}

#endif
