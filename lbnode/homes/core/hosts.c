// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks lbhost, the agent on each backend, and schedules its probes and the fetches of its TCP
 * connection list within rate limits. No I/O.
 *
 * lbhost returns (sends back) each probe with its state, and also packets of connections that it
 * does not have. So the data plane can search for a connection by trying backends. In struct
 * hf_backend_host:
 * - `return_level` is not 0 while probes come back, and `list_port` is not 0 while lbhost offers
 *   lists.
 * - `can_list`: the last fetch succeeded.
 * - `is_absent`: the whole machine seems unreachable. `is_lost`: nothing has come back for so long
 *   that its connections are given up.
 * - `visible` and `hidden` are bitmaps of the services whose sockets lbhost can and can't see.
 * - A `probe_due_at` or `list_due_at` of 0 means "at once".
 *
 * When a pool changes, connections that stay on their old backend need pins (flow table entries). A
 * backend is reconciled when a list has provided these pins. That list must be made after the
 * backend's pools became stable (unchanged, and equal on all nodes). Until then the backend
 * `is_awaited` by the Maglev slots that it has lost. Raising `hosts->change_count` makes those
 * slots check again.
 */
#include "lbnode/homes/core/hosts.h"

#include <errno.h>
#include <sys/param.h>

#define PROBE_INTERVAL_MS     1000
#define MAX_UNANSWERED_PROBES 4
#define LIST_INTERVAL_MS      5000
#define SLOW_INTERVAL_MS      10000 /* for backends that seem to have no lbhost */
/* Longest pause after a fetch; the pause grows with the list's size. */
#define BACKOFF_MS_MAX 30000
/* How long a search still waits for a backend that returns nothing, but may yet answer. */
#define SEARCH_WAIT_MS	  10000
#define URGENT_MAX_AGE_MS 1000 /* how old lbhost's cached list may be, if a list is due at once */
/* How long lists may fail, as while lbhost restarts, before the backend's connections get records
 * (pins that are replicated to other nodes). */
#define RESTART_GRACE_MS 2000

/* A node's rate limits, the same for any number of backends and connections: per second 500 probes,
 * and 200 lists or 50,000 list entries. Urgent lists are exempt. */
#define MS_PER_PROBE   2
#define MS_PER_LIST    5
#define ENTRIES_PER_MS 50
#define BURST_MS       1000

/* Limits on a backend's load: the interval between its lists is at least the number of entries
 * divided by this rate. A backend needs a millisecond for 1,000 entries. So it normally spends a
 * hundredth of its time on lists, and at most a fifth. */
#define NORMAL_ENTRIES_PER_MS 10
#define URGENT_ENTRIES_PER_MS 200

/* lbhost reports the CPU time that a connection list took, which is high if the backend has many
 * other sockets. The interval between lists is at least that time, capped at COST_MS_MAX,
 * multiplied by INTERVAL_PER_COST_MS. */
#define INTERVAL_PER_COST_MS 200
#define COST_MS_MAX	     300

/* Charges `ms` to a token bucket, which allows the next operation from the time *budget_at on. */
static void charge_budget(struct hf_ms *budget_at, int64_t ms, struct hf_ms now)
{
	budget_at->ms = MAX(budget_at->ms, now.ms - BURST_MS) + ms;
}

/* Returns whether a list made at `as_of` is newer than all changes of the backend's pools. */
static bool is_after_changes(const struct hf_backend_host *h, struct hf_ms as_of)
{
	return h->stability.are_all_stable && as_of.ms && as_of.ms >= h->stability.stable_at.ms;
}

void hf_hosts_free_lists(struct hf_backend_host *h)
{
	hf_conn_list_free(&h->list);
	hf_conn_list_free(&h->pinned_without_homes);
}

void hf_hosts_fetch_all_now(struct hf_hosts *hosts)
{
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++)
		if (hosts->host[id].can_list)
			hosts->host[id].list_due_at.ms = 0;
}

void hf_hosts_reset(struct hf_hosts *hosts, uint16_t id, enum hf_returns return_level,
		    struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	hosts->change_count += h->return_level || return_level;
	hf_hosts_free_lists(h);
	*h = (struct hf_backend_host){ .return_level = return_level,
				       .stability = h->stability,
				       .last_seen = now,
				       .last_able_to_list = now };
}

void hf_hosts_set_absent(struct hf_hosts *hosts, uint16_t id)
{
	hosts->host[id].is_absent = true;
	hosts->host[id].is_unsearchable = !hosts->host[id].return_level;
}

