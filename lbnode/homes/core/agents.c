// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks the agent (lbhost) on each backend, and schedules probes and fetches of its TCP connection
 * list within rate limits. No I/O.
 *
 * A probe tests whether the agent returns (sends back) packets of connections that it does not
 * have. The data plane relies on that when it searches for a connection by trying backends. The
 * returned probe carries the agent's state, including the port at which it offers lists.
 *
 * Lists matter most after a pool has changed. A Maglev slot keeps sending packets without a pin
 * (flow table entry) to its old backend, its home. It can stop once that backend is reconciled: a
 * list made after the change has given its connections pins. So the list of a backend that blocks
 * such a move is urgent. Raising `agents->change_count` makes the waiting slots check again.
 */
#include "lbnode/homes/core/agents.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#define PROBE_INTERVAL_MS     1000
#define MAX_UNANSWERED_PROBES 4
#define LIST_INTERVAL_MS      5000
#define WATCHED_INTERVAL_MS   1000
#define SLOW_INTERVAL_MS      10000 /* for backends that seem to have no lbhost */
/* How long the version in a returned probe counts; this outlasts two lost probes. */
#define VERSION_LIFETIME_MS (SLOW_INTERVAL_MS * 7 / 2)
/* Longest pause after a fetch; the pause grows with the list's size. */
#define BACKOFF_MS_MAX 30000
/* How long a search still waits for a backend that returns nothing, but may yet answer. */
#define SEARCH_WAIT_MS 10000
/* How old the agent's cached list may be, if a list is due at once. */
#define URGENT_MAX_AGE_MS 1000
/* How long lists may fail, as while lbhost restarts, before the backend's pins are replicated to
 * other nodes. */
#define RESTART_GRACE_MS 2000

/* A list with more connections is too costly to fetch after each lost probe. */
#define SHORT_LIST_MAX 1000
/* After a list beyond its quota, the wait for the next one doubles this often, up to 64 s. */
#define QUOTA_DOUBLINGS_MAX 6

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
static bool is_after_pool_changes(const struct hf_agent_state *agent, struct hf_ms as_of)
{
	return agent->stability.are_all_stable && as_of.ms &&
	       as_of.ms >= agent->stability.stable_at.ms;
}

void hf_agent_free_lists(struct hf_agent_state *agent)
{
	free(agent->tuples.all);
	agent->tuples = (struct hf_conn_tuples){ .count = 0 };
	hf_conn_list_free(&agent->list);
	hf_conn_list_free(&agent->always_pinned_conns);
}

void hf_agents_reset(struct hf_agents *agents, uint16_t id, bool return_support, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	agents->change_count += agent->return_support || return_support;
	hf_agent_free_lists(agent);
	*agent = (struct hf_agent_state){ .return_support = return_support,
					  .stability = agent->stability,
					  .last_returning_at = now,
					  .last_sending_lists_at = now };
}

void hf_agents_set_unreachable(struct hf_agents *agents, uint16_t id)
{
	agents->by_backend[id].is_unreachable = true;
	agents->by_backend[id].is_skipped_by_search = !agents->by_backend[id].return_support;
}

void hf_agents_clear_drain_changes(struct hf_agents *agents, uint32_t end)
{
	for (uint32_t id = 0; id < end; id++)
		agents->by_backend[id].has_drain_changed = false;
	agents->has_drain_changed = false;
}

/* Records whether the backend serves. One that starts to serve may just have booted, so it is
 * probed at once. */
void hf_agents_set_member_state(struct hf_agents *agents, uint16_t id,
				enum hf_pool_member_state member_state)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	if (agent->is_out_of_service && member_state == HF_IN_POOL_ACTIVE && !agent->return_support)
		agent->probe_due_at.ms = 0;
	agent->is_out_of_service = member_state != HF_IN_POOL_ACTIVE;
}

/* Forgets that the services with these bits were visible, since their ids were given to other
 * services. */
void hf_agents_forget_services(struct hf_agents *agents, uint32_t bits)
{
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++) {
		struct hf_agent_state *agent = &agents->by_backend[id];

		if (agent->ever_visible_services & bits) {
			agent->visible_services &= ~bits;
			agent->ever_visible_services &= ~bits;
		}
	}
}

