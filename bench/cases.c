// SPDX-License-Identifier: BSD-2-Clause
#include "bench/cases.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bench/lru.h"
#include "lbnode/dataplane/tracer.h"
#include "lbnode/plan/core/cluster.h"
#include "lbnode/plan/core/tables.h"
#include "lib/cluster/maglev.h"
#include "lib/packet/parse.h"
#include "lib/base/time.h"
#include "floor.skel.h"

#define OWN_NAMESPACE "/proc/thread-self/ns/net"

#define QUOTED_FLOWS 4096 /* as tests/bpf/scatter.h counts ports */
/* A round: a millisecond or two. Fewer where sources have a rate: as many as it and the ring of
 * questions to the agent have room for. */
#define RUNS	     10000U
#define RUNS_LIMITED 6000U

#define SYN_EACH 64 /* packets */
/* How long a sample's range stays marked: until the next list, and some HF_RANGE_SWEEPS more. */
#define SAMPLE_MS 8500

#define CONFIGURATION(more)                                                                  \
	"cluster: {insecure: true}\n"                                                        \
	"node: {name: bench, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"         \
	"services:\n"                                                                        \
	"  - {address: 203.0.113.10, port: 80, protocol: tcp, pool: ipip}\n"                 \
	"  - {address: 203.0.113.10, port: 443, protocol: tcp, pool: ipip}\n"                \
	"  - {address: 203.0.113.10, port: 53, protocol: udp, pool: ipip}\n"                 \
	"  - {address: 203.0.113.10, port: 443, protocol: udp, pool: quic}\n"                \
	"  - {address: 203.0.113.11, port: 80, protocol: tcp, pool: gue}\n"                  \
	"  - {address: 203.0.113.13, port: 80, protocol: tcp, pool: direct}\n"               \
	"  - {address: 203.0.113.15, port: 80, protocol: tcp, pool: sticky}\n"               \
	"  - {address: 203.0.113.15, port: 53, protocol: udp, pool: sticky}\n"               \
	"  - {address: 203.0.113.12, port: all, protocol: tcp, pool: ipip}\n"                \
	"  - {address: '2001:db8:cafe::10', port: 80, protocol: tcp, pool: ipip}\n" more     \
	"pools:\n"                                                                           \
	"  - name: quic\n"                                                                   \
	"    quic_lb:\n"                                                                     \
	"      - {rotation: 0, server_id_length: 3, nonce_length: 4, key_file: x}\n"         \
	"      - {rotation: 1, server_id_length: 10, nonce_length: 5, key_file: x}\n"        \
	"      - {rotation: 2, server_id_length: 8, nonce_length: 8, key_file: x}\n"         \
	"      - {rotation: 3, server_id_length: 8}\n"                                       \
	"    backends: [{name: be1, address: 192.0.2.1, server_id: ed793a51d49b8f5fab65}]\n" \
	"  - name: ipip\n"                                                                   \
	"    backends: [{name: be1, address: 192.0.2.1}, {name: be2, address: 192.0.2.2}]\n" \
	"  - name: direct\n"                                                                 \
	"    encapsulation: none\n"                                                          \
	"    backends: [{name: be3, address: 192.0.2.3}, {name: be4, address: 192.0.2.4}]\n" \
	"  - name: sticky\n"                                                                 \
	"    affinity: client\n"                                                             \
	"    backends: [{name: be1, address: 192.0.2.1}, {name: be2, address: 192.0.2.2}]\n" \
	"  - name: gue\n"                                                                    \
	"    encapsulation: gue\n"                                                           \
	"    backends: [{name: be1, address: 192.0.2.1}, {name: be2, address: 192.0.2.2}]\n"

const char bench_configuration[] = CONFIGURATION("");
/* With VIPs that take more to find, and so do packets that are not for the node. */
static const char with_prefix[] =
	CONFIGURATION("  - {address: 203.0.113.64/28, port: 80, protocol: tcp, pool: ipip}\n");

