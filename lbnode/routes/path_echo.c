// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/routes/path_echo.h"

#include <arpa/inet.h>
#include <linux/icmp.h>
#include <netinet/icmp6.h>
#include <sodium.h>
#include <string.h>

#include "lbnode/checksum.h"
#include "lbnode/routes/path_mtu.h"

#define HEADER4 20

struct ping {
	uint8_t type, code;
	uint16_t checksum, id, sequence;
	uint8_t secret[crypto_shorthash_BYTES];
	uint16_t backend, size;
};

_Static_assert(sizeof(struct ping) == HF_PATH_ECHO_BYTES, "no padding");
_Static_assert(HF_PATH_ECHO_KEY == crypto_shorthash_KEYBYTES, "the key is SipHash's");

static void make_secret(const uint8_t *key, uint16_t backend, uint8_t *secret)
{
	crypto_shorthash(secret, (const uint8_t *)&backend, sizeof(backend), key);
}

void hf_path_echo_write(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY], uint16_t backend,
			uint16_t size, uint8_t bytes[HF_PATH_ECHO_BYTES])
{
	struct ping ping = { .type = family == 4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST,
			     .id = htons(backend),
			     .sequence = htons(size),
			     .backend = backend,
			     .size = size };

	make_secret(key, backend, ping.secret);
	/* The kernel fills in the checksum of ICMPv6. All later bytes are 0, and add nothing. */
	ping.checksum = family == 4 ? hf_checksum_of(&ping, sizeof(ping)) : 0;
	memcpy(bytes, &ping, sizeof(ping));
}

enum hf_path_echo_says hf_path_echo_read(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY],
					 const void *message, size_t length,
					 struct hf_path_echo *echo)
{
	size_t header = family == 4 ? HEADER4 : 0;
	uint8_t secret[crypto_shorthash_BYTES];
	struct ping ping;

	echo->mtu = hf_path_mtu_of_ping(family, message, length, &ping, sizeof(ping));
	if (!echo->mtu) {
		if (length < header + sizeof(ping))
			return HF_PATH_ECHO_NOTHING;
		memcpy(&ping, (const uint8_t *)message + header, sizeof(ping));
	}
	make_secret(key, ping.backend, secret);
	if (sodium_memcmp(ping.secret, secret, sizeof(secret)) != 0)
		return HF_PATH_ECHO_NOTHING;
	echo->backend = ping.backend;
	echo->size = ping.size;
	return echo->mtu ? HF_PATH_ECHO_TOO_BIG : HF_PATH_ECHO_ANSWERED;
}
