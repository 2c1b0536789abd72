// SPDX-License-Identifier: BSD-2-Clause
/* Packet sockets for ARP and IPv6 neighbour discovery on all interfaces: fd[0] for ARP, and fd[1]
 * for IPv6. Passes received frames to the caller's callbacks, and answers the requests for which
 * the caller's resolve() returns a MAC address. Two UDP sockets exist only to hold multicast group
 * memberships. */
#include "lbnode/network/l2_socket.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/icmp6.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/log.h"

#define READ_BATCH 1000 /* frames per read, so that a flood does not stall lbnode */

static const uint16_t protocols[2] = { ETHERTYPE_ARP, ETHERTYPE_IPV6 };

/* Attaches a classic BPF filter, so that other frames don't wake lbnode. It drops frames for other
 * hosts, and passes only ARP, neighbour solicitations and advertisements, and the replies to
 * lbnode's own IPv6 pings. The last two instructions accept and drop. */
static int attach_filter(int fd)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_PKTTYPE),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_OTHERHOST, 12, 0),
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 12),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETHERTYPE_ARP, 9, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETHERTYPE_IPV6, 0, 9),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 20), /* IPv6 next header */
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 7),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 54), /* ICMPv6 type */
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_SOLICIT, 4, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 3, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ICMP6_ECHO_REPLY, 0, 3),
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 58), /* echo identifier */
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, HF_NEIGHBOUR_PING_ID, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, UINT16_MAX),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	const struct sock_fprog program = { sizeof(code) / sizeof(code[0]), code };

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) ? -errno : 0;
}

static void answer_request(struct hf_l2_socket *l2, uint32_t ifindex, const uint8_t *request,
			   size_t length)
{
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct hf_address address;
	const uint8_t *mac;

	if (hf_neighbour_is_request(request, length, &address) &&
	    (mac = l2->resolve(l2->context, ifindex, &address)))
		hf_l2_socket_send(l2, ifindex, frame,
				  hf_neighbour_write_answer(frame, request, &address, mac));
}

static void read_frames(struct hf_l2_socket *l2, int fd)
{
	uint8_t frame[2 * HF_NEIGHBOUR_FRAME_MAX], mac[6];
	struct hf_address address;

	for (int i = 0; i < READ_BATCH; i++) {
		struct sockaddr_ll from = { 0 };
		socklen_t size = sizeof(from);
		ssize_t length =
			recvfrom(fd, frame, sizeof(frame), 0, (struct sockaddr *)&from, &size);
		enum hf_neighbour_kind kind;

		if (length < 0)
			return;
		/* A looped-back frame is this host's own. It is not reported, but a request in it
		 * is answered. */
		if (from.sll_pkttype != PACKET_LOOPBACK)
			l2->on_any_frame(l2->context, (uint32_t)from.sll_ifindex);
		kind = hf_neighbour_read(frame, (size_t)length, &address, mac);
		if (kind != HF_NEIGHBOUR_OTHER && from.sll_pkttype != PACKET_LOOPBACK)
			l2->on_neighbour(l2->context, kind, from.sll_pkttype == PACKET_HOST,
					 (uint32_t)from.sll_ifindex, &address, mac);
		answer_request(l2, (uint32_t)from.sll_ifindex, frame, (size_t)length);
	}
}

void hf_l2_socket_read(struct hf_l2_socket *l2)
{
	read_frames(l2, l2->fd[0]);
	read_frames(l2, l2->fd[1]);
}

static void on_frames(uv_poll_t *poll, int status, int events)
{
	struct hf_l2_socket *l2 = poll->data;

	(void)events;
	hf_l2_socket_read(l2);
	l2->on_batch_end(l2->context);
	/* libuv stops polling a socket in error. Reading has cleared the error. */
	if (status < 0)
		uv_poll_start(poll, UV_READABLE, on_frames);
}

int hf_l2_socket_open(struct hf_l2_socket *l2)
{
	int err = 0;

	*l2 = (struct hf_l2_socket){ .fd = { -1, -1 } };
	l2->groups_fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	l2->dad_groups_fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	for (int i = 0; i < 2 && !err; i++) {
		l2->fd[i] = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
		err = l2->fd[i] < 0 ? -errno : attach_filter(l2->fd[i]);
	}
	if (err)
		hf_l2_socket_close(l2);
	return err;
}

