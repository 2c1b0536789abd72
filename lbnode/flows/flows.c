// SPDX-License-Identifier: BSD-2-Clause
/*
 * Connects the flow table's logic (core/) to the data plane, to the event loop, and to syncd, the
 * daemon that communicates with other nodes. There are three jobs:
 *
 * - hf_flows_tick() runs the sweeper, which passes all pins (flow table entries) once a second. It
 *   ages them, and exports them: syncd sends a copy, a record, to the flow's owners, the nodes that
 *   the flow hash selects.
 * - If the data plane gets a packet of an unknown flow, lbnode queries the owners. If none knows
 *   the flow, hf_flows_on_unknown() guesses its backend, and makes a tentative pin.
 * - Packets whose backend is not known yet, mostly fragments, wait in a queue.
 */
#include "lbnode/flows/flows.h"

#include <string.h>

#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/clients.h"
#include "lbnode/flows/core/fragmenter.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_clients.h"
#include "lbnode/forwarding/pools_deferral.h"
#include "lbnode/homes/core/list_import.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

/* While fragments wait, a timer runs every FRAGMENT_TICK_MS, and reads at most FRAGMENTS_PER_TICK
 * new ones. A fragment costs some 15 us, so a flood of them gets a fifth of lbnode's time. Further
 * fragments wait in the ring buffer; when that is full, the data plane counts and drops them. */
#define FRAGMENT_TICK_MS   5
#define FRAGMENTS_PER_TICK 64

/* Number of backends and services whose counters are read in one tick. That takes some
 * milliseconds. */
#define COUNTER_READS_PER_TICK 1000

/* Limits the queries about expired UDP flows to one batch per tick. With the default timeout, that
 * makes 1,000 flows a second. */
#define UDP_QUERIES_PER_TICK HF_QUERIES_PER_BATCH

/* Callbacks for core/sharing.h. An exception is a pin whose backend differs from the Maglev
 * table's. */

static bool is_exception(void *context, uint64_t flow_hash, uint16_t backend)
{
	const struct hf_flows *f = context;

	return hf_pools_is_exception(f->pools, flow_hash, backend);
}

/* Returns the number that identifies the backend in records, and is the same on all nodes; 0: there
 * is none. */
static uint32_t identity_of_backend(void *context, uint16_t backend)
{
	const struct hf_flows *f = context;
	const struct hf_backend_info *info = hf_backends_get(f->backends, backend);

	return info->identity ? hf_backend_short_identity(info->identity) : 0;
}

static uint16_t backend_by_identity(void *context, uint32_t identity)
{
	const struct hf_flows *f = context;

	return hf_backends_find_by_short_identity(f->backends, identity);
}

static bool export_record(void *context, const struct hf_record *record, struct hf_age age)
{
	const struct hf_flows *f = context;

	return hf_sync_client_export(f->sync, record, age);
}

/* Whether the backends' own lists of their connections show that the connection is at the backend
 * `pinned`, and no longer at `recorded`, as a record of this age says. */
static bool is_record_refuted(void *context, uint64_t flow_hash, uint16_t pinned, uint16_t recorded,
			      struct hf_age age)
{
	const struct hf_flows *f = context;
	const struct hf_agent_state *host = f->homes->agents.by_backend;

	return hf_lists_refute_record(
		&host[pinned], &host[recorded], flow_hash,
		HF_MS(hf_now().ms - age.tenths * 1000LL / HF_STAMPS_PER_SECOND));
}

/* Queries about unknown flows, and requests to export a pin. The size of a message from the data
 * plane shows its type. */

static void on_query(struct hf_flows *f, const struct hf_flow_query *query)
{
	if (query->is_client && !f->sync->status.connected)
		hf_clients_on_unknown(f, query, false);
	else
		hf_sync_client_query(f->sync, query);
}

/* Other nodes need this pin at once. */
static void on_urgent_export(struct hf_flows *f, const struct hf_urgent_export *request)
{
	hf_clients_confirm(f, request->flow_hash);
	hf_sharing_export_now(&f->sharing, request->flow_hash, hf_now());
}

