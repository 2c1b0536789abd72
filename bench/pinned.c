// SPDX-License-Identifier: BSD-2-Clause
/*
 * Gives packets to the programs of real nodes, for bench/cliffs and bench/busy-pool. No packet is
 * sent.
 *
 *	bench_pinned compare PROGRAM CONTROL	prints the ratio of their rates, and its quartiles
 *	bench_pinned tcp|udp PROGRAM		begins many flows to the other VIP
 *	bench_pinned load PROGRAM SECONDS	keeps beginning flows, and prints its share of the
 *						floor's rate
 *
 * Programs are given by their paths in bpffs. Each node has the interface IFINDEX.
 */
#include <bpf/bpf.h>
#include <err.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "bench/cases.h"
#include "bench/rounds.h"
#include "lib/packet/parse.h"
#include "floor.skel.h"

#define IFINDEX	    100
#define VIP	    "203.0.113.10"
#define OTHER_VIP   "203.0.113.20"
#define FLOWS	    (1 << 19)
#define OTHER_FLOWS (1 << 17)
#define RUNS	    10000
#define PARTS	    16 /* each with new wrappers, whose places in memory make a difference */

/* The load: 20,000 connections of six packets, and 2,000 UDP flows, a second. */
#define LOAD_FLOWS	 (1 << 24)
#define TURNS_A_SECOND	 20
#define SEGMENTS_A_TURN	 6000
#define DATAGRAMS_A_TURN 100
#define LOAD_SECONDS_MAX 60

struct sender {
	struct bench bench;
	struct bench_case of;
	struct wrapped program;
};

static void open_sender(struct sender *s, const char *path, const char *vip, uint8_t protocol,
			uint8_t tcp_flags)
{
	const int program = bpf_obj_get(path);

	if (program < 0)
		err(1, "can't open %s", path);
	s->of.flows = strcmp(vip, VIP) == 0 ? FLOWS : OTHER_FLOWS;
	s->bench.of = &s->of;
	frame_flow(&s->bench.frame, protocol, "192.0.2.99", 1024, vip, 80, tcp_flags, 10);
	wrapper_first_flow(&s->bench.frame);
	s->program = bench_wrap(&s->bench, program, 20, XDP_TX);
}

static double send_packets(const struct sender *s, int count)
{
	const struct frame *f = &s->bench.frame;
	struct xdp_md context = { .data_end = f->length, .ingress_ifindex = IFINDEX };
	LIBBPF_OPTS(bpf_test_run_opts, run, .data_in = f->bytes, .data_size_in = f->length,
		    .ctx_in = &context, .ctx_size_in = sizeof(context), .repeat = count);

	if (bpf_prog_test_run_opts(bpf_program__fd(s->program.wrap->progs.wrap), &run))
		err(1, "can't run the node's program");
	if (run.retval != XDP_TX)
		errx(1, "the node does not forward the packets: verdict %u", run.retval);
	return run.duration;
}

static double run_round(void *sender)
{
	return send_packets(sender, RUNS);
}

static void compare_nodes(char *const paths[2])
{
	static struct contender turns[2];
	static struct sender senders[PARTS][2];
	struct spread share;

	for (int part = 0; part < PARTS; part++) {
		for (int i = 0; i < 2; i++) {
			struct sender *s = &senders[part][i];

			open_sender(s, paths[i], VIP, IPPROTO_TCP, HF_TCP_ACK);
			s->program.wrap->bss->is_random = true;
			turns[i].run = run_round;
			turns[i].context = s;
		}
		take_turns(turns, 2, part, PARTS);
	}
	share = ratio_of(&turns[1], &turns[0]);
	printf("%f %f %f\n", share.middle, share.low, share.high);
}

static void begin_flows(const char *path, uint8_t protocol)
{
	static struct sender first, next;

	open_sender(&first, path, OTHER_VIP, protocol, HF_TCP_SYN);
	open_sender(&next, path, OTHER_VIP, protocol, HF_TCP_ACK);
	send_packets(&first, OTHER_FLOWS);
	send_packets(&next, OTHER_FLOWS);
}

/* Its flows follow from the time, so that they differ from those of the last run. */
static void open_load(struct sender *s, int program, uint8_t protocol, uint32_t a_turn)
{
	s->of = (struct bench_case){ .kind = protocol == IPPROTO_TCP ? SHORT : NEW,
				     .flows = LOAD_FLOWS };
	s->bench.of = &s->of;
	frame_flow(&s->bench.frame, protocol, "192.0.2.99", 1024, VIP, 80, HF_TCP_ACK, 10);
	wrapper_first_flow(&s->bench.frame);
	s->program = bench_wrap(&s->bench, program, 20, XDP_TX);
	s->program.wrap->bss->counter = time(NULL) % 10000 * TURNS_A_SECOND * a_turn;
}

static int compare_shares(const void *a, const void *b)
{
	const double left = *(const double *)a, right = *(const double *)b;

	return (left > right) - (left < right);
}

static void await_next_turn(struct timespec *at)
{
	at->tv_nsec += 1000000000 / TURNS_A_SECOND;
	at->tv_sec += at->tv_nsec / 1000000000;
	at->tv_nsec %= 1000000000;
	clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, at, NULL);
}

/* Datagrams go one by one, since the wrapper can't undo the envelope of a second chance. */
static void send_load(const char *path, long seconds)
{
	static double shares[LOAD_SECONDS_MAX * TURNS_A_SECOND];
	static struct sender segments, datagrams, baseline;
	const struct floor_bpf *floor = floor_bpf__open_and_load();
	const int program = bpf_obj_get(path);
	const long turns = seconds * TURNS_A_SECOND;
	struct timespec at;

	if (seconds < 1 || seconds > LOAD_SECONDS_MAX)
		errx(2, "the load must last from 1 to %d s", LOAD_SECONDS_MAX);
	if (!floor || program < 0)
		err(1, "can't load the floor, or open %s", path);
	open_load(&segments, program, IPPROTO_TCP, SEGMENTS_A_TURN);
	open_load(&datagrams, program, IPPROTO_UDP, DATAGRAMS_A_TURN);
	open_load(&baseline, bpf_program__fd(floor->progs.push), IPPROTO_TCP, SEGMENTS_A_TURN);
	clock_gettime(CLOCK_MONOTONIC, &at);
	for (long turn = 0; turn < turns; turn++) {
		for (int i = 0; i < DATAGRAMS_A_TURN; i++)
			send_packets(&datagrams, 1);
		shares[turn] = send_packets(&baseline, SEGMENTS_A_TURN);
		shares[turn] /= send_packets(&segments, SEGMENTS_A_TURN);
		await_next_turn(&at);
	}
	qsort(shares, turns, sizeof(*shares), compare_shares);
	printf("%f\n", shares[turns / 2]);
}

int main(int argc, char **argv)
{
	if (argc == 4 && strcmp(argv[1], "compare") == 0)
		compare_nodes(argv + 2);
	else if (argc == 4 && strcmp(argv[1], "load") == 0)
		send_load(argv[2], strtol(argv[3], NULL, 10));
	else if (argc == 3)
		begin_flows(argv[2], strcmp(argv[1], "udp") == 0 ? IPPROTO_UDP : IPPROTO_TCP);
	else
		errx(2, "bench/cliffs and bench/busy-pool run this program");
	return 0;
}
