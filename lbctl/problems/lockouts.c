// SPDX-License-Identifier: BSD-2-Clause
/* Reports services whose lists of clients deny all who come (lbnode/flows/core/lockout.h). */
#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lbctl/problems/find.h"

/* Nodes read their counters this often, each at its own time. */
#define SKEW_MS 5000

/* Whether no node has served a client since one began to deny them all. */
static bool is_locked_out(const struct hf_service_sum *s)
{
	return s->lockout_ms && s->unserved_ms >= SKEW_MS &&
	       s->unserved_ms + SKEW_MS >= s->lockout_ms;
}

void hf_find_lockouts(struct hf_problems *problems, const struct hf_cluster *c)
{
	uint32_t count;
	HF_SCOPED struct hf_service_sum *services = hf_sum_services(c, &count);

	HF_EACH_IN (s, services, count) {
		struct hf_problem *problem;

		if (!is_locked_out(s))
			continue;
		problem = hf_problem_add(
			problems, HOLDFAST__PROBLEM__CLIENTS_DENIED,
			s->is_lockout_sudden ? HF_OUTAGE : HF_DOUBT, NULL, "lbctl trace --drops",
			"%s %s port %s had clients, and its lists of clients now deny all who come",
			s->first->address, s->first->protocol, HF_PORTS(s->first));
		problem->lasted_ms = s->lockout_ms;
		hf_problem_add_service(problem, s->first);
	}
}
