// SPDX-License-Identifier: BSD-2-Clause
#include "tests/packet/sockets.h"

#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>

#include "lib/kernel/interface_up.h"
#include "lib/kernel/own_addresses.h"
#include "lib/net/sockaddr.h"
#include "tests/unit/unit.h"

void sockets_enter_namespace(void)
{
	assert_int_equal(unshare(CLONE_NEWNET), 0);
	assert_int_equal(hf_interface_set_up("lo"), 0);
	for (uint32_t family = 4; family <= 6; family += 2)
		assert_true(hf_local_route_set(&(struct hf_prefix){ .address.family = family },
					       RTPROT_STATIC, true) >= 0);
}

static socklen_t parse_endpoint(struct sockaddr_storage *out, const char *text, uint16_t port)
{
	struct hf_address address;

	assert_int_equal(hf_address_parse(text, &address), 0);
	return hf_sockaddr_set(out, &address, port);
}

int sockets_connect(uint8_t protocol, const char *own, uint16_t own_port, const char *peer,
		    uint16_t peer_port)
{
	struct sockaddr_storage from, to;
	const socklen_t length = parse_endpoint(&from, own, own_port);
	const int fd =
		socket(from.ss_family, protocol == IPPROTO_TCP ? SOCK_STREAM : SOCK_DGRAM, 0);
	const int yes = 1;

	parse_endpoint(&to, peer, peer_port);
	setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &yes, sizeof(yes));
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	setsockopt(fd, IPPROTO_TCP, TCP_REPAIR, &yes, sizeof(yes));
	assert_int_equal(bind(fd, (struct sockaddr *)&from, length), 0);
	assert_int_equal(connect(fd, (struct sockaddr *)&to, length), 0);
	return fd;
}