static void set_sends_lists(struct hf_agents *agents, struct hf_agent_state *agent,
			    bool sends_lists)
{
	agents->change_count += agent->sends_lists != sends_lists;
	agent->sends_lists = sends_lists;
}

/* Records that the backend's probes no longer come back. */
static void clear_return_support(struct hf_agents *agents, struct hf_agent_state *agent)
{
	agents->change_count += agent->return_support;
	/* Normally a failed fetch shows that a backend is unreachable. But if it has answered only
	 * before lbnode restarted, its list port is unknown, and no fetch is possible. Assume that
	 * it is unreachable. */
	agent->is_unreachable |= agent->return_support && !agent->has_answered;
	set_sends_lists(agents, agent, false);
	agent->return_support = false;
	agent->list_port = 0;
	agent->has_report_pending = false;
	agent->visible_services = agent->connections = 0;
}

bool hf_agents_may_probe(const struct hf_agents *agents, struct hf_ms now)
{
	return now.ms >= agents->probe_budget_at.ms;
}

/* Gives up on connections that have no pin and that no list can show, after the time for which an
 * idle connection's pin would have lived. */
static void expire_unknown_conns(struct hf_agents *agents, struct hf_agent_state *agent,
				 struct hf_ms now)
{
	if (agent->return_support) {
		agent->last_returning_at = now;
	} else if (!agent->is_given_up &&
		   now.ms - agent->last_returning_at.ms > agents->idle_timeout.ms) {
		/* The backend has been silent all that time, so it stops being a home. */
		agent->is_given_up = true;
		agent->has_ever_sent_list = agent->has_stopped = false;
		hf_agent_free_lists(agent);
		agents->given_up_count++;
	}
	if (agent->has_unlistable_conns &&
	    now.ms - agent->unlistable_since.ms > agents->idle_timeout.ms) {
		/* The connections from before the sockets became hidden count as ended. */
		agent->has_unlistable_conns = false;
		agents->change_count++;
	}
}

/* Makes searches skip a backend that returns nothing. If it may yet answer, this happens only after
 * SEARCH_WAIT_MS. */
static void update_search_skipping(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];
	const bool may_answer = agent->is_unreachable || hf_agents_awaits_first_probe(agents, id);

	if (agent->return_support || agent->is_skipped_by_search ||
	    (may_answer && now.ms - agent->last_returning_at.ms < SEARCH_WAIT_MS))
		return;
	agent->is_skipped_by_search = true;
	agents->skip_count++;
}

/* Returns whether the backend has an agent, or may turn out to have one. Others are probed less
 * often. */
static bool is_agent_expected(const struct hf_agent_state *agent)
{
	return agent->unanswered_probes < MAX_UNANSWERED_PROBES || agent->return_support ||
	       agent->has_ever_sent_list || agent->is_local ||
	       (agent->is_unreachable && !agent->is_given_up);
}

/* Connects to the list port at once: a refused connection shows sooner than more probes that lbhost
 * is gone. That is urgent, since a backend without lbhost would not return the packets that a
 * search sends there. */
static void on_first_probe_lost(struct hf_agent_state *agent)
{
	const bool has_long_list = agent->list_error == -EDQUOT ||
				   (agent->sends_lists && agent->connections > SHORT_LIST_MAX);

	if (has_long_list && agent->return_support)
		agent->is_port_check_due = true;
	else if (agent->sends_lists || !agent->list_error || has_long_list)
		agent->list_due_at.ms = 0;
}

/* Returns whether a probe is due. If so, draws the conclusions from the unanswered ones, and counts
 * the new one as unanswered until it comes back. The caller must send it. */