void hf_hosts_clear_drain_changes(struct hf_hosts *hosts, uint32_t end)
{
	for (uint32_t id = 0; id < end; id++)
		hosts->host[id].has_drain_changed = false;
	hosts->has_drain_changed = false;
}

/* Records whether the backend serves. One that starts to serve may just have booted, so it is
 * probed at once. */
void hf_hosts_set_member_state(struct hf_hosts *hosts, uint16_t id,
			       enum hf_pool_member_state member_state)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->is_out_of_service && member_state == HF_IN_POOL_ACTIVE && !h->return_level)
		h->probe_due_at.ms = 0;
	h->is_out_of_service = member_state != HF_IN_POOL_ACTIVE;
}

/* Forgets that the services with these bits were visible, since their ids were given to other
 * services. */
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

static void set_can_list(struct hf_hosts *hosts, struct hf_backend_host *h, bool can_list)
{
	hosts->change_count += h->can_list != can_list;
	h->can_list = can_list;
}

/* Records that the backend's probes no longer come back. */
static void mark_unresponsive(struct hf_hosts *hosts, struct hf_backend_host *h)
{
	hosts->change_count += h->return_level;
	/* Normally a failed fetch shows that a backend is absent. But if the backend has answered
	 * only before lbnode restarted, its list port is unknown, and no fetch is possible. Assume
	 * that it is absent. */
	h->is_absent |= h->return_level && !h->has_answered;
	set_can_list(hosts, h, false);
	h->return_level = HF_RETURNS_NOTHING;
	h->list_port = 0;
	h->has_report_pending = false;
	h->visible = h->connections = 0;
}

bool hf_hosts_may_probe(const struct hf_hosts *hosts, struct hf_ms now)
{
	return now.ms >= hosts->probe_budget_at.ms;
}

/* Gives up on unpinned connections that no list can show, after the time for which an idle
 * connection's pin would have lived. This applies to a silent backend, and to sockets that became
 * hidden. */
static void check_idle_timeout(struct hf_hosts *hosts, struct hf_backend_host *h, struct hf_ms now)
{
	if (h->return_level) {
		h->last_seen = now;
	} else if (!h->is_lost && now.ms - h->last_seen.ms > hosts->idle_timeout.ms) {
		h->is_lost = true;
		h->has_ever_listed = h->has_stopped = false;
		hf_hosts_free_lists(h);
		hosts->loss_count++;
	}
	if (h->has_hidden_unpinned && now.ms - h->hidden_at.ms > hosts->idle_timeout.ms) {
		h->has_hidden_unpinned = false;
		hosts->change_count++;
	}
}

/* Makes searches skip a backend that returns nothing. If it may yet answer, this happens only after
 * SEARCH_WAIT_MS. */
static void update_unsearchable(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const bool may_answer = h->is_absent || hf_hosts_awaits_probe(hosts, id);

	if (h->return_level || h->is_unsearchable ||
	    (may_answer && now.ms - h->last_seen.ms < SEARCH_WAIT_MS))
		return;
	h->is_unsearchable = true;
	hosts->change_count++;
}

static bool is_lbhost_expected(const struct hf_backend_host *h)
{
	return h->unanswered_probes < MAX_UNANSWERED_PROBES || h->return_level ||
	       h->has_ever_listed || h->is_own || (h->is_absent && !h->is_lost);
}

/* Returns whether a probe is due. If so, draws the conclusions from the unanswered ones, and counts
 * the new one as unanswered until it comes back. The caller must send it. */
bool hf_hosts_start_probe(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (now.ms < h->probe_due_at.ms)
		return false;
	charge_budget(&hosts->probe_budget_at, MS_PER_PROBE, now);
	/* After the first lost probe, fetch a list at once: a refused connection shows sooner than
	 * more probes that lbhost is gone. That is urgent, since a backend without lbhost would not
	 * return the packets that a search sends there. */
	if (h->unanswered_probes == 1 && (h->can_list || !h->list_error))
		h->list_due_at.ms = 0;
	/* If that fetch gets no answer either, the whole machine is unreachable. */
	if (h->unanswered_probes > 1)
		h->is_absent |= h->list_error == -ETIMEDOUT || h->list_error == -EHOSTUNREACH ||
				h->list_error == -ENETUNREACH || (h->is_fetching && !h->list_error);
	/* If the list port refuses connections, one lost probe is proof enough. */
	if (h->unanswered_probes <
	    (h->list_error == -ECONNREFUSED && h->list_port ? 1 : MAX_UNANSWERED_PROBES))
		h->unanswered_probes++;
	else
		mark_unresponsive(hosts, h);
	check_idle_timeout(hosts, h, now);
	update_unsearchable(hosts, id, now);
	h->probe_due_at.ms =
		now.ms + (is_lbhost_expected(h) ? PROBE_INTERVAL_MS : SLOW_INTERVAL_MS);
	return true;
}

