// SPDX-License-Identifier: BSD-2-Clause
/*
 * Shows a flow as one node's data plane has it: the pin, the slot's choice and the one before, the
 * shard's owners. It reads the pinned maps, which takes a millisecond and needs no daemon. It can
 * also change the pin behind the node's back: tests break a flow like this.
 */
#include <argp.h>
#include <bpf/bpf.h>
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/bpf/maps/service_table.h"
#include "lib/bpf/bpffs.h"
#include "lib/cluster/keys.h"
#include "lib/net/address.h"
#include "lib/packet/flow_hash.h"

struct options {
	const char *instance, *key_file;
	const char *verb, *client, *vip, *backend;
};

static struct hf_flow_table flows; /* the instance's */

static const char *const state_names[HF_PIN_STATES] = {
	"none", "embryonic", "adopted", "established", "closing", "udp_new", "udp", "reset",
};

static const char *const encapsulation_names[] = { "none", "ipip", "ipip", "gue", "gue" };

static int fail(const char *what, int err)
{
	fprintf(stderr, "pintool: %s: %s\n", what, strerror(-err));
	return 1;
}

static int open_pinned(const struct options *o, const char *name)
{
	int fd = hf_bpffs_open(o->instance, name);

	if (fd < 0)
		fail(name, fd);
	return fd;
}

static int map_flows(const struct options *o)
{
	struct bpf_map_info info = { 0 };
	uint32_t length = sizeof(info);
	int fd = open_pinned(o, "flows");

	if (fd < 0 || bpf_obj_get_info_by_fd(fd, &info, &length) < 0)
		return -1;
	flows.count = info.max_entries;
	flows.buckets = mmap(NULL, sizeof(struct hf_bucket) * flows.count, PROT_READ | PROT_WRITE,
			     MAP_SHARED, fd, 0);
	close(fd);
	return flows.buckets == MAP_FAILED ? fail("flows", -errno) : 0;
}

static int parse_end(const char *text, uint32_t word[4], __be16 *port, uint8_t *family)
{
	const char *colon = strrchr(text, ':');
	struct hf_address address;
	char host[64] = "";

	if (!colon || atoi(colon + 1) <= 0)
		return -EINVAL;
	if (text[0] == '[')
		snprintf(host, sizeof(host), "%.*s", (int)(colon - text - 2), text + 1);
	else
		snprintf(host, sizeof(host), "%.*s", (int)(colon - text), text);
	if (hf_address_parse(host, &address))
		return -EINVAL;
	memcpy(word, address.word, sizeof(address.word));
	*port = htons(atoi(colon + 1));
	*family = address.family;
	return 0;
}

static int read_flow(const struct options *o, struct hf_packet *p, uint64_t *digest)
{
	struct hf_key_ring ring;
	struct hf_sip_key key;
	uint64_t words[2];
	uint8_t family;
	char why[256];

	p->protocol = IPPROTO_TCP;
	if (parse_end(o->client, p->source, &p->source_port, &p->family) ||
	    parse_end(o->vip, p->destination, &p->destination_port, &family) || family != p->family)
		return fail("CLIENT and VIP are 192.0.2.7:4242 or [2001:db8::7]:4242", -EINVAL);
	if (hf_key_ring_read(o->key_file, &ring, why, sizeof(why))) {
		fprintf(stderr, "pintool: %s\n", why);
		return 1;
	}
	hf_key_derive(&ring.flow, HF_KEY_FLOW, words, sizeof(words));
	key = (struct hf_sip_key){ words[0], words[1] };
	*digest = hf_flow_hash(p, key);
	return 0;
}

/* "ipip/192.0.2.101" of a backend's id; "" of none. */
static const char *backend_text(int backends, uint16_t id, char text[HF_ADDRESS_TEXT + 8])
{
	struct hf_backend b;
	uint32_t key = id;
	char address[HF_ADDRESS_TEXT];
	struct hf_address a;

	text[0] = '\0';
	if (id == HF_NO_BACKEND || bpf_map_lookup_elem(backends, &key, &b) < 0 ||
	    b.encapsulation > HF_ENCAP_GUE_OVER_IPV6)
		return text;
	memcpy(a.word, b.address, sizeof(a.word));
	a.family = b.encapsulation == HF_ENCAP_IPIP_OVER_IPV6 ||
				   b.encapsulation == HF_ENCAP_GUE_OVER_IPV6
			   ? 6
			   : 4;
	snprintf(text, HF_ADDRESS_TEXT + 8, "%s/%s", encapsulation_names[b.encapsulation],
		 hf_address_format(&a, address));
	return text;
}

