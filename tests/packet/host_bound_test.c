// SPDX-License-Identifier: BSD-2-Clause
/* Services that listen on the loopback address alone answer for the VIP: port 8080 is theirs. The
 * sockets are real, and so is all that the kernel does. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "lbhost/dataplane/socket_programs.h"
#include "lib/bpf/bpffs.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"

#define INSTANCE "host-bound-test"

static const struct family {
	int number, af;
	const char *vip, *only;
} families[] = { { 4, AF_INET, VIP4, "127.0.0.1" }, { 6, AF_INET6, VIP6, "::1" } };

static struct hf_host_address address_of(const struct family *f, const char *text)
{
	struct hf_host_address a = { .family = f->number };

	inet_pton(f->af, text, a.word);
	return a;
}

static void bind_service(const struct family *f, uint16_t protocol)
{
	const struct hf_host_steering_key key = { address_of(f, f->vip), htons(8080), protocol };
	const struct hf_host_listener only = { address_of(f, f->only), htons(8080), true };

	assert_int_equal(bpf_map__update_elem(host_programs->maps.bound, &key, sizeof(key), &only,
					      sizeof(only), 0),
			 0);
}

static int attach_filter(void)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = 1, .attach_point = BPF_TC_INGRESS);
	LIBBPF_OPTS(bpf_tc_opts, filter,
		    .prog_fd = bpf_program__fd(host_programs->progs.holdfast_ports));

	return bpf_tc_hook_create(&hook) || bpf_tc_attach(&hook, &filter);
}

static int begin(void **state)
{
	host_maps_ports = true;
	if (host_begin(state) || unshare(CLONE_NEWNS) ||
	    mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) ||
	    mount("bpf", "/sys/fs/bpf", "bpf", 0, NULL) ||
	    mount("cgroup2", "/sys/fs/cgroup", "cgroup2", 0, NULL))
		return -1;
	for (int i = 0; i < 2; i++) {
		bind_service(&families[i], IPPROTO_TCP);
		bind_service(&families[i], IPPROTO_UDP);
	}
	if (attach_filter() || hf_bpffs_make_dir(INSTANCE) ||
	    hf_socket_programs_attach(INSTANCE, host_programs))
		return -1;
	return hf_socket_programs_attach(INSTANCE, host_programs); /* as the next lbhost does */
}

static struct sockaddr_in6 endpoint(const struct family *f, const char *text, uint16_t port)
{
	struct sockaddr_in6 at = { .sin6_family = AF_INET6, .sin6_port = htons(port) };
	char mapped[64];

	snprintf(mapped, sizeof(mapped), "%s%s", f->number == 4 ? "::ffff:" : "", text);
	inet_pton(AF_INET6, mapped, &at.sin6_addr);
	return at;
}

/* A socket on that address; port 0: any. Waits for nothing longer than two seconds. */
static int open_socket(const struct family *f, int type, const char *text, uint16_t port)
{
	const struct sockaddr_in6 at = endpoint(f, text, port);
	const struct timeval most = { .tv_sec = 2 };
	int fd = socket(AF_INET6, type | SOCK_CLOEXEC, 0), one = 1;

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &most, sizeof(most));
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &one, sizeof(one));
	assert_int_equal(bind(fd, (const struct sockaddr *)&at, sizeof(at)), 0);
	return fd;
}

/* Returns 0 or the errno. */
static int try_connect(const struct family *f, const char *to, uint16_t port)
{
	const struct sockaddr_in6 at = endpoint(f, to, port);
	int fd = open_socket(f, SOCK_STREAM, f->vip, 0), err = 0;

	if (connect(fd, (const struct sockaddr *)&at, sizeof(at)) < 0)
		err = errno;
	close(fd);
	return err;
}

static void connections_reach_it(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		const struct family *f = &families[i];
		int server = open_socket(f, SOCK_STREAM, f->only, 8080);
		struct sockaddr_in6 own, vip = endpoint(f, f->vip, 8080);
		socklen_t length = sizeof(own);
		int fd;

		assert_int_equal(listen(server, 8), 0);
		assert_int_equal(try_connect(f, f->vip, 8080), 0);
		fd = accept(server, NULL, NULL);
		assert_true(fd >= 0);
		assert_int_equal(getsockname(fd, (struct sockaddr *)&own, &length), 0);
		assert_memory_equal(&own.sin6_addr, &vip.sin6_addr, sizeof(own.sin6_addr));
		close(fd);
		close(server);
		assert_int_equal(try_connect(f, f->vip, 8080), ECONNREFUSED);
	}
}

/* As Go's servers listen. */
static void connections_reach_an_mptcp_listener(void **state)
{
	const struct family *f = &families[0];
	const struct sockaddr_in6 at = endpoint(f, f->only, 8080);
	const int one = 1;
	int server;

	(void)state;
	/* Some kernels have it switched off by default. */
	assert_int_equal(system("echo 1 >/proc/sys/net/mptcp/enabled"), 0);
	server = socket(AF_INET6, SOCK_STREAM, IPPROTO_MPTCP);
	setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	assert_int_equal(bind(server, (const struct sockaddr *)&at, sizeof(at)), 0);
	assert_int_equal(listen(server, 8), 0);
	assert_int_equal(try_connect(f, f->vip, 8080), 0);
	close(server);
}

/* Only the port that --port names leads to a service that nobody else should reach. */
static void other_ports_do_not(void **state)
{
	const struct family *f = &families[0];
	int server = open_socket(f, SOCK_STREAM, f->only, 8081);

	(void)state;
	assert_int_equal(listen(server, 8), 0);
	assert_int_equal(try_connect(f, f->vip, 8081), ECONNREFUSED);
	assert_int_equal(try_connect(f, f->only, 8081), 0);
	close(server);
}

/* The service gets a datagram at `to`, and its answer comes from there. */
static void is_answered_from(const struct family *f, int server, int client, const char *to)
{
	struct sockaddr_in6 asked = endpoint(f, to, 8080), from;
	socklen_t length = sizeof(from);
	char text[8];

	assert_int_equal(sendto(client, "ask", 3, 0, (struct sockaddr *)&asked, sizeof(asked)), 3);
	assert_int_equal(recvfrom(server, text, sizeof(text), 0, (struct sockaddr *)&from, &length),
			 3);
	assert_int_equal(sendto(server, "tell", 4, 0, (struct sockaddr *)&from, length), 4);
	length = sizeof(from);
	assert_int_equal(recvfrom(client, text, sizeof(text), 0, (struct sockaddr *)&from, &length),
			 4);
	assert_memory_equal(&from.sin6_addr, &asked.sin6_addr, sizeof(from.sin6_addr));
}

static void datagrams_are_answered_from_where_they_went(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		const struct family *f = &families[i];
		int server = open_socket(f, SOCK_DGRAM, f->only, 8080);
		int client = open_socket(f, SOCK_DGRAM, f->vip, 0);

		is_answered_from(f, server, client, f->vip);
		is_answered_from(f, server, client, f->only);
		close(client);
		close(server);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(connections_reach_it),
		cmocka_unit_test(connections_reach_an_mptcp_listener),
		cmocka_unit_test(other_ports_do_not),
		cmocka_unit_test(datagrams_are_answered_from_where_they_went),
	};

	return cmocka_run_group_tests(tests, begin, host_end);
}