/* Takes back a probe that could not be sent, if the backend has not answered yet. The next one is
 * then due at once. */
void hf_hosts_on_probe_unsent(struct hf_hosts *hosts, uint16_t id)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->return_level || h->has_ever_listed)
		return;
	h->unanswered_probes = 0;
	h->probe_due_at.ms = 0;
}

/* Returns whether the backend's first probe may still come back: no second one has been sent. */
bool hf_hosts_awaits_probe(const struct hf_hosts *hosts, uint16_t id)
{
	return !hosts->host[id].return_level && hosts->host[id].unanswered_probes < 2;
}

/* Returns whether it is too early to conclude that the backend has no lbhost. Probes that can't be
 * sent are not counted as unanswered, so the elapsed time is checked as well. */
bool hf_hosts_is_new(const struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->unanswered_probes < MAX_UNANSWERED_PROBES &&
	       (!h->last_seen.ms ||
		now.ms - h->last_seen.ms < (int64_t)MAX_UNANSWERED_PROBES * PROBE_INTERVAL_MS);
}

bool hf_hosts_may_be_dead(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return (h->is_absent && !h->is_lost) || (h->return_level && h->unanswered_probes);
}

void hf_hosts_on_probe_returned(struct hf_hosts *hosts, const struct hf_return_probe *probe,
				struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[probe->backend];
	/* The ticket is a random number that changes when lbhost restarts, and `visibility_seq`
	 * changes when it finds sockets to be visible or hidden. An lbhost of protocol version 1
	 * (`host_version` is 0) has neither, and reports one visibility for all services. */
	const uint32_t ticket = probe->host_version ? probe->ticket : 0;
	const uint8_t visibility_seq = probe->host_version ? probe->changes : probe->sockets;
	const bool has_started = ticket != h->ticket || (probe->list_port && !h->list_port);

	h->unanswered_probes = 0;
	h->has_answered = true;
	h->probe_due_at.ms = MIN(h->probe_due_at.ms, now.ms + PROBE_INTERVAL_MS);
	/* Stop assuming that any sockets are visible if lbhost has restarted, or if their
	 * visibility has changed and no list can tell how. */
	if (has_started ||
	    (visibility_seq != h->listed_visibility_seq && (h->list_error || !probe->list_port)))
		h->visible = 0;
	if (has_started || visibility_seq != h->visibility_seq)
		h->list_due_at.ms = 0;
	hosts->change_count += !h->return_level;
	h->return_level = probe->host_version ? MIN(probe->host_version, HF_RETURNS_FRAGMENTS_TOO)
					      : HF_RETURNS_TCP;
	/* The probe only says that some sockets are hidden. Use that only if lists fail, since they
	 * say it for each service. */
	h->has_hidden_sockets |=
		probe->sockets == HF_SOCKETS_HIDDEN && (h->list_error || !probe->list_port);
	h->is_lost = h->is_absent = h->is_unsearchable = false;
	/* lbhost's BPF program returns probes even when its process has exited, but then without a
	 * list port. */
	if (!probe->list_port)
		h->has_stopped = !has_started && (h->list_port || h->has_stopped);
	h->ticket = ticket;
	h->visibility_seq = visibility_seq;
	h->list_port = ntohs(probe->list_port);
	/* The probe is a TCP header, and lbhost puts flags into the reserved bits of `offset`. */
	h->has_report_pending = h->list_port && probe->offset & HF_HOST_SEEMS_FAILING;
	if (h->list_port && h->wants_drain != !!(probe->offset & HF_HOST_SHUTS_DOWN)) {
		h->wants_drain = !h->wants_drain;
		h->has_drain_changed = hosts->has_drain_changed = true;
	}
	if (h->list_port)
		h->report_port = probe->offset & HF_HOST_REPORTS ? h->list_port : 0;
	if (probe->offset & HF_HOST_REPORTS)
		h->is_kube_proxy_down = probe->offset & HF_HOST_LACKS_PROXY;
	set_can_list(hosts, h, h->can_list && h->list_port);
}

bool hf_hosts_is_list_pending(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->list_port && (!h->list_due_at.ms || h->is_fetching);
}

/* Returns when the next list is due. An empty list signals that a drain has ended. So if the last
 * list was empty, but predates the last change of a pool, the next one comes early. */
