// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/readiness.h"

#include <stdio.h>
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

int hf_readiness_open(struct hf_parts *p)
{
	*p->readiness = (struct hf_readiness){ .parts = p, .started = hf_now() };
	return 0;
}

/* A node that serves already stays ready if it gets one more file, which is not there yet. */
static bool has_files(const struct hf_parts *p)
{
	for (uint32_t i = 0; i < p->config->service_file_count; i++)
		if (!p->config->learned.texts[i])
			return p->dataplane->took_over && p->config->service_count;
	return true;
}

const char *hf_readiness_why_not(struct hf_readiness *r)
{
	const char *trouble = hf_interfaces_trouble(r->parts->interfaces);

	r->has_files |= has_files(r->parts);
	if (trouble)
		return trouble;
	if (!r->has_files)
		return "a service file has not been read yet";
	r->synced |= r->parts->dataplane->took_over ||
		     hf_now().ms - r->started.ms >= r->parts->config->bgp.sync_timeout_ms;
	if (r->synced)
		return NULL;
	return r->parts->sync->status.ready ? "backends have not listed their connections yet"
					    : "syncd has not fetched the other nodes' records yet";
}

void hf_readiness_set_informed(struct hf_readiness *r)
{
	r->synced = true;
	hf_lease_client_changed(r->parts->lease);
}

void hf_readiness_set_draining(struct hf_readiness *r, bool draining, const char *author,
			       const char *reason)
{
	if (draining == r->draining)
		return;
	r->draining = draining;
	if (draining) {
		r->drain.at_ms = (uint64_t)time(NULL) * 1000;
		snprintf(r->drain.author, sizeof(r->drain.author), "%s", author);
		snprintf(r->drain.reason, sizeof(r->drain.reason), "%s", reason);
	}
	r->quiet_since = hf_now();
	hf_sync_client_set_draining(r->parts->sync, draining);
	hf_lease_client_changed(r->parts->lease);
	hf_notice("%s%s%s%s%s",
		  draining ? "draining: this node owns no records any more, but keeps forwarding"
			   : "in service again",
		  author[0] ? "; by " : "", author, reason[0] ? ": " : "", reason);
}

struct hf_ms hf_readiness_quiet(struct hf_readiness *r)
{
	uint64_t forwarded = hf_dataplane_count(r->parts->dataplane, HF_COUNT_FORWARDED);

	if (forwarded != r->forwarded)
		r->quiet_since = hf_now();
	r->forwarded = forwarded;
	return HF_MS(hf_now().ms - r->quiet_since.ms);
}
