// SPDX-License-Identifier: BSD-2-Clause
/*
 * Records from one core of syncd to another over loopback UDP: sealed, sent, opened, applied and
 * acknowledged, all in one thread, so on one processor. Beside it the same datagrams bare, which is
 * what the kernel's sockets alone cost.
 *
 *   bench/records [RECORDS]        default: 3,000,000
 */
#include <errno.h>
#include <sched.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/net/sockaddr.h"
#include "syncd/core/random.h"
#include "syncd/core/sync.h"

#define DATAGRAM 1452
#define ROUNDS	 5

struct side {
	struct hf_sync *sync;
	struct hf_gossip_address endpoint;
	int fd;
	uint64_t datagrams, bytes;
};

static struct side sides[2];

static void die(const char *what)
{
	fprintf(stderr, "records: %s: %s\n", what, strerror(errno));
	exit(1);
}

static void send_datagram(void *context, const struct hf_gossip_address *to, const uint8_t *bytes,
			  size_t length)
{
	struct side *side = context;
	struct sockaddr_storage address;
	socklen_t size = hf_sockaddr_set(&address, &to->address, to->port);

	side->datagrams++;
	side->bytes += length + 28;
	sendto(side->fd, bytes, length, MSG_DONTWAIT, (struct sockaddr *)&address, size);
}

static void ignore_event(void *context, const struct hf_event *event)
{
	(void)context;
	(void)event;
}

static void ignore_owners(void *context)
{
	(void)context;
}

static void ignore_again(void *context, const struct hf_shard_set *shards)
{
	(void)context;
	(void)shards;
}

static void ignore_told(void *context, uint32_t ticket, const struct hf_record *records,
			uint32_t count, bool all)
{
	(void)context;
	(void)ticket;
	(void)all;
	(void)records;
	(void)count;
}

static void ignore_fetch(void *context, const struct hf_gossip_address *from,
			 const uint8_t *request, size_t length)
{
	(void)context;
	(void)from;
	(void)request;
	(void)length;
}

static struct hf_sync_output output = {
	.datagram = send_datagram,
	.event = ignore_event,
	.lookup_done = ignore_told,
	.owners_changed = ignore_owners,
	.export_again = ignore_again,
	.fetch = ignore_fetch,
};

