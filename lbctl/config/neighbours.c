// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/neighbours.h"

#include <arpa/inet.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>

#include "lib/base/cleanup.h"
#include "lib/base/time.h"
#include "lib/kernel/subnet.h"
#include "lib/net/neighbour_frame.h"

#define ROUNDS 2 /* each request is sent twice, since a frame may be lost */

static void send_probe(int fd, const struct hf_address *address)
{
	const struct hf_prefix host = hf_prefix_of_host(address);
	struct sockaddr_ll to = { .sll_family = AF_PACKET };
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct ifreq link = { .ifr_name = "" };
	struct hf_address own;
	size_t length;

	if (hf_subnet_find(&host, link.ifr_name, &own) || ioctl(fd, SIOCGIFHWADDR, &link) < 0)
		return;
	length = hf_neighbour_write(frame, HF_NEIGHBOUR_PROBE, address,
				    (const uint8_t *)link.ifr_hwaddr.sa_data);
	to.sll_ifindex = (int)if_nametoindex(link.ifr_name);
	sendto(fd, frame, length, 0, (struct sockaddr *)&to, sizeof(to));
}

static void read_claim(int fd, const struct hf_address *const *addresses, uint32_t count,
		       bool *is_claimed)
{
	uint8_t frame[2 * HF_NEIGHBOUR_FRAME_MAX], mac[ETH_ALEN];
	const ssize_t length = recv(fd, frame, sizeof(frame), MSG_DONTWAIT);
	struct hf_address claimed;

	if (length < 0 || hf_neighbour_read(frame, length, &claimed, mac) != HF_NEIGHBOUR_CLAIM)
		return;
	for (uint32_t i = 0; i < count; i++)
		is_claimed[i] |= hf_address_equal(&claimed, addresses[i]);
}

bool hf_neighbours_probe(const struct hf_address *const *addresses, uint32_t count, int wait_ms,
			 bool *is_claimed)
{
	HF_AUTO_CLOSE int arp = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, htons(ETHERTYPE_ARP));
	HF_AUTO_CLOSE int ipv6 = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, htons(ETHERTYPE_IPV6));
	struct pollfd fds[] = { { arp, POLLIN, 0 }, { ipv6, POLLIN, 0 } };

	if (arp < 0 || ipv6 < 0)
		return false;
	for (int round = 0; round < ROUNDS; round++) {
		const int64_t deadline = hf_now().ms + wait_ms / ROUNDS;
		int64_t remaining_ms;

		for (uint32_t i = 0; i < count; i++)
			send_probe(arp, addresses[i]);
		while ((remaining_ms = deadline - hf_now().ms) > 0 &&
		       poll(fds, 2, (int)remaining_ms) > 0) {
			read_claim(arp, addresses, count, is_claimed);
			read_claim(ipv6, addresses, count, is_claimed);
		}
	}
	return true;
}
