// SPDX-License-Identifier: BSD-2-Clause
/* Builds the ICMP and ICMPv6 pings that probe paths to backends, and parses their replies and
 * routers' "too big" errors about them. Each ping carries the backend's id, its own size, and a
 * secret: a keyed hash of that id, which authenticates the replies. */
#include "lbnode/network/core/path_echo.h"

#include <arpa/inet.h>
#include <linux/icmp.h>
#include <netinet/icmp6.h>
#include <sodium.h>
#include <string.h>

#include "lbnode/bpf/hot/outer.h"
#include "lbnode/network/core/checksum.h"
#include "lbnode/network/core/path_mtu.h"

#define IPV4_HEADER 20

struct ping {
	uint8_t type, code;
	uint16_t checksum, id, sequence;
	uint8_t secret[crypto_shorthash_BYTES];
	uint16_t backend, size;
};

_Static_assert(sizeof(struct ping) == HF_PATH_ECHO_BYTES, "no padding");
_Static_assert(HF_PATH_ECHO_KEY_SIZE == crypto_shorthash_KEYBYTES, "the key is SipHash's");

static void make_secret(const uint8_t *key, uint16_t backend, uint8_t *secret)
{
	crypto_shorthash(secret, (const uint8_t *)&backend, sizeof(backend), key);
}

void hf_path_echo_write(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE], uint16_t backend,
			uint16_t size, uint8_t bytes[HF_PATH_ECHO_BYTES])
{
	struct ping ping = { .type = family == 4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST,
			     .id = htons(backend),
			     .sequence = htons(size),
			     .backend = backend,
			     .size = size };

	make_secret(key, backend, ping.secret);
	/* The kernel fills in the checksum of ICMPv6. For ICMP, summing the struct is enough, since
	 * the padding after it is all zeros. */
	ping.checksum = family == 4 ? hf_checksum_of(&ping, sizeof(ping)) : 0;
	memcpy(bytes, &ping, sizeof(ping));
}

/* Wraps a ping in Ethernet and IP headers, and returns the frame's length. This frame bypasses the
 * kernel, so the ICMPv6 checksum is computed here. */
size_t hf_path_echo_write_frame(uint8_t frame[HF_PATH_ECHO_FRAME_MAX], const struct hf_nexthop *hop,
				const struct hf_address *from, const struct hf_address *to,
				const uint8_t bytes[HF_PATH_ECHO_BYTES])
{
	const bool is_ipv4 = to->family == 4;
	const size_t ip_length = is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	uint32_t ethernet[HF_L2_LENGTH_MAX / 4 + 1], header[sizeof(struct ipv6hdr) / 4];
	const size_t l2_length =
		hf_write_ethernet(ethernet, hop, htons(is_ipv4 ? ETH_P_IP : ETH_P_IPV6)) -
		(void *)ethernet;
	struct hf_outer_header ip = { .protocol = is_ipv4 ? IPPROTO_ICMP : IPPROTO_ICMPV6 };
	uint64_t pseudo_header_sum = htons(IPPROTO_ICMPV6 + HF_PATH_ECHO_BYTES);
	struct ping ping;

	memcpy(&ping, bytes, sizeof(ping));
	/* Copy the addresses, and add them to the sum of the IPv6 pseudo-header. */
	for (int i = 0; i < 4; i++) {
		pseudo_header_sum += ip.source[i] = from->word[i];
		pseudo_header_sum += ip.destination[i] = to->word[i];
	}
	if (is_ipv4) {
		hf_write_ipv4((void *)header, &ip, ip_length + sizeof(ping));
	} else {
		hf_write_ipv6((void *)header, &ip, sizeof(ping));
		ping.checksum = hf_checksum_fold(pseudo_header_sum +
						 (uint16_t)~hf_checksum_of(&ping, sizeof(ping)));
	}
	memcpy(frame, ethernet, l2_length);
	memcpy(frame + l2_length, header, ip_length);
	memcpy(frame + l2_length + ip_length, &ping, sizeof(ping));
	return l2_length + ip_length + sizeof(ping);
}

enum hf_path_echo_kind hf_path_echo_parse(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE],
					  const void *message, size_t length,
					  struct hf_path_echo *echo)
{
	size_t header_length = family == 4 ? IPV4_HEADER : 0;
	uint8_t secret[crypto_shorthash_BYTES];
	struct ping ping;

	/* Either the message is a "too big" error that quotes the ping, or else it is an echo
	 * reply. */
	echo->mtu = hf_path_mtu_parse_ping_report(family, message, length, &ping, sizeof(ping));
	if (!echo->mtu) {
		if (length < header_length + sizeof(ping))
			return HF_PATH_ECHO_NOTHING;
		memcpy(&ping, (const uint8_t *)message + header_length, sizeof(ping));
	}
	make_secret(key, ping.backend, secret);
	if (sodium_memcmp(ping.secret, secret, sizeof(secret)) != 0)
		return HF_PATH_ECHO_NOTHING;
	echo->backend = ping.backend;
	echo->size = ping.size;
	return echo->mtu ? HF_PATH_ECHO_TOO_BIG : HF_PATH_ECHO_ANSWERED;
}
