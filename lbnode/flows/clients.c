// SPDX-License-Identifier: BSD-2-Clause
/*
 * Places, confirms, ages and counts the pins of sticky clients.
 *
 * One packet is enough to make a client, and may be forged. So its pin begins in the state
 * HF_PIN_UDP_NEW, which is evicted first and soon expires. lbnode confirms it at once while the
 * flow table has room. Otherwise only a second packet does, as for a UDP flow.
 */
#include "lbnode/flows/clients.h"

#include <sys/param.h>

#include "lbnode/flows/core/cells.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_clients.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/sync/sync_client.h"

/* A node that can't ask other nodes lets unknown clients wait, but for no longer than this. */
#define NO_QUERY_WAIT_MS 10000
/* A record outlasts a timeout below this without any refresh. */
#define NO_REFRESH_BELOW_MS 90000
/* So many clients are confirmed before the sweeper has first counted the pins. */
#define ROOM_UNTIL_COUNTED 20000
#define REFUSAL_SHOWN_MS   30000

/* Clients that have sent only one packet are confirmed up to three quarters of `tables.flows`. So
 * they put no pressure on the flow table, and leave room for the records of flows. */
void hf_clients_init(struct hf_flows *f, const struct hf_config *config)
{
	f->clients.limit = config->flows / 4 * 3;
	f->clients.room = MIN(f->clients.limit, ROOM_UNTIL_COUNTED);
	f->clients.could_query_at = hf_now();
}

static uint64_t key_at(const struct hf_flows *f, uint32_t bucket, uint64_t pin)
{
	return hf_pin_flow_hash(pin, bucket, f->sharing.bucket_count);
}

/* Returns the membership of a client's backend, or NULL if the pin is not a client's. */
static const struct hf_membership *find_client(const struct hf_flows *f, uint64_t key, uint64_t pin)
{
	return hf_pin_state(pin) == HF_PIN_UDP || hf_pin_state(pin) == HF_PIN_UDP_NEW
		       ? hf_pools_find_client(f->pools, key, hf_pin_backend(pin))
		       : NULL;
}

struct hf_ms hf_clients_timeout(void *flows, uint64_t key, uint16_t backend)
{
	const struct hf_flows *f = flows;
	const struct hf_membership *member = hf_pools_find_client(f->pools, key, backend);

	return member ? hf_pools_client_timeout(f->pools, member->pool) : HF_MS(0);
}

bool hf_clients_is_kept(void *flows, uint64_t key, uint16_t backend)
{
	const struct hf_flows *f = flows;
	const struct hf_membership *member = hf_pools_find_client(f->pools, key, backend);

	return member && !hf_membership_releases_clients(member);
}

bool hf_clients_have_step(void *flows)
{
	const struct hf_flows *f = flows;

	for (uint32_t id = 0; id < f->homes->pool_end; id++)
		if (hf_sweeper_client_steps(&f->sweeper, hf_pools_client_timeout(f->pools, id)))
			return true;
	return false;
}

struct hf_client_ageing hf_clients_ageing(void *flows, uint32_t bucket, uint64_t pin)
{
	const struct hf_flows *f = flows;
	const struct hf_membership *member = find_client(f, key_at(f, bucket, pin), pin);
	struct hf_client_ageing ageing = { 0 };

	if (!member)
		return ageing;
	ageing.timeout = hf_pools_client_timeout(f->pools, member->pool);
	ageing.is_released = hf_membership_releases_clients(member);
	ageing.awaits_export = f->sharing.can_export && !(pin & HF_PIN_IDLE_MASK);
	return ageing;
}

static void confirm_if_room(struct hf_flows *f, uint64_t key, bool is_fresh)
{
	if (f->clients.room)
		f->clients.room -= hf_sharing_confirm_client(&f->sharing, key, is_fresh);
	else
		f->clients.refused_at = hf_now();
}

/* Confirms the pin if it is a new client's, and collects its slot. Returns the membership of the
 * client's backend, or NULL if the pin is not a client's. */
