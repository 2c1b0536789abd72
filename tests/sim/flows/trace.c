// SPDX-License-Identifier: BSD-2-Clause
/* With HF_FLOW=NUMBER in the environment, only the default way runs, or with HF_PINS=1 that with
 * pins. It prints all that happens to that flow, and a line for each flow that breaks. */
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
	return getenv("HF_PINS") ? BY_PINS : BY_DEFAULT;
}

void trace(uint32_t tuple, const char *format, ...)
{
	va_list arguments;

	if (tuple != traced)
		return;
	printf("turn %ld: ", (long)w.turn);
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	printf("\n");
}

static void describe_node(char text[static 160], const struct node *n, uint32_t tuple)
{
	const struct hf_slot *slot;
	uint64_t pin;

	if (n->state == NODE_OFF) {
		snprintf(text, 160, "node %u is off", host_of_node(n));
		return;
	}
	slot = slot_of(n, tuple);
	pin = pin_of(n, tuple);
	snprintf(text, 160,
		 "node %u, agent since %ld: pin %u in state %d, standing %u; choice %u, home %u, "
		 "previous %u, doubt %u; lost routes %#x",
		 host_of_node(n), n->is_agent_stopped ? -1 : (long)n->agent_started,
		 backend_of_id(n, hf_pin_backend(pin)), hf_pin_state(pin),
		 n->maps.backends[hf_pin_backend(pin)].member_state,
		 backend_of_id(n, slot->backend), backend_of_id(n, slot->home),
		 backend_of_id(n, slot->previous), slot->flags, n->lost_routes);
}

/* Prints the nodes whose description has changed. */
void trace_nodes(void)
{
	static char before[HF_MAX_PEERS][160];

	for (uint32_t i = 0; traces_a_flow() && i < w.node_count; i++) {
		char text[160];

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
	const struct client *c = &w.client[client];
	const struct socket *s = &w.backend[c->at].socket[client];

	printf("seed %lu: %sHF_FLOW=%u began in turn %ld and broke in %ld: %s%s%s%s, ", w.seed,
	       w.way == BY_PINS ? "HF_PINS=1 " : "", c->tuple, (long)c->began, (long)w.turn,
	       is_udp(client) ? "UDP" : "TCP", c->is_reused ? ", reused" : "",
	       s->is_untracked ? ", untracked" : "", s->is_hidden ? ", hidden" : "");
	printf("from backend %u (%s) to %u (%s): %s\n", c->at, kinds[w.backend[c->at].kind], to,
	       to ? kinds[w.backend[to].kind] : "stalled", excuse);
}