bool hf_agents_start_probe(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	if (now.ms < agent->probe_due_at.ms)
		return false;
	charge_budget(&agents->probe_budget_at, MS_PER_PROBE, now);
	if (agent->unanswered_probes == 1)
		on_first_probe_lost(agent);
	/* If that fetch gets no answer either, the whole machine is unreachable. */
	if (agent->unanswered_probes > 1)
		agent->is_unreachable |= agent->list_error == -ETIMEDOUT ||
					 agent->list_error == -EHOSTUNREACH ||
					 agent->list_error == -ENETUNREACH ||
					 (agent->is_fetching &&
					  (!agent->list_error || agent->list_error == -EDQUOT));
	/* Stop relying on returns after MAX_UNANSWERED_PROBES. If the list port refuses
	 * connections, one lost probe is proof enough. */
	if (agent->unanswered_probes <
	    (agent->list_error == -ECONNREFUSED && agent->list_port ? 1 : MAX_UNANSWERED_PROBES))
		agent->unanswered_probes++;
	else
		clear_return_support(agents, agent);
	expire_unknown_conns(agents, agent, now);
	update_search_skipping(agents, id, now);
	agent->probe_due_at.ms =
		now.ms + (is_agent_expected(agent) ? PROBE_INTERVAL_MS : SLOW_INTERVAL_MS);
	return true;
}

void hf_agents_hurry_probe(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	struct hf_ms *due = &agents->by_backend[id].probe_due_at;

	due->ms = MIN(due->ms, now.ms + PROBE_INTERVAL_MS);
}

/* Takes back a probe that could not be sent, if the backend has not answered yet. The next one is
 * then due at once. */
void hf_agents_on_probe_unsent(struct hf_agents *agents, uint16_t id)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	if (agent->return_support || agent->has_ever_sent_list)
		return;
	agent->unanswered_probes = 0;
	agent->probe_due_at.ms = 0;
}

/* Returns whether the backend's first probe may still come back: no second one has been sent. */
bool hf_agents_awaits_first_probe(const struct hf_agents *agents, uint16_t id)
{
	return !agents->by_backend[id].return_support &&
	       agents->by_backend[id].unanswered_probes < 2;
}

/* Returns whether it is too early to conclude that the backend has no lbhost. Probes that can't be
 * sent are not counted as unanswered, so the elapsed time is checked as well. */
bool hf_agents_is_undetermined(const struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return agent->unanswered_probes < MAX_UNANSWERED_PROBES &&
	       (!agent->last_returning_at.ms ||
		now.ms - agent->last_returning_at.ms <
			(int64_t)MAX_UNANSWERED_PROBES * PROBE_INTERVAL_MS);
}

bool hf_agents_may_be_dead(const struct hf_agents *agents, uint16_t id)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return (agent->is_unreachable && !agent->is_given_up) ||
	       (agent->return_support && agent->unanswered_probes);
}

/* The probe is a TCP header, and lbhost puts flags into the reserved bits of `offset`. */
static void read_report_bits(struct hf_agents *agents, struct hf_agent_state *agent, uint8_t bits)
{
	agent->has_report_pending = agent->list_port && bits & HF_HOST_SEEMS_FAILING;
	if (agent->list_port && agent->wants_drain != !!(bits & HF_HOST_SHUTS_DOWN)) {
		agent->wants_drain = !agent->wants_drain;
		agent->has_drain_changed = agents->has_drain_changed = true;
	}
	if (agent->list_port)
		agent->report_port = bits & HF_HOST_REPORTS ? agent->list_port : 0;
	if (bits & HF_HOST_REPORTS)
		agent->is_kube_proxy_down = bits & HF_HOST_LACKS_PROXY;
}

static void read_probe(struct hf_agents *agents, struct hf_agent_state *agent,
		       const struct hf_return_probe *probe, struct hf_ms now)
{
	/* The ticket is a random number that changes when lbhost restarts. `changes` rises when
	 * lbhost finds a service's sockets to be visible to it, or hidden (as in a container). */
	const bool has_restarted =
		probe->ticket != agent->ticket || (probe->list_port && !agent->list_port);

	agent->unanswered_probes = 0;
	hf_agents_hurry_probe(agents, probe->backend, now);
	/* Stop assuming that any sockets are visible if lbhost has restarted, or if their
	 * visibility has changed and no list can tell how. */
	if (has_restarted || (probe->changes != agent->listed_visibility_seq &&
			      (agent->list_error || !probe->list_port)))
		agent->visible_services = 0;
	/* In both cases, fetch a list at once to learn the new state. */
	if (has_restarted || probe->changes != agent->visibility_seq)
		agent->list_due_at.ms = 0;
	agents->change_count += !agent->return_support;
	agent->return_support = true;
	/* The probe only says that some sockets are hidden. Use that only if lists fail, since they
	 * say it for each service. */
	agent->has_hidden_sockets |=
		probe->sockets == HF_SOCKETS_HIDDEN && (agent->list_error || !probe->list_port);
	agent->is_given_up = agent->is_skipped_by_search = false;
	/* lbhost's BPF program returns probes even when its process has exited, but then without a
	 * list port. */
	if (!probe->list_port)
		agent->has_stopped = !has_restarted && (agent->list_port || agent->has_stopped);
	agent->ticket = probe->ticket;
	agent->visibility_seq = probe->changes;
	agent->list_port = ntohs(probe->list_port);
	read_report_bits(agents, agent, probe->offset);
	set_sends_lists(agents, agent, agent->sends_lists && agent->list_port);
}

