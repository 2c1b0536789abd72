// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as what comes back from a ping that measures a path. Without its secret they say
 * nothing; with it, whatever sizes they have, a search goes on. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/network/core/path_echo.h"
#include "lbnode/network/core/pmtu_search.h"

#define BACKEND 7
#define ICMP	20 /* where it begins behind an IPv4 header */

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static const uint8_t key[HF_PATH_ECHO_KEY_SIZE] = { 1, 2, 3 };

static void must(bool condition)
{
	if (!condition)
		abort();
}

/* Of the exact size, so that AddressSanitizer sees a byte too far. */
static enum hf_path_echo_kind read_copy(uint32_t family, const uint8_t *bytes, size_t length,
					struct hf_path_echo *echo)
{
	void *message = malloc(length ? length : 1);
	enum hf_path_echo_kind says;

	must(message);
	memcpy(message, bytes, length);
	says = hf_path_echo_parse(family, key, message, length, echo);
	free(message);
	return says;
}

/* A wrong checksum would hide what is behind it. */
static void sum_icmp(uint8_t *message, size_t length)
{
	uint32_t sum = 0;

	message[ICMP + 2] = message[ICMP + 3] = 0;
	for (size_t i = ICMP; i < length; i++)
		sum += i % 2 ? message[i] : message[i] << 8;
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	message[ICMP + 2] = ~sum >> 8;
	message[ICMP + 3] = ~sum;
}

/* An answer in which the bytes at `at` are a ping's of this size. */
static void answer_search(uint32_t family, const uint8_t *bytes, size_t length, size_t at,
			  uint16_t size)
{
	struct hf_pmtu_search search = { 0 };
	struct hf_path_echo echo;
	uint8_t message[256];
	uint16_t limit = 0, sent;

	length = length < sizeof(message) ? length : sizeof(message);
	memcpy(message, bytes, length);
	if (at + HF_PATH_ECHO_BYTES > length)
		return;
	hf_path_echo_write(family, key, BACKEND, size, message + at);
	if (family == 4 && at > ICMP)
		sum_icmp(message, length);
	sent = hf_pmtu_search_tick(&search, 1500, HF_MS(1000));
	switch (read_copy(family, message, length, &echo)) {
	case HF_PATH_ECHO_ANSWERED:
		must(echo.backend == BACKEND && echo.size == size);
		must(!hf_pmtu_search_on_reply(&search, echo.size, HF_MS(1010), &limit) ||
		     (size == sent && !limit));
		break;
	case HF_PATH_ECHO_TOO_BIG:
		must(echo.backend == BACKEND && echo.size == size && echo.mtu);
		if (hf_pmtu_search_on_too_big(&search, echo.size, echo.mtu, HF_MS(1010)))
			must(hf_pmtu_search_tick(&search, 1500, HF_MS(1010)) == echo.mtu);
		break;
	case HF_PATH_ECHO_NOTHING:
		break;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static const size_t places[] = { 0, ICMP, 48 };
	struct hf_path_echo echo;

	for (uint32_t family = 4; family <= 6; family += 2) {
		must(read_copy(family, bytes, length, &echo) == HF_PATH_ECHO_NOTHING);
		for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++)
			answer_search(family, bytes, length, places[i], length % 2 ? 1500 : length);
	}
	return 0;
}
