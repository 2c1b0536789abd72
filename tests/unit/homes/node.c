// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/homes/node.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/tables.h"
#include "lib/packet/flow_hash.h"

struct node n;

struct hf_packet packet_of(uint32_t client)
{
	return (struct hf_packet){ .source = { client },
				   .destination = { VIP },
				   .destination_port = htons(80),
				   .protocol = IPPROTO_TCP,
				   .family = 4 };
}

uint64_t digest_of(uint32_t client)
{
	const struct hf_packet p = packet_of(client);

	return hf_flow_hash(&p, n.settled.flow_key);
}

uint16_t pinned_to(uint32_t client)
{
	return hf_pin_backend(hf_sharing_lookup_pin(&n.sharing, digest_of(client)));
}

void pin_silent_flow(uint32_t client, uint16_t backend)
{
	assert_true(hf_sharing_offer(&n.sharing,
				     &(struct hf_offer){ HF_OFFER_TO_EXPORT, digest_of(client),
							 backend, HF_PIN_ESTABLISHED, 0 }));
}

void answer_probe(uint16_t backend, uint32_t ticket, uint16_t port)
{
	const struct hf_return_probe probe = { .backend = backend,
					       .list_port = port,
					       .host_version = HF_LBHOST_VERSION,
					       .ticket = ticket };

	hf_agents_on_probe_returned(&n.settled.agents, &probe, n.now);
}

bool give_entry(enum hf_conn_entry_kind kind, uint32_t client, uint32_t value)
{
	return hf_list_import_add(&n.listing,
				  &(struct hf_conn_list_entry){ kind, packet_of(client), value });
}

void move_homes(void)
{
	hf_all_homes_move(&n.settled, n.now);
	hf_all_homes_write_modes(&n.settled);
}

void change_pool(uint16_t pool, enum hf_table_agreement accord)
{
	hf_all_homes_on_pool_change(&n.settled, pool, accord, n.now);
	hf_all_homes_update_stability(&n.settled, n.now);
}

void begin_list(uint16_t backend)
{
	n.now.ms += 11000;
	hf_all_homes_update_stability(&n.settled, n.now);
	assert_true(hf_list_import_start(&n.listing, backend, n.now));
	give_entry(HF_CONN_ENTRY_SERVICE, 0, HF_SOCKETS_VISIBLE);
}

void give_list(uint16_t backend, uint32_t client, uint32_t idle_ms)
{
	begin_list(backend);
	if (client)
		give_entry(HF_CONN_ENTRY_CONNECTION, client, idle_ms);
	hf_list_import_finish(&n.listing, 0, n.now);
}

static void start_settled(void)
{
	struct hf_all_homes *s = &n.settled;

	s->memberships = n.memberships;
	s->modes = n.modes;
	s->returning_backends = &n.askable;
	s->unreconciled_backends = n.unreconciled;
	s->pin_ranges = &n.ranges;
	s->pool_end = 1;
	s->backend_end = BACKEND_END;
	s->pool[0] = (struct hf_pool_homes){ n.slots, SLOTS, .has_any_home = true,
					     .do_pending_moves_agree = true };
	s->agents.idle_timeout = HF_MS(7200000);
	hf_all_homes_configure(s, &n.services, (const bool[]){ true });
	change_pool(0, HF_TABLES_AGREE);
	move_homes();
}

int set_up(void **state)
{
	const struct hf_service service = {
		{ VIP },     .port = htons(80),	  .last_port = htons(80), .protocol = IPPROTO_TCP,
		.family = 4, .table_size = SLOTS, .vip_bits = 32
	};

	(void)state;
	memset(&n, 0, sizeof(n));
	n.now = HF_MS(100000);
	n.memberships = calloc(1, sizeof(struct hf_memberships));
	n.listing = (struct hf_list_import){ &n.settled, &n.sharing, .sweeper = &n.sweeper };
	hf_service_table_add(&n.services, &service);
	for (int i = 0; i < SLOTS; i++)
		n.slots[i] = (struct hf_slot){ .backend = HOME, .home = HOME };
	for (int b = HOME; b < BACKEND_END; b++) {
		hf_memberships_add(n.memberships, &(struct hf_membership){ .backend = b });
		answer_probe(b, 1, HF_CONN_LIST_PORT);
	}
	n.sharing = (struct hf_sharing){ n.buckets, n.marks, n.counters,
					 BUCKETS,   NULL,    .context = NULL };
	hf_sweeper_init(&n.sweeper, n.buckets, BUCKETS, n.now);
	start_settled();
	return n.modes[0] != HF_POOL_SKIPS_PINS;
}

int tear_down(void **state)
{
	(void)state;
	for (int b = HOME; b < BACKEND_END; b++)
		hf_agent_free_lists(&n.settled.agents.by_backend[b]);
	hf_memberships_free(n.memberships);
	free(n.memberships);
	return 0;
}
