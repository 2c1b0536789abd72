/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses a packet that the data plane has sampled: which client has sent it, and to which service
 * and backend it goes. No I/O. */
#ifndef HF_LBNODE_SAMPLED_PACKET_H
#define HF_LBNODE_SAMPLED_PACKET_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/sample_types.h"
#include "lib/net/address.h"

struct hf_sampled_packet {
	struct hf_address client;
	const struct hf_service *service; /* NULL: unknown, because the packet has no ports */
	/* The tunnel's destination, which is the backend's address; family 0: the packet is in no
	 * tunnel (direct routing). */
	struct hf_address tunnel_end;
	uint32_t bytes;		/* length of the client's IP packet */
	bool is_new_connection; /* a TCP SYN, or the first packet of a flow of another protocol */
};

/* Parses `sample` into *packet. Returns false unless the packet goes to a backend. In particular, a
 * packet of an unknown flow that is passed to another node is not counted here, since that node
 * samples it again. */
bool hf_sample_parse(const struct hf_sample *sample, const struct hf_service_table *services,
		     struct hf_sampled_packet *packet);

#endif
