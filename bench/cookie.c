// SPDX-License-Identifier: BSD-2-Clause
/*
 * What cookies cost a backend (docs/setup/named-connections.md): lbhost's programs with and
 * without, for a packet of a connection that is there. As root.
 */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "bench/rounds.h"
#include "lib/packet/cookie.h"
#include "tests/packet/host.h"

#define REPEAT 10000

struct turn {
	int program;
	const struct frame *frame;
};

static double run(void *context)
{
	const struct turn *t = context;
	LIBBPF_OPTS(bpf_test_run_opts, test, .data_in = t->frame->bytes,
		    .data_size_in = t->frame->length, .repeat = REPEAT);

	if (bpf_prog_test_run_opts(t->program, &test)) {
		perror("error: can't run lbhost's program");
		exit(1);
	}
	return test.duration;
}

/* The connection of host_connect(), with the kernel's clock in both timestamps. */
static void segment(struct frame *f, bool from_vip)
{
	struct timespec now;
	uint32_t words[3] = { htonl(0x0101080a) };

	clock_gettime(CLOCK_MONOTONIC, &now);
	words[1] = words[2] = htonl(now.tv_sec * 1000 + now.tv_nsec / 1000000);
	frame_ethernet(f);
	frame_ipv4(f, from_vip ? VIP4 : CLIENT4, from_vip ? CLIENT4 : VIP4);
	frame_tcp(f, from_vip ? 80 : 1234, from_vip ? 1234 : 80, HF_TCP_ACK);
	f->bytes[f->l4 + 12] = 0x80;
	frame_append(f, words, sizeof(words));
	frame_payload(f, 33);
	frame_finish(f);
}

static struct host_bpf *load(const struct hf_host_cookie *cookie)
{
	host_cookie = *cookie;
	return host_begin(NULL) ? NULL : host_programs;
}

static void print(const char *what, const struct contender *with, const struct contender *without)
{
	struct spread base = cost_of(without), more = cost_above(with, without);

	printf("%-10s %10.0f %14.0f (%.0f)\n", what, base.middle, more.middle, more.low);
}

int main(void)
{
	struct hf_host_cookie cookie = { .key = { 1, 2 }, .bits = 10 };
	struct host_bpf *without, *with;
	struct frame in, out;
	struct hf_packet p;

	segment(&in, false);
	segment(&out, true);
	/* Programs run many times on one packet, so what they write must be what was there. */
	frame_read(&in, &p);
	cookie.constant = -hf_cookie_hash(&p, (struct hf_sip_key){ 1, 2 });
	without = load(&(struct hf_host_cookie){ .bits = 0 });
	with = load(&cookie);
	if (!without || !with || host_connect(4) < 0) {
		fprintf(stderr, "error: can't load lbhost's programs; run it as root\n");
		return 1;
	}
	struct turn turn[] = {
		{ bpf_program__fd(without->progs.holdfast_in), &in },
		{ bpf_program__fd(with->progs.holdfast_in), &in },
		{ bpf_program__fd(without->progs.holdfast_out), &out },
		{ bpf_program__fd(with->progs.holdfast_out), &out },
	};
	static struct contender contenders[4];

	for (int i = 0; i < 4; i++)
		contenders[i] = (struct contender){ .run = run, .context = &turn[i] };
	take_turns(contenders, 4, 0, 1);
	printf("ns a packet   without   cookies add (lower quartile)\n");
	print("received", &contenders[1], &contenders[0]);
	print("sent", &contenders[3], &contenders[2]);
	return 0;
}