static void on_ring_message(void *context, const void *message, size_t size)
{
	struct hf_flows *f = context;

	if (size == sizeof(struct hf_flow_query))
		on_query(f, message);
	else if (size == sizeof(struct hf_urgent_export))
		on_urgent_export(f, message);
	else if (size == sizeof(struct hf_early_export))
		hf_sharing_queue_early_export(&f->sharing,
					      ((const struct hf_early_export *)message)->flow_hash,
					      hf_now());
}

static void retry_queries(struct hf_flows *f)
{
	struct hf_flow_query query;

	while (f->sync->status.connected && hf_retries_dequeue(&f->retries, hf_now(), &query))
		hf_sync_client_query(f->sync, &query);
}

/* Whether another node may be serving this UDP flow, although no owner has a record. */
static bool may_be_on_other_node(const struct hf_flows *f, const struct hf_flow_query *q)
{
	/* Routers may send a flow's fragments to another node than its whole datagrams. And
	 * nodes send a datagram that none of them knows back here, where it gets a pin. So if there
	 * is no pin, another node has forwarded the datagram. */
	return q->is_fragment || !hf_sharing_lookup_pin(&f->sharing, q->flow_hash);
}

/* Returns the backend for a tentative pin of a UDP flow that no owner knows, or HF_NO_BACKEND to
 * create none now. The flow of a sticky client is where that client is. */
static uint16_t guess_udp_backend(struct hf_flows *f, const struct hf_flow_query *q,
				  bool have_all_replied)
{
	const struct hf_pools *pools = f->pools;
	const bool may_be_on_peer = may_be_on_other_node(f, q);
	const uint32_t tag = hf_pools_client_tag(pools, q->pool);

	/* A draining service accepts no new flow. */
	if (q->service >= HF_MAX_SERVICES)
		return HF_NO_BACKEND;
	/* A node that runs only syncd has exported no records, and may not send unknown datagrams
	 * back. So don't guess; the flow's next datagram causes another query. */
	if (!f->do_peers_have_lbnode && !hf_sharing_lookup_pin(&f->sharing, q->flow_hash))
		return HF_NO_BACKEND;
	/* Guess at the first query if nothing suggests an older flow: all owners have replied, and
	 * the flow's Maglev slot has not changed lately. Otherwise the retry queue decides when. */
	if ((have_all_replied && !may_be_on_peer && !q->attempts &&
	     hf_pools_is_slot_stable(pools, q, hf_now())) ||
	    hf_retries_on_unknown(&f->retries, q, may_be_on_peer, have_all_replied, hf_now()))
		return tag ? hf_pin_backend(hf_sharing_lookup_pin(&f->sharing,
								  hf_client_key(q->slot_hash, tag)))
			   : hf_pools_guess_backend(pools, q);
	return HF_NO_BACKEND;
}

/* Returns the backend for a tentative pin of a TCP connection that no owner knows, or HF_NO_BACKEND
 * to create none now. The connection may be idle from now on, so lbnode itself repeats the query
 * until it can guess. */
static uint16_t guess_tcp_backend(struct hf_flows *f, struct hf_flow_query q, bool have_all_replied)
{
	const struct hf_pools *pools = f->pools;
	const bool is_sure = have_all_replied && hf_pools_is_slot_stable(pools, &q, hf_now());

	/* Retries carry the first query's guess, since the packet went to that backend. */
	if (!q.attempts)
		q.tentative_backend = hf_pools_guess_backend(pools, &q);
	/* Make no pin if there is no guess, for an MPTCP subflow (`is_join`) or a fragment, or if
	 * the flow has a pin by now. */
	if (!q.tentative_backend || q.is_join || q.is_fragment ||
	    hf_sharing_lookup_pin(&f->sharing, q.flow_hash))
		return HF_NO_BACKEND;
	/* Guess at the first query only if the reply is sure. Otherwise retry first, since the
	 * connection may be on another node (the argument `true`). */
	if ((is_sure && !q.attempts) ||
	    hf_retries_on_unknown(&f->retries, &q, true, is_sure, hf_now()))
		return q.tentative_backend;
	return HF_NO_BACKEND;
}

