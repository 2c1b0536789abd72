// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/rings.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/log.h"

static int on_held_record(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_held))
		r->take(r->context, data);
	return ++r->taken < r->most ? 0 : -EAGAIN; /* only ends the call */
}

static int on_question(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_question))
		r->ask(r->context, data);
	else if (size == sizeof(struct hf_urgent))
		r->publish(r->context, ((const struct hf_urgent *)data)->digest);
	return 0;
}

static int on_claim(void *context, void *data, size_t size)
{
	struct hf_rings *r = context;

	if (size == sizeof(struct hf_claimed))
		r->claim(r->context, data);
	else if (size == sizeof(struct hf_return_probe))
		r->probe(r->probe_context, data);
	else if (size == sizeof(struct hf_vip_probe))
		r->vip_probe(r->vip_probe_context, data);
	return 0;
}

struct hf_rings *hf_rings_open(int held, int questions, int claims)
{
	struct hf_rings *r = calloc(1, sizeof(*r));

	if (!r)
		return NULL;
	r->held = ring_buffer__new(held, on_held_record, r, NULL);
	r->questions = ring_buffer__new(questions, on_question, r, NULL);
	if (r->held && r->questions && ring_buffer__add(r->questions, claims, on_claim, r) == 0)
		return r;
	hf_error("can't map the data plane's rings: %s", strerror(errno));
	hf_rings_close(r);
	return NULL;
}

void hf_rings_close(struct hf_rings *r)
{
	if (!r)
		return;
	ring_buffer__free(r->held);
	ring_buffer__free(r->questions);
	free(r);
}

int hf_rings_questions_fd(const struct hf_rings *r)
{
	return ring_buffer__epoll_fd(r->questions);
}

void hf_rings_take_questions(struct hf_rings *r,
			     void (*ask)(void *context, const struct hf_question *question),
			     void (*claim)(void *context, const struct hf_claimed *claim),
			     void (*publish)(void *context, uint64_t digest), void *context)
{
	r->ask = ask;
	r->claim = claim;
	r->publish = publish;
	r->context = context;
	ring_buffer__consume(r->questions);
}

int hf_rings_held_fd(const struct hf_rings *r)
{
	return ring_buffer__epoll_fd(r->held);
}

uint32_t hf_rings_take_held(struct hf_rings *r, uint32_t most,
			    void (*take)(void *context, const struct hf_held *fragment),
			    void *context)
{
	r->take = take;
	r->context = context;
	r->taken = 0;
	r->most = most;
	ring_buffer__consume(r->held);
	return r->taken;
}
