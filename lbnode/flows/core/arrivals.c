// SPDX-License-Identifier: BSD-2-Clause
/* Tracks when packets last arrived for a service, how much traffic it had then, and for how long
 * its connections have had no answer. The service's counters are read periodically; an interval is
 * the time between two readings. The node sees no replies, so a connection counts as answered when
 * its client continues after the SYN. */
#include "lbnode/flows/core/arrivals.h"

#include "lbnode/flows/core/answer_rates.h"

/* Unanswered connections are forgotten after this long without new ones, since they may have been a
 * port scan. */
#define UNANSWERED_RESET_MS 300000

/* Counts the connections since the last answered one. They add up across intervals, so a fault is
 * found even with one connection a minute. */
static void update_unanswered(struct hf_arrival_history *a, struct hf_ms now)
{
	if (a->last_interval.connections.begun)
		a->last_connection_at = now;
	if (!a->unanswered)
		a->unanswered_since = now;
	if (a->last_interval.connections.answered ||
	    now.ms - a->last_connection_at.ms > UNANSWERED_RESET_MS)
		a->unanswered = 0;
	else
		a->unanswered += a->last_interval.connections.begun;
}

/* Called for each interval with packets. Saves the recent traffic in `last_busy`, to show later how
 * much there was before a pause. The last intervals before a pause may have few packets: it begins
 * within an interval, and stragglers arrive later. So a count below a quarter of the saved one only
 * halves that, and does not replace it. */
static void update_busy_traffic(struct hf_arrival_history *a, bool had_packets_before,
				struct hf_ms now)
{
	if (!had_packets_before)
		a->busy_since = now;
	if (a->last_two.packets * 4 >= a->last_busy.packets)
		a->last_busy = a->last_two;
	else
		a->last_busy.packets /= 2;
	a->last_packet_at = now;
}

void hf_arrivals_update(struct hf_arrival_history *a, const struct hf_traffic *traffic,
			const struct hf_conn_counters *connections, struct hf_ms now)
{
	struct hf_arrival_counts previous;

	/* Start afresh on the first call, or if the counter has fallen because another service has
	 * got the id. */
	if (!a->last_packet_at.ms || traffic->packets < a->total.packets)
		*a = (struct hf_arrival_history){ .last_packet_at = now,
						  .total.connections = *connections };
	previous = a->last_interval;
	a->last_interval = (struct hf_arrival_counts){
		traffic->packets - a->total.packets, traffic->flows - a->total.flows,
		hf_connections_subtract(connections, &a->total.connections)
	};
	a->last_two =
		(struct hf_arrival_counts){ previous.packets + a->last_interval.packets,
					    previous.flows + a->last_interval.flows,
					    hf_connections_add(&previous.connections,
							       &a->last_interval.connections) };
	a->total = (struct hf_arrival_counts){ traffic->packets, traffic->flows, *connections };
	if (a->last_interval.packets)
		update_busy_traffic(a, previous.packets, now);
	update_unanswered(a, now);
}