void hf_flows_on_unknown(struct hf_flows *f, const struct hf_flow_query *q, bool have_all_replied)
{
	uint16_t backend = HF_NO_BACKEND;

	if (q->is_client) {
		hf_clients_on_unknown(f, q, have_all_replied);
		return;
	}
	/* If nodes have different Maglev tables for the pool, the flow may have begun on another
	 * backend, too recently for any owner to know. */
	if (f->sync->status.can_compare_pools && hf_pools_differ(f->pools, q->pool))
		have_all_replied = false;
	/* `state` is that of the pin to create. HF_PIN_TENTATIVE means TCP, and HF_PIN_NONE asks
	 * for no pin. */
	if (q->state == HF_PIN_UDP_NEW)
		backend = guess_udp_backend(f, q, have_all_replied);
	else if (q->state == HF_PIN_TENTATIVE)
		backend = guess_tcp_backend(f, *q, have_all_replied);
	if (backend != HF_NO_BACKEND)
		hf_sharing_pin_tentative(&f->sharing, q->flow_hash, backend, q->state);
}

static void on_queries_readable(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("looking up unknown flows");
	struct hf_flows *f = poll->data;

	(void)status;
	(void)events;
	hf_rings_consume_queries(&f->dataplane->rings);
	hf_sync_client_flush(f->sync);
}

/* Whether a queued packet can be forwarded now. For a fragment, `key` identifies its datagram,
 * whose first fragment must have passed. For an MPTCP subflow or a sticky client, `key` must have a
 * pin with a backend. The two kinds of keys never collide. */
static bool is_destination_known(void *context, uint64_t key)
{
	struct hf_flows *f = context;

	return hf_pin_backend(hf_sharing_lookup_pin(&f->sharing, key)) ||
	       hf_dataplane_has_datagram(f->dataplane, key);
}

/* Gives a packet back to the data plane. One whose client is still unknown is dropped instead,
 * since it would be held again. */
static void reinject_fragment(void *context, const struct hf_held_packet *fragment)
{
	struct hf_flows *f = context;

	if (!fragment->awaits_client || is_destination_known(f, fragment->datagram_key))
		hf_dataplane_reinject(f->dataplane, fragment);
}

/* Queues a packet that the data plane has held, or gives it back at once if the queue is full. */
static void queue_fragment(void *context, const struct hf_held_packet *fragment)
{
	struct hf_flows *f = context;

	if (!hf_fragment_queue_add(&f->fragment_queue, fragment,
				   HF_MS(uv_now(f->fragment_timer.loop))))
		reinject_fragment(f, fragment);
}

static void fragment_packet(void *context, const struct hf_oversized *packet)
{
	hf_make_fragments(packet, reinject_fragment, context);
}

static void on_held_readable(uv_poll_t *handle, int status, int events);

/* Reads new fragments, and releases queued ones. When there are none of either, switches from the
 * timer back to polling. */
static void on_fragment_tick(uv_timer_t *handle)
{
	struct hf_flows *f = handle->data;
	uint32_t count_read = hf_rings_consume_held(&f->dataplane->rings, FRAGMENTS_PER_TICK);

	hf_fragment_queue_tick(&f->fragment_queue, HF_MS(uv_now(handle->loop)),
			       is_destination_known, reinject_fragment, f);
	if (count_read || f->fragment_queue.count)
		return;
	uv_timer_stop(handle);
	uv_poll_start(&f->fragment_poll, UV_READABLE, on_held_readable);
}

static void on_held_readable(uv_poll_t *handle, int status, int events)
{
	struct hf_flows *f = handle->data;

	(void)status; /* errors are ignored, since the timer restarts polling anyway */
	(void)events;
	uv_poll_stop(handle);
	uv_timer_start(&f->fragment_timer, on_fragment_tick, 0, FRAGMENT_TICK_MS);
}

