// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/resend.h"

#include <errno.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>
#include <bpf/bpf.h>

#include "lib/log.h"

/* More than any outer headers add. */
#define GROWTH_MAX 256

void hf_resender_open(struct hf_resender *r)
{
	r->fd = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0); /* only sends */
	if (r->fd < 0)
		hf_warning("can't open a packet socket: %s; fragments that arrive before their "
			   "datagram's first one are lost; grant CAP_NET_RAW",
			   strerror(errno));
}

const struct hf_nexthop *hf_resender_find(const struct hf_resender *r, const uint8_t *frame)
{
	for (const struct hf_nexthop *hop = r->nexthops; hop < r->nexthops + r->nexthop_count;
	     hop++)
		if (hop->ifindex && memcmp(hop->macs, frame, sizeof(hop->macs)) == 0)
			return hop;
	return NULL;
}

static void send_frame(const struct hf_resender *r, uint32_t ifindex, const uint8_t *frame,
		       size_t length)
{
	struct sockaddr_ll to = { .sll_family = AF_PACKET, .sll_ifindex = (int)ifindex };

	if (!ifindex || sendto(r->fd, frame, length, 0, (struct sockaddr *)&to, sizeof(to)) < 0)
		hf_debug("can't send a frame: %s", ifindex ? strerror(errno) : "no next hop");
}

void hf_resender_send(const struct hf_resender *r, const struct hf_nexthop *hop, uint8_t *frame,
		      size_t length)
{
	if (hop && hop->ifindex & HF_BY_KERNEL)
		memcpy(frame, hop->real_macs, sizeof(hop->real_macs));
	send_frame(r, hop ? hop->ifindex & ~(HF_BY_KERNEL | HF_OWN_BACKEND) : 0, frame, length);
}

void hf_resend(const struct hf_resender *r, int program, const struct hf_held *fragment)
{
	uint8_t frame[HF_HELD_BYTES_MAX + GROWTH_MAX];
	struct xdp_md context = { .data_end = fragment->length,
				  .ingress_ifindex = fragment->ifindex };
	LIBBPF_OPTS(bpf_test_run_opts, run, .data_in = fragment->frame,
		    .data_size_in = fragment->length, .data_out = frame,
		    .data_size_out = sizeof(frame), .ctx_in = &context,
		    .ctx_size_in = sizeof(context), .repeat = 1);
	int err = bpf_prog_test_run_opts(program, &run);

	if (err)
		hf_debug("a held fragment is lost: %s", strerror(-err));
	else if (run.retval == XDP_TX)
		send_frame(r, fragment->ifindex, frame, run.data_size_out);
	else if (run.retval == XDP_REDIRECT || run.retval == XDP_PASS)
		hf_resender_send(r, hf_resender_find(r, frame), frame, run.data_size_out);
}