void hf_agents_on_probe_returned(struct hf_agents *agents, const struct hf_return_probe *probe,
				 struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[probe->backend];

	agent->has_answered = true;
	agents->has_remote_return |= !agent->is_local;
	agent->is_unreachable = false;
	agent->version = probe->host_version;
	agent->version_expires_at.ms = now.ms + VERSION_LIFETIME_MS;
	if (probe->host_version >= HF_LBHOST_VERSION_MIN)
		read_probe(agents, agent, probe, now);
	else
		clear_return_support(agents, agent);
}

bool hf_agent_is_older_than(const struct hf_agent_state *agent, uint8_t version, struct hf_ms now)
{
	return now.ms < agent->version_expires_at.ms && agent->version < version;
}

bool hf_agents_is_list_pending(const struct hf_agents *agents, uint16_t id)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return agent->list_port && (!agent->list_due_at.ms || agent->is_fetching);
}

void hf_agents_watch(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	agents->by_backend[id].watched_until.ms = now.ms + LIST_INTERVAL_MS;
}

void hf_agents_request_list(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	hf_agents_watch(agents, id, now);
	agents->by_backend[id].list_due_at.ms = 0;
}

/* Returns when the next list is due. If the last one predates the last change of a pool, the next
 * one comes early in two cases. The last one was empty, which signals that a drain has ended. Or it
 * exceeded the quota, and fewer connections may need pins now. */
static int64_t effective_list_due_ms(const struct hf_agent_state *agent)
{
	if (((agent->sends_lists && !agent->connections) || agent->list_error == -EDQUOT) &&
	    !is_after_pool_changes(agent, agent->requested_as_of))
		return MIN(agent->list_due_at.ms, agent->backoff_until.ms + LIST_INTERVAL_MS);
	return agent->list_due_at.ms;
}

/* Returns whether a list is due. If so, fills *request, and the caller must fetch the list. A list
 * is urgent if it is due at once, or if slots wait for one that is newer than the last. */
bool hf_agents_start_fetch(struct hf_agents *agents, uint16_t id,
			   struct hf_conn_list_request *request, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];
	const bool is_urgent = !agent->list_due_at.ms ||
			       (agent->blocks_home_move &&
				agent->requested_as_of.ms < agent->stability.stable_at.ms);

	if (!agent->list_port || agent->is_fetching || now.ms < agent->backoff_until.ms ||
	    (!is_urgent && now.ms < MAX(effective_list_due_ms(agent), agents->list_budget_at.ms)))
		return false;
	*request = (struct hf_conn_list_request){ .wants_cost = true, .ticket = agent->ticket };
	/* lbhost may answer from a cached list of up to this age, and so serve several nodes with
	 * one. The age is limited so that the list is newer than the last one, and than the last
	 * change of a pool. */
	request->max_age.ms = (now.ms - agent->backoff_until.ms) / 2;
	if (!agent->list_due_at.ms)
		request->max_age.ms = MIN(request->max_age.ms, URGENT_MAX_AGE_MS);
	request->max_age.ms = MIN(request->max_age.ms, now.ms - agent->stability.stable_at.ms);
	agent->requested_as_of.ms = now.ms - request->max_age.ms;
	agent->is_fetching = true;
	agent->is_port_check_due = false;
	/* Any value but 0, so that a demand for a list "at once" during this fetch can be
	 * noticed. */
	agent->list_due_at = now;
	if (!is_urgent)
		charge_budget(&agents->list_budget_at,
			      MS_PER_LIST + agent->connections / ENTRIES_PER_MS, now);
	return true;
}