/* Configuration and periodic work. */

void hf_flows_set_timeouts(struct hf_flows *f, const struct hf_config *c)
{
	/* Tentative pins get the timeout of established ones, because their flow may send only one
	 * packet an hour. They are evicted anyway if other flows need the space. */
	const struct hf_ms timeouts[HF_SWEEP_TIMEOUT_KINDS] = {
		[HF_PIN_EMBRYONIC] = HF_MS(c->timeouts.tcp_embryonic_ms),
		[HF_PIN_ESTABLISHED] = HF_MS(c->timeouts.tcp_established_ms),
		[HF_PIN_TENTATIVE] = HF_MS(c->timeouts.tcp_established_ms),
		[HF_PIN_CLOSING] = HF_MS(c->timeouts.tcp_closing_ms),
		[HF_PIN_RESET] = HF_MS(c->timeouts.tcp_closing_ms),
		[HF_PIN_UDP_NEW] = HF_MS(c->timeouts.udp_new_ms),
		[HF_PIN_UDP] = HF_MS(c->timeouts.udp_ms),
		[HF_SWEEP_REPLICA] = HF_MS(HF_REPLICA_TIMEOUT_MS),
		[HF_SWEEP_PRESSURE] = HF_MS(c->timeouts.tcp_established_ms < HF_PRESSURE_TIMEOUT_MS
						    ? c->timeouts.tcp_established_ms
						    : HF_PRESSURE_TIMEOUT_MS),
	};

	memcpy(f->sweeper.timeout, timeouts, sizeof(timeouts));
}

void hf_flows_set_cluster(struct hf_flows *f, const struct hf_cluster_report *update,
			  const struct hf_cluster *table)
{
	const uint64_t digest = hf_cluster_digest(update);

	if (digest != f->nodes_digest)
		hf_sharing_nodes_changed(&f->sharing, hf_now());
	f->nodes_digest = digest;
	f->do_peers_have_lbnode = !hf_cluster_queries_node_without_lbnode(table, update);
	/* Find the shards (ranges of flow hashes) that this node owns, and those whose flows
	 * another node counts. */
	hf_cluster_find_owned(update, &f->sharing.owned);
	hf_cluster_find_first_owned_by_others(update, &f->sharing.counted_elsewhere);
}

static bool is_backend_gone(void *context, uint16_t id)
{
	const struct hf_flows *f = context;

	return !hf_backend_exists(hf_backends_get(f->backends, id));
}

/* Whether further packets fail to prove that a tentative pin has the right backend. */
static bool must_stay_tentative(void *context, uint64_t flow_hash, uint16_t backend)
{
	const struct hf_flows *f = context;
	const struct hf_backend_info *info = hf_backends_get(f->backends, backend);

	if (hf_agents_may_be_dead(&f->homes->agents, backend))
		return true;
	/* Packets prove a guess only if a wrong backend would stop them: by returning them to the
	 * node or, without a tunnel, by a reset. Any other backend may silently pass them on to the
	 * Maglev slot's previous backend. That matters if the slot has changed. */
	return !info->lbhost.return_support && info->encapsulation != HF_CONFIG_DIRECT &&
	       hf_pools_is_pin_doubtful(f->pools, flow_hash, backend);
}

static bool is_pin_replica(void *context, uint32_t bucket, uint32_t position, uint64_t pin)
{
	const struct hf_flows *f = context;

	return hf_sharing_is_replica(&f->sharing, bucket, position, pin);
}

/* Whether this node counts the pin's flow. If the backend has reported the connection in its list,
 * it is counted there instead (homes/core/agents.h). */
