// SPDX-License-Identifier: BSD-2-Clause
/* The process that resolves names reads resolv.conf although Landlock confines it. */
#include <arpa/inet.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbnode/discovery/resolver.h"
#include "lib/daemon/child.h"
#include "tests/unit/unit.h"

/* As systemd-resolved(8) advises. Without the file, c-ares asks 127.0.0.1. */
static const char machine[] = "set -e; mount --make-rprivate /; ip link set lo up;"
			      "mount -t tmpfs tmp /usr/lib/systemd;"
			      "mount -t tmpfs tmp /etc;"
			      "echo nameserver 127.0.0.53 >/usr/lib/systemd/resolv.conf;"
			      "ln -s ../usr/lib/systemd/resolv.conf /etc/resolv.conf";

static void follows_a_link_to_systemds_file(void **state)
{
	const struct sockaddr_in stub = { .sin_family = AF_INET,
					  .sin_port = htons(53),
					  .sin_addr = { inet_addr("127.0.0.53") } };
	Holdfast__FollowName follow = HOLDFAST__FOLLOW_NAME__INIT;
	Holdfast__ToResolver order = HOLDFAST__TO_RESOLVER__INIT;
	struct pollfd server = { .events = POLLIN };
	int pair[2];

	(void)state;
	assert_int_equal(unshare(CLONE_NEWNS | CLONE_NEWNET), 0);
	assert_int_equal(system(machine), 0);
	server.fd = socket(AF_INET, SOCK_DGRAM, 0);
	assert_int_equal(bind(server.fd, (const struct sockaddr *)&stub, sizeof(stub)), 0);
	assert_int_equal(hf_seqpacket_pair(pair), 0);
	if (fork() == 0) {
		close(pair[0]);
		dup2(pair[1], HF_CHILD_PARENT_FD);
		_exit(hf_resolver_main());
	}
	follow.name = "web.lab.test";
	follow.ipv4 = true;
	order.what_case = HOLDFAST__TO_RESOLVER__WHAT_FOLLOW;
	order.follow = &follow;
	assert_int_equal(hf_seqpacket_send(pair[0], &order.base, -1), 0);
	assert_int_equal(poll(&server, 1, 20000), 1);
	close(pair[0]);
	wait(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(follows_a_link_to_systemds_file) };

	return cmocka_run_group_tests_name("resolver", tests, NULL, NULL);
}
