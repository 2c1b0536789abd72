// SPDX-License-Identifier: BSD-2-Clause
/* Raw ICMP and ICMPv6 sockets on the event loop. They receive routers' "packet too big" errors and,
 * optionally, echo replies. */
#include "lbnode/network/kernel/icmp_listener.h"

#include <errno.h>
#include <linux/icmp.h>
#include <linux/sock_diag.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define MESSAGE_MAX 2048
#define READ_BATCH  64	      /* limit on the messages that are read at once */
#define PING_BUFFER (4 << 20) /* bytes; for the replies to several ticks' jumbo pings */

static void enlarge_buffers(int fd)
{
	const int size = PING_BUFFER;

	setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
	setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
}

bool hf_icmp_listener_open(struct hf_icmp_listener *listener, bool is_for_pings)
{
	const int type = SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, on = 1;
	/* In this mode the kernel sets "don't fragment", and sends a large ping even if it knows of
	 * a smaller path MTU. */
	const int pmtu_mode = IP_PMTUDISC_PROBE;
	const int fd4 = listener->sockets[0].fd = socket(AF_INET, type, IPPROTO_ICMP);
	const int fd6 = listener->sockets[1].fd = socket(AF_INET6, type, IPPROTO_ICMPV6);
	struct icmp_filter blocked = { ~(1U << ICMP_DEST_UNREACH) };
	struct icmp6_filter wanted;

	ICMP6_FILTER_SETBLOCKALL(&wanted);
	ICMP6_FILTER_SETPASS(ICMP6_PACKET_TOO_BIG, &wanted);
	if (is_for_pings) {
		blocked.data &= ~(1U << ICMP_ECHOREPLY);
		ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &wanted);
	}
	if (fd4 >= 0) {
		setsockopt(fd4, SOL_RAW, ICMP_FILTER, &blocked, sizeof(blocked));
		setsockopt(fd4, IPPROTO_IP, IP_MTU_DISCOVER, &pmtu_mode, sizeof(pmtu_mode));
	}
	if (fd6 >= 0) {
		setsockopt(fd6, IPPROTO_ICMPV6, ICMP6_FILTER, &wanted, sizeof(wanted));
		setsockopt(fd6, IPPROTO_IPV6, IPV6_MTU_DISCOVER, &pmtu_mode, sizeof(pmtu_mode));
		setsockopt(fd6, IPPROTO_IPV6, IPV6_RECVPKTINFO, &on, sizeof(on));
	}
	for (int i = 0; i < 2 && is_for_pings; i++)
		if (listener->sockets[i].fd >= 0)
			enlarge_buffers(listener->sockets[i].fd);
	/* A kernel without IPv6 is no error. */
	return fd4 >= 0 && (fd6 >= 0 || errno == EAFNOSUPPORT);
}

void hf_icmp_listener_close(struct hf_icmp_listener *listener)
{
	for (int i = 0; i < 2; i++)
		if (listener->sockets[i].fd >= 0)
			close(listener->sockets[i].fd);
}

uint32_t hf_icmp_listener_count_drops(const struct hf_icmp_listener *listener)
{
	uint32_t drops = 0;

	for (int i = 0; i < 2; i++) {
		uint32_t memory[SK_MEMINFO_VARS] = { 0 };

		getsockopt(listener->sockets[i].fd, SOL_SOCKET, SO_MEMINFO, memory,
			   &(socklen_t){ sizeof(memory) });
		drops += memory[SK_MEMINFO_DROPS];
	}
	return drops;
}

static void read_messages(struct hf_icmp_listener *listener, uint32_t family)
{
	for (int i = 0; i < READ_BATCH; i++) {
		uint32_t message[MESSAGE_MAX / sizeof(uint32_t)];
		char control[CMSG_SPACE(sizeof(struct in6_pktinfo))];
		struct iovec iov = { message, sizeof(message) };
		struct msghdr m = { .msg_iov = &iov,
				    .msg_iovlen = 1,
				    .msg_control = control,
				    .msg_controllen = sizeof(control) };
		ssize_t length = recvmsg(listener->sockets[family == 6].fd, &m, 0);
		struct hf_address receiver = { .family = family };

		if (length < 0)
			return;
		for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c))
			if (c->cmsg_level == IPPROTO_IPV6 && c->cmsg_type == IPV6_PKTINFO)
				memcpy(receiver.word,
				       &((struct in6_pktinfo *)CMSG_DATA(c))->ipi6_addr,
				       sizeof(receiver.word));
		listener->handler(listener->context, &receiver, message, length);
	}
}

static void on_message(uv_poll_t *handle, int status, int events)
{
	struct hf_icmp_listener *listener = handle->data;

	(void)events;
	read_messages(listener, handle == &listener->sockets[0].poll ? 4 : 6);
	/* libuv stops polling a socket in error. Reading has cleared the error. */
	if (status < 0)
		uv_poll_start(handle, UV_READABLE, on_message);
}

void hf_icmp_listener_start(struct hf_icmp_listener *listener, uv_loop_t *loop,
			    hf_icmp_handler handler, void *context)
{
	listener->handler = handler;
	listener->context = context;
	for (struct hf_icmp_socket *sock = listener->sockets; sock < listener->sockets + 2;
	     sock++) {
		if (sock->fd < 0)
			continue;
		uv_poll_init(loop, &sock->poll, sock->fd);
		sock->poll.data = listener;
		uv_poll_start(&sock->poll, UV_READABLE, on_message);
	}
}

void hf_icmp_listener_stop(struct hf_icmp_listener *listener)
{
	for (int i = 0; i < 2; i++)
		if (listener->sockets[i].fd >= 0)
			uv_close((uv_handle_t *)&listener->sockets[i].poll, NULL);
}
