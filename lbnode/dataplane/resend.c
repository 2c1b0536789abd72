// SPDX-License-Identifier: BSD-2-Clause
/* Runs the data plane on a fragment that lbnode has queued, and sends the resulting frame through a
 * packet socket. */
#include "lbnode/dataplane/resend.h"

#include <errno.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>
#include <bpf/bpf.h>

#include "lib/base/log.h"

/* The maximum number of bytes that encapsulation adds to a frame, with a margin. */
#define GROWTH_MAX 256

void hf_resender_open(struct hf_resender *r)
{
	/* Protocol 0: receives nothing. */
	r->fd = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (r->fd < 0)
		hf_warning("can't open a packet socket: %s; fragments that arrive before their "
			   "datagram's first one are lost, and so are packets that need "
			   "fragmenting; grant CAP_NET_RAW",
			   strerror(errno));
}

/* Returns the next hop whose MAC addresses the frame starts with, or NULL. */
const struct hf_nexthop *hf_resender_find_nexthop(const struct hf_resender *r, const uint8_t *frame)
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

/* A next hop's ifindex includes flags. With HF_BY_KERNEL, the frame has a mark for a tc program in
 * place of its MAC addresses. This socket bypasses that program, so the real addresses are put in
 * here. */
void hf_resender_send(const struct hf_resender *r, const struct hf_nexthop *hop, uint8_t *frame,
		      size_t length)
{
	if (hop && hop->ifindex & HF_BY_KERNEL)
		memcpy(frame, hop->real_macs, sizeof(hop->real_macs));
	send_frame(r, hop ? hop->ifindex & ~(HF_BY_KERNEL | HF_OWN_BACKEND) : 0, frame, length);
}

void hf_resend(const struct hf_resender *r, const struct bpf_program *program,
	       const struct hf_held_packet *fragment)
{
	uint8_t frame[HF_HELD_BYTES_MAX + GROWTH_MAX];
	struct hf_frame_run run = { fragment->frame, fragment->length, fragment->ifindex, frame,
				    sizeof(frame) };
	const int action = hf_program_run(program, &run);

	/* A test run does not report the device of a redirect, so the next hop is found by the
	 * frame's MAC addresses. XDP_PASS is the result for next hops whose frames the kernel
	 * sends. */
	if (action < 0)
		hf_debug("a held fragment is lost: %s", strerror(-action));
	else if (action == XDP_TX)
		send_frame(r, fragment->ifindex, frame, run.out_length);
	else if (action == XDP_REDIRECT || action == XDP_PASS)
		hf_resender_send(r, hf_resender_find_nexthop(r, frame), frame, run.out_length);
}