void hf_l2_socket_close(struct hf_l2_socket *l2)
{
	for (int i = 0; i < 2; i++) {
		if (l2->fd[i] >= 0)
			close(l2->fd[i]);
		l2->fd[i] = -1;
	}
	if (l2->groups_fd >= 0)
		close(l2->groups_fd);
	if (l2->dad_groups_fd >= 0)
		close(l2->dad_groups_fd);
	l2->groups_fd = l2->dad_groups_fd = -1;
}

/* Starts to receive frames, unless that has been done. Each socket is bound to one protocol, since
 * a socket for all protocols would also get a copy of each packet that the host sends. */
void hf_l2_socket_listen(struct hf_l2_socket *l2, uv_loop_t *loop)
{
	if (l2->is_listening || l2->fd[0] < 0)
		return;
	l2->is_listening = true;
	for (int i = 0; i < 2; i++) {
		struct sockaddr_ll at = { .sll_family = AF_PACKET,
					  .sll_protocol = htons(protocols[i]) };

		if (bind(l2->fd[i], (struct sockaddr *)&at, sizeof(at)) < 0)
			hf_error("can't listen for ARP and neighbour discovery: %s",
				 strerror(errno));
		uv_poll_init(loop, &l2->poll[i], l2->fd[i]);
		l2->poll[i].data = l2;
		uv_poll_start(&l2->poll[i], UV_READABLE, on_frames);
	}
}

void hf_l2_socket_stop(struct hf_l2_socket *l2)
{
	for (int i = 0; i < 2 && l2->is_listening; i++)
		uv_close((uv_handle_t *)&l2->poll[i], NULL);
}

void hf_l2_socket_send(const struct hf_l2_socket *l2, uint32_t ifindex, const uint8_t *frame,
		       size_t length)
{
	struct sockaddr_ll to = { .sll_family = AF_PACKET, .sll_ifindex = (int)ifindex };

	memcpy(&to.sll_protocol, frame + offsetof(struct ether_header, ether_type), 2);
	if (sendto(l2->fd[0], frame, length, 0, (const struct sockaddr *)&to, sizeof(to)) < 0)
		hf_debug("a frame of ARP or neighbour discovery is lost: %s", strerror(errno));
}

/* Joins or leaves the solicited-node multicast group of an IPv6 address. Does nothing for IPv4. */
static int set_membership(int fd, uint32_t ifindex, const struct hf_address *address,
			  bool is_wanted)
{
	struct ipv6_mreq group = { .ipv6mr_interface = ifindex };

	if (address->family == 4)
		return 0;
	hf_neighbour_solicited_group(address, group.ipv6mr_multiaddr.s6_addr);
	if (setsockopt(fd, IPPROTO_IPV6, is_wanted ? IPV6_JOIN_GROUP : IPV6_LEAVE_GROUP, &group,
		       sizeof(group)) == 0)
		return 0;
	return errno == EADDRINUSE ? 0 : -errno;
}

/* Two addresses may share a multicast group. Unsubscribing one of them then leaves the group for
 * both, until the caller renews the other's subscription. */
int hf_l2_socket_set_subscription(const struct hf_l2_socket *l2, uint32_t ifindex,
				  const struct hf_address *address, bool is_wanted)
{
	return set_membership(l2->groups_fd, ifindex, address, is_wanted);
}

void hf_l2_socket_join_dad_group(const struct hf_l2_socket *l2, uint32_t ifindex,
				 const struct hf_address *address)
{
	set_membership(l2->dad_groups_fd, ifindex, address, true);
}

/* Leaves all groups for duplicate address detection (DAD) at once, by replacing the socket that has
 * joined them. */
void hf_l2_socket_leave_dad_groups(struct hf_l2_socket *l2)
{
	if (l2->dad_groups_fd < 0)
		return;
	close(l2->dad_groups_fd);
	l2->dad_groups_fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
}