static bool is_pin_counted(void *context, uint32_t bucket, uint32_t position, uint64_t pin)
{
	struct hf_flows *f = context;

	if (hf_clients_count(f, bucket, position, pin) ||
	    !hf_sharing_is_counted_here(&f->sharing, bucket, position, pin))
		return false;
	/* The first test only saves computing the flow hash. */
	return !f->homes->agents.by_backend[hf_pin_backend(pin)].sends_lists ||
	       !hf_agents_has_connection(&f->homes->agents, hf_pin_backend(pin),
					 hf_pin_flow_hash(pin, bucket, f->sharing.bucket_count));
}

/* Queries the owners about a UDP flow that expires after a single datagram. It may be an old flow
 * that has moved here from another node. If its datagrams are further apart than the timeout
 * `udp_new`, it never becomes established here, and without this query no node would refresh its
 * record. */
static void query_expired_udp_flow(struct hf_flows *f, uint32_t bucket, uint64_t pin)
{
	const struct hf_flow_query query = { hf_pin_flow_hash(pin, bucket, f->sharing.bucket_count),
					     .state = HF_PIN_NONE };

	if (f->expired_udp_new++ < UDP_QUERIES_PER_TICK)
		hf_sync_client_query(f->sync, &query);
}

/* Returns the replacement for a pin that has timed out, or 0 to remove it. */
static uint64_t expire_pin(void *context, uint32_t bucket, uint32_t position, uint64_t pin)
{
	struct hf_flows *f = context;

	if (!f->sync->status.has_other_owners)
		return 0;
	if (hf_pin_state(pin) == HF_PIN_UDP_NEW)
		query_expired_udp_flow(f, bucket, pin);
	return hf_sharing_expire(&f->sharing, bucket, position, pin);
}

/* Called for each pin that survives a visit. Records which Maglev slots have UDP flows.
 * hf_pin_marks_renew_and_export() keeps the pin visible to the data plane, and exports it if that
 * is due. */
static void visit_pin(void *context, uint32_t bucket, uint32_t position)
{
	struct hf_flows *f = context;
	const uint64_t pin = hf_pin_read(&f->sharing.buckets[bucket].pin[position]);
	const uint64_t flow_hash = hf_pin_flow_hash(pin, bucket, f->sharing.bucket_count);

	if (hf_clients_visit(f, bucket, position))
		return;
	if (hf_pin_state(pin) == HF_PIN_UDP)
		hf_pools_collect_udp_slot(f->pools, flow_hash, hf_pin_backend(pin));
	hf_pools_mark_udp_exception(f->pools, flow_hash, pin);
	hf_pin_marks_renew_and_export(f->homes, &f->sharing, bucket, position, f->tick_began);
	hf_clients_watch_flow(f, bucket, position);
}

static void on_pinned(void *context, uint64_t flow_hash, uint64_t pin)
{
	const struct hf_flows *f = context;

	hf_pools_mark_udp_exception(f->pools, flow_hash, pin);
	hf_pin_marks_add_for_pin(f->homes, flow_hash, pin);
}

/* Exports the pins that can't wait for the sweeper, including those for which syncd had no capacity
 * until now: first exceptions, then new connections that the data plane has queued for an early
 * export. */
static void export_urgent_pins(struct hf_flows *f)
{
	hf_sharing_export_exceptions(&f->sharing, hf_now());
	hf_sharing_export_early(&f->sharing, hf_now());
	hf_sync_client_flush(f->sync);
}

void hf_flows_on_plan_change(struct hf_flows *f)
{
	hf_sharing_import_deferred(&f->sharing, hf_now());
	hf_sharing_tables_changed(&f->sharing);
	export_urgent_pins(f);
}

/* Reads a batch of backends from this id on. Returns their number; 0 if the id is not in use. */
static uint32_t read_backend_counters(struct hf_flows *f, uint16_t first)
{
	const uint32_t count = hf_backends_count_in_use(f->backends, first, HF_COUNTER_BATCH);
	struct hf_conn_counters sums[HF_COUNTER_BATCH];

	if (count)
		hf_dataplane_read_connections(f->dataplane, first, count, sums);
	for (uint32_t i = 0; i < count; i++)
		hf_answer_rates_update(&f->answer_rates, first + i, &sums[i]);
	return count;
}