static int64_t effective_list_due_ms(const struct hf_backend_host *h)
{
	if (h->can_list && !h->connections && !is_after_changes(h, h->requested_as_of))
		return MIN(h->list_due_at.ms, h->backoff_until.ms + LIST_INTERVAL_MS);
	return h->list_due_at.ms;
}

/* Returns whether a list is due. If so, fills *request, and the caller must fetch the list. A list
 * is urgent if it is due at once, or if slots wait for one that is newer than the last. */
bool hf_hosts_start_fetch(struct hf_hosts *hosts, uint16_t id, struct hf_conn_list_request *request,
			  struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];
	const bool is_urgent = !h->list_due_at.ms ||
			       (h->is_awaited && h->requested_as_of.ms < h->stability.stable_at.ms);

	if (!h->list_port || h->is_fetching || now.ms < h->backoff_until.ms ||
	    (!is_urgent && now.ms < MAX(effective_list_due_ms(h), hosts->list_budget_at.ms)))
		return false;
	*request = (struct hf_conn_list_request){ .version = MIN(h->return_level,
								 HF_RETURNS_ERRORS_TOO),
						  .wants_cost = true,
						  .ticket = h->ticket };
	/* lbhost may answer from a cached list of up to this age, and so serve several nodes with
	 * one. The age is limited so that the list is newer than the last one, and than the last
	 * change of a pool. */
	request->max_age.ms = (now.ms - h->backoff_until.ms) / 2;
	if (!h->list_due_at.ms)
		request->max_age.ms = MIN(request->max_age.ms, URGENT_MAX_AGE_MS);
	request->max_age.ms = MIN(request->max_age.ms, now.ms - h->stability.stable_at.ms);
	h->requested_as_of.ms = now.ms - request->max_age.ms;
	h->is_fetching = true;
	/* Any value but 0, so that a demand for a list "at once" during this fetch can be
	 * noticed. */
	h->list_due_at = now;
	if (!is_urgent)
		charge_budget(&hosts->list_budget_at, MS_PER_LIST + h->connections / ENTRIES_PER_MS,
			      now);
	return true;
}

/* Returns true once when the backend has stopped sending lists. The caller then turns its last list
 * into records (replicated pins). */
bool hf_hosts_switch_to_records(struct hf_hosts *hosts, uint16_t id, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	if (h->can_list) {
		h->last_able_to_list = now;
		h->uses_records = false;
	}
	if (h->uses_records ||
	    (h->return_level && now.ms - h->last_able_to_list.ms < RESTART_GRACE_MS))
		return false;
	h->uses_records = true;
	return true;
}

bool hf_hosts_is_same_lbhost(const struct hf_hosts *hosts, uint16_t id,
			     const struct hf_conn_list_request *request)
{
	return hosts->host[id].list_port && hosts->host[id].ticket == request->ticket;
}

/* Updates which services' sockets lbhost can see. Lists of protocol version 1 have no entries for
 * services. There, the services of the listed connections count as visible, unless the probes
 * report hidden sockets; then all services count as hidden. */
static void update_visibility(struct hf_hosts *hosts, struct hf_backend_host *h,
			      const struct hf_fetch_result *result, struct hf_ms now)
{
	const bool is_version_1 = h->return_level == HF_RETURNS_TCP;
	const uint32_t hidden = is_version_1 && h->visibility_seq == HF_SOCKETS_HIDDEN
					? UINT32_MAX
					: result->hidden;

	/* A service that was visible, or partly is, may have unpinned connections that no list will
	 * show any more. */
	if (hidden & ~h->hidden & (h->was_visible | result->mixed)) {
		h->has_hidden_unpinned = true;
		h->hidden_at = now;
		hosts->change_count++;
	}
	h->listed_visibility_seq = h->visibility_seq;
	h->hidden = hidden;
	h->has_hidden_sockets |= hidden != 0;
	h->visible = (result->visible | (is_version_1 ? h->visible : 0)) & ~hidden;
	h->was_visible = (h->was_visible | h->visible) & ~hidden;
}

static int64_t time_to_next_list(const struct hf_fetch_result *result)
{
	const int64_t for_entries = result->entries / NORMAL_ENTRIES_PER_MS;
	const int64_t for_cost = (int64_t)MIN(result->cost_ms, COST_MS_MAX) * INTERVAL_PER_COST_MS;

	return MAX(LIST_INTERVAL_MS, MAX(for_entries, for_cost));
}

