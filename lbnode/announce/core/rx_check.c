// SPDX-License-Identifier: BSD-2-Clause
/* Finds out whether this node still receives frames on its L2 segments, by tracking received frames
 * and sending requests to the router and other neighbours. A node that does not receive must not
 * take over the addresses of nodes that seem silent. No I/O. */
#include "lbnode/announce/core/rx_check.h"

#include <string.h>

/* The minimum time between two requests, which leaves capacity beside the frames that
 * arp_rate_limit.h allows; the time between two routine requests; and the time after which a silent
 * neighbour counts as gone. */
#define PROBE_INTERVAL_MS   300
#define ROUTINE_INTERVAL_MS 10000
#define HOST_TIMEOUT_MS	    35000
/* The minimum time between two pings to all hosts. It is long because every host replies. */
#define PING_ALL_INTERVAL_MS 10000

static struct hf_rx_segment *find_segment(struct hf_rx_check *check, uint32_t ifindex)
{
	for (uint32_t i = 0; i < check->segment_count; i++)
		if (check->segment[i].ifindex == ifindex)
			return &check->segment[i];
	return NULL;
}

/* Returns whether the host was seen recently enough to expect a reply. Its silence counts against
 * it only while other frames arrive. */
static bool is_reply_expected(const struct hf_rx_segment *s, const struct hf_rx_host *host)
{
	return host->last_seen.ms && s->last_rx.ms - host->last_seen.ms < HOST_TIMEOUT_MS;
}

/* A known router is kept when `router` is NULL: its route may have vanished just because this node
 * no longer receives. */
void hf_rx_check_add_segment(struct hf_rx_check *check, uint32_t ifindex,
			     const struct hf_address *router)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (!s && check->segment_count < HF_RX_CHECK_SEGMENTS_MAX) {
		s = &check->segment[check->segment_count++];
		s->ifindex = ifindex;
	}
	if (s && router && !hf_address_equal(&s->router.address, router))
		s->router = (struct hf_rx_host){ .address = *router };
}

bool hf_rx_check_on_frame(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (s)
		s->last_rx = now;
	return s;
}

static void move_host_to_front(struct hf_rx_segment *s, const struct hf_rx_host *host)
{
	uint32_t index = 0;

	while (index < s->host_count && !hf_address_equal(&s->hosts[index].address, &host->address))
		index++;
	if (index == HF_RX_CHECK_HOSTS_MAX)
		index--;
	else if (index == s->host_count)
		s->host_count++;
	memmove(s->hosts + 1, s->hosts, index * sizeof(*host));
	s->hosts[0] = *host;
	s->next_host = 0;
}

void hf_rx_check_on_host_seen(struct hf_rx_check *check, uint32_t ifindex,
			      const struct hf_address *address, const uint8_t mac[6],
			      struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);
	struct hf_rx_host host = { .address = *address, .last_seen = now };

	if (!s)
		return;
	memcpy(host.mac, mac, sizeof(host.mac));
	if (hf_address_equal(&s->router.address, address)) {
		s->router = host;
		s->requests_since_router_reply = 0;
	} else {
		move_host_to_front(s, &host);
	}
}

static bool has_elapsed(struct hf_ms since, int64_t interval_ms, struct hf_ms now)
{
	return !since.ms || now.ms - since.ms >= interval_ms;
}

/* Sends a request to the router as long as it replies. Otherwise requests alternate between the
 * router and the other hosts. */
static void probe_next_neighbour(struct hf_rx_check *check, struct hf_rx_segment *s,
				 struct hf_ms now)
{
	const bool skips_router = s->requests_since_router_reply++ % 2 || !s->router.address.family;

	s->last_request = now;
	if (skips_router && s->host_count)
		check->send_request(check->context, s->ifindex,
				    &s->hosts[s->next_host++ % s->host_count].address);
	else if (s->router.address.family)
		check->send_request(check->context, s->ifindex, &s->router.address);
}

void hf_rx_check_probe(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (!s || !has_elapsed(s->last_request, PROBE_INTERVAL_MS, now))
		return;
	if (s->last_rx.ms < s->last_request.ms &&
	    has_elapsed(s->last_ping_all, PING_ALL_INTERVAL_MS, now)) {
		s->last_ping_all = now;
		check->ping_all_hosts(check->context, ifindex);
	}
	probe_next_neighbour(check, s, now);
}

void hf_rx_check_probe_routinely(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (s && s->router.address.family && has_elapsed(s->last_request, ROUTINE_INTERVAL_MS, now))
		probe_next_neighbour(check, s, now);
}

bool hf_rx_check_is_failing(struct hf_rx_check *check, uint32_t ifindex,
			    const uint8_t holder_mac[6], struct hf_ms query_time)
{
	const struct hf_rx_segment *s = find_segment(check, ifindex);

	if (!s || s->last_rx.ms >= query_time.ms)
		return false;
	if (!s->last_rx.ms) /* reception may have been broken since the start */
		return s->router.address.family && check->is_node_missing;
	return is_reply_expected(s, &s->router) &&
	       memcmp(s->router.mac, holder_mac, sizeof(s->router.mac)) != 0;
}
