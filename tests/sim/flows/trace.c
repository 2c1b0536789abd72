// SPDX-License-Identifier: BSD-2-Clause
/* With HF_FLOW=NUMBER in the environment, only the default way runs, or with HF_PINS=1 that with
 * pins, or with HF_AFFINITY=1 that with sticky clients. It prints all that happens to that flow,
 * and a line for each flow that breaks. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/flows/world.h"

static uint32_t traced = TUPLES;

void start_trace(void)
{
	const char *number = getenv("HF_FLOW");

	if (number)
		traced = strtoul(number, NULL, 10) % TUPLES;
}

bool traces_a_flow(void)
{
	return traced < TUPLES;
}

enum way traced_way(void)
{
	if (getenv("HF_AFFINITY"))
		return BY_AFFINITY;
	return getenv("HF_PINS") ? BY_PINS : BY_DEFAULT;
}

void trace(uint32_t tuple, const char *format, ...)
{
	va_list arguments;

	if (!traces_a_flow() ||
	    (tuple != traced && tuple != TUPLES + visitor_of(traced) * POOLS + pool_of(traced)))
		return;
	printf("turn %ld: ", (long)w.turn);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	printf("\n");
}

static void describe_node(char text[static 200], const struct node *n, uint32_t tuple)
{
	const struct hf_slot *slot;
	uint64_t pin, client_pin;

	if (n->state == NODE_OFF) {
		snprintf(text, 200, "node %u is off", host_of_node(n));
		return;
	}
	slot = slot_of(n, tuple);
	pin = pin_of(n, tuple);
	client_pin =
		hf_sharing_lookup_pin(&n->flows->sharing, key_of_visitor(tuple, pool_of(tuple)));
	snprintf(text, 200,
		 "node %u, agent since %ld: pin %u in state %d, standing %u; choice %u, home %u, "
		 "previous %u, doubt %u; lost routes %#x; visitor on %u, status %#x",
		 host_of_node(n), n->is_agent_stopped ? -1 : (long)n->agent_started,
		 backend_of_id(n, hf_pin_backend(pin)), hf_pin_state(pin),
		 n->maps.backends[hf_pin_backend(pin)].member_state,
		 backend_of_id(n, slot->backend), backend_of_id(n, slot->home),
		 backend_of_id(n, slot->previous), slot->flags, n->lost_routes,
		 backend_of_id(n, hf_pin_backend(client_pin)), hf_pin_status(client_pin));
}

/* Prints the nodes whose description has changed. */
void trace_nodes(void)
{
	static char before[HF_MAX_PEERS][200];

	for (uint32_t i = 0; traces_a_flow() && i < w.node_count; i++) {
		char text[200];

		describe_node(text, &w.nodes[i], traced);
		if (strcmp(text, before[i]) != 0)
			trace(traced, "%s", text);
		memcpy(before[i], text, sizeof(text));
	}
}

void describe_break(uint32_t client, uint16_t to, const char *excuse)
{
	static const char *const kinds[BACKEND_KINDS] = {
		[WITH_LBHOST] = "lbhost",	 [BEHIND_NAT] = "NAT",
		[RETURNS_FILTERED] = "filtered", [WITHOUT_AGENT] = "agentless",
		[UNRELIABLE] = "unreliable",
	};
	static const char *const variables[WAYS] = {
		[BY_PINS] = "HF_PINS=1 ", [BY_AFFINITY] = "HF_AFFINITY=1 "
	};
	const struct client *c = &w.client[client];
	const struct socket *s = &w.backend[c->at].socket[client];

	printf("seed %lu: %sHF_FLOW=%u began in turn %ld and broke in %ld: %s%s%s%s, ", w.seed,
	       variables[w.way] ?: "", c->tuple, (long)c->began, (long)w.turn,
	       is_udp(client) ? "UDP" : "TCP", c->is_reused ? ", reused" : "",
	       s->is_untracked ? ", untracked" : "", s->is_hidden ? ", hidden" : "");
	printf("from backend %u (%s) to %u (%s): %s\n", c->at, kinds[w.backend[c->at].kind], to,
	       to ? kinds[w.backend[to].kind] : "stalled", excuse);
}