/* Records as of when the backend is reconciled. It is not at all if a connection could not get its
 * pin. A disputed connection, one that is pinned to another backend, is decided only by the next
 * list. So a list with one counts only as of the time of the previous list. */
static void update_reconciled(struct hf_hosts *hosts, struct hf_backend_host *h,
			      const struct hf_fetch_result *result)
{
	if (result->lacks_pin)
		h->reconciled_as_of.ms = 0;
	else
		h->reconciled_as_of = result->is_disputed ? h->listed_as_of : h->requested_as_of;
	hosts->change_count += h->is_awaited || h->listed_as_of.ms < h->stability.stable_at.ms;
	h->listed_as_of = h->requested_as_of;
	h->is_awaited &= !is_after_changes(h, h->reconciled_as_of);
}

void hf_hosts_on_fetch_done(struct hf_hosts *hosts, uint16_t id,
			    const struct hf_conn_list_request *request,
			    const struct hf_fetch_result *result, struct hf_ms now)
{
	struct hf_backend_host *h = &hosts->host[id];

	h->is_fetching = false;
	h->list_error = result->error;
	h->has_stopped = result->error &&
			 (h->has_stopped || (h->has_ever_listed && result->error == -ECONNREFUSED));
	h->backoff_until.ms = now.ms + MIN(result->entries / URGENT_ENTRIES_PER_MS, BACKOFF_MS_MAX);
	/* If another list became due at once (0) during this fetch, leave it at that. */
	if (h->list_due_at.ms && result->error)
		h->list_due_at.ms = h->backoff_until.ms +
				    (h->has_ever_listed ? PROBE_INTERVAL_MS : SLOW_INTERVAL_MS);
	else if (h->list_due_at.ms)
		h->list_due_at.ms = now.ms + time_to_next_list(result);
	set_can_list(hosts, h, !result->error && !request->only_services);
	if (!result->error)
		update_visibility(hosts, h, result, now);
	if (!h->can_list)
		return;
	h->has_ever_listed = true;
	h->connections = result->connections;
	h->unpinned = result->unpinned;
	hf_removed_vips_merge_usage(&h->removed_vips, &result->removed_vips);
	update_reconciled(hosts, h, result);
}

bool hf_hosts_has_connection(const struct hf_hosts *hosts, uint16_t id, uint64_t flow_hash)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->can_list && (hf_conn_list_find(&h->list, flow_hash >> 8) ||
			       hf_conn_list_find(&h->pinned_without_homes, flow_hash >> 8));
}

/* Returns this node's share of the backend's flows: an equal part of the listed connections, plus
 * the pins that this node is responsible for counting. A sum of 0 over all nodes ends a drain. So a
 * node with any pin returns at least 1, unless the list keeps that sum above 0. */
uint64_t hf_hosts_count_flows(const struct hf_backend_host *h, struct hf_node_rank rank,
			      uint32_t pins, uint32_t counted_pins)
{
	const uint32_t listed = h->can_list ? h->connections : h->unpinned;
	const uint64_t share = counted_pins + hf_node_share(rank, listed);

	if (share || (h->can_list && h->connections))
		return share;
	return pins > 0;
}

bool hf_hosts_is_reconciled_since(const struct hf_hosts *hosts, uint16_t id, struct hf_ms stable_at)
{
	return hosts->host[id].reconciled_as_of.ms >= stable_at.ms &&
	       !hosts->host[id].has_hidden_unpinned;
}

bool hf_hosts_is_reconciled(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return is_after_changes(h, h->reconciled_as_of) && !h->has_hidden_unpinned;
}

bool hf_hosts_has_listed_since(const struct hf_hosts *hosts, uint16_t id, struct hf_ms stable_at)
{
	return hosts->host[id].listed_as_of.ms >= stable_at.ms;
}

bool hf_hosts_is_list_stale(const struct hf_hosts *hosts, uint16_t id)
{
	const struct hf_backend_host *h = &hosts->host[id];

	return h->can_list && !is_after_changes(h, h->listed_as_of);
}

/* Returns, for the data plane, the bitmap of the services whose sockets lbhost has seen. */
uint32_t hf_hosts_was_visible(const struct hf_backend_host *h)
{
	/* An absent backend may have died before a list showed its first socket, so assume that all
	 * services were visible. */
	if (h->is_absent && !h->is_lost && !h->has_hidden_sockets)
		return UINT32_MAX;
	return h->return_level || h->is_absent ? h->was_visible : 0;
}

bool hf_hosts_cannot_reconcile(const struct hf_hosts *hosts, uint16_t id)
{
	return !hosts->host[id].can_list || hosts->host[id].has_hidden_unpinned;
}
