// SPDX-License-Identifier: BSD-2-Clause
/* Which ports `lbctl join` calls closed. A listener with a full queue drops SYNs. */
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <sys/time.h>
#include <unistd.h>

#include "lbctl/setup/firewall.h"
#include "lib/net/sockaddr.h"
#include "tests/unit/unit.h"

static struct hf_config config;
static struct hf_address host;
static int listener, queued;

static int fill_queue(void **state)
{
	struct sockaddr_in in = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	struct sockaddr *at = (struct sockaddr *)&in;
	uint16_t port;

	(void)state;
	listener = socket(AF_INET, SOCK_STREAM, 0);
	queued = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(listener, at, sizeof(in)) || listen(listener, 0) ||
	    getsockname(listener, at, &(socklen_t){ sizeof(in) }) ||
	    connect(queued, at, sizeof(in)))
		return -1;
	hf_sockaddr_get(at, &host, &port);
	config.cluster.port = port;
	return poll(&(struct pollfd){ .fd = listener, .events = POLLIN }, 1, 10000) != 1;
}

static int close_sockets(void **state)
{
	(void)state;
	return close(queued) | close(listener);
}

static bool is_called_closed(void)
{
	char text[HF_CLOSED_TEXT];

	return hf_firewall_find_closed(&config, &host, text)[0];
}

static void a_silent_port_is_closed(void **state)
{
	(void)state;
	assert_true(is_called_closed());
}

static void a_port_without_a_listener_is_open(void **state)
{
	(void)state;
	assert_int_equal(shutdown(listener, SHUT_RDWR), 0);
	assert_false(is_called_closed());
}

static void make_room(int signal_number)
{
	(void)signal_number;
	close(accept(listener, NULL, NULL));
}

/* The second SYN gets the answer. */
static void an_interrupted_wait_goes_on(void **state)
{
	(void)state;
	signal(SIGALRM, make_room);
	setitimer(ITIMER_REAL, &(struct itimerval){ .it_value.tv_usec = 50000 }, NULL);
	assert_false(is_called_closed());
}

#define WITH_FULL_QUEUE(test) cmocka_unit_test_setup_teardown(test, fill_queue, close_sockets)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_FULL_QUEUE(a_silent_port_is_closed),
		WITH_FULL_QUEUE(a_port_without_a_listener_is_open),
		WITH_FULL_QUEUE(an_interrupted_wait_goes_on),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
