// SPDX-License-Identifier: BSD-2-Clause
/* Implements `lbnode --stats`: reads an instance's counters from its maps in bpffs, even if no
 * lbnode runs, and prints them as text or JSON. */
#include "lbnode/bpf/maps/backend_entry.h"

#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/backend_counts.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/dataplane/takeover.h"
#include "lib/base/log.h"
#include "lib/bpf/array.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/percpu.h"
#include "lib/net/address.h"

/* The descriptors of the maps to read, and where to print. */
struct report {
	const char *instance;
	int counters, service_traffic, backend_traffic, backends, services, flows, layout, sharing;
	struct hf_overflow_fds more_counts; /* counters for high backend ids */
	FILE *out;
	bool json;
};

static uint64_t read_counter(struct report *s, uint32_t counter)
{
	uint64_t sum;

	hf_percpu_sum(s->counters, counter, &sum, 1);
	return sum;
}

/* Prints the number of flow table entries (pins) in each state. The map `layout` has the table's
 * size. */
static void show_flows(struct report *s)
{
	uint64_t count[HF_PIN_STATES + 1] = { 0 };
	struct hf_layout layout = { 0 };
	const struct hf_bucket *bucket;
	__u32 zero = 0;
	size_t bytes;

	if (bpf_map_lookup_elem(s->layout, &zero, &layout) < 0 || !layout.buckets)
		return;
	bytes = layout.buckets * sizeof(*bucket);
	bucket = mmap(NULL, bytes, PROT_READ, MAP_SHARED, s->flows, 0);
	if (bucket == MAP_FAILED)
		return;
	for (uint32_t i = 0; i < layout.buckets; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			count[hf_pin_state(bucket[i].pin[j])]++;
	munmap((void *)bucket, bytes);
	fprintf(s->out, s->json ? "\n \"flows\": {" : "Flow table\n");
	for (int state = 0; state < HF_PIN_STATES; state++)
		fprintf(s->out, s->json ? "%s\"%s\": %lu" : "%s  %-12s %12lu\n",
			s->json && state ? ", " : "", hf_pin_state_names[state],
			(unsigned long)count[state]);
	fprintf(s->out, s->json ? "}," : "");
}

static void show_counter(struct report *s, bool first, const struct hf_counter_info *info,
			 unsigned long value)
{
	char name[HF_COUNTER_NAME_SIZE];

	hf_counter_name(info->name, name);
	if (s->json)
		fprintf(s->out, "%s\"%s\": %lu", first ? "" : ", ", name, value);
	else
		fprintf(s->out, "  %-22s %12lu  %s\n", name, value, info->text);
}

static void show_counters(struct report *s)
{
	fprintf(s->out, s->json ? "\n \"counters\": {" : "Packets\n");
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		show_counter(s, i == 0, &hf_counter_info[i], read_counter(s, i));
	fprintf(s->out, s->json ? "}," : "");
}

/* Prints lbnode's own counters, of the flows that it shares with other nodes. */
static void show_sharing(struct report *s)
{
	fprintf(s->out, s->json ? "\n \"sharing\": {" : "Flows shared with other nodes\n");
	for (__u32 i = 0; i < HF_SHARING_COUNTER_END; i++) {
		__u64 value = 0;

		bpf_map_lookup_elem(s->sharing, &i, &value);
		show_counter(s, i == 0, &hf_sharing_info[i], value);
	}
	fprintf(s->out, s->json ? "}," : "");
}

static void show_traffic(struct report *s, struct hf_traffic t)
{
	fprintf(s->out,
		s->json ? "\"packets\": %lu, \"bytes\": %lu, \"flows\": %lu}"
			: " %12lu packets %15lu bytes %10lu flows\n",
		(unsigned long)t.packets, (unsigned long)t.bytes, (unsigned long)t.flows);
}

static void show_service(struct report *s, const struct hf_service *service, bool first)
{
	const struct hf_prefix vips = hf_service_vips(service);
	const uint16_t first_port = ntohs(service->port), last_port = ntohs(service->last_port);
	char text[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];
	struct hf_traffic t;

	hf_vips_format(&vips, text);
	hf_protocol_format(service->protocol, protocol);
	hf_ports_format(first_port, last_port, ports);
	if (s->json)
		fprintf(s->out,
			"%s\n  {\"protocol\": \"%s\", \"address\": \"%s\", \"port\": %u, "
			"\"last_port\": %u, ",
			first ? "" : ",", protocol, text, first_port, last_port);
	else
		fprintf(s->out, "  %-7s %-43s %-11s", protocol, text, ports);
	hf_percpu_sum(s->service_traffic, service->id, (uint64_t *)&t,
		      sizeof(t) / sizeof(uint64_t));
	show_traffic(s, t);
}

static void show_services(struct report *s)
{
	struct hf_service_table *table = calloc(1, sizeof(*table));
	uint32_t shown = 0;

	fprintf(s->out, s->json ? "\n \"services\": [" : "Services\n");
	if (table && hf_takeover_read_services(s->instance, HF_SERVICES_ACTIVE, table) == 0) {
		/* Skip empty cells, and those without a protocol, which only mark an address as a
		 * VIP. */
		for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
			if (table->cell[i].family && table->cell[i].protocol)
				show_service(s, &table->cell[i], shown++ == 0);
	}
	fprintf(s->out, s->json ? "]," : "");
	free(table);
}

static void show_backends(struct report *s)
{
	struct hf_backend *all = hf_bpf_array_read(s->backends, HF_MAX_BACKENDS, sizeof(*all));
	bool first = true;

	fprintf(s->out, s->json ? "\n \"backends\": [" : "Backends\n");
	for (uint32_t id = 1; all && id < HF_MAX_BACKENDS; id++) {
		const char *kind =
			hf_config_encapsulation_name(hf_backend_entry_encapsulation(&all[id]));
		const struct hf_address address = hf_backend_entry_address(&all[id]);
		char text[HF_ADDRESS_TEXT];

		/* This id is not in use. */
		if (all[id].encapsulation == HF_ENCAP_NONE)
			continue;
		hf_address_format(&address, text);
		if (s->json)
			fprintf(s->out, "%s\n  {\"address\": \"%s\", \"encapsulation\": \"%s\", ",
				first ? "" : ",", text, kind);
		else
			fprintf(s->out, "  %-4s %-45s", kind, text);
		show_traffic(s, hf_backend_counts_traffic(s->backend_traffic, s->more_counts, id));
		first = false;
	}
	free(all);
	fprintf(s->out, s->json ? "]\n" : "");
}

static int open_maps(struct report *s)
{
	const struct {
		const char *bpffs_pin;
		uint32_t value_size;
		int *fd;
	} maps[] = {
		{ "counters", sizeof(uint64_t), &s->counters },
		{ "service_traffic", sizeof(struct hf_traffic), &s->service_traffic },
		{ "backend_traffic", sizeof(struct hf_traffic), &s->backend_traffic },
		{ "backends", sizeof(struct hf_backend), &s->backends },
		{ "services", sizeof(uint32_t), &s->services },
		{ "flows", sizeof(struct hf_bucket), &s->flows },
		{ "layout", sizeof(struct hf_layout), &s->layout },
		{ "sharing", sizeof(uint64_t), &s->sharing },
		{ "more_counts", sizeof(struct hf_backend_counts), &s->more_counts.base },
	};

	for (size_t i = 0; i < sizeof(maps) / sizeof(maps[0]); i++) {
		*maps[i].fd = hf_bpffs_open_map(s->instance, maps[i].bpffs_pin, maps[i].value_size);
		if (*maps[i].fd >= 0)
			continue;
		hf_error("no data plane of instance %s is pinned under " HF_BPFFS_ROOT ": %s",
			 s->instance,
			 *maps[i].fd == -ENOENT	  ? "has its lbnode ever run?"
			 : *maps[i].fd == -EINVAL ? "it is of another version; use its own lbnode"
						  : strerror(-*maps[i].fd));
		return *maps[i].fd;
	}
	/* The extension exists only if `more_counts` has been full. */
	s->more_counts.extension = hf_takeover_open_extension(s->instance, "more_counts_extension");
	return 0;
}

/* The maps' descriptors are not closed, because the process exits after this call. */
int hf_show_statistics(FILE *out, const char *instance, bool json)
{
	struct report s = { .instance = instance, .out = out, .json = json };
	int err = open_maps(&s);

	if (err)
		return err;
	fprintf(out, json ? "{\"instance\": \"%s\"," : "Instance %s\n", instance);
	show_flows(&s);
	show_counters(&s);
	show_sharing(&s);
	show_services(&s);
	show_backends(&s);
	fprintf(out, json ? "}\n" : "");
	return 0;
}
