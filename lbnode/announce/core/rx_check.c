// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds out whether this node still receives frames on its L2 segments. No I/O.
 *
 * A node takes over a VIP or virtual next hop when the address's holder stops answering ARP
 * requests. But if the node's own reception is broken, every holder seems dead. Any received frame
 * rules that out. To provoke one on a quiet segment, the node **probes** a neighbour: it sends an
 * ARP or neighbour discovery request to the router, or to another host that it has seen there.
 */
#include "lbnode/announce/core/rx_check.h"

#include <string.h>

/* The minimum time between two probes. It is long enough that probes and the ARP frames for VIPs
 * (arp_rate_limit.h) together stay below a switch's ARP rate limit. */
#define PROBE_INTERVAL_MS 300
/* The time between two probes that only track whether the router replies. */
#define MONITOR_INTERVAL_MS 10000
/* A neighbour that has not replied for this long counts as gone. */
#define HOST_TIMEOUT_MS 35000
/* The minimum time between two pings to all hosts. It is long because every host replies. */
#define PING_ALL_INTERVAL_MS 10000

static struct hf_rx_segment *find_segment(struct hf_rx_check *check, uint32_t ifindex)
{
	for (uint32_t i = 0; i < check->segment_count; i++)
		if (check->segment[i].ifindex == ifindex)
			return &check->segment[i];
	return NULL;
}

/* Returns whether the host was seen recently enough to expect a reply. Its age is measured up to
 * the last received frame, not up to now, so that the host does not time out while this node
 * receives nothing at all. */
static bool is_reply_expected(const struct hf_rx_segment *s, const struct hf_rx_host *host)
{
	return host->last_seen.ms && s->last_rx.ms - host->last_seen.ms < HOST_TIMEOUT_MS;
}

/* Starts to track the segment, or updates its router. A known router is kept when `router` is NULL:
 * the route through it may have vanished just because this node no longer receives. */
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

/* Records that a frame has arrived on the interface. Returns false if the interface's segment is
 * not tracked. */
bool hf_rx_check_on_frame(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (s)
		s->last_rx = now;
	return s;
}

/* Makes the host the most recently seen one, and the next to be probed. If the list is full, a new
 * host evicts the oldest. */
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
		s->probes_since_router_reply = 0;
	} else {
		move_host_to_front(s, &host);
	}
}

static bool has_elapsed(struct hf_ms since, int64_t interval_ms, struct hf_ms now)
{
	return !since.ms || now.ms - since.ms >= interval_ms;
}

/* Probes the router as long as it replies. Otherwise alternates between the router and the other
 * hosts. */
static void probe_next_neighbour(struct hf_rx_check *check, struct hf_rx_segment *s,
				 struct hf_ms now)
{
	/* Each reply of the router resets the counter to 0, so it gets odd only while the router is
	 * silent. */
	const bool skips_router = s->probes_since_router_reply++ % 2 || !s->router.address.family;

	s->last_probe = now;
	if (skips_router && s->host_count)
		check->send_probe(check->context, s->ifindex,
				  &s->hosts[s->next_host++ % s->host_count].address);
	else if (s->router.address.family)
		check->send_probe(check->context, s->ifindex, &s->router.address);
}

/* Probes a neighbour, at a limited rate. Called while an address's holder is silent. */
void hf_rx_check_probe(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (!s || !has_elapsed(s->last_probe, PROBE_INTERVAL_MS, now))
		return;
	/* The last probe got no reply. The router may have died together with the holder, so look
	 * for any other host. */
	if (s->last_rx.ms < s->last_probe.ms &&
	    has_elapsed(s->last_ping_all, PING_ALL_INTERVAL_MS, now)) {
		s->last_ping_all = now;
		check->ping_all_hosts(check->context, ifindex);
	}
	probe_next_neighbour(check, s, now);
}

void hf_rx_check_monitor_router(struct hf_rx_check *check, uint32_t ifindex, struct hf_ms now)
{
	struct hf_rx_segment *s = find_segment(check, ifindex);

	if (s && s->router.address.family && has_elapsed(s->last_probe, MONITOR_INTERVAL_MS, now))
		probe_next_neighbour(check, s, now);
}

/* Returns whether this node's reception seems broken: no frame has arrived since `silent_since`,
 * when the holder with the MAC address `holder_mac` stopped answering. Only the silence of a router
 * counts, since other hosts come and go. */
bool hf_rx_check_seems_broken(struct hf_rx_check *check, uint32_t ifindex,
			      const uint8_t holder_mac[6], struct hf_ms silent_since)
{
	const struct hf_rx_segment *s = find_segment(check, ifindex);

	if (!s || s->last_rx.ms >= silent_since.ms)
		return false;
	/* Nothing was ever received, so reception may have been broken from the start. That is
	 * likely if a router should have replied, and another node is unreachable, too. */
	if (!s->last_rx.ms)
		return s->router.address.family && check->is_peer_unreachable;
	/* If the silent holder is the router itself, the router's silence proves nothing. */
	return is_reply_expected(s, &s->router) &&
	       memcmp(s->router.mac, holder_mac, sizeof(s->router.mac)) != 0;
}
