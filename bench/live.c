// SPDX-License-Identifier: BSD-2-Clause
#include "bench/live.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bench/cases.h"
#include "bench/pair.h"
#include "floor.skel.h"
#include "lib/bpf/percpu.h"
#include "mirror.skel.h"

#define RETURNS	 20000 /* a round, at least */
#define PAUSE_US 1000
#define PAUSES	 10000 /* then none will come */

/* A program at the far end. */
struct reflector {
	const struct pair *pair;
	const struct mirror_bpf *mirror;
	int program;
};

static void die(const char *what)
{
	fprintf(stderr, "bench: live: %s: %s\n", what, strerror(errno));
	exit(1);
}

static uint64_t returned(const struct mirror_bpf *mirror)
{
	uint64_t sum = 0;

	hf_percpu_sum(bpf_map__fd(mirror->maps.returned), 0, &sum, 1);
	return sum;
}

/* Takes a struct reflector: nanoseconds of a processor for each packet that came back. */
static double reflect(void *reflector)
{
	const struct reflector *r = reflector;
	uint64_t began, before, now;
	int pauses = 0;

	pair_set_far(r->pair, r->program);
	began = pair_time(r->pair);
	before = returned(r->mirror);
	do {
		usleep(PAUSE_US);
		now = returned(r->mirror);
		if (++pauses > PAUSES)
			die("no packet came back");
	} while (now - before < RETURNS);
	return (double)(pair_time(r->pair) - began) / (double)(now - before);
}

static struct mirror_bpf *open_mirror(const struct bench *b)
{
	struct mirror_bpf *mirror = mirror_bpf__open();

	if (!mirror)
		die("open the mirror");
	mirror->rodata->outer_length = 20;
	mirror->rodata->flows = b->of->flows;
	mirror->rodata->vips = bench_vips(b->of);
	mirror->rodata->syn_each = bench_syn_each(b->of);
	mirror->rodata->source_offset = b->frame.l3 + 12;
	mirror->rodata->id_offset = b->frame.l3 + 4;
	mirror->rodata->port_offset = b->frame.l4;
	memcpy((void *)mirror->rodata->ethernet, b->frame.bytes, sizeof(mirror->rodata->ethernet));
	if (mirror_bpf__load(mirror))
		die("load the mirror");
	return mirror;
}

static void lead_back(const struct harness *h, int ifindex)
{
	const struct hf_nexthop back = { .ifindex = ifindex, .mtu = 1500 };
	uint32_t key = HARNESS_NEXTHOP_BACK;

	if (bpf_map__update_elem(h->bpf->maps.nexthops, &key, sizeof(key), &back, sizeof(back), 0))
		die("the next hop back");
}

struct live_figure live_time(const char *name, const struct floor_bpf *floor, unsigned int cpus)
{
	static struct contender contenders[2];
	struct reflector ours, theirs;
	struct live_figure figure;
	struct mirror_bpf *mirror;
	struct pair pair;
	struct bench b;

	bench_open(&b, bench_find(name), floor);
	mirror = open_mirror(&b);
	theirs = (struct reflector){ &pair, mirror, bpf_program__fd(floor->progs.push) };
	ours = (struct reflector){ &pair, mirror, bpf_program__fd(b.harness.bpf->progs.holdfast) };
	pair_open(&pair, bpf_program__fd(mirror->progs.mirror), theirs.program);
	lead_back(&b.harness, pair.far);
	pair_start(&pair, cpus, b.frame.bytes, b.frame.length);
	contenders[0] = (struct contender){ .run = reflect, .context = &theirs };
	contenders[1] = (struct contender){ .run = reflect, .context = &ours };
	take_turns(contenders, 2, 0, 1);
	mirror->bss->is_over = true;
	figure = (struct live_figure){ cpus * 1000 / cost_of(&contenders[1]).middle,
				       cpus * 1000 / cost_of(&contenders[0]).middle,
				       ratio_of(&contenders[0], &contenders[1]) };
	pair_close(&pair);
	mirror_bpf__destroy(mirror);
	bench_close(&b);
	return figure;
}
