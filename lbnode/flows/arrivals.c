// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/arrivals.h"

#include "lbnode/flows/connections.h"

#define SILENT_MS 300000 /* without new connections for so long, a scan may have ended */

/* Counts connections without an answer, however few there are: with one connection a minute, the
 * fault is still found, only later. */
static void note_answers(struct hf_arrival *a, struct hf_ms now)
{
	if (a->look.connections.begun)
		a->asked = now;
	if (!a->silent)
		a->silent_since = now;
	if (a->look.connections.answered || now.ms - a->asked.ms > SILENT_MS)
		a->silent = 0;
	else
		a->silent += a->look.connections.begun;
}

/* Keeps the traffic before a silence in `before`. The last packets may be few, because the silence
 * began between two looks, or because stragglers arrive later. So fewer packets only halve the
 * number, and don't replace it. */
static void note_packets(struct hf_arrival *a, bool were_any, struct hf_ms now)
{
	if (!were_any)
		a->busy_since = now;
	if (a->lately.packets * 4 >= a->before.packets)
		a->before = a->lately;
	else
		a->before.packets /= 2;
	a->last = now;
}

static void note_look(struct hf_arrival *a, const struct hf_arrived *look, struct hf_ms now)
{
	bool were_any = a->look.packets;

	a->lately = (struct hf_arrived){
		.packets = a->look.packets + look->packets,
		.flows = a->look.flows + look->flows,
		.connections = hf_connections_add(&a->look.connections, &look->connections),
	};
	a->look = *look;
	if (look->packets)
		note_packets(a, were_any, now);
	note_answers(a, now);
}

void hf_arrivals_note(struct hf_arrival *a, const struct hf_traffic *traffic,
		      const struct hf_connections *connections, struct hf_ms now)
{
	if (!a->last.ms || traffic->packets < a->counted.packets)
		*a = (struct hf_arrival){ .last = now, .counted.connections = *connections };
	note_look(a,
		  &(struct hf_arrived){
			  traffic->packets - a->counted.packets, traffic->flows - a->counted.flows,
			  hf_connections_subtract(connections, &a->counted.connections) },
		  now);
	a->counted = (struct hf_arrived){ traffic->packets, traffic->flows, *connections };
}
