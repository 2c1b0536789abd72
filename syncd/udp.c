// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/udp.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/net/sockaddr.h"

/* Up to BATCHES * HF_UDP_BATCH datagrams are read before the loop handles other events. */
#define BATCHES 8
/* Size of each socket buffer in bytes: about 50 ms of flow records at the peak rate. */
#define BUFFER	     (4 << 20)
#define IPV4_HEADERS 28
#define IPV6_HEADERS 48

static void set_mtu_discovery(int fd, int mode)
{
	setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, &mode, sizeof(mode));
}

/* Allows fragmentation, so that a datagram that is too large for its path still arrives. */
static void set_options(int fd)
{
	const int size = BUFFER;

	set_mtu_discovery(fd, IP_PMTUDISC_DONT);
	/* Root may exceed net.core.rmem_max. */
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)) < 0)
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
	if (setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size)) < 0)
		setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
}

static int receive_datagrams(struct hf_udp *u)
{
	struct sockaddr_storage from[HF_UDP_BATCH];
	struct mmsghdr messages[HF_UDP_BATCH];
	struct iovec parts[HF_UDP_BATCH];
	struct hf_gossip_address endpoint;
	int count;

	for (int i = 0; i < HF_UDP_BATCH; i++) {
		parts[i] = (struct iovec){ u->bytes[i], sizeof(u->bytes[i]) };
		messages[i].msg_hdr = (struct msghdr){
			.msg_name = &from[i],
			.msg_namelen = sizeof(from[i]),
			.msg_iov = &parts[i],
			.msg_iovlen = 1,
		};
	}
	count = recvmmsg(u->fd, messages, HF_UDP_BATCH, MSG_DONTWAIT, NULL);
	for (int i = 0; i < count; i++)
		if (hf_sockaddr_get((struct sockaddr *)&from[i], &endpoint.address, &endpoint.port))
			hf_sync_receive(u->syncd->sync, &endpoint, u->bytes[i], messages[i].msg_len,
					hf_now_us());
	return count;
}

static void on_datagrams(uv_poll_t *handle, int status, int events)
{
	HF_TIMED_STEP("reading gossip");
	struct hf_udp *u = handle->data;

	(void)events;
	for (int i = 0; i < BATCHES; i++)
		if (receive_datagrams(u) < HF_UDP_BATCH)
			break;
	/* libuv stops polling after an error. Reading has cleared the error, so start again. */
	if (status < 0)
		uv_poll_start(handle, UV_READABLE, on_datagrams);
}

int hf_udp_bind(const struct hf_gossip_address *endpoint)
{
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, &endpoint->address, endpoint->port);
	const int fd = socket(address.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	int err;

	if (fd < 0)
		return -errno;
	if (bind(fd, (struct sockaddr *)&address, length) < 0) {
		err = -errno;
		close(fd);
		return err;
	}
	set_options(fd);
	return fd;
}

int hf_udp_open(struct hf_udp *u, struct hf_syncd *syncd, const struct hf_gossip_address *endpoint)
{
	u->syncd = syncd;
	u->poll.data = u;
	u->fd = hf_udp_bind(endpoint);
	if (u->fd < 0) {
		hf_error("can't listen on UDP %s: %s; is it an address of this node, and the port "
			 "free? (node.gossip_address, cluster.port)",
			 HF_ENDPOINT_STR(&endpoint->address, endpoint->port), strerror(-u->fd));
		return u->fd;
	}
	return uv_poll_init(&syncd->loop, &u->poll, u->fd)
		       ?: uv_poll_start(&u->poll, UV_READABLE, on_datagrams);
}

void hf_udp_replace(struct hf_udp *u, int fd)
{
	uv_poll_stop(&u->poll);
	dup3(fd, u->fd, O_CLOEXEC); /* can't fail: both are open */
	uv_poll_start(&u->poll, UV_READABLE, on_datagrams);
}

/* A datagram that can't be sent is treated as lost on the wire, so errors are ignored. */
void hf_udp_send(void *udp, const struct hf_gossip_address *to, const uint8_t *bytes, size_t length)
{
	struct hf_udp *u = udp;
	struct sockaddr_storage address;
	socklen_t size = hf_sockaddr_set(&address, &to->address, to->port);

	if (size)
		sendto(u->fd, bytes, length, MSG_DONTWAIT | MSG_NOSIGNAL,
		       (struct sockaddr *)&address, size);
}

/* Uses IP_PMTUDISC_WANT, as TCP does: the kernel sets DF, but fragments locally once ICMP has
 * reported a smaller MTU. So the datagram keeps getting lost only on a true MTU black hole. */
void hf_udp_send_unfragmented(void *udp, const struct hf_gossip_address *to, const uint8_t *bytes,
			      size_t length)
{
	const struct hf_udp *u = udp;

	set_mtu_discovery(u->fd, IP_PMTUDISC_WANT);
	hf_udp_send(udp, to, bytes, length);
	set_mtu_discovery(u->fd, IP_PMTUDISC_DONT);
}

int hf_udp_find_route(const struct hf_gossip_address *to, struct hf_address *source,
		      uint32_t *datagram_size)
{
	struct sockaddr_storage address;
	socklen_t length = hf_sockaddr_set(&address, &to->address, to->port);
	HF_AUTO_CLOSE int fd = socket(address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	int mtu = 0;
	bool v4 = to->address.family == 4;
	struct hf_gossip_address own;

	if (fd < 0 || connect(fd, (struct sockaddr *)&address, length) < 0 ||
	    getsockname(fd, (struct sockaddr *)&address, &length) < 0 ||
	    getsockopt(fd, v4 ? IPPROTO_IP : IPPROTO_IPV6, v4 ? IP_MTU : IPV6_MTU, &mtu,
		       &(socklen_t){ sizeof(mtu) }) < 0)
		return -errno;
	if (!hf_sockaddr_get((struct sockaddr *)&address, &own.address, &own.port))
		return -EAFNOSUPPORT;
	*source = own.address;
	mtu -= v4 ? IPV4_HEADERS : IPV6_HEADERS;
	*datagram_size = MIN(MAX(mtu, HF_SYNC_DATAGRAM_MIN), HF_SYNC_DATAGRAM_MAX);
	return 0;
}
