/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The table of all services' `allow` and `deny` lists of client addresses. It is one array, which
 * is replaced as a whole: first one cell per service id, which locates the service's lists, then
 * the lists' address ranges. */
#ifndef HF_LBNODE_BPF_FILTER_TYPES_H
#define HF_LBNODE_BPF_FILTER_TYPES_H

#include <bpf/bpf_endian.h>

#include "lib/packet/base.h"

/* Maximum steps of a binary search; enough for lists of 131,072 ranges. */
#define HF_FILTER_STEPS 17

/* An address as a 128-bit number. An IPv4 address is in the upper half of `high`. */
struct hf_filter_address {
	__u64 high, low;
};

/* Locates the ranges that one list has for one address family. They are consecutive cells in
 * ascending order, and don't overlap. */
struct hf_filter_list {
	__u32 first; /* index of the first cell; 0: there is no such list */
	__u32 count;
};

/* An element of the array. Its index determines which half of the union applies. */
union hf_filter_cell {
	/* A service's cell. The service can have two lists of each kind. */
	struct {
		struct hf_filter_list allow[2], deny[2];
	};
	/* A range of addresses, including both ends. */
	struct {
		struct hf_filter_address first, last;
	};
};

HF_INLINE struct hf_filter_address hf_filter_address_of(const __u32 address[4])
{
	return (struct hf_filter_address){
		(__u64)bpf_ntohl(address[0]) << 32 | bpf_ntohl(address[1]),
		(__u64)bpf_ntohl(address[2]) << 32 | bpf_ntohl(address[3]),
	};
}

#endif
