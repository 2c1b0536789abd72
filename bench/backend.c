// SPDX-License-Identifier: BSD-2-Clause
/* What settled slots cost a backend (docs/internals/connections.md): for each packet, and for each
 * list. As root; a million connections take 4 GB. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "bench/rounds.h"
#include "lbhost/lists/sockets.h"
#include "lib/base/time.h"
#include "lib/packet/returns.h"
#include "tests/packet/host.h"

#define A_PROCESS 1000 /* connections: within any limit on open files */
#define RUNS	  200

/* One at a time, since the program changes the packet. */
static double receive(void *context)
{
	const struct frame *f = context;
	LIBBPF_OPTS(bpf_test_run_opts, run, .data_in = f->bytes, .data_size_in = f->length);
	double sum = 0;

	for (int i = 0; i < RUNS; i++, sum += run.duration)
		if (bpf_prog_test_run_opts(bpf_program__fd(host_programs->progs.holdfast_in),
					   &run) ||
		    run.retval != XDP_PASS)
			errx(1, "lbhost's program does not take the packet");
	return sum / RUNS;
}

static void time_packets(void)
{
	static struct frame inner, next, first;
	static struct contender turns[] = { { .run = receive, .context = &next },
					    { .run = receive, .context = &first } };
	int connection = host_connect(4);

	/* A packet without data continues itself (lbhost/bpf/fast_path.h). */
	frame_flow(&inner, IPPROTO_TCP, CLIENT4, 1234, VIP4, 80, HF_TCP_ACK, 0);
	host_ipip(&next, &inner, NODE6, BACKEND6);
	host_client_packet(&inner, 4, HF_TCP_ACK);
	host_ipip(&first, &inner, NODE6, BACKEND6);
	next.bytes[next.l3 + offsetof(struct ipv6hdr, hop_limit)] = HF_RETURN_TTL;
	first.bytes[first.l3 + offsetof(struct ipv6hdr, hop_limit)] = HF_RETURN_TTL;
	take_turns(turns, 2, 0, 1);
	printf("a packet: %.0f ns, and %.0f more for the first of a train\n",
	       cost_of(&turns[0]).middle, cost_above(&turns[1], &turns[0]).middle);
	close(connection);
}

/* Without a packet (TCP_REPAIR), from the benchmarking network 198.18.0.0/15. */
static void make_connection(uint32_t number)
{
	const struct sockaddr_in vip = {
		AF_INET, htons(1 + number / A_PROCESS), { inet_addr(VIP4) }, { 0 }
	};
	const struct sockaddr_in client = {
		AF_INET, htons(4242), { htonl(0xc6120000 + number % A_PROCESS) }, { 0 }
	};
	int fd = socket(AF_INET, SOCK_STREAM, 0), yes = 1;

	if (setsockopt(fd, IPPROTO_TCP, TCP_REPAIR, &yes, sizeof(yes)) ||
	    bind(fd, (const struct sockaddr *)&vip, sizeof(vip)) ||
	    connect(fd, (const struct sockaddr *)&client, sizeof(client)))
		err(1, "can't make a connection");
}

static void start_holder(uint32_t first)
{
	int ready[2];
	char byte = 0;

	if (pipe(ready))
		err(1, "can't make a pipe");
	if (fork() == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		for (uint32_t i = 0; i < A_PROCESS; i++)
			make_connection(first + i);
		_exit(write(ready[1], &byte, 1) == 1 && pause());
	}
	close(ready[1]);
	if (read(ready[0], &byte, 1) != 1)
		errx(1, "no more than %u connections", first);
	close(ready[0]);
}

int main(void)
{
	static const struct hf_host_settings settings;
	uint32_t open = 0;

	setlinebuf(stdout);
	if (host_begin(NULL))
		errx(1, "can't load lbhost's programs; run it as root");
	time_packets();
	for (uint32_t count = 10000; count <= 1000000; count *= 10) {
		struct hf_ms began;
		size_t length;
		char *list;

		for (; open < count; open += A_PROCESS)
			start_holder(open);
		began = hf_now();
		if (hf_sockets_list(&settings, NULL, &list, &length))
			errx(1, "can't list connections");
		printf("a list of %7u connections: %4ld ms, %8zu bytes\n", count,
		       (long)(hf_now().ms - began.ms), length);
		free(list);
	}
	return 0;
}
