// SPDX-License-Identifier: BSD-2-Clause
#include "lib/hairpin/tables.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/hairpin/path.h"
#include "lib/net/protocol.h"

/* A VIP that has lost its services keeps its path for this long, since its flows drain. */
#define UNLISTED_VIP_S 86400
#define FILTER_BITS    16

struct table_writer {
	int vips, roles, filter; /* the maps */
	struct hf_path_finder *finder;
	struct hf_hairpin_filter bits;
	uint32_t generation;
	int err;
};

static struct hf_hairpin_prefix key_of(const struct hf_prefix *vips)
{
	struct hf_hairpin_prefix key = { .length = HF_HAIRPIN_FAMILY_BITS + vips->length,
					 .family = vips->address.family };

	memcpy(key.address, vips->address.word, sizeof(key.address));
	return key;
}

/* Stores the VIPs with their path. Without a route, a former path stays. */
static void write_vips(struct table_writer *w, const struct hf_prefix *vips)
{
	struct hf_hairpin_vip vip = { .prefix = key_of(vips), .listed_at_s = hf_now().ms / 1000 };

	if (hf_path_find(w->finder, vips, &vip))
		w->err = bpf_map_update_elem(w->vips, &vip.prefix, &vip, BPF_ANY) ?: w->err;
}

/* Stores a range of ports as aligned blocks. Those of a range within it are no larger, and so take
 * precedence if they are stored later. */
static void write_ports(struct table_writer *w, const struct hf_role_entry *e, uint8_t protocol)
{
	const struct hf_hairpin_service service = { w->generation, e->role, e->may_be_local };

	if (e->protocol != protocol && e->protocol != HF_PROTOCOL_ALL)
		return;
	for (uint32_t port = e->port, bits; port <= e->last_port; port += 1U << bits) {
		struct hf_hairpin_ports key = { .prefix = key_of(&e->vips),
						.protocol = protocol,
						.port = htons(port) };

		bits = __builtin_ctz(port | 1U << 16);
		while (port + (1U << bits) - 1 > e->last_port)
			bits--;
		key.length = HF_HAIRPIN_PORTS_BITS - bits;
		w->err = bpf_map_update_elem(w->roles, &key, &service, BPF_ANY) ?: w->err;
	}
	for (uint32_t port = e->port; protocol == IPPROTO_UDP && port <= e->last_port; port++)
		w->bits.bits[port] |= HF_FILTER_UDP_PORT;
}

static void remove_stale_roles(const struct table_writer *w)
{
	struct hf_hairpin_ports key, next;
	struct hf_hairpin_service service;

	for (int err = bpf_map_get_next_key(w->roles, NULL, &next); !err;) {
		key = next;
		err = bpf_map_get_next_key(w->roles, &key, &next);
		if (!bpf_map_lookup_elem(w->roles, &key, &service) &&
		    service.generation != w->generation)
			bpf_map_delete_elem(w->roles, &key);
	}
}

static uint16_t filter_index(const uint32_t *address, uint32_t family)
{
	return ntohl(address[family == 4 ? 0 : 3]);
}

static void add_to_filter(struct hf_hairpin_filter *filter, const struct hf_hairpin_vip *vip)
{
	const uint32_t family = vip->prefix.family;
	const uint32_t host_bits =
		HF_HAIRPIN_FAMILY_BITS + 8 * hf_address_length(family) - vip->prefix.length;
	uint8_t *first = &filter->bits[filter_index(vip->prefix.address, family)];

	for (uint32_t i = 0; i < 1U << (host_bits < FILTER_BITS ? host_bits : FILTER_BITS); i++)
		first[i] |= HF_FILTER_VIP;
	filter->bits[filter_index(vip->source, family)] |= HF_FILTER_SOURCE;
}

/* Removes the VIPs that have long been unlisted, and adds the others to the filter. */
static void write_filter(struct table_writer *w)
{
	struct hf_hairpin_prefix key, next;
	struct hf_hairpin_vip vip;

	for (int err = bpf_map_get_next_key(w->vips, NULL, &next); !err;) {
		key = next;
		err = bpf_map_get_next_key(w->vips, &key, &next);
		if (bpf_map_lookup_elem(w->vips, &key, &vip))
			continue;
		if (hf_now().ms / 1000 - vip.listed_at_s > UNLISTED_VIP_S)
			bpf_map_delete_elem(w->vips, &key);
		else
			add_to_filter(&w->bits, &vip);
	}
	bpf_map_update_elem(w->filter, &(uint32_t){ 0 }, &w->bits, BPF_ANY);
}

static bool open_writer(struct table_writer *w, const struct bpf_object *object)
{
	*w = (struct table_writer){
		.vips = bpf_object__find_map_fd_by_name(object, "hairpin_vips"),
		.roles = bpf_object__find_map_fd_by_name(object, "hairpin_roles"),
		.filter = bpf_object__find_map_fd_by_name(object, "hairpin_filter"),
		.finder = hf_path_finder_new(),
		.generation = hf_now_us().us,
	};
	return w->finder;
}

static void close_writer(struct table_writer *w)
{
	write_filter(w);
	hf_path_finder_delete(w->finder);
	if (w->err)
		hf_warning("this host's own connections to some VIPs stay here: %s",
			   strerror(-w->err));
}

void hf_hairpin_write_roles(const struct bpf_object *object, const struct hf_service_roles *roles)
{
	struct table_writer w;
	bool is_wanted = false;

	if (!open_writer(&w, object))
		return;
	for (const struct hf_role_entry *e = roles->entry; e < roles->entry + roles->count; e++) {
		if (e == roles->entry || !hf_prefix_equal(&e->vips, &e[-1].vips)) {
			is_wanted = e->may_be_local || hf_path_finder_is_local(w.finder, &e->vips);
			if (is_wanted)
				write_vips(&w, &e->vips);
		}
		if (is_wanted) {
			write_ports(&w, e, IPPROTO_TCP);
			write_ports(&w, e, IPPROTO_UDP);
		}
	}
	remove_stale_roles(&w);
	close_writer(&w);
}

void hf_hairpin_write_vip(const struct bpf_object *object, const struct hf_address *vip)
{
	const struct hf_prefix vips = hf_prefix_of_host(vip);
	struct table_writer w;

	if (!open_writer(&w, object))
		return;
	bpf_map_lookup_elem(w.filter, &(uint32_t){ 0 }, &w.bits);
	write_vips(&w, &vips);
	close_writer(&w);
}

bool hf_hairpin_has_vips(const struct bpf_object *object)
{
	struct hf_hairpin_prefix key;

	return !bpf_map_get_next_key(bpf_object__find_map_fd_by_name(object, "hairpin_vips"), NULL,
				     &key);
}
