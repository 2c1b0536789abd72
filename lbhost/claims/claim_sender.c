// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/claims/claim_sender.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbhost/claims/claim.h"
#include "lbhost/vips.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"
#include "lib/packet/base.h"

void hf_claim_sender_open(struct hf_claim_sender *s)
{
	s->ipv4 = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	s->ipv6 = socket(AF_INET6, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	s->has_warned = false;
}

void hf_claim_sender_close(struct hf_claim_sender *s)
{
	if (s->ipv4 >= 0)
		close(s->ipv4);
	if (s->ipv6 >= 0)
		close(s->ipv6);
}

/* Adds the control message that sets the source address. The message's control buffer must be large
 * enough. */
static void set_source_cmsg(struct msghdr *message, int level, int type, const void *info,
			    size_t length)
{
	struct cmsghdr *header = message->msg_control;

	message->msg_controllen = CMSG_SPACE(length);
	header->cmsg_level = level;
	header->cmsg_type = type;
	header->cmsg_len = CMSG_LEN(length);
	memcpy(CMSG_DATA(header), info, length);
}

/* Logs the first failure only: there may be thousands a second. */
static void warn_once(struct hf_claim_sender *s, const struct hf_address *node)
{
	int err = errno;

	if (s->has_warned || err == EAGAIN || err == EWOULDBLOCK || err == ENOBUFS)
		return;
	hf_warning("can't report a connection to its node: %s; is there a route to %s?",
		   strerror(err), HF_ADDRESS_STR(node));
	s->has_warned = true;
}

void hf_claim_sender_send(struct hf_claim_sender *s, const struct hf_host_claim *claim)
{
	const struct hf_address node = hf_address_of_key(&claim->node);
	const struct in_pktinfo ipv4 = { .ipi_spec_dst.s_addr = claim->own.word[0] };
	struct in6_pktinfo ipv6 = { .ipi6_ifindex = 0 };
	_Alignas(struct cmsghdr) char from[CMSG_SPACE(sizeof(ipv6))] = { 0 };
	struct sockaddr_storage to;
	uint8_t bytes[HF_CLAIM_BYTES];
	struct iovec content = { bytes, sizeof(bytes) };
	struct msghdr message = {
		.msg_name = &to, .msg_iov = &content, .msg_iovlen = 1, .msg_control = from
	};

	hf_claim_write(claim, bytes);
	message.msg_namelen = hf_sockaddr_set(&to, &node, HF_GUE_PORT);
	memcpy(&ipv6.ipi6_addr, claim->own.word, sizeof(ipv6.ipi6_addr));
	if (node.family == 4)
		set_source_cmsg(&message, IPPROTO_IP, IP_PKTINFO, &ipv4, sizeof(ipv4));
	else
		set_source_cmsg(&message, IPPROTO_IPV6, IPV6_PKTINFO, &ipv6, sizeof(ipv6));
	if (sendmsg(node.family == 4 ? s->ipv4 : s->ipv6, &message, MSG_NOSIGNAL) < 0)
		warn_once(s, &node);
}
