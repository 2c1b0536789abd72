// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/obstacles.h"

#include <string.h>

#include "lib/discovery/node_report.h"

#define SEE_STATUS "; `lbctl status` in one of Holdfast's pods says why"

/* Returns an object that has the state of each service, or NULL. */
static json_t *read_report(char *report)
{
	json_t *states = report ? json_object() : NULL;

	for (char *line; states && (line = strsep(&report, "\n"));) {
		char *state = strrchr(line, ' ');

		if (!state)
			continue;
		*state++ = '\0';
		json_object_set_new(states, line, json_string(state));
	}
	return states;
}

static const char *explain_state(const char *state, int f)
{
	if (!state)
		return "the nodes refuse its entry in their service file" SEE_STATUS;
	if (strcmp(state, HF_REPORTED_DOWN) == 0)
		return "all its workers are down: they have no ready pod, no lbhost, or no "
		       "tunnel" SEE_STATUS;
	if (strcmp(state, HF_REPORTED_CONFLICT) == 0)
		return "another host on the network has its address; request another address, and "
		       "remove this one from the address pool";
	if (strcmp(state, HF_REPORTED_UNANNOUNCED) == 0)
		return f ? "no node announces IPv6 addresses to a BGP peer" SEE_STATUS
			 : "no node announces IPv4 addresses to a BGP peer" SEE_STATUS;
	return NULL;
}

static const char *find_obstacle(const json_t *states, const struct hf_k8s_service *s)
{
	const char *reason = NULL;

	if (!states || !s->is_ours || s->unserved)
		return NULL;
	for (int f = 0; f < 2; f++)
		for (uint32_t i = 0; !reason && s->assigned[f].address.family && i < s->port_count;
		     i++) {
			const char *key = HF_NODE_REPORT_KEY(
				&s->assigned[f].address, s->port[i] >> 16, (uint16_t)s->port[i]);

			reason = explain_state(json_string_value(json_object_get(states, key)), f);
		}
	return reason;
}

void hf_obstacles_update(struct hf_view *v, char *report, struct hf_ms now)
{
	json_t *states = read_report(report);

	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		struct hf_k8s_service *s = v->table[HF_SERVICES].record[i];
		const char *reason = find_obstacle(states, s);

		if (!reason)
			s->grace_ends = HF_MS(0);
		else if (!s->grace_ends.ms)
			s->grace_ends.ms = now.ms + HF_OBSTACLE_GRACE_MS;
		s->obstacle = now.ms >= s->grace_ends.ms ? reason : NULL;
	}
	json_decref(states);
}
