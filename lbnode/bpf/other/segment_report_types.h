/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* What segment_report.h sends to lbnode. */
#ifndef HF_LBNODE_BPF_SEGMENT_REPORT_TYPES_H
#define HF_LBNODE_BPF_SEGMENT_REPORT_TYPES_H

#include "lib/packet/parse.h"

/* A TCP connection of a pool. It has no padding, so memcmp() can compare it. */
struct hf_conn_tuple {
	__u32 client[4], vip[4];
	__be16 client_port, port;
	__u16 pool, family;
};

/* `p` is a packet from the client. */
HF_INLINE struct hf_conn_tuple hf_tuple_of(const struct hf_packet *p, __u16 pool)
{
	const __u32 *client = p->source, *vip = p->destination;

	return (struct hf_conn_tuple){ { client[0], client[1], client[2], client[3] },
				       { vip[0], vip[1], vip[2], vip[3] },
				       p->source_port,
				       p->destination_port,
				       pool,
				       p->family };
}

/* The segments of a pool that the data plane reports: SYNs, and those that no backend keeps. */
enum hf_report_kind { HF_REPORT_SYNS = 1, HF_REPORT_DENIED = 2 };

struct hf_segment_report {
	struct hf_conn_tuple conn;
	__be32 seq, ack;
	__u16 backend; /* where the segment went; HF_NO_BACKEND: nowhere */
	__u8 tcp_flags;
	bool is_in_doubt; /* it was dropped, since a backend may yet turn out to have it */
};

#endif
