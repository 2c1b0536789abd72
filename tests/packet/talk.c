// SPDX-License-Identifier: BSD-2-Clause
#include "tests/packet/talk.h"

#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/claims/claim.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/packet/flow_hash.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"
	"services:\n"
	"  - {address: 203.0.113.10, port: 80, protocol: tcp, pool: p}\n"
	"  - {address: '2001:db8:cafe::10', port: 80, protocol: tcp, pool: p}\n"
	"  - {address: 203.0.113.10, port: 81, protocol: tcp, pool: q}\n"
	"pools:\n"
	"  - {name: p, encapsulation: gue, backends: [{name: a, address: " A "},\n"
	"     {name: b, address: " B "}, {name: c, address: " C "},\n"
	"     {name: a6, address: '2001:db8:be:1::1'}]}\n"
	"  - {name: q, backends: [{name: a, address: " A "}]}\n";

struct talk talk;
const uint8_t talk_hop_key[16] = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 };
static struct hf_bucket_export_state *marks;
static struct ring_buffer *host_ring, *node_ring;

struct hf_address talk_address(const char *text)
{
	struct hf_address a;

	assert_int_equal(hf_address_parse(text, &a), 0);
	return a;
}

static int on_said(void *context, void *data, size_t size)
{
	(void)context;
	assert_int_equal(size, sizeof(talk.said));
	memcpy(&talk.said, data, sizeof(talk.said));
	talk.said_count++;
	return 0;
}

static int on_heard(void *context, void *data, size_t size)
{
	(void)context;
	assert_int_equal(size, sizeof(talk.heard));
	memcpy(&talk.heard, data, sizeof(talk.heard));
	talk.heard_count++;
	return 0;
}

static bool is_exception(void *context, uint64_t digest, uint16_t backend)
{
	(void)context;
	(void)digest;
	return backend != harness_backend_id(&talk.node, "p", "b");
}

static uint32_t name(void *context, uint16_t backend)
{
	(void)context;
	return backend;
}

static uint16_t named(void *context, uint32_t which)
{
	(void)context;
	return which;
}

static bool export(void *context, const struct hf_record *record, struct hf_age age)
{
	(void)context;
	talk.exported = *record;
	talk.exported_age = age;
	talk.exported_count++;
	return true;
}

static void set_cluster(void)
{
	static const struct hf_cluster nothing;
	static uint16_t now[HF_SHARDS];
	static struct hf_cluster table;
	struct hf_cluster_report news = {
		.self = SELF,
		.epoch = 77,
		.node = { { .id = SELF, .address = talk_address(NODE4), .ready = true },
			  { .id = 0x100000002, .address = talk_address(NODE2), .ready = true } },
		.node_count = 2,
		.replicas = 1,
		.owners = now,
	};

	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	table.hop_key_count = 1;
	memcpy(table.hop_key, talk_hop_key, sizeof(talk_hop_key));
	harness_set_cluster(&talk.node, &table);
}

int talk_begin_unasked(void **state)
{
	static const struct hf_sharing_callbacks output = { is_exception, name, named,
							    .export = export };

	(void)state;
	harness_open(&talk.node, configuration, HF_BUCKETS_MIN);
	set_cluster();
	marks = calloc(talk.node.buckets, sizeof(*marks));
	memset(talk.counters, 0, sizeof(talk.counters));
	talk.sharing = (struct hf_sharing){ talk.node.flows,   marks,	talk.counters,
					    talk.node.buckets, &output, .context = NULL };
	talk.sharing.can_export = true;
	host_add_local(B, HF_HOST_OWN);
	host_add_local(C, HF_HOST_OWN);
	host_ring = ring_buffer__new(bpf_map__fd(host_programs->maps.claims), on_said, NULL, NULL);
	node_ring = ring_buffer__new(bpf_map__fd(talk.node.bpf->maps.claims), on_heard, NULL, NULL);
	assert_true(marks && host_ring && node_ring);
	ring_buffer__consume(host_ring);
	talk.said_count = talk.heard_count = talk.exported_count = 0;
	return 0;
}

int talk_begin(void **state)
{
	talk_begin_unasked(state);
	harness_let_answer(&talk.node);
	return 0;
}

int talk_end(void **state)
{
	(void)state;
	ring_buffer__free(host_ring);
	ring_buffer__free(node_ring);
	free(marks);
	harness_close(&talk.node);
	return 0;
}

void talk_set_slots(const char *choice, const char *previous)
{
	harness_set_slots(&talk.node, harness_backend_id(&talk.node, "p", choice),
			  harness_backend_id(&talk.node, "p", previous));
}

void talk_node_sends(const struct frame *f, const char *to)
{
	struct hf_address a = talk_address(to);

	assert_int_equal(verdict_run(&talk.node, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &talk.sent));
	assert_memory_equal(talk.sent.destination, a.word, a.family == 4 ? 4 : 16);
}

void talk_forget_claims(void)
{
	const uint64_t never = 0;

	for (uint32_t i = 0; i < HF_HOST_CLAIM_CELLS; i++)
		assert_int_equal(bpf_map__update_elem(host_programs->maps.claimed, &i, sizeof(i),
						      &never, sizeof(never), 0),
				 0);
}

uint32_t talk_backend_gets(struct frame *f, const uint8_t *bytes, size_t length)
{
	frame_take(f, bytes, length);
	talk_forget_claims();
	return host_inward(f);
}

void talk_claim_frame(struct frame *f)
{
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN];
	int family = talk.said.own.family == 4 ? AF_INET : AF_INET6;
	uint8_t bytes[HF_CLAIM_BYTES];

	inet_ntop(family, talk.said.own.word, from, sizeof(from));
	inet_ntop(family, talk.said.node.word, to, sizeof(to));
	hf_claim_write(&talk.said, bytes);
	frame_ethernet(f);
	if (family == AF_INET)
		frame_ipv4(f, from, to);
	else
		frame_ipv6(f, from, to);
	frame_udp(f, 40000, 6080);
	frame_append(f, bytes, sizeof(bytes));
	frame_finish(f);
}

void talk_host_says(void)
{
	int before = talk.said_count;

	ring_buffer__consume(host_ring);
	assert_int_equal(talk.said_count, before + 1);
}

void talk_host_says_nothing(void)
{
	int before = talk.said_count;

	ring_buffer__consume(host_ring);
	assert_int_equal(talk.said_count, before);
}

void talk_listen(void)
{
	talk.heard_count = 0;
	ring_buffer__consume(node_ring);
}

/* What lbnode/flows/claims.c does. */
void talk_node_hears(void)
{
	struct hf_address a = { 0 };
	struct frame f;
	uint16_t backend;

	talk_claim_frame(&f);
	assert_int_equal(verdict_run(&talk.node, &f), XDP_DROP);
	talk_listen();
	assert_int_equal(talk.heard_count, 1);
	a.family = talk.heard.family;
	memcpy(a.word, talk.heard.address, sizeof(a.word));
	backend = hf_backends_find_in_pool_of(talk.node.backends, talk.heard.choice, &a,
					      ntohs(talk.heard.port));
	hf_sharing_on_claim(&talk.sharing, talk.heard.flow_hash, backend, HF_MS(1000000));
}

void talk_guess(const struct frame *f, const char *backend)
{
	hf_sharing_pin_tentative(&talk.sharing, harness_digest(f),
				 harness_backend_id(&talk.node, "p", backend), HF_PIN_TENTATIVE);
}