#define V4	   "192.0.2.99"
#define V6	   "2001:db8:c1::1"
#define VIP4	   "203.0.113.10"
#define GUE4	   "203.0.113.11"
#define STICKY4	   "203.0.113.15"
#define DIRECT4	   "203.0.113.13"
#define VIP6	   "2001:db8:cafe::10"
#define ALL_PORTS4 "203.0.113.12"
#define IN_PREFIX4 "203.0.113.70"
#define WITH_LIST4 "203.0.113.14"
#define MANY4	   "198.18.0.0"
#define MANY6	   "2001:db8:cafe::"
#define CLEAR_ID   "\x70\xed\x79\x3a\x51\xd4\x9b\x8f\x5f\x01\x02\x03\x04\x05\x06\x07\x08"
#define TCP	   IPPROTO_TCP
#define UDP	   IPPROTO_UDP

const struct bench_case bench_cases[] = {
	{ "busy_8_pools", SETTLED, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 8, 100 },
	{ "busy_8_large_pools", SETTLED, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 8, 500 },
	{ "busy_500_pools", SETTLED, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 500, 12 },
	{ "busy_500_small_tables", SMALL, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 500, 12 },
	{ "busy_ipv6", SETTLED, V6, MANY6, TCP, 80, 1 << 19, 0, NULL, 8, 100 },
	{ "busy_udp", HIT, V4, MANY4, UDP, 80, 1 << 19, 0, NULL, 8, 100 },
	{ "busy_direct", DIRECT, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 8, 100 },
	{ "busy_short", SHORT, V4, MANY4, TCP, 80, 1 << 19, 0, NULL, 8, 100 },
	{ "quic_hit_512k", HIT, V4, VIP4, UDP, 443, 1 << 19, 0, CLEAR_ID, 0, 0 },
	{ "tcp4_hit_1", HIT, V4, VIP4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "tcp4_hit_1_traced", TRACED, V4, VIP4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "all_ports_hit_1", HIT, V4, ALL_PORTS4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "prefix_hit_1", HIT, V4, IN_PREFIX4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "long_list_hit_1", HIT, V4, WITH_LIST4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "tcp6_hit_1", HIT, V6, VIP6, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "udp4_hit_1", HIT, V4, VIP4, UDP, 53, 1, 0, NULL, 0, 0 },
	{ "direct4_hit_1", HIT, V4, DIRECT4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "direct4_hit_512k", HIT, V4, DIRECT4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "gue4_hit_1", HIT, V4, GUE4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "tcp4_hit_256", HIT, V4, VIP4, TCP, 80, 1 << 8, 0, NULL, 0, 0 },
	{ "tcp4_hit_1k", HIT, V4, VIP4, TCP, 80, 1 << 10, 0, NULL, 0, 0 },
	{ "tcp4_hit_64k", HIT, V4, VIP4, TCP, 80, 1 << 16, 0, NULL, 0, 0 },
	{ "tcp4_hit_512k", HIT, V4, VIP4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "tcp4_hit_512k_after_syn_flood", HIT, V4, VIP4, TCP, 80, 1 << 19, 10000000, NULL, 0, 0 },
	{ "tcp4_hit_4m", HIT, V4, VIP4, TCP, 80, 1 << 22, 0, NULL, 0, 0 },
	{ "syn_insert_8m", NEW, V4, VIP4, TCP, 80, 1 << 23, 0, NULL, 0, 0 },
	{ "settled_1", SETTLED, V4, VIP4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "settled_64k", SETTLED, V4, VIP4, TCP, 80, 1 << 16, 0, NULL, 0, 0 },
	{ "settled_512k", SETTLED, V4, VIP4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "settled_4m", SETTLED, V4, VIP4, TCP, 80, 1 << 22, 0, NULL, 0, 0 },
	{ "settled_syn_8m", SETTLED_NEW, V4, VIP4, TCP, 80, 1 << 23, 0, NULL, 0, 0 },
	{ "udp4_hit_1k", HIT, V4, VIP4, UDP, 53, 1 << 10, 0, NULL, 0, 0 },
	{ "udp4_hit_64k", HIT, V4, VIP4, UDP, 53, 1 << 16, 0, NULL, 0, 0 },
	{ "udp4_hit_512k", HIT, V4, VIP4, UDP, 53, 1 << 19, 0, NULL, 0, 0 },
	{ "udp4_hit_4m", HIT, V4, VIP4, UDP, 53, 1 << 22, 0, NULL, 0, 0 },
	{ "sticky_hit_512k", HIT, V4, STICKY4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "sticky_udp_hit_512k", HIT, V4, STICKY4, UDP, 53, 1 << 19, 0, NULL, 0, 0 },
	{ "sticky_settled_512k", SETTLED, V4, STICKY4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "sticky_syn_8m", SETTLED_NEW, V4, STICKY4, TCP, 80, 1 << 23, 0, NULL, 0, 0 },
	/* QUIC clients that have moved: their IDs, by the draft's vectors, name the backend. */
	{ "udp_insert_8m", NEW, V4, VIP4, UDP, 53, 1 << 23, 0, NULL, 0, 0 },
	{ "quic_clear_8m", NEW, V4, VIP4, UDP, 443, 1 << 23, 0, CLEAR_ID, 0, 0 },
	{ "quic_block_8m", NEW, V4, VIP4, UDP, 443, 1 << 23, 0,
	  "\x50\x4d\xd2\xd0\x5a\x7b\x0d\xe9\xb2\xb9\x90\x7a\xfb\x5e\xcf\x8c\xc3", 0, 0 },
	{ "quic_3_passes_8m", NEW, V4, VIP4, UDP, 443, 1 << 23, 0,
	  "\x07\x20\xb1\xd0\x7b\x35\x9d\x3c", 0, 0 },
	{ "quic_4_passes_8m", NEW, V4, VIP4, UDP, 443, 1 << 23, 0,
	  "\x2f\xcc\x38\x1b\xc7\x4c\xb4\xfb\xad\x28\x23\xa3\xd1\xf8\xfe\xd2", 0, 0 },
	/* From so many routers, about as many flows. */
	{ "icmp_error", QUOTED, V4, VIP4, TCP, 80, 1 << 8, 0, NULL, 0, 0 },
	/* Few flows, which are asked for once a round; or many, so that each packet asks. */
	{ "second_chance", STRANGE, V4, VIP4, TCP, 80, 1 << 8, 0, NULL, 0, 0 },
	{ "second_chance_first", STRANGE, V4, VIP4, TCP, 80, 1 << 18, 0, NULL, 0, 0 },
	{ "not_ours", PASSED, V4, "203.0.113.99", TCP, 80, 1, 0, NULL, 0, 0 },
	{ "lru_tcp4_hit_1", LRU_HIT, V4, VIP4, TCP, 80, 1, 0, NULL, 0, 0 },
	{ "lru_tcp4_hit_64k", LRU_HIT, V4, VIP4, TCP, 80, 1 << 16, 0, NULL, 0, 0 },
	{ "lru_tcp4_hit_512k", LRU_HIT, V4, VIP4, TCP, 80, 1 << 19, 0, NULL, 0, 0 },
	{ "lru_tcp4_hit_4m", LRU_HIT, V4, VIP4, TCP, 80, 1 << 22, 0, NULL, 0, 0 },
	{ "lru_syn_insert_8m", LRU_NEW, V4, VIP4, TCP, 80, 1 << 23, 0, NULL, 0, 0 },
	{ NULL, HIT, NULL, NULL, 0, 0, 0, 0, NULL, 0, 0 },
};