static void open_socket(struct side *side, uint16_t port)
{
	struct sockaddr_storage address;
	const int size = 4 << 20;

	hf_address_parse("127.0.0.1", &side->endpoint.address);
	side->endpoint.port = port;
	side->fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	setsockopt(side->fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
	if (side->fd < 0 ||
	    bind(side->fd, (struct sockaddr *)&address,
		 hf_sockaddr_set(&address, &side->endpoint.address, side->endpoint.port)) < 0)
		die("no socket on 127.0.0.1");
}

static void start(struct side *side, const char *name, uint64_t records)
{
	struct hf_seal_keys keys = { .count = 1 };
	struct hf_sync_settings settings = {
		.name = name,
		.version = "bench",
		.endpoint = side->endpoint,
		.cluster = 1,
		.replicas = 2,
		.datagram_size = DATAGRAM,
		.max_records = records * 2,
		.stamp = { 1000000 },
		.join_timeout = HF_SECONDS(1),
		.snapshot_timeout = HF_SECONDS(1),
	};

	output.udp = side;
	randombytes_buf(&settings.boot_id, sizeof(settings.boot_id));
	side->sync = hf_sync_new(&settings, &keys, &output, hf_now_us());
	if (!side->sync)
		die("no core");
	hf_sync_set_seeds(side->sync, &sides[0].endpoint, 1);
	hf_sync_set_self(side->sync, 0, 0, 1, true, hf_now_us());
}

static void serve(struct side *side)
{
	uint8_t bytes[HF_SYNC_DATAGRAM_MAX];
	const struct hf_gossip_address *from = &sides[side == &sides[0]].endpoint;
	ssize_t length;

	for (int i = 0; i < 64 && (length = recv(side->fd, bytes, sizeof(bytes), 0)) > 0; i++)
		hf_sync_receive(side->sync, from, bytes, length, hf_now_us());
	if (hf_now_us().us >= side->sync->deadline.us)
		hf_sync_tick(side->sync, hf_now_us());
}

static void join(void)
{
	struct hf_us until = hf_time_after(hf_now_us(), HF_SECONDS(10));

	while (sides[0].sync->view.current.count < 2 || sides[1].sync->view.current.count < 2) {
		serve(&sides[0]);
		serve(&sides[1]);
		if (hf_now_us().us > until.us)
			die("the two did not come together");
	}
}

/* Records a second from core to core, all of them new. */
static double with_cores(uint64_t from, uint64_t count)
{
	uint64_t before = sides[1].sync->store->count, next = from;
	struct hf_us began = hf_now_us();

	while (sides[1].sync->store->count - before < count) {
		struct hf_record records[512];
		uint32_t n = 0;

		while (n < 512 && next < from + count &&
		       hf_sync_export_capacity(sides[0].sync) > 4096)
			records[n++] = (struct hf_record){
				.key = hf_hash_mix64(next++) & HF_FLOW_HASH_MASK,
				.backend = 1,
				.stamp = hf_stamp_at(sides[0].sync, hf_now_us()),
			};
		if (n)
			hf_sync_export(sides[0].sync, records, n, hf_now_us());
		serve(&sides[1]);
		serve(&sides[0]);
	}
	return (double)count * 1e6 / (double)(hf_now_us().us - began.us);
}

/* As many datagrams of the same size, sent and received, and nothing done with them. */
static double bare(uint64_t datagrams, uint64_t count)
{
	struct sockaddr_storage address;
	socklen_t size =
		hf_sockaddr_set(&address, &sides[1].endpoint.address, sides[1].endpoint.port);
	uint8_t bytes[DATAGRAM] = { 0 };
	struct hf_us began = hf_now_us();

	for (uint64_t i = 0; i < datagrams; i++) {
		sendto(sides[0].fd, bytes, sizeof(bytes), 0, (struct sockaddr *)&address, size);
		recv(sides[1].fd, bytes, sizeof(bytes), 0);
	}
	return (double)count * 1e6 / (double)(hf_now_us().us - began.us);
}

static int by_value(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

int main(int argc, char **argv)
{
	uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : 3000000, part = count / ROUNDS;
	double rate[ROUNDS], base[ROUNDS];
	cpu_set_t one;
	uint64_t datagrams, bytes;

	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	sched_setaffinity(0, sizeof(one), &one);
	if (!part || sodium_init() < 0)
		return 2;
	open_socket(&sides[0], 16090);
	open_socket(&sides[1], 16091);
	start(&sides[0], "a", count);
	start(&sides[1], "b", count);
	join();
	bytes = sides[0].bytes;
	datagrams = sides[0].datagrams;
	for (int i = 0; i < ROUNDS; i++)
		rate[i] = with_cores(1 + i * part, part);
	bytes = sides[0].bytes - bytes;
	datagrams = sides[0].datagrams - datagrams;
	for (int i = 0; i < ROUNDS; i++)
		base[i] = bare(datagrams / ROUNDS, part);
	qsort(rate, ROUNDS, sizeof(double), by_value);
	qsort(base, ROUNDS, sizeof(double), by_value);
	printf("| what, on one processor | million records a second (median of %d) |\n|---|---|\n",
	       ROUNDS);
	printf("| sealed, sent, opened, applied, acknowledged | %.2f |\n", rate[ROUNDS / 2] / 1e6);
	printf("| the same datagrams bare | %.2f |\n", base[ROUNDS / 2] / 1e6);
	printf("\n%.1f bytes a record on the wire, IP and UDP headers included\n",
	       (double)bytes / (double)count);
	return 0;
}