static const struct hf_membership *register_client(struct hf_flows *f, uint64_t key, uint64_t pin,
						   bool is_fresh)
{
	const struct hf_membership *member = find_client(f, key, pin);

	if (!member)
		return NULL;
	if (hf_pin_state(pin) == HF_PIN_UDP_NEW)
		confirm_if_room(f, key, is_fresh);
	hf_pools_collect_client_slot(f->pools, member, key);
	return member;
}

void hf_clients_confirm(struct hf_flows *f, uint64_t key)
{
	register_client(f, key, hf_sharing_lookup_pin(&f->sharing, key), true);
}

bool hf_clients_visit(struct hf_flows *f, uint32_t bucket, uint32_t position)
{
	const uint64_t pin = hf_cell_read(&f->sharing, bucket, position).pin;
	const struct hf_membership *member = register_client(f, key_at(f, bucket, pin), pin, false);

	if (!member)
		return false;
	if (hf_pools_client_timeout(f->pools, member->pool).ms >= NO_REFRESH_BELOW_MS)
		hf_sharing_take_over_refresh(&f->sharing, bucket, position);
	hf_sharing_visit(&f->sharing, bucket, position, f->tick_began);
	return true;
}

/* A flow's packets keep its client active only when they change the flow's pin. So that they do in
 * each step of the client's timeout, this raises the pin's idle count. */
void hf_clients_watch_flow(struct hf_flows *f, uint32_t bucket, uint32_t position)
{
	const struct hf_cell cell = hf_cell_read(&f->sharing, bucket, position);

	if (f->sweeper.has_client_step && hf_pin_is_assured(cell.pin) &&
	    !hf_sharing_is_replica(&f->sharing, bucket, position, cell.pin) &&
	    hf_sweeper_client_steps(&f->sweeper, hf_pools_shortest_client_timeout(
							 f->pools, hf_pin_backend(cell.pin))))
		hf_cell_mark_silent(cell);
}

bool hf_clients_count(struct hf_flows *f, uint32_t bucket, uint32_t position, uint64_t pin)
{
	const struct hf_membership *member = find_client(f, key_at(f, bucket, pin), pin);

	if (member)
		hf_pools_count_client(
			f->pools, member,
			hf_sharing_is_counted_here(&f->sharing, bucket, position, pin));
	return member;
}

static bool can_query(const struct hf_flows *f)
{
	return f->sync->status.connected && !f->homes->memberships->is_cut_off;
}

void hf_clients_on_unknown(struct hf_flows *f, const struct hf_flow_query *q, bool have_all_replied)
{
	struct hf_offer offer = { HF_OFFER_NEW_CLIENT, q->flow_hash, q->tentative_backend,
				  HF_PIN_UDP_NEW, HF_PINNED_LIST_UNKNOWN };

	/* The client repeats its packet, which causes another query. */
	if (!can_query(f) && hf_now().ms - f->clients.could_query_at.ms < NO_QUERY_WAIT_MS)
		return;
	/* Its record may be on the way, as after nodes have changed. */
	if (can_query(f) && !have_all_replied && !q->attempts &&
	    hf_retries_enqueue(&f->retries, q, hf_now()))
		return;
	if (!hf_pools_keeps_clients(f->pools, q->pool, offer.backend))
		offer.backend = hf_pools_choice(f->pools, q->pool, q->slot_hash);
	if (!offer.backend || hf_pin_backend(hf_sharing_lookup_pin(&f->sharing, q->flow_hash)) ||
	    !hf_sharing_offer(&f->sharing, &offer))
		return;
	hf_clients_confirm(f, q->flow_hash);
	hf_sharing_export_now(&f->sharing, q->flow_hash, hf_now());
}

void hf_clients_on_pins_counted(struct hf_flows *f)
{
	const uint64_t *pins = f->sweeper.last.state;
	const uint64_t used = pins[HF_PIN_ESTABLISHED] + pins[HF_PIN_UDP];

	f->clients.room = f->clients.limit - MIN(used, f->clients.limit);
}

bool hf_flows_forgets_clients(const struct hf_flows *f)
{
	return f->clients.refused_at.ms &&
	       hf_now().ms - f->clients.refused_at.ms < REFUSAL_SHOWN_MS;
}

void hf_clients_tick(struct hf_flows *f)
{
	if (can_query(f))
		f->clients.could_query_at = hf_now();
}
