// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/hosts.h"

#include <errno.h>
#include <sys/param.h>

#define PROBE_MS       1000
#define PROBES_MISSED  4
#define LIST_MS	       5000
#define SELDOM_MS      10000 /* for backends that have never listed anything */
#define RETRY_MS_MAX   30000 /* after a list that has failed late */
#define EXPECTED_MS    10000 /* for which searches wait for a backend that is out of reach */
#define HURRIED_AGE_MS 1000  /* of a list that is needed at once */
#define RESTART_MS     2000  /* without lists, after which records take their place */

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

/* A backend with many other sockets needs longer, and says how long. */
#define MS_A_COST_MS 200
#define COST_MS_MAX  300

static void spend(struct hf_ms *free_at, int64_t ms, struct hf_ms now)
{
	free_at->ms = MAX(free_at->ms, now.ms - BURST_MS) + ms;
}

/* Whether a list from that time has come after all changes of the backend's pools. */
static bool is_after_changes(const struct hf_backend_host *h, struct hf_ms taken)
{
	return h->calm.is_complete && taken.ms && taken.ms >= h->calm.latest.ms;
}

void hf_hosts_clear_lists(struct hf_backend_host *h)
{
	hf_conn_list_free(&h->list);
	hf_conn_list_free(&h->homeless);
}

void hf_hosts_hurry(struct hf_hosts *hosts)
{
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++)
		if (hosts->host[id].lists)
			hosts->host[id].list_at.ms = 0;
}

void hf_hosts_reset(struct hf_hosts *hosts, uint16_t id, enum hf_returns returns, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	hosts->progress += h->returns || returns;
	hf_hosts_clear_lists(h);
	*h = (struct hf_backend_host){
		.returns = returns, .calm = h->calm, .heard = now, .listing_at = now
	};
}

void hf_hosts_set_absent(struct hf_hosts *hosts, uint16_t id)
{
	hosts->host[id].is_absent = true;
	hosts->host[id].is_silent = !hosts->host[id].returns;
}

void hf_hosts_clear_turns(struct hf_hosts *hosts, uint32_t end)
{
	for (uint32_t id = 0; id < end; id++)
		hosts->host[id].has_turned = false;
	hosts->has_turned = false;
}

void hf_hosts_note_member_state(struct hf_hosts *hosts, uint16_t id,
				enum hf_pool_member_state member_state)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->is_out && member_state == HF_SERVES && !h->returns)
		h->probe_at.ms = 0;
	h->is_out = member_state != HF_SERVES;
}

void hf_hosts_forget_services(struct hf_hosts *hosts, uint32_t bits)
{
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++) {
		struct hf_backend_host *h = &hosts->host[id];

		if (h->was_visible & bits) {
			h->visible &= ~bits;
			h->was_visible &= ~bits;
		}
	}
}

static void set_lists(struct hf_hosts *hosts, struct hf_backend_host *h, bool lists)
{
	hosts->progress += h->lists != lists;
	h->lists = lists;
}

static void distrust(struct hf_hosts *hosts, struct hf_backend_host *h)
{
	hosts->progress += h->returns;
	/* Only a former lbnode has heard it, so there is no port at which to ask for a list. */
	h->is_absent |= h->returns && !h->has_answered;
	set_lists(hosts, h, false);
	h->returns = HF_RETURNS_NOTHING;
	h->port = 0;
	h->is_troubled = false;
	h->visible = h->connections = 0;
}

bool hf_hosts_may_probe(const struct hf_hosts *hosts, struct hf_ms now)
{
	return now.ms >= hosts->probes_free_at.ms;
}

/* Connections without a pin are given up after the time for which a pin would have kept them. */
static void end_patience(struct hf_hosts *hosts, struct hf_backend_host *h, struct hf_ms now)
{
	if (h->returns) {
		h->heard = now;
	} else if (!h->is_lost && now.ms - h->heard.ms > hosts->patience.ms) {
		h->is_lost = true;
		h->has_listed = h->has_stopped = false;
		hf_hosts_clear_lists(h);
		hosts->losses++;
	}
	if (h->has_hidden_at_home && now.ms - h->hidden_at.ms > hosts->patience.ms) {
		h->has_hidden_at_home = false;
		hosts->progress++;
	}
}

static void note_silence(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const bool may_answer = h->is_absent || hf_hosts_awaits_probe(hosts, id);

	if (h->returns || h->is_silent || (may_answer && now.ms - h->heard.ms < EXPECTED_MS))
		return;
	h->is_silent = true;
	hosts->progress++;
}

static bool is_lbhost_expected(const struct hf_backend_host *h)
{
	return h->missed < PROBES_MISSED || h->returns || h->has_listed || h->is_own ||
	       (h->is_absent && !h->is_lost);
}

