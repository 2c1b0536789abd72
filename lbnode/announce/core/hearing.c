// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/core/hearing.h"

#include <string.h>

/* In ms: the least time between two requests, which leaves room beside those of arp_rate_limit.h;
 * the time between two of them at rest; and after how long a silent neighbour counts as gone. */
#define TEST_GAP    300
#define REFRESH_GAP 10000
#define GONE_AFTER  35000
/* In ms: the least time between two calls to all hosts, since each of them answers. */
#define CALL_GAP 10000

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

static void put_first(struct hf_heard_segment *s, const struct hf_heard_host *host)
{
	uint32_t at = 0;

	while (at < s->other_count && !hf_address_equal(&s->other[at].address, &host->address))
		at++;
	if (at == HF_HEARING_OTHERS)
		at--;
	else if (at == s->other_count)
		s->other_count++;
	memmove(s->other + 1, s->other, at * sizeof(*host));
	s->other[0] = *host;
	s->next_other = 0;
}

void hf_hearing_take_host(struct hf_hearing *h, uint32_t ifindex, const struct hf_address *address,
			  const uint8_t mac[6], struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);
	struct hf_heard_host host = { .address = *address, .heard = now };

	if (!s)
		return;
	memcpy(host.mac, mac, sizeof(host.mac));
	if (hf_address_equal(&s->router.address, address)) {
		s->router = host;
		s->asked_since_router = 0;
	} else {
		put_first(s, &host);
	}
}

static bool has_passed(struct hf_ms since, int64_t gap, struct hf_ms now)
{
	return !since.ms || now.ms - since.ms >= gap;
}

/* The router, as long as it answers. Otherwise it gets every second request. */
static void ask_neighbour(struct hf_hearing *h, struct hf_heard_segment *s, struct hf_ms now)
{
	const bool skips_router = s->asked_since_router++ % 2 || !s->router.address.family;

	s->asked = now;
	if (skips_router && s->other_count)
		h->ask(h->context, s->ifindex, &s->other[s->next_other++ % s->other_count].address);
	else if (s->router.address.family)
		h->ask(h->context, s->ifindex, &s->router.address);
}

void hf_hearing_test(struct hf_hearing *h, uint32_t ifindex, struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);

	if (!s || !has_passed(s->asked, TEST_GAP, now))
		return;
	if (s->heard.ms < s->asked.ms && has_passed(s->called, CALL_GAP, now)) {
		s->called = now;
		h->call_all(h->context, ifindex);
	}
	ask_neighbour(h, s, now);
}

void hf_hearing_refresh(struct hf_hearing *h, uint32_t ifindex, struct hf_ms now)
{
	struct hf_heard_segment *s = find_heard_segment(h, ifindex);

	if (s && s->router.address.family && has_passed(s->asked, REFRESH_GAP, now))
		ask_neighbour(h, s, now);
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
