// SPDX-License-Identifier: BSD-2-Clause
/*
 * Fills a running node's flow table with so many established flows, all with its first backend. The
 * node must have one backend only: it is then what each slot gives, and no flow is an exception.
 *
 *	bench_fill INSTANCE FLOWS [tcp|udp]
 *
 * With udp it then goes on for ten minutes, and updates each pin every 10 s as a packet would.
 */
#include <bpf/bpf.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/base/mix.h"
#include "lib/bpf/bpffs.h"

static uint16_t find_backend(const char *instance)
{
	int fd = hf_bpffs_open_map(instance, "backends", sizeof(struct hf_backend));
	struct hf_backend entry;

	for (uint32_t id = 1; fd >= 0 && id < HF_MAX_BACKENDS; id++)
		if (bpf_map_lookup_elem(fd, &id, &entry) == 0 &&
		    entry.encapsulation != HF_ENCAP_NONE)
			return id;
	return HF_NO_BACKEND;
}

static int map_table(const char *instance, struct hf_flow_table *table)
{
	struct bpf_map_info info = { 0 };
	uint32_t length = sizeof(info);
	int fd = hf_bpffs_open_map(instance, "flows", sizeof(struct hf_bucket));

	if (fd < 0 || bpf_obj_get_info_by_fd(fd, &info, &length) < 0)
		return -ENOENT;
	table->count = info.max_entries;
	table->buckets = mmap(NULL, sizeof(struct hf_bucket) * table->count, PROT_READ | PROT_WRITE,
			      MAP_SHARED, fd, 0);
	return table->buckets == MAP_FAILED ? -errno : 0;
}

static void send_packets(struct hf_flow_table table)
{
	const uint64_t cells = (uint64_t)table.count * HF_BUCKET_PINS, parts = 100;
	__u64 *cell = table.buckets;

	for (uint64_t step = 0; step < 60 * parts; step++) {
		const uint64_t part = step % parts;

		for (uint64_t i = cells * part / parts; i < cells * (part + 1) / parts; i++) {
			const uint64_t pin = hf_pin_read(&cell[i]),
				       next = hf_pin_after_packet(pin, 0);

			if (next != pin)
				hf_pin_swap(&cell[i], pin, next);
		}
		usleep(10000000 / parts);
	}
}

int main(int argc, char **argv)
{
	uint64_t flows = argc == 3 || argc == 4 ? strtoull(argv[2], NULL, 10) : 0, missing = 0;
	const bool is_udp = argc == 4 && strcmp(argv[3], "udp") == 0;
	const enum hf_pin_state state = is_udp ? HF_PIN_UDP : HF_PIN_ESTABLISHED;
	struct hf_flow_table table;
	uint16_t backend;

	if (!flows) {
		fprintf(stderr, "usage: bench_fill INSTANCE FLOWS [tcp|udp]\n");
		return 2;
	}
	backend = find_backend(argv[1]);
	if (backend == HF_NO_BACKEND || map_table(argv[1], &table) < 0) {
		fprintf(stderr, "bench_fill: instance %s has no backend, or does not run\n",
			argv[1]);
		return 1;
	}
	for (uint64_t i = 1; i <= flows; i++) {
		uint64_t digest = hf_hash_mix64(i);
		uint64_t pin = hf_pin(digest, backend, state) & ~HF_PIN_IDLE_MASK;

		missing += hf_flow_put(table, digest, pin) == HF_INSERT_FAILED;
	}
	printf("%lu\n", (unsigned long)missing);
	if (is_udp)
		send_packets(table);
	return 0;
}