bool hf_hosts_take_probe(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (now.ms < h->probe_at.ms)
		return false;
	spend(&hosts->probes_free_at, MS_A_PROBE, now);
	/* A list tells sooner whether lbhost is gone. One that returns nothing would keep what is
	 * tried there. */
	if (h->missed == 1 && (h->lists || !h->error))
		h->list_at.ms = 0;
	if (h->missed > 1)
		h->is_absent |= h->error == -ETIMEDOUT || h->error == -EHOSTUNREACH ||
				h->error == -ENETUNREACH || (h->is_listing && !h->error);
	if (h->missed < (h->error == -ECONNREFUSED && h->port ? 1 : PROBES_MISSED))
		h->missed++;
	else
		distrust(hosts, h);
	end_patience(hosts, h, now);
	note_silence(hosts, id, now);
	h->probe_at.ms = now.ms + (is_lbhost_expected(h) ? PROBE_MS : SELDOM_MS);
	return true;
}

void hf_hosts_repeat_probe(struct hf_hosts *hosts, uint16_t id)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->returns || h->has_listed)
		return;
	h->missed = 0;
	h->probe_at.ms = 0;
}

bool hf_hosts_awaits_probe(const struct hf_hosts *hosts, uint16_t id)
{
	return !hosts->host[id].returns && hosts->host[id].missed < 2;
}

/* Probes that can't be sent are not counted as missed, so time counts as well. */
bool hf_hosts_is_new(const struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->missed < PROBES_MISSED &&
	       (!h->heard.ms || now.ms - h->heard.ms < (int64_t)PROBES_MISSED * PROBE_MS);
}

bool hf_hosts_may_be_dead(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return (h->is_absent && !h->is_lost) || (h->returns && h->missed);
}

void hf_hosts_probed(struct hf_hosts *hosts, const struct hf_return_probe *probe, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[probe->backend];
	const uint32_t ticket = probe->host_version ? probe->ticket : 0;
	const uint8_t changes = probe->host_version ? probe->changes : probe->sockets;
	const bool has_started = ticket != h->ticket || (probe->list_port && !h->port);

	h->missed = 0;
	h->has_answered = true;
	h->probe_at.ms = MIN(h->probe_at.ms, now.ms + PROBE_MS);
	/* Sockets may have become hidden, and no list comes that would tell. */
	if (has_started || (changes != h->listed_changes && (h->error || !probe->list_port)))
		h->visible = 0;
	if (has_started || changes != h->changes)
		h->list_at.ms = 0;
	hosts->progress += !h->returns;
	h->returns = probe->host_version ? MIN(probe->host_version, HF_RETURNS_FRAGMENTS_TOO)
					 : HF_RETURNS_TCP;
	/* If it can, a list says this, together with the services that are not hidden. */
	h->hides |= probe->sockets == HF_SOCKETS_HIDDEN && (h->error || !probe->list_port);
	h->is_lost = h->is_absent = h->is_silent = false;
	if (!probe->list_port)
		h->has_stopped = !has_started && (h->port || h->has_stopped);
	h->ticket = ticket;
	h->changes = changes;
	h->port = ntohs(probe->list_port);
	h->is_troubled = h->port && probe->offset & HF_HOST_IS_TROUBLED;
	if (h->port && h->leaves != !!(probe->offset & HF_HOST_LEAVES)) {
		h->leaves = !h->leaves;
		h->has_turned = hosts->has_turned = true;
	}
	if (h->port)
		h->report_port = probe->offset & HF_HOST_REPORTS ? h->port : 0;
	if (probe->offset & HF_HOST_REPORTS)
		h->lacks_proxy = probe->offset & HF_HOST_LACKS_PROXY;
	set_lists(hosts, h, h->lists && h->port);
}

bool hf_hosts_is_hurried(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->port && (!h->list_at.ms || h->is_listing);
}

/* Whoever waits for a drain takes a count of 0 for its end, so that must be from after the change.
 */
static int64_t next_list_at(const struct hf_backend_host *h)
{
	if (h->lists && !h->connections && !is_after_changes(h, h->asked))
		return MIN(h->list_at.ms, h->rested_at.ms + LIST_MS);
	return h->list_at.ms;
}

bool hf_hosts_take_list(struct hf_hosts *hosts, uint16_t id, struct hf_list_request *r,
			struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const bool is_urgent = !h->list_at.ms || (h->is_awaited && h->asked.ms < h->calm.latest.ms);

	if (!h->port || h->is_listing || now.ms < h->rested_at.ms ||
	    (!is_urgent && now.ms < MAX(next_list_at(h), hosts->lists_free_at.ms)))
		return false;
	*r = (struct hf_list_request){ .version = MIN(h->returns, HF_RETURNS_ERRORS_TOO),
				       .wants_cost = true,
				       .ticket = h->ticket };
	/* Old enough to be shared with other nodes, but not the same as last time. */
	r->age.ms = (now.ms - h->rested_at.ms) / 2;
	if (!h->list_at.ms)
		r->age.ms = MIN(r->age.ms, HURRIED_AGE_MS);
	r->age.ms = MIN(r->age.ms, now.ms - h->calm.latest.ms);
	h->asked.ms = now.ms - r->age.ms;
	h->is_listing = true;
	h->list_at = now;
	if (!is_urgent)
		spend(&hosts->lists_free_at, MS_A_LIST + h->connections / ENTRIES_A_MS, now);
	return true;
}