/* Returns false if the id is not in use. */
static bool read_service_counters(struct hf_flows *f, uint16_t id)
{
	struct hf_traffic traffic;
	struct hf_conn_counters connections;

	if (!hf_pools_has_service_id(f->pools, id))
		return false;
	traffic = hf_dataplane_service_traffic(f->dataplane, id);
	connections = hf_dataplane_service_connections(f->dataplane, id);
	hf_arrivals_update(&f->arrivals[id], &traffic, &connections, hf_now());
	hf_lockout_update(&f->lockouts[id], hf_dataplane_service_denials(f->dataplane, id),
			  hf_pools_lists_hash(f->pools, id), hf_now());
	return true;
}

/* Reads the counters of all backends and services every HF_ANSWER_RATES_INTERVAL_MS, spread over as
 * many ticks as that takes. `next` is the next backend id, and 0 between rounds. The service ids
 * advance in proportion. */
static void read_next_counters(struct hf_flows *f)
{
	const uint32_t backends_per_service = HF_MAX_BACKENDS / HF_MAX_SERVICES;
	struct hf_answer_rates *a = &f->answer_rates;
	uint32_t reads = 0;

	if (!a->next && hf_now().ms - a->began.ms < HF_ANSWER_RATES_INTERVAL_MS)
		return;
	if (!a->next)
		a->began = hf_now();
	while (a->next < HF_MAX_BACKENDS && reads < COUNTER_READS_PER_TICK) {
		const uint32_t count = read_backend_counters(f, a->next);

		reads += count;
		for (const uint32_t end = a->next + (count ?: 1); a->next < end; a->next++)
			if (a->next % backends_per_service == 0)
				reads += read_service_counters(f, a->next / backends_per_service);
	}
	a->next %= HF_MAX_BACKENDS;
}

/* Finds the sources of a flood in the CPUs' caches of recent flows. Only unproven flows count:
 * those that are half-open, or silent since their handshake. */
static void sample_flood(struct hf_flows *f)
{
	struct hf_cached_flow flows[HF_FLOOD_SAMPLE];
	uint32_t count = hf_dataplane_read_flow_cache(f->dataplane, flows, HF_FLOOD_SAMPLE),
		 unproven = 0;

	for (uint32_t i = 0; i < count; i++)
		if (hf_sweeper_is_unproven(hf_sharing_lookup_pin(&f->sharing, flows[i].flow_hash)))
			flows[unproven++] = flows[i];
	hf_flood_find_sources(&f->flood, flows, unproven);
}

static void update_peer_flags(struct hf_flows *f)
{
	hf_pools_set_has_peers(f->pools,
			       f->sync->status.connected && f->sync->status.has_other_owners);
	hf_dataplane_set_may_peer_lack_lbnode(f->dataplane, !f->sharing.do_all_nodes_have_lbnode);
}

static void on_pins_counted(struct hf_flows *f)
{
	const struct hf_sweep_counts *counts = &f->sweeper.last;

	hf_clients_on_pins_counted(f);
	f->sharing.is_under_pressure = hf_sweeper_is_under_pressure(&f->sweeper);
	hf_flood_update(&f->flood, counts, hf_sweeper_capacity(&f->sweeper),
			hf_dataplane_read_counter(f->dataplane, HF_COUNT_FLOWS_NEW), hf_now());
	if (f->flood.connections)
		sample_flood(f);
	hf_forwarding_on_sweep_done(f->forwarding, counts->backend, counts->began, hf_now());
}

static void end_pass(struct hf_flows *f)
{
	const bool has_cycle_ended = !f->sweeper.pass_in_cycle;
	const uint64_t *pins = f->sweeper.last.state;

	if (has_cycle_ended) {
		hf_pin_marks_end_cycle(f->homes);
		hf_pools_finish_client_counts(f->pools);
		hf_pools_end_deferral_cycle(f->pools, pins[HF_PIN_UDP] + pins[HF_PIN_UDP_NEW]);
	}
	hf_pools_on_udp_pass_done(f->pools, has_cycle_ended);
	if (f->sweeper.does_pass_count)
		on_pins_counted(f);
}