/* The only value of a map in a map of maps. */
static int read_inner(int outer, uint32_t place, uint32_t key, void *value)
{
	uint32_t id;
	int fd, err;

	if (bpf_map_lookup_elem(outer, &place, &id) < 0)
		return -errno;
	fd = bpf_map_get_fd_by_id(id);
	if (fd < 0)
		return -errno;
	err = bpf_map_lookup_elem(fd, &key, value) < 0 ? -errno : 0;
	close(fd);
	return err;
}

/* The flow's slot, and where it is in its pool's table. False: the flow has none of its own, since
 * there is no such service, or the client's address chooses. */
static bool find_slot(const struct options *o, const struct hf_packet *p, uint64_t digest,
		      struct hf_slot *slot, uint32_t *place)
{
	static struct hf_service_table table;
	static int services = -1, pools = -1;
	const struct hf_service *service;

	if (services < 0) {
		services = open_pinned(o, "services");
		pools = open_pinned(o, "pools");
		if (services < 0 || pools < 0 || read_inner(services, 0, 0, &table))
			return false;
	}
	service = hf_service_find(&table, p);
	if (!service || service->client_bits)
		return false;
	*place = hf_slot_index(hf_slot_hash(digest), service->table_size);
	return read_inner(pools, service->pool, *place, slot) == 0;
}

static void show_slot(const struct options *o, int backends, const struct hf_packet *p,
		      uint64_t digest)
{
	char choice[HF_ADDRESS_TEXT + 8], former[HF_ADDRESS_TEXT + 8];
	struct hf_slot slot = { .backend = HF_NO_BACKEND, .previous = HF_NO_BACKEND };
	uint32_t place;

	if (!find_slot(o, p, digest, &slot, &place))
		return;
	printf(", \"slot\": %u, \"choice\": \"%s\", \"former_choice\": \"%s\", \"fresh\": %s",
	       place, backend_text(backends, slot.backend, choice),
	       backend_text(backends, slot.previous, former),
	       slot.flags & HF_SLOT_RECENTLY_CHANGED ? "true" : "false");
}

/* Those that this node would ask, in order; none: it is alone. */
static void show_owners(const struct options *o, uint64_t digest)
{
	static struct hf_cluster cluster;
	int fd = hf_bpffs_open(o->instance, "cluster");
	const struct hf_shard *shard = &cluster.shard[hf_shard_of(digest)];
	char text[HF_ADDRESS_TEXT];
	struct hf_address address;

	printf(", \"may_know\": [");
	if (fd >= 0 && !read_inner(fd, 0, 0, &cluster)) {
		for (int i = 0; i < HF_CANDIDATES_MAX && shard->candidate[i]; i++) {
			memcpy(address.word, cluster.peer[shard->candidate[i]].address,
			       sizeof(address.word));
			address.family = cluster.own_family;
			printf("%s\"%s\"", i ? ", " : "", hf_address_format(&address, text));
		}
	}
	printf("]");
}

static int show(const struct options *o, const struct hf_packet *p, uint64_t digest)
{
	int backends = open_pinned(o, "backends");
	char text[HF_ADDRESS_TEXT + 8];
	__u64 pin;

	if (backends < 0)
		return 1;
	printf("{\"instance\": \"%s\", \"digest\": \"0x%016lx\", \"shard\": %u", o->instance,
	       (unsigned long)digest, hf_shard_of(digest));
	if (hf_flow_find(flows, digest, &pin))
		printf(", \"pin\": \"%s\", \"pin_state\": \"%s\", \"idle\": %u",
		       backend_text(backends, hf_pin_backend(pin), text),
		       state_names[hf_pin_state(pin)], (unsigned int)(pin & HF_PIN_IDLE_MASK));
	else
		printf(", \"pin\": \"\", \"pin_state\": \"\"");
	show_slot(o, backends, p, digest);
	show_owners(o, digest);
	printf("}\n");
	return 0;
}

