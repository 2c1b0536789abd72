// SPDX-License-Identifier: BSD-2-Clause
/* The kernel gives lbhost the sockets of its VIPs, and no others. */
#include <sched.h>
#include <stdlib.h>
#include <string.h>

#include "lbhost/lists/sockets.h"
#include "lib/base/format.h"
#include "lib/net/sockaddr.h"
#include "tests/unit/unit.h"

#define PORT	  80 /* of a listener for both families */
#define IPV4_PORT 81

static const char *const addresses[] = { "203.0.113.10", "203.0.113.70", "192.0.2.21",
					 "2001:db8:cafe::10", "2001:db8:be::21" };
#define ADDRESSES (sizeof(addresses) / sizeof(addresses[0]))

/* It stays open until the test ends. Returns whether that has worked. */
static bool open_socket(const char *text, uint16_t port, bool listens)
{
	struct sockaddr_storage at;
	struct hf_address address;
	socklen_t length;
	int fd;

	hf_address_parse(text, &address);
	length = hf_sockaddr_set(&at, &address, port);
	fd = socket(at.ss_family, SOCK_STREAM, 0);
	if (fd < 0)
		return false;
	if (!listens)
		return connect(fd, (struct sockaddr *)&at, length) == 0;
	return bind(fd, (struct sockaddr *)&at, length) == 0 && listen(fd, 16) == 0;
}

static int make_connections(void **state)
{
	bool is_fine = unshare(CLONE_NEWNET) == 0 && system("ip link set lo up") == 0 &&
		       open_socket("::", PORT, true) && open_socket("0.0.0.0", IPV4_PORT, true);

	(void)state;
	for (size_t i = 0; i < ADDRESSES && is_fine; i++)
		is_fine = system(HF_FORMAT("ip address add %s dev lo %s", addresses[i],
					   strchr(addresses[i], ':') ? "nodad" : "")) == 0 &&
			  open_socket(addresses[i], PORT, false);
	return !is_fine || !open_socket(addresses[0], IPV4_PORT, false);
}

/* Adds 1 to the hexadecimal digit of the server's address, counted from the left. */
static bool count_socket(void *digits, const struct hf_socket *socket)
{
	for (size_t i = 0; i < ADDRESSES && socket->port <= IPV4_PORT; i++)
		if (strcmp(HF_ADDRESS_STR(&socket->local), addresses[i]) == 0)
			*(uint32_t *)digits += 1U << 4 * (ADDRESSES - 1 - i);
	return true;
}

static uint32_t count_with(struct hf_host_settings *s, const char *further_vips)
{
	uint32_t digits = 0;

	if (further_vips)
		hf_prefix_parse(further_vips,
				&s->allowed[HF_HOST_VIP][s->allowed_count[HF_HOST_VIP]++]);
	assert_int_equal(hf_sockets_each_at_vips(s, HF_STATES_RECEIVING, count_socket, &digits), 0);
	return digits;
}

static void only_sockets_of_vips_are_read(void **state)
{
	static struct hf_host_settings s;

	(void)state;
	assert_int_equal(count_with(&s, NULL), 0x21111);
	assert_int_equal(count_with(&s, "203.0.113.10"), 0x20000);
	assert_int_equal(count_with(&s, "2001:db8:cafe::/64"), 0x20010);
	while (s.allowed_count[HF_HOST_VIP] < HF_HOST_PREFIXES_MAX - 1)
		assert_int_equal(count_with(&s, "198.51.100.0/24"), 0x20010);
	assert_int_equal(count_with(&s, "203.0.113.64/28"), 0x21010);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(only_sockets_of_vips_are_read) };

	return cmocka_run_group_tests(tests, make_connections, NULL);
}