bool bench_is_random;

const struct bench_case *bench_find(const char *name)
{
	for (const struct bench_case *c = bench_cases; c->name; c++)
		if (strcmp(c->name, name) == 0)
			return c;
	return NULL;
}

uint32_t bench_vips(const struct bench_case *c)
{
	return 2 * c->pools;
}

static bool is_settled(const struct bench_case *c)
{
	return c->kind == SETTLED || c->kind == SETTLED_NEW || c->kind == SMALL;
}

/* Where each SYN leaves a pin, they would fill the table: no agent sweeps it. */
uint32_t bench_syn_each(const struct bench_case *c)
{
	return c->pools && is_settled(c) ? SYN_EACH : 0;
}

static void die(const char *what)
{
	fprintf(stderr, "bench: %s: %s\n", what, strerror(errno));
	exit(1);
}

static bool is_limited(const struct bench_case *c)
{
	return c->kind == STRANGE || c->kind == QUOTED;
}

/* What an error quotes, and where its ports are: the wrapper must not write its own there. */
static void make_error(const struct bench_case *c, struct frame *f)
{
	struct frame quoted;

	frame_flow(&quoted, c->protocol, c->destination, c->port, c->source, 1024, HF_TCP_ACK, 10);
	frame_ethernet(f);
	frame_ipv4(f, c->source, c->destination);
	frame_icmp(f, 3, 4, 1400);
	frame_append(f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
	frame_finish(f);
	f->l4 += 8 + 20 + 2; /* the quoted client's port */
}

static void make_quic(const struct bench_case *c, struct frame *f)
{
	frame_ethernet(f);
	frame_ipv4(f, c->source, c->destination);
	frame_udp(f, 1024, c->port);
	frame_append(f, "\x43", 1);
	frame_append(f, c->quic_id, strlen(c->quic_id));
	frame_payload(f, 30);
	frame_finish(f);
}

static void make_frame(const struct bench_case *c, struct frame *f)
{
	bool begins = c->kind == NEW || c->kind == LRU_NEW || c->kind == SETTLED_NEW;

	if (c->kind == QUOTED)
		make_error(c, f);
	else if (c->quic_id)
		make_quic(c, f);
	else
		frame_flow(f, c->protocol, c->source, 1024, c->destination, c->port,
			   begins ? HF_TCP_SYN : HF_TCP_ACK, 10);
	if (c->flows > 1)
		wrapper_first_flow(f);
}

static uint32_t outer_length(const struct bench_case *c)
{
	switch (c->kind) {
	case PASSED:
	case DIRECT:
		return 0;
	case STRANGE:
		return 52;
	default:
		if (strcmp(c->destination, DIRECT4) == 0)
			return 0;
		return strcmp(c->destination, GUE4) == 0 ? 32 : 20;
	}
}

/* Unless a program is attached to a device, the kernel waits for RCU before and after each round.
 * The processor would idle for most of the time, and begin each round with cold caches. Returns the
 * namespace of the device. */
static int attach_somewhere(struct wrap_bpf *wrap)
{
	const int loopback = 1;
	int home = open(OWN_NAMESPACE, O_RDONLY | O_CLOEXEC), other;

	if (home < 0 || unshare(CLONE_NEWNET))
		die("make a network namespace");
	other = open(OWN_NAMESPACE, O_RDONLY | O_CLOEXEC);
	wrap->links.wrap = bpf_program__attach_xdp(wrap->progs.wrap, loopback);
	if (other < 0 || !wrap->links.wrap || setns(home, CLONE_NEWNET))
		die("attach the wrapper");
	close(home);
	return other;
}

struct wrapped bench_wrap(const struct bench *b, int program, uint32_t outer, uint32_t verdict)
{
	const struct wrapper_settings settings = {
		program,	   b->of->flows,	  outer,
		bench_vips(b->of), bench_syn_each(b->of), b->of->kind == SHORT
	};
	struct wrap_bpf *wrap = wrapper_open(&b->frame, &settings);

	return (struct wrapped){ wrap, &b->frame, verdict, attach_somewhere(wrap) };
}

void bench_unwrap(struct wrapped *w)
{
	wrap_bpf__destroy(w->wrap);
	close(w->namespace);
}

/* Of unknown flows, to another port than the case's. */
static void flood(int program, uint32_t packets)
{
	const struct wrapper_settings settings = { program, 1 << 24, 20, 0, 0, false };
	struct wrap_bpf *wrap;
	struct frame f;

	frame_flow(&f, TCP, V4, 1024, VIP4, 443, HF_TCP_SYN, 10);
	wrapper_first_flow(&f);
	wrap = wrapper_open(&f, &settings);
	wrapper_run(wrap, &f, packets, XDP_TX);
	wrap_bpf__destroy(wrap);
}

static void make_quoted_known(struct harness *h, const struct bench_case *c)
{
	struct frame f;
	uint8_t out[sizeof(f.bytes) + 256];

	for (int i = 0; i < QUOTED_FLOWS; i++) {
		size_t length = sizeof(out);

		frame_flow(&f, c->protocol, c->source, 1024 + i, c->destination, c->port,
			   HF_TCP_SYN, 10);
		harness_run(h, f.bytes, f.length, out, &length);
	}
}

/* Beside one other node, which owns all shards. */
static void join_cluster(struct harness *h)
{
	static struct hf_cluster cluster;
	static const struct hf_cluster nothing;
	static struct hf_cluster_report news = {
		.self = 1,
		.node = { { .id = 1, .address = { { 0x010200c0 }, 4 }, .ready = true },
			  { .id = 2, .address = { { 0x020200c0 }, 4 }, .ready = true } },
		.node_count = 2,
		.replicas = 1,
	};
	static uint16_t owners[HF_SHARDS];

	for (uint32_t i = 0; i < HF_SHARDS; i++)
		owners[i] = 1;
	news.owners = owners;
	if (hf_cluster_build(&cluster, &news, &nothing))
		die("make a cluster");
	cluster.hop_key_count = 1;
	harness_set_cluster(h, &cluster);
}

static void write_service(FILE *out, const struct bench_case *c, uint32_t i)
{
	if (strcmp(c->destination, MANY6) == 0)
		fprintf(out, "  - {address: '" MANY6 "%x'", i);
	else
		fprintf(out, "  - {address: 198.18.%u.%u", i / 256, i % 256);
	fprintf(out, ", port: %u, protocol: %s, pool: p%u}\n", c->port,
		c->protocol == TCP ? "tcp" : "udp", i % c->pools);
}

/* The caller frees it. */
static char *configure_pools(const struct bench_case *c)
{
	const uint32_t slots = c->kind == SMALL ? hf_maglev_size_for(c->backends_a_pool, 1)
						: HF_MAGLEV_SIZE_DEFAULT;
	size_t length;
	char *text;
	FILE *out = open_memstream(&text, &length);

	if (!out)
		die("write a configuration");
	fputs("cluster: {insecure: true}\n"
	      "node: {name: bench, addresses: [198.51.100.16/28]}\nservices:\n",
	      out);
	for (uint32_t i = 0; i < bench_vips(c); i++)
		write_service(out, c, i);
	fputs("pools:\n", out);
	for (uint32_t i = 0; i < c->pools * c->backends_a_pool; i++) {
		if (i % c->backends_a_pool == 0)
			fprintf(out, "  - name: p%u\n    table_size: %u\n%s    backends:\n",
				i / c->backends_a_pool, slots,
				c->kind == DIRECT ? "    encapsulation: none\n" : "");
		fprintf(out, "      - {name: b%u, address: 198.19.%u.%u}\n", i, i / 250,
			i % 250 + 1);
	}
	if (fclose(out))
		die("write a configuration");
	return text;
}

/* A service that denies as many clients as a list can have. The caller frees the text. */
static char *configure_list(void)
{
	size_t length;
	char *text;
	FILE *out = open_memstream(&text, &length);

	if (!out)
		die("write a configuration");
	fputs("cluster: {insecure: true}\n"
	      "node: {name: bench, addresses: [198.51.100.16/28]}\n"
	      "pools: [{name: p, backends: [{name: be1, address: 192.0.2.1}]}]\n"
	      "services:\n"
	      "  - {address: " WITH_LIST4 ", port: 80, protocol: tcp, pool: p, deny: [\n",
	      out);
	for (uint32_t i = 0; i < HF_CLIENT_LIST_MAX; i++)
		fprintf(out, "     %u.%u.%u.0/24,\n", 1 + i / 512, i / 2 % 256, 1 + i % 2 * 2);
	fputs("    ]}\n", out);
	if (fclose(out))
		die("write a configuration");
	return text;
}

static void take_samples(struct bench *b)
{
	const struct hf_ms began = hf_now();

	while (hf_now().ms - began.ms < SAMPLE_MS)
		bench_run(b);
}

/* Flow tables are sized for the case's flows, as the operator's guide says to. */
static int open_holdfast(struct bench *b)
{
	const struct hf_trace_filter others = { .client = { { htonl(0xc6336407) }, .family = 4 } };
	const struct bench_case *c = b->of;
	const char *usual = strcmp(c->destination, IN_PREFIX4) ? bench_configuration : with_prefix;
	char *large = c->pools ? configure_pools(c) : NULL;

	if (strcmp(c->destination, WITH_LIST4) == 0)
		large = configure_list();
	harness_open(&b->harness, large ?: usual, hf_flow_buckets(c->flows));
	free(large);
	b->harness.bpf->bss->macs[0] = hf_read_mac(b->frame.bytes); /* as on a real node */
	if (is_settled(c))
		harness_settle(&b->harness);
	if (c->protocol == UDP &&
	    hf_should_defer_pins(c->flows, (c->pools ?: 1ULL) * HF_MAGLEV_SIZE_DEFAULT, false))
		harness_defer_pins(&b->harness);
	if (c->kind == STRANGE)
		join_cluster(&b->harness);
	if (c->kind == QUOTED)
		make_quoted_known(&b->harness, c);
	b->tap = (struct hf_tap){ .data_plane = b->harness.bpf };
	if (c->kind == TRACED && hf_tracer_open(&b->tracer, &b->tap, &others))
		die("trace packets");
	return bpf_program__fd(b->harness.bpf->progs.holdfast);
}

bool bench_open(struct bench *b, const struct bench_case *c, const struct floor_bpf *floor)
{
	uint32_t verdict = c->kind == PASSED ? XDP_PASS : XDP_TX;
	int program;

	*b = (struct bench){ .of = c };
	make_frame(c, &b->frame);
	if (c->kind == LRU_HIT || c->kind == LRU_NEW) {
		b->lru = lru_start(c->flows);
		if (!b->lru)
			return false;
		program = lru_program(b->lru);
	} else {
		program = open_holdfast(b);
	}
	b->program = bench_wrap(b, program, outer_length(c), verdict);
	b->baseline = c->kind == PASSED
			      ? bench_wrap(b, bpf_program__fd(floor->progs.empty), 0, verdict)
			      : bench_wrap(b, bpf_program__fd(floor->progs.push), 20, verdict);
	if (c->kind == HIT || c->kind == DIRECT || c->kind == TRACED || c->kind == LRU_HIT)
		wrapper_run(b->program.wrap, &b->frame, c->flows, verdict);
	if (!b->lru)
		harness_establish(&b->harness);
	if (c->flood)
		flood(program, c->flood);
	/* New flows must not repeat. */
	b->program.wrap->bss->is_random = b->baseline.wrap->bss->is_random =
		bench_is_random && c->kind != NEW && c->kind != SETTLED_NEW && c->kind != LRU_NEW;
	if (bench_syn_each(c))
		take_samples(b);
	return true;
}

void bench_close(struct bench *b)
{
	bench_unwrap(&b->program);
	bench_unwrap(&b->baseline);
	hf_tracer_close(b->tracer);
	if (b->lru)
		lru_stop(b->lru);
	else
		harness_close(&b->harness);
}

double run_wrapped(void *wrapped)
{
	struct wrapped *w = wrapped;

	return wrapper_run(w->wrap, w->frame, RUNS, w->verdict);
}

double bench_run(void *bench)
{
	struct bench *b = bench;

	if (b->of->pools)
		harness_end_turn(&b->harness);
	if (!is_limited(b->of))
		return run_wrapped(&b->program);
	harness_forgive(&b->harness);
	/* That has filled the cache with other things. */
	wrapper_run(b->program.wrap, &b->frame, RUNS_LIMITED / 4, XDP_TX);
	return wrapper_run(b->program.wrap, &b->frame, RUNS_LIMITED, XDP_TX);
}
