// SPDX-License-Identifier: BSD-2-Clause
/* Loads the BPF program that samples forwarded packets, and reads its ring buffer. The data plane
 * reaches the program by a tail call. The "tap" (tap.h, not a TAP device) manages that call, which
 * the sampler shares with the packet tracer. */
#include "lbnode/dataplane/sampler.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/dataplane/program.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lb.skel.h"
#include "sample.skel.h"
#include "sample_tc.skel.h"

struct hf_sampler {
	struct hf_tap *tap;
	struct sample_bpf *bpf;
	struct ring_buffer *ring;
	hf_sample_handler *handler;
	void *context;
};

/* In a flood the ring never runs empty, so a read must end by itself. Each read increments
 * `current_round`, which the program copies into its samples. -EAGAIN stops the read at the first
 * sample that was made after the read began. */
static int on_sample(void *context, void *data, size_t size)
{
	const struct hf_sampler *s = context;
	const struct hf_sample *sample = data;

	if (size < sizeof(*sample))
		return 0;
	s->handler(s->context, sample);
	return sample->round == s->bpf->bss->current_round ? -EAGAIN : 0;
}

/* The program stops sampling at this deadline, in case lbnode stops reading. */
static void extend_timeout(struct hf_sampler *s)
{
	*(volatile __u64 *)&s->bpf->bss->deadline_ns =
		(hf_now().ms + HF_SAMPLER_TIMEOUT_MS) * 1000000;
}

/* Opens the sampler for the data plane's hook, XDP or tc, since a tail call can't cross hooks. */
static int open_sampler(struct hf_sampler *s)
{
	s->bpf = calloc(1, sizeof(*s->bpf));
	if (!s->bpf || sample_bpf__create_skeleton(s->bpf))
		return -ENOMEM;
	if (hf_program_is_in_tc(s->tap->data_plane))
		s->bpf->skeleton->data = sample_tc_bpf__elf_bytes(&s->bpf->skeleton->data_sz);
	return bpf_object__open_skeleton(s->bpf->skeleton, NULL);
}

static int load_sampler(struct hf_sampler *s)
{
	const struct lb_bpf *lb = s->tap->data_plane;
	int err = open_sampler(s);

	/* Share three maps with the data plane: its counters, the current packet's metadata
	 * (`seen`), and the filter for observed packets (`data_trace`). */
	if (!err)
		err = bpf_map__reuse_fd(s->bpf->maps.counters, bpf_map__fd(lb->maps.counters));
	if (!err)
		err = bpf_map__reuse_fd(s->bpf->maps.seen, bpf_map__fd(lb->maps.seen));
	if (!err)
		err = bpf_map__reuse_fd(s->bpf->maps.data_trace, bpf_map__fd(lb->maps.data_trace));
	if (!err)
		err = sample_bpf__load(s->bpf);
	if (err)
		return err;
	s->ring = ring_buffer__new(bpf_map__fd(s->bpf->maps.samples), on_sample, s, NULL);
	return s->ring ? 0 : -errno;
}

static int start_sampler(struct hf_sampler *s)
{
	int err = load_sampler(s);

	/* The map `before` has the counters as they were before the current packet. The program
	 * compares them to see what that packet has changed. */
	if (!err)
		err = hf_tap_copy_counters(s->tap, s->bpf->maps.before);
	if (err)
		return err;
	extend_timeout(s);
	s->tap->sampler = s->bpf->progs.holdfast_sample;
	/* `next` is the program array through which the sampler tail-calls the tracer. */
	s->tap->after_sampler = s->bpf->maps.next;
	return hf_tap_update(s->tap);
}

int hf_sampler_open(struct hf_sampler **sampler, struct hf_tap *tap, hf_sample_handler *handler,
		    void *context)
{
	HF_TIMED_STEP("loading the sampling program");
	struct hf_sampler *s = calloc(1, sizeof(*s));
	int err = -ENOMEM;

	if (s) {
		*s = (struct hf_sampler){ .tap = tap, .handler = handler, .context = context };
		err = start_sampler(s);
	}
	if (err) {
		hf_error("the kernel refuses to sample packets: %s; --debug shows the reasons",
			 strerror(-err));
		hf_sampler_close(s);
		return err;
	}
	*sampler = s;
	return 0;
}

void hf_sampler_close(struct hf_sampler *s)
{
	if (!s)
		return;
	s->tap->sampler = NULL;
	s->tap->after_sampler = NULL;
	hf_tap_update(s->tap);
	ring_buffer__free(s->ring);
	sample_bpf__destroy(s->bpf);
	free(s);
}

void hf_sampler_read(struct hf_sampler *s)
{
	extend_timeout(s);
	*(volatile __u16 *)&s->bpf->bss->current_round += 1;
	ring_buffer__consume(s->ring);
}
