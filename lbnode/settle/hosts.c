// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/settle/hosts.h"

#define PROBE_MS      1000
#define PROBES_MISSED 4
#define LIST_MS	      5000
#define SELDOM_MS     10000 /* for backends that have never listed anything */

/* A node spends the same on any number of backends and connections: a second has room for 500
 * probes, and for 200 lists or 50,000 entries. Lists that slots wait for don't count. */
#define MS_A_PROBE   2
#define MS_A_LIST    5
#define ENTRIES_A_MS 50
#define BURST_MS     1000

/* A backend needs a millisecond for 1,000 entries. It spends a hundredth of its time on them, or a
 * fifth while slots wait. */
#define USUAL_ENTRIES_A_MS  10
#define URGENT_ENTRIES_A_MS 200

static int64_t later_of(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static void spend(struct hf_ms *free_at, int64_t ms, struct hf_ms now)
{
	free_at->ms = later_of(free_at->ms, now.ms - BURST_MS) + ms;
}

void hf_hosts_change(struct hf_hosts *hosts, enum hf_accord accord, struct hf_ms now)
{
	hosts->upsets += accord == HF_NODES_OUTDATED;
	hosts->accord = accord;
	hosts->period++;
	hosts->news++;
	hosts->calm_at = HF_MS(now.ms + HF_CALM_MS);
}

void hf_hosts_add(struct hf_hosts *hosts, uint16_t id, bool returns, struct hf_ms now)
{
	hosts->host[id] =
		(struct hf_backend_host){ .returns = returns, .is_known = returns, .heard = now };
}

static void distrust(struct hf_hosts *hosts, struct hf_backend_host *h)
{
	hosts->news += h->returns;
	h->returns = h->lists = false;
	h->port = 0;
	h->connections = h->unpinned = 0;
}

bool hf_hosts_may_probe(const struct hf_hosts *hosts, struct hf_ms now)
{
	return now.ms >= hosts->probes_free_at.ms;
}

bool hf_hosts_take_probe(struct hf_hosts *hosts, uint16_t id, struct hf_ms patience,
			 struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (now.ms < h->probe_at.ms)
		return false;
	spend(&hosts->probes_free_at, MS_A_PROBE, now);
	if (h->missed < PROBES_MISSED)
		h->missed++;
	else
		distrust(hosts, h);
	if (h->returns) {
		h->heard = now;
	} else if (!h->is_lost && now.ms - h->heard.ms > patience.ms) {
		h->is_lost = true;
		h->is_known = false;
		hosts->upsets++;
	}
	h->probe_at.ms = now.ms + (h->missed < PROBES_MISSED || h->is_known ? PROBE_MS : SELDOM_MS);
	return true;
}

static void trust(struct hf_hosts *hosts, struct hf_backend_host *h)
{
	hosts->news += !h->returns;
	h->returns = true;
	h->is_lost = false;
}

void hf_hosts_probed(struct hf_hosts *hosts, const struct hf_return_probe *probe, bool has_pins,
		     struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[probe->backend];

	h->missed = 0;
	if (h->probe_at.ms > now.ms + PROBE_MS)
		h->probe_at.ms = now.ms + PROBE_MS;
	h->hides = probe->sockets >= HF_SOCKETS_HIDDEN;
	if (h->hides) {
		hosts->upsets += h->is_known;
		h->is_known = false;
		distrust(hosts, h);
		return;
	}
	if (!h->port)
		hf_hosts_hurry(hosts, probe->backend);
	h->port = ntohs(probe->list_port);
	h->lists &= h->port != 0;
	/* Otherwise it may have hidden connections from before its lbhost started. */
	if (probe->sockets == HF_SOCKETS_VISIBLE || h->is_known || !has_pins)
		trust(hosts, h);
}

void hf_hosts_hurry(struct hf_hosts *hosts, uint16_t id)
{
	hosts->host[id].list_at.ms = 0;
}

bool hf_hosts_is_hurried(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->port && (!h->list_at.ms || h->is_listing);
}

bool hf_hosts_take_list(struct hf_hosts *hosts, uint16_t id, struct hf_ms *age, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const bool is_calm = hosts->accord != HF_TABLES_DIFFER && now.ms >= hosts->calm_at.ms;
	const bool is_urgent =
		!h->list_at.ms || (h->is_awaited && is_calm && h->asked != hosts->period);

	if (!h->port || h->is_listing || now.ms < h->rested_at.ms ||
	    (!is_urgent && now.ms < later_of(h->list_at.ms, hosts->lists_free_at.ms)))
		return false;
	/* Old enough to be shared with other nodes, but not the same as last time. */
	age->ms = h->list_at.ms ? (now.ms - h->rested_at.ms) / 2 : HF_CALM_MS;
	if (is_calm && age->ms > now.ms - hosts->calm_at.ms)
		age->ms = now.ms - hosts->calm_at.ms;
	h->asked = is_calm ? hosts->period : 0;
	h->is_listing = true;
	h->list_at = now;
	if (!is_urgent)
		spend(&hosts->lists_free_at, MS_A_LIST + h->connections / ENTRIES_A_MS, now);
	return true;
}

void hf_hosts_listed(struct hf_hosts *hosts, uint16_t id, const struct hf_list_result *r,
		     struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const int64_t pause = r->is_complete ? LIST_MS : h->is_known ? PROBE_MS : SELDOM_MS;
	const bool listed = h->lists;

	h->is_listing = false;
	h->rested_at.ms = now.ms + r->entries / URGENT_ENTRIES_A_MS;
	if (h->list_at.ms)
		h->list_at.ms = now.ms + later_of(pause, r->entries / USUAL_ENTRIES_A_MS);
	if (r->is_complete && r->connections && h->port)
		trust(hosts, h);
	h->lists = r->is_complete && h->returns && h->port;
	if (!h->lists)
		return;
	h->is_known = true;
	h->connections = r->connections;
	h->unpinned = r->unpinned;
	h->cleared = r->lacks_pin || (r->is_disputed && h->listed != h->asked) ? 0 : h->asked;
	h->listed = h->asked;
	hosts->news += !listed || h->is_awaited;
	h->is_awaited &= !hf_hosts_is_cleared(hosts, id);
}

bool hf_hosts_is_final(const struct hf_hosts *hosts, uint16_t id)
{
	return hosts->host[id].asked == hosts->period;
}

bool hf_hosts_is_cleared(const struct hf_hosts *hosts, uint16_t id)
{
	return hosts->period && hosts->host[id].cleared == hosts->period;
}