bool hf_agents_start_port_check(struct hf_agents *agents, uint16_t id,
				struct hf_conn_list_request *request)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	if (!agent->is_port_check_due || !agent->list_port || agent->is_fetching)
		return false;
	*request = (struct hf_conn_list_request){ .only_services = true, .ticket = agent->ticket };
	agent->is_port_check_due = false;
	agent->is_fetching = true;
	return true;
}

void hf_agents_on_port_check_passed(struct hf_agents *agents, uint16_t id)
{
	agents->by_backend[id].is_fetching = false;
}

/* Returns true once when the backend has stopped sending lists. The caller then turns its last list
 * into pins that are replicated to other nodes. */
bool hf_agents_start_replication(struct hf_agents *agents, uint16_t id, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	if (agent->sends_lists) {
		agent->last_sending_lists_at = now;
		agent->needs_replication = false;
	}
	if (agent->needs_replication ||
	    (agent->return_support && now.ms - agent->last_sending_lists_at.ms < RESTART_GRACE_MS))
		return false;
	agent->needs_replication = true;
	return true;
}

bool hf_agents_is_same_process(const struct hf_agents *agents, uint16_t id,
			       const struct hf_conn_list_request *request)
{
	return agents->by_backend[id].list_port && agents->by_backend[id].ticket == request->ticket;
}

/* Updates which services' sockets lbhost can see. */
static void update_visibility(struct hf_agents *agents, struct hf_agent_state *agent,
			      const struct hf_fetch_result *result, struct hf_ms now)
{
	const uint32_t hidden = result->hidden_services;

	/* A service that was visible, or partly is, may have unpinned connections that no list will
	 * show any more. */
	if (hidden & ~agent->hidden_services &
	    (agent->ever_visible_services | result->partly_hidden_services)) {
		agent->has_unlistable_conns = true;
		agent->unlistable_since = now;
		agents->change_count++;
	}
	agent->listed_visibility_seq = agent->visibility_seq;
	agent->hidden_services = hidden;
	agent->has_hidden_sockets |= hidden != 0;
	agent->visible_services = result->visible_services & ~hidden;
	agent->ever_visible_services =
		(agent->ever_visible_services | agent->visible_services) & ~hidden;
}

static int64_t time_to_next_list(const struct hf_fetch_result *result, bool is_watched)
{
	const int64_t for_entries = result->entries / NORMAL_ENTRIES_PER_MS;
	const int64_t for_cost = (int64_t)MIN(result->cost_ms, COST_MS_MAX) * INTERVAL_PER_COST_MS;

	return MAX(is_watched ? WATCHED_INTERVAL_MS : LIST_INTERVAL_MS, MAX(for_entries, for_cost));
}

/* A list beyond its quota is fetched in vain, and the next one will hardly be shorter. */
static int64_t time_to_retry(const struct hf_agent_state *agent)
{
	const int64_t normal = agent->has_ever_sent_list ? PROBE_INTERVAL_MS : SLOW_INTERVAL_MS;

	return agent->list_error == -EDQUOT
		       ? MAX(normal, PROBE_INTERVAL_MS << agent->lists_over_quota)
		       : normal;
}

/* Records as of when the backend is reconciled, and makes waiting slots check again. */
static void update_reconciled(struct hf_agents *agents, struct hf_agent_state *agent,
			      const struct hf_fetch_result *result)
{
	/* A connection without its pin would break if the home moved. A conflict (the connection is
	 * pinned to another backend) is decided by the next list, so until then only the previous
	 * list counts. */
	if (result->lacks_pin)
		agent->reconciled_as_of.ms = 0;
	else
		agent->reconciled_as_of =
			result->has_conflict ? agent->listed_as_of : agent->requested_as_of;
	agents->change_count +=
		agent->blocks_home_move || agent->listed_as_of.ms < agent->stability.stable_at.ms;
	agent->listed_as_of = agent->requested_as_of;
	agent->blocks_home_move &= !is_after_pool_changes(agent, agent->reconciled_as_of);
}