bool hf_flows_sweep(struct hf_flows *f)
{
	HF_TIMED_STEP("sweeping the flow table");
	const bool has_clients = hf_pools_has_sticky(f->pools);
	const struct hf_sweep_callbacks callbacks = {
		is_backend_gone,
		must_stay_tentative,
		is_pin_replica,
		visit_pin,
		expire_pin,
		is_pin_counted,
		f,
		has_clients ? hf_clients_ageing : NULL,
		has_clients ? hf_clients_have_step : NULL,
	};
	bool has_pass_ended;

	export_urgent_pins(f);
	f->tick_began = hf_now();
	has_pass_ended = hf_sweeper_tick(&f->sweeper, f->tick_began, &callbacks);
	if (has_pass_ended)
		end_pass(f);
	hf_sync_client_flush(f->sync);
	return has_pass_ended;
}

bool hf_flows_tick(struct hf_flows *f)
{
	HF_TIMED_STEP("reading counters");

	hf_clients_tick(f);
	retry_queries(f);
	read_next_counters(f);
	/* A flow may have no pin here if it is on another node, or if its pool needs none for most
	 * connections. */
	hf_backends_set_may_lack_pins(f->backends,
				      f->sync->status.connected || f->homes->any_pool_has_homes);
	hf_dataplane_update_time(f->dataplane);
	update_peer_flags(f);
	hf_pools_tick_deferral(f->pools);
	f->expired_udp_new = 0;
	return hf_flows_sweep(f);
}

void hf_flows_init(struct hf_flows *f, const struct hf_flows_deps *deps,
		   const struct hf_config *config)
{
	static const struct hf_sharing_callbacks output = {
		is_exception,	   identity_of_backend, backend_by_identity, export_record,
		is_record_refuted, hf_clients_timeout,	hf_clients_is_kept
	};
	struct hf_rings *rings = &deps->dataplane->rings;

	rings->on_held = queue_fragment;
	rings->on_oversized = fragment_packet;
	rings->on_query = on_ring_message;
	rings->on_claim = hf_flows_on_claim;
	rings->context = f;
	f->dataplane = deps->dataplane;
	f->forwarding = deps->forwarding;
	f->pools = deps->pools;
	f->homes = deps->homes;
	f->backends = deps->backends;
	f->sync = deps->sync;
	hf_sweeper_init(&f->sweeper, f->dataplane->flows, f->dataplane->buckets, hf_now());
	f->sharing = (struct hf_sharing){ f->dataplane->flows,
					  f->dataplane->export_states,
					  f->dataplane->sharing_counters,
					  f->dataplane->buckets,
					  &output,
					  .context = f,
					  .on_pinned = on_pinned };
	f->sweeper.filter.sharing = &f->sharing;
	hf_clients_init(f, config);
	hf_flows_set_timeouts(f, config);
}

int hf_flows_start(struct hf_flows *f, uv_loop_t *loop)
{
	struct hf_rings *rings = &f->dataplane->rings;
	int err;

	uv_poll_init(loop, &f->query_poll, rings->queries_fd);
	uv_poll_init(loop, &f->fragment_poll, rings->held_fd);
	uv_timer_init(loop, &f->fragment_timer);
	f->query_poll.data = f->fragment_poll.data = f->fragment_timer.data = f;
	err = uv_poll_start(&f->query_poll, UV_READABLE, on_queries_readable);
	return err ? err : uv_poll_start(&f->fragment_poll, UV_READABLE, on_held_readable);
}

void hf_flows_stop(struct hf_flows *f)
{
	uv_close((uv_handle_t *)&f->query_poll, NULL);
	uv_close((uv_handle_t *)&f->fragment_poll, NULL);
	uv_close((uv_handle_t *)&f->fragment_timer, NULL);
}
