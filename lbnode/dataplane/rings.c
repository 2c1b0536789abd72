// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/rings.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <string.h>

#include "lib/base/log.h"

static int on_held_record(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_held_packet))
		r->hold(r->context, data);
	else
		r->fragment(r->context, data);
	return ++r->taken < r->most ? 0 : -EAGAIN; /* only ends the call */
}

static int on_question(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	r->ask(r->context, data, size);
	return 0;
}

static int on_claim(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_claim_event))
		r->claim(r->context, data);
	else if (size == sizeof(struct hf_return_probe))
		r->probe(r->probe_context, data);
	else if (size == sizeof(struct hf_vip_probe))
		r->vip_probe(r->vip_probe_context, data);
	return 0;
}

int hf_rings_open(struct hf_rings *r, int held, int questions, int claims)
{
	r->held = ring_buffer__new(held, on_held_record, r, NULL);
	r->questions = ring_buffer__new(questions, on_question, r, NULL);
	if (!r->held || !r->questions || ring_buffer__add(r->questions, claims, on_claim, r)) {
		hf_error("can't map the data plane's rings: %s", strerror(errno));
		return -ENOMEM;
	}
	r->held_fd = ring_buffer__epoll_fd(r->held);
	r->questions_fd = ring_buffer__epoll_fd(r->questions);
	return 0;
}

void hf_rings_close(struct hf_rings *r)
{
	ring_buffer__free(r->held);
	ring_buffer__free(r->questions);
}

void hf_rings_take_questions(struct hf_rings *r)
{
	ring_buffer__consume(r->questions);
}

uint32_t hf_rings_take_held(struct hf_rings *r, uint32_t most)
{
	r->taken = 0;
	r->most = most;
	ring_buffer__consume(r->held);
	return r->taken;
}
