// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/closed_vips.h"

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/mix.h"

struct marking {
	const struct hf_service_table *table;
	struct hf_service_table *out; /* `table`, or NULL for a dry run */
	const struct hf_config *config;
	const struct hf_host_facts *host;
};

/* Whether a service, which may be draining, has exactly these VIPs. */
static bool has_service(const struct marking *m, const struct hf_prefix *vips)
{
	const struct hf_service key = hf_marker_key(vips);
	const struct hf_service *marker = hf_service_find_key(m->table, &key);

	return marker && !(marker->id & HF_MARKER_NO_SERVICE);
}

/* Returns the mark's term of the digest, which is a sum. */
static uint64_t add_mark(const struct marking *m, const struct hf_prefix *vips, uint16_t flags)
{
	if (!has_service(m, vips))
		flags |= HF_MARKER_NO_SERVICE;
	if (m->out)
		hf_service_table_mark(m->out, vips, flags);
	return hf_hash_mix64((uint64_t)hf_address_hash(vips->address.word) << 32 |
			     vips->length << 16 | flags);
}

static bool is_on_interface(const struct hf_host_facts *host, const struct hf_address *address)
{
	for (uint32_t i = 0; i < host->address_count; i++)
		if (hf_address_equal(&host->addresses[i].address, address))
			return true;
	return false;
}

static uint64_t mark_removed_vips(const struct marking *m, const struct hf_service_table *old_table)
{
	uint64_t digest = 0;

	for (uint32_t i = 0; old_table && i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *cell = &old_table->cell[i];
		struct hf_prefix vips;

		if (!cell->pass_id || cell->protocol || cell->id & HF_MARKER_OWN)
			continue;
		vips = hf_service_vips(cell);
		if (!has_service(m, &vips) && !is_on_interface(m->host, &vips.address) &&
		    m->host->is_local(&vips.address))
			digest += add_mark(m, &vips, 0);
	}
	return digest;
}

static bool names_node(const struct marking *m, const struct hf_address *address)
{
	const struct hf_config *c = m->config;

	for (uint32_t i = 0; i < c->bgp.session_count; i++)
		if (hf_address_equal(address, &c->bgp.sessions[i].source))
			return true;
	return hf_address_equal(address, &m->host->gossip_address) ||
	       hf_address_equal(address, &c->node.gossip_address);
}

static bool is_for_own_sake(const struct marking *m, const struct hf_interface_address *a)
{
	const struct hf_prefix single = hf_prefix_of_host(&a->address);

	return !a->is_on_dummy || names_node(m, &a->address) ||
	       !(has_service(m, &single) || has_service(m, &a->subnet));
}

static uint64_t mark_all(const struct marking *m, const struct hf_service_table *old_table)
{
	uint64_t digest = mark_removed_vips(m, old_table);

	for (uint32_t i = 0; i < m->host->address_count; i++) {
		const struct hf_interface_address *a = &m->host->addresses[i];
		const struct hf_prefix single = hf_prefix_of_host(&a->address);

		if (hf_is_vip(m->table, a->address.word, a->address.family) &&
		    is_for_own_sake(m, a))
			digest += add_mark(m, &single, HF_MARKER_OWN);
	}
	return digest;
}

uint64_t hf_closed_vips_mark(struct hf_service_table *table,
			     const struct hf_service_table *old_table,
			     const struct hf_config *config, const struct hf_host_facts *host)
{
	return mark_all(&(struct marking){ table, table, config, host }, old_table);
}

uint64_t hf_closed_vips_digest(const struct hf_service_table *table, const struct hf_config *config,
			       const struct hf_host_facts *host)
{
	return mark_all(&(struct marking){ table, NULL, config, host }, table);
}