bool hf_hosts_take_last_list(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->lists) {
		h->listing_at = now;
		h->is_on_records = false;
	}
	if (h->is_on_records || (h->returns && now.ms - h->listing_at.ms < RESTART_MS))
		return false;
	h->is_on_records = true;
	return true;
}

bool hf_hosts_is_current(const struct hf_hosts *hosts, uint16_t id, const struct hf_list_request *r)
{
	return hosts->host[id].port && hosts->host[id].ticket == r->ticket;
}

/* Version 1 names no services. Those of its connections are visible, unless its probes say that
 * anything is hidden. */
static void note_services(struct hf_hosts *hosts, struct hf_backend_host *h,
			  const struct hf_list_result *r, struct hf_ms now)
{
	const bool is_old = h->returns == HF_RETURNS_TCP;
	const uint32_t hidden = is_old && h->changes == HF_SOCKETS_HIDDEN ? UINT32_MAX : r->hidden;

	if (hidden & ~h->hidden & (h->was_visible | r->mixed)) {
		h->has_hidden_at_home = true;
		h->hidden_at = now;
		hosts->progress++;
	}
	h->listed_changes = h->changes;
	h->hidden = hidden;
	h->hides |= hidden != 0;
	h->visible = (r->visible | (is_old ? h->visible : 0)) & ~hidden;
	h->was_visible = (h->was_visible | h->visible) & ~hidden;
}

static int64_t time_to_next_list(const struct hf_list_result *r)
{
	const int64_t for_entries = r->entries / USUAL_ENTRIES_A_MS;
	const int64_t for_cost = (int64_t)MIN(r->cost_ms, COST_MS_MAX) * MS_A_COST_MS;

	return MAX(LIST_MS, MAX(for_entries, for_cost));
}

/* A dispute is decided by the next list, so such a list clears only what the last one could. */
static void note_cleared(struct hf_hosts *hosts, struct hf_backend_host *h,
			 const struct hf_list_result *r)
{
	if (r->lacks_pin)
		h->cleared.ms = 0;
	else
		h->cleared = r->is_disputed ? h->listed : h->asked;
	hosts->progress += h->is_awaited || h->listed.ms < h->calm.latest.ms;
	h->listed = h->asked;
	h->is_awaited &= !is_after_changes(h, h->cleared);
}

void hf_hosts_listed(struct hf_hosts *hosts, uint16_t id, const struct hf_list_request *request,
		     const struct hf_list_result *r, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	h->is_listing = false;
	h->error = r->error;
	h->has_stopped =
		r->error && (h->has_stopped || (h->has_listed && r->error == -ECONNREFUSED));
	h->rested_at.ms = now.ms + MIN(r->entries / URGENT_ENTRIES_A_MS, RETRY_MS_MAX);
	if (h->list_at.ms && r->error)
		h->list_at.ms = h->rested_at.ms + (h->has_listed ? PROBE_MS : SELDOM_MS);
	else if (h->list_at.ms)
		h->list_at.ms = now.ms + time_to_next_list(r);
	set_lists(hosts, h, !r->error && !request->only_services);
	if (!r->error)
		note_services(hosts, h, r, now);
	if (!h->lists)
		return;
	h->has_listed = true;
	h->connections = r->connections;
	h->unpinned = r->unpinned;
	hf_removed_update(&h->removed, &r->removed);
	note_cleared(hosts, h, r);
}

bool hf_hosts_is_listed(const struct hf_hosts *hosts, uint16_t id, uint64_t digest)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->lists && (hf_conn_list_find(&h->list, digest >> 8) ||
			    hf_conn_list_find(&h->homeless, digest >> 8));
}

uint64_t hf_hosts_count_flows(const struct hf_backend_host *h, struct hf_node_rank rank,
			      uint32_t pins, uint32_t counted_pins)
{
	const uint32_t listed = h->lists ? h->connections : h->unpinned;
	const uint64_t share = counted_pins + hf_node_share(rank, listed);

	if (share || (h->lists && h->connections))
		return share;
	return pins > 0;
}

bool hf_hosts_is_cleared_since(const struct hf_hosts *hosts, uint16_t id, struct hf_ms calm_at)
{
	return hosts->host[id].cleared.ms >= calm_at.ms && !hosts->host[id].has_hidden_at_home;
}

bool hf_hosts_is_cleared(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return is_after_changes(h, h->cleared) && !h->has_hidden_at_home;
}

bool hf_hosts_has_listed_since(const struct hf_hosts *hosts, uint16_t id, struct hf_ms calm_at)
{
	return hosts->host[id].listed.ms >= calm_at.ms;
}

bool hf_hosts_owes_list(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->lists && !is_after_changes(h, h->listed);
}

uint32_t hf_hosts_was_visible(const struct hf_backend_host *h)
{
	/* It may have died before a list showed its first socket. */
	if (h->is_absent && !h->is_lost && !h->hides)
		return UINT32_MAX;
	return h->returns || h->is_absent ? h->was_visible : 0;
}

bool hf_hosts_is_stuck(const struct hf_hosts *hosts, uint16_t id)
{
	return !hosts->host[id].lists || hosts->host[id].has_hidden_at_home;
}