void hf_agents_on_fetch_done(struct hf_agents *agents, uint16_t id,
			     const struct hf_conn_list_request *request,
			     const struct hf_fetch_result *result, struct hf_ms now)
{
	struct hf_agent_state *agent = &agents->by_backend[id];

	agent->is_fetching = false;
	agent->list_error = result->error;
	agent->has_stopped =
		result->error && (agent->has_stopped ||
				  (agent->has_ever_sent_list && result->error == -ECONNREFUSED));
	agent->backoff_until.ms =
		now.ms + MIN(result->entries / URGENT_ENTRIES_PER_MS, BACKOFF_MS_MAX);
	/* If another list became due at once (0) during this fetch, leave it at that. */
	if (agent->list_due_at.ms && result->error)
		agent->list_due_at.ms = agent->backoff_until.ms + time_to_retry(agent);
	else if (agent->list_due_at.ms)
		agent->list_due_at.ms =
			now.ms + time_to_next_list(result, now.ms < agent->watched_until.ms);
	if (!result->error)
		agent->lists_over_quota = 0;
	else if (result->error == -EDQUOT && agent->lists_over_quota < QUOTA_DOUBLINGS_MAX)
		agent->lists_over_quota++;
	/* A reply with `only_services` has no connections, and so is not a full list. */
	set_sends_lists(agents, agent, !result->error && !request->only_services);
	if (!result->error)
		update_visibility(agents, agent, result, now);
	if (!agent->sends_lists)
		return;
	agent->has_ever_sent_list = true;
	agent->connections = result->connections;
	agent->unpinned = result->unpinned;
	agent->drains = result->drains;
	hf_removed_vips_merge_usage(&agent->removed_vips, &result->removed_vips);
	update_reconciled(agents, agent, result);
}

bool hf_agents_has_connection(const struct hf_agents *agents, uint16_t id, uint64_t flow_hash)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return agent->sends_lists &&
	       (hf_conn_list_find(&agent->list, flow_hash >> 8) ||
		hf_conn_list_find(&agent->always_pinned_conns, flow_hash >> 8));
}

/* Returns this node's share of the backend's flows: an equal part of the listed connections, plus
 * the pins that this node is responsible for counting. A sum of 0 over all nodes ends a drain. So a
 * node with any pin returns at least 1, unless the list keeps that sum above 0. */
uint64_t hf_agent_count_flows(const struct hf_agent_state *agent, struct hf_node_rank rank,
			      uint32_t pins, uint32_t counted_pins)
{
	const uint32_t listed = agent->sends_lists ? agent->connections : agent->unpinned;
	const uint64_t share = counted_pins + hf_node_share(rank, listed);

	if (share || (agent->sends_lists && agent->connections))
		return share;
	return pins > 0;
}

bool hf_agents_is_reconciled_since(const struct hf_agents *agents, uint16_t id,
				   struct hf_ms stable_at)
{
	return agents->by_backend[id].reconciled_as_of.ms >= stable_at.ms &&
	       !agents->by_backend[id].has_unlistable_conns;
}

bool hf_agents_is_reconciled(const struct hf_agents *agents, uint16_t id)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return is_after_pool_changes(agent, agent->reconciled_as_of) &&
	       !agent->has_unlistable_conns;
}

bool hf_agents_has_list_since(const struct hf_agents *agents, uint16_t id, struct hf_ms stable_at)
{
	return agents->by_backend[id].listed_as_of.ms >= stable_at.ms;
}

bool hf_agents_is_list_stale(const struct hf_agents *agents, uint16_t id)
{
	const struct hf_agent_state *agent = &agents->by_backend[id];

	return agent->sends_lists && !is_after_pool_changes(agent, agent->listed_as_of);
}

/* Returns, for the data plane, the bitmap of the services whose sockets lbhost has seen. */
uint32_t hf_agent_ever_visible_services(const struct hf_agent_state *agent)
{
	/* An unreachable backend may have died before a list showed its first socket, so assume
	 * that all services were visible. */
	if (agent->is_unreachable && !agent->is_given_up && !agent->has_hidden_sockets)
		return UINT32_MAX;
	return agent->return_support || agent->is_unreachable ? agent->ever_visible_services : 0;
}

bool hf_agents_cannot_reconcile(const struct hf_agents *agents, uint16_t id)
{
	return !agents->by_backend[id].sends_lists || agents->by_backend[id].has_unlistable_conns;
}