/* Writes the slot's choice behind each flow of standard input, CLIENT VIP a line. */
static int list_choices(const struct options *o)
{
	int backends = open_pinned(o, "backends");
	char client[64], vip[64], text[HF_ADDRESS_TEXT + 8];
	struct options flow = *o;

	flow.client = client;
	flow.vip = vip;
	while (backends >= 0 && scanf("%63s %63s", client, vip) == 2) {
		struct hf_slot slot = { .backend = HF_NO_BACKEND };
		struct hf_packet p = { 0 };
		uint64_t digest;
		uint32_t place;

		if (read_flow(&flow, &p, &digest))
			return 1;
		find_slot(o, &p, digest, &slot, &place);
		printf("%s %s %s\n", client, vip, backend_text(backends, slot.backend, text));
	}
	return backends < 0;
}

/* The id of the backend that has this address and the present one's encapsulation. */
static uint16_t find_backend(int backends, uint16_t present, const char *address)
{
	char wanted[HF_ADDRESS_TEXT + 8], text[HF_ADDRESS_TEXT + 8];

	backend_text(backends, present, text);
	snprintf(wanted, sizeof(wanted), "%.*s/%.48s", (int)strcspn(text, "/"), text, address);
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++)
		if (strcmp(backend_text(backends, id, text), wanted) == 0)
			return id;
	return HF_NO_BACKEND;
}

static int change(const struct options *o, uint64_t digest)
{
	__u64 pin, new = 0, *cell = hf_flow_find(flows, digest, &pin);
	int backends = open_pinned(o, "backends");
	uint16_t id;

	if (!cell || backends < 0)
		return fail("the flow's pin", -ENOENT);
	if (strcmp(o->verb, "point") == 0) {
		id = find_backend(backends, hf_pin_backend(pin), o->backend);
		if (id == HF_NO_BACKEND)
			return fail(o->backend, -ENOENT);
		new = (pin & ~0xffff00ULL) | (uint64_t)id << 8;
	}
	return hf_pin_swap(cell, pin, new) ? 0 : fail("the pin has just changed", -EAGAIN);
}

static error_t take_option(int key, char *argument, struct argp_state *state)
{
	struct options *o = state->input;
	const char **place[] = { &o->verb, &o->client, &o->vip, &o->backend };

	switch (key) {
	case 'i':
		o->instance = argument;
		return 0;
	case 'k':
		o->key_file = argument;
		return 0;
	case ARGP_KEY_ARG:
		if (state->arg_num >= 4)
			argp_usage(state);
		*place[state->arg_num] = argument;
		return 0;
	case ARGP_KEY_END:
		if (!o->verb || !o->key_file || !o->instance ||
		    !o->vip != (strcmp(o->verb, "choices") == 0))
			argp_usage(state);
		return 0;
	default:
		return ARGP_ERR_UNKNOWN;
	}
}

static const struct argp_option option_table[] = {
	{ "instance", 'i', "NAME", 0, "The node's lbnode", 0 },
	{ "key", 'k', "FILE", 0, "The cluster's keys", 0 },
	{ 0 },
};

int main(int argc, char **argv)
{
	static const struct argp parser = {
		option_table,
		take_option,
		"show CLIENT VIP\nremove CLIENT VIP\npoint CLIENT VIP BACKEND-ADDRESS\nchoices",
		"Shows, removes or changes one node's pin of a TCP flow, past its daemons. "
		"`choices` "
		"reads flows, CLIENT VIP a line, and writes the backend that hashing gives each.",
		NULL,
		NULL,
		NULL,
	};
	struct options o = { 0 };
	struct hf_packet p = { 0 };
	uint64_t digest = 0;

	argp_err_exit_status = 2;
	argp_parse(&parser, argc, argv, 0, NULL, &o);
	if (strcmp(o.verb, "choices") == 0)
		return list_choices(&o);
	if (read_flow(&o, &p, &digest) || map_flows(&o))
		return 1;
	if (strcmp(o.verb, "show") == 0)
		return show(&o, &p, digest);
	if (strcmp(o.verb, "remove") == 0 || (strcmp(o.verb, "point") == 0 && o.backend))
		return change(&o, digest);
	fprintf(stderr, "pintool: show, remove or point; see --help\n");
	return 2;
}
