// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/readiness.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "lbnode/agent/interfaces.h"
#include "lbnode/agent/parts.h"
#include "lbnode/bpf/counters.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/lease/lease_client.h"
#include "lbnode/sync/sync_client.h"
#include "lib/config/config.h"
#include "lib/log.h"
#include "lib/time.h"

struct hf_readiness {
	const struct hf_interfaces *interfaces;
	const struct hf_dataplane *dataplane;
	struct hf_sync_client *sync;
	struct hf_lease_client *lease;
	const struct hf_config *const *config; /* the one in force */
	struct hf_ms started;
	bool synced; /* this node knows the other nodes' records, or has waited for long enough */
	bool draining;
	struct hf_node_drain drain;
	uint64_t forwarded; /* packets, at the last look */
	struct hf_ms quiet_since;
};

int hf_readiness_open(struct hf_parts *p)
{
	p->readiness = calloc(1, sizeof(*p->readiness));
	if (!p->readiness)
		return -ENOMEM;
	*p->readiness = (struct hf_readiness){
		.interfaces = p->interfaces,
		.dataplane = p->dataplane,
		.sync = p->sync,
		.lease = p->lease,
		.config = &p->config,
		.started = hf_now(),
	};
	return 0;
}

void hf_readiness_close(struct hf_parts *p)
{
	free(p->readiness);
	p->readiness = NULL;
}

const char *hf_readiness_why_not(struct hf_readiness *r)
{
	const char *trouble = hf_interfaces_trouble(r->interfaces);

	if (trouble)
		return trouble;
	r->synced |= hf_dataplane_took_over(r->dataplane) ||
		     hf_readiness_up(r).ms >= (*r->config)->bgp.sync_timeout_ms;
	if (r->synced)
		return NULL;
	return hf_sync_client_status(r->sync)->ready
		       ? "backends have not listed their connections yet"
		       : "syncd has not fetched the other nodes' records yet";
}

void hf_readiness_set_informed(struct hf_readiness *r)
{
	r->synced = true;
	hf_lease_client_changed(r->lease);
}

static void keep_drain(struct hf_node_drain *drain, const char *author, const char *reason)
{
	drain->at_ms = (uint64_t)time(NULL) * 1000;
	snprintf(drain->author, sizeof(drain->author), "%s", author);
	snprintf(drain->reason, sizeof(drain->reason), "%s", reason);
}

void hf_readiness_set_draining(struct hf_readiness *r, bool draining, const char *author,
			       const char *reason)
{
	if (draining == r->draining)
		return;
	r->draining = draining;
	if (draining)
		keep_drain(&r->drain, author, reason);
	r->quiet_since = hf_now();
	hf_sync_client_set_draining(r->sync, draining);
	hf_lease_client_changed(r->lease);
	hf_notice("%s%s%s%s%s",
		  draining ? "draining: this node owns no records any more, but keeps forwarding"
			   : "in service again",
		  author[0] ? "; by " : "", author, reason[0] ? ": " : "", reason);
}

bool hf_readiness_is_draining(const struct hf_readiness *r)
{
	return r->draining;
}

const struct hf_node_drain *hf_readiness_drain(const struct hf_readiness *r)
{
	return r->draining ? &r->drain : NULL;
}

struct hf_ms hf_readiness_quiet(struct hf_readiness *r)
{
	uint64_t forwarded = hf_dataplane_count(r->dataplane, HF_COUNT_FORWARDED);

	if (forwarded != r->forwarded)
		r->quiet_since = hf_now();
	r->forwarded = forwarded;
	return HF_MS(hf_now().ms - r->quiet_since.ms);
}

struct hf_ms hf_readiness_up(const struct hf_readiness *r)
{
	return HF_MS(hf_now().ms - r->started.ms);
}
