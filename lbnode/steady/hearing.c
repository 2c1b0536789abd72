// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/steady/hearing.h"

#include <string.h>

/* In ms: the least time between two requests, which leaves room beside those of pace.h; the time
 * between two of them at rest; and after how long a silent neighbour counts as gone. */
#define TEST_GAP    300
#define REFRESH_GAP 10000
#define GONE_AFTER  35000

static struct hf_heard_segment *find_heard_segment(struct hf_hearing *h, uint32_t ifindex)
{
	for (uint32_t i = 0; i < h->count; i++)
		if (h->segment[i].ifindex == ifindex)
			return &h->segment[i];
	return NULL;
}

/* Silence counts against a host only while others are heard. */
static bool should_answer(const struct hf_heard_segment *s, const struct hf_heard_host *host)
{
	return host->heard.ms && s->heard.ms - host->heard.ms < GONE_AFTER;
}

/* A router that is no longer named is kept: its route may have gone because this node is deaf. */
void hf_hearing_watch(struct hf_hearing *h, uint32_t ifindex, const struct hf_address *router)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);

	if (!s && h->count < HF_HEARING_SEGMENTS_MAX) {
		s = &h->segment[h->count++];
		s->ifindex = ifindex;
	}
	if (s && router && !hf_address_equal(&s->router.address, router))
		s->router = (struct hf_heard_host){ .address = *router };
}

bool hf_hearing_take_frame(struct hf_hearing *h, uint32_t ifindex, struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);

	if (s)
		s->heard = now;
	return s;
}

void hf_hearing_take_host(struct hf_hearing *h, uint32_t ifindex, const struct hf_address *address,
			  const uint8_t mac[6], struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);
	struct hf_heard_host host = { .address = *address, .heard = now };

	if (!s)
		return;
	memcpy(host.mac, mac, sizeof(host.mac));
	if (hf_address_equal(&s->router.address, address))
		s->router = host;
	else if (hf_address_equal(&s->other.address, address) || !should_answer(s, &s->other))
		s->other = host;
}

/* The router, as long as it answers. Otherwise it takes turns with the other host. */
static void ask_neighbour(struct hf_hearing *h, uint32_t ifindex, int64_t gap, struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);
	const struct hf_heard_host *host;
	bool lacks_router;

	if (!s || (s->asked.ms && now.ms - s->asked.ms < gap))
		return;
	lacks_router = !s->router.address.family ||
		       (s->has_asked_router && s->router.heard.ms < s->asked.ms);
	host = lacks_router && s->other.address.family ? &s->other : &s->router;
	if (!host->address.family)
		return;
	s->asked = now;
	s->has_asked_router = host == &s->router;
	h->ask(h->context, ifindex, &host->address);
}

void hf_hearing_test(struct hf_hearing *h, uint32_t ifindex, struct hf_ms now)
{
	ask_neighbour(h, ifindex, TEST_GAP, now);
}

void hf_hearing_refresh(struct hf_hearing *h, uint32_t ifindex, struct hf_ms now)
{
	ask_neighbour(h, ifindex, REFRESH_GAP, now);
}

bool hf_hearing_is_deaf(struct hf_hearing *h, uint32_t ifindex, const uint8_t missed[6],
			struct hf_ms since)
{
	const struct hf_heard_segment *s = find_heard_segment(h, ifindex);

	if (!s || s->heard.ms >= since.ms)
		return false;
	if (!s->heard.ms) /* it may have been deaf since its start */
		return s->router.address.family && h->misses_node;
	return should_answer(s, &s->router) &&
	       memcmp(s->router.mac, missed, sizeof(s->router.mac)) != 0;
}
