// SPDX-License-Identifier: BSD-2-Clause
/* A health check (probe) that sends nothing, because its result is already known. The node
 * separately tracks whether lbhost, the agent on the backend, answers through the tunnel
 * (homes/core/agents.h). The caller passes the result in as `known_failure`. A timer reports it,
 * because a result must not be delivered from within the call that starts the probe. */
#include <stdlib.h>

#include "lbnode/health/probes/probe_ops.h"

struct lbhost_probe {
	struct hf_probe probe;
	uv_timer_t timer;
	struct hf_cause failure; /* why the probe fails; its code is 0 if the probe passes */
};

static void report_lbhost(uv_timer_t *timer)
{
	struct lbhost_probe *p = timer->data;

	hf_probe_complete(&p->probe, !p->failure.code, &p->failure);
}

static struct hf_probe *start_lbhost_probe(struct hf_prober *prober,
					   const struct hf_probe_target *target, int socket)
{
	struct lbhost_probe *p = calloc(1, sizeof(*p));

	(void)socket;
	if (!p)
		return NULL;
	p->failure = target->known_failure;
	uv_timer_init(prober->loop, &p->timer);
	p->timer.data = p;
	uv_timer_start(&p->timer, report_lbhost, 0, 0);
	return &p->probe;
}

static void free_lbhost_probe(uv_handle_t *timer)
{
	free(timer->data);
}

static void end_lbhost_probe(struct hf_probe *probe)
{
	uv_close((uv_handle_t *)&((struct lbhost_probe *)probe)->timer, free_lbhost_probe);
}

const struct hf_probe_ops hf_probe_lbhost = { .start = start_lbhost_probe,
					      .end = end_lbhost_probe };
