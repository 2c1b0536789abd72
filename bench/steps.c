// SPDX-License-Identifier: BSD-2-Clause
#include "bench/steps.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <linux/bpf.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bench/rounds.h"
#include "steps.skel.h"

const struct profile recent_profile = {
	"steps", "tcp4_hit_1", 4, { "flow", "pin", "counters", "headers" }
};
const struct profile busy_profile = { "busy_steps",
				      "busy_8_pools",
				      5,
				      { "digest", "service", "slot, backend", "counters",
					"rest" } };

/* Every map of its own that the harness has filled is that one's. */
static int share_maps(struct steps_bpf *s, const struct harness *h)
{
	struct bpf_map *map, *theirs;
	int err = 0;

	bpf_object__for_each_map (map, s->obj) {
		theirs = bpf_object__find_map_by_name(h->bpf->obj, bpf_map__name(map));
		if (!err && !bpf_map__is_internal(map) && theirs)
			err = bpf_map__reuse_fd(map, bpf_map__fd(theirs));
	}
	return err;
}

/* The floor's work behind so many steps. */
static struct steps_bpf *open_walk(const struct bench *b, uint32_t steps)
{
	const struct harness *h = &b->harness;
	struct steps_bpf *s = steps_bpf__open();

	if (s) {
		s->rodata->steps = steps;
		s->rodata->is_settled = b->of->kind == SETTLED;
		s->rodata->flow_key.k0 = HARNESS_KEY0;
		s->rodata->flow_key.k1 = HARNESS_KEY1;
		s->rodata->bucket_count = h->buckets;
		s->data->epoch = h->bpf->data->epoch;
	}
	if (!s || share_maps(s, h) || steps_bpf__load(s)) {
		fprintf(stderr, "bench: load the steps: %s\n", strerror(errno));
		exit(1);
	}
	return s;
}

/* No step gives time back: what looks so is noise, and the next step's. */
static void divide(double *ns, int steps, const struct contender *c)
{
	double total = cost_above(&c[steps], &c[0]).middle, before = 0;

	for (int i = 0; i < steps; i++) {
		double all = i < steps - 1 ? cost_above(&c[i + 1], &c[0]).middle : total;

		all = all < total ? all : total;
		ns[i] = all > before ? all - before : 0;
		before += ns[i];
	}
}

void steps_time(const struct profile *profile, double ns[STEPS_MOST], const struct floor_bpf *floor)
{
	static struct contender contenders[STEPS_MOST + 1];
	const int steps = profile->steps;
	struct steps_bpf *walk[STEPS_MOST];
	struct wrapped wrapped[STEPS_MOST];
	cpu_set_t all, one;
	struct bench b;

	sched_getaffinity(0, sizeof(all), &all);
	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	sched_setaffinity(0, sizeof(one), &one);
	bench_open(&b, bench_find(profile->of_case), floor);
	for (int i = 0; i < steps; i++) {
		walk[i] = open_walk(&b, i);
		wrapped[i] = bench_wrap(&b, bpf_program__fd(walk[i]->progs.walk), 20, XDP_TX);
		contenders[i] = (struct contender){ .run = run_wrapped, .context = &wrapped[i] };
	}
	contenders[steps] = (struct contender){ .run = bench_run, .context = &b };
	bench_run(&b); /* this CPU knows the flow from now on */
	take_turns(contenders, steps + 1, 0, 1);
	divide(ns, steps, contenders);
	for (int i = 0; i < steps; i++) {
		bench_unwrap(&wrapped[i]);
		steps_bpf__destroy(walk[i]);
	}
	bench_close(&b);
	sched_setaffinity(0, sizeof(all), &all);
}
