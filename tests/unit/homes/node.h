/* SPDX-License-Identifier: BSD-2-Clause */
/* One node with a settled pool. All slots have the choice and the home HOME. */
#ifndef HF_TESTS_UNIT_HOMES_NODE_H
#define HF_TESTS_UNIT_HOMES_NODE_H

#include "lbnode/homes/core/list_import.h"
#include "tests/unit/unit.h"

#define VIP	0x0a7100cb
#define BUCKETS 256
#define SLOTS	7
#define POOLS	9 /* so that two have the same bit in ranges */

enum { HOME = 1, OTHER, THIRD, BACKEND_END };

extern struct node {
	struct hf_bucket buckets[HF_BUCKETS_MIN];
	struct hf_bucket_export_state marks[HF_BUCKETS_MIN];
	uint64_t counters[HF_SHARING_COUNTER_END];
	uint8_t modes[POOLS];
	struct hf_pin_ranges ranges;
	struct hf_unreconciled_backends unreconciled[POOLS];
	struct hf_returning_backends askable;
	struct hf_slot slots[SLOTS];
	struct hf_sharing sharing;
	struct hf_sweeper sweeper;
	struct hf_all_homes settled;
	struct hf_service_table services;
	struct hf_memberships *memberships;
	struct hf_list_import listing;
	struct hf_ms now;
} n;

struct hf_packet packet_of(uint32_t client);
uint64_t digest_of(uint32_t client);
uint16_t pinned_to(uint32_t client);
void pin_silent_flow(uint32_t client, uint16_t backend);
/* Port 0: the lbhost has stopped. */
void answer_probe(uint16_t backend, uint32_t ticket, uint16_t port);
bool give_entry(enum hf_conn_entry_kind kind, uint32_t client, uint32_t value);
void move_homes(void);
void change_pool(uint16_t pool, enum hf_table_agreement accord);
void begin_list(uint16_t backend);
/* A list with one connection; none if `client` is 0. */
void give_list(uint16_t backend, uint32_t client, uint32_t idle_ms);
int set_up(void **state);
int tear_down(void **state);

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

#endif
