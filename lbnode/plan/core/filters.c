// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the data plane's table for the services' allow and deny lists of clients. No I/O.
 *
 * The table is one array, whose elements are called cells. The first HF_MAX_SERVICES are indexed by
 * service id, and point to **runs** of cells further on. Each cell of a run is one range of
 * addresses, and the data plane does a binary search in the run. service_ids[i] is the id of the
 * configuration's i-th service.
 */
#include "lbnode/plan/core/filters.h"

#include <string.h>

#include "lib/base/mix.h"

_Static_assert(HF_CLIENT_LIST_MAX < 1 << HF_FILTER_STEPS, "the search reaches each range");

struct filter_builder {
	union hf_filter_cell *cells;
	uint32_t used;
	const struct hf_config *config;
	/* Index of each file's first cell. Services that use the same file share its cells. */
	uint32_t file_offset[HF_CLIENT_FILES_MAX];
};

static uint64_t mix_rule(uint64_t hash, const struct hf_client_rule *rule)
{
	/* A rule has two lists: one inline in the configuration, and one from a file. */
	for (int i = 0; i < 2; i++)
		hash = hf_hash_mix64(hash + 1 + (rule->list[i] ? rule->list[i]->hash | 1 : 0));
	return hash;
}

uint64_t hf_filters_hash_service(const struct hf_config_service *s)
{
	return mix_rule(mix_rule(s->vips.address.family, &s->allow), &s->deny);
}

/* Returns a hash that changes when the table does. It is 0 only if no service has a list. */
uint64_t hf_filters_hash(const struct hf_config *config, const uint16_t *service_ids)
{
	uint64_t hash = 0;

	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++) {
		const struct hf_config_service *s = &config->services[i];

		if (!hf_config_service_has_lists(s))
			continue;
		/* The lowest bit keeps the hash from being 0. */
		hash = hf_hash_mix64(hf_hash_mix64(hash + service_ids[i]) +
				     hf_filters_hash_service(s)) |
		       1;
	}
	return hash;
}

uint32_t hf_filters_count_cells(const struct hf_config *config)
{
	uint32_t count = HF_MAX_SERVICES + config->inline_client_count;

	for (uint32_t i = 0; i < config->client_file_count; i++)
		count += config->client_files[i].count;
	return count;
}

/* Appends a cell for each prefix of the list. Returns the index of the first one. */
static uint32_t add_client_list(struct filter_builder *b, const struct hf_client_list *list)
{
	for (const struct hf_client_entry *e = list->entry; e < list->entry + list->count; e++) {
		union hf_filter_cell *cell = &b->cells[b->used++];
		const uint32_t length = e->prefix.length;

		cell->first = cell->last = hf_filter_address_of(e->prefix.address.word);
		/* The range's last address is the prefix with all host bits set, in a 128-bit
		 * number of two halves. */
		if (length < 64)
			cell->last.high |= UINT64_MAX >> length;
		if (length < 128)
			cell->last.low |= length < 64 ? UINT64_MAX : UINT64_MAX >> (length - 64);
	}
	return b->used - list->count;
}

/* Returns the run with the list's ranges of this address family; a list has its IPv4 ranges first.
 * An inline list is appended here, while a file's cells exist already. */
static struct hf_filter_list build_run(struct filter_builder *b, const struct hf_client_list *list,
				       uint32_t family)
{
	uint32_t first;

	if (!list)
		return (struct hf_filter_list){ 0, 0 };
	first = list->file ? b->file_offset[list - b->config->client_files]
			   : add_client_list(b, list);
	if (family == 4)
		return (struct hf_filter_list){ first, list->ipv4_count };
	return (struct hf_filter_list){ first + list->ipv4_count, list->count - list->ipv4_count };
}

void hf_filters_build(union hf_filter_cell *cells, const struct hf_config *config,
		      const uint16_t *service_ids)
{
	struct filter_builder b = { cells, HF_MAX_SERVICES, config, { 0 } };

	for (uint32_t i = 0; i < config->client_file_count; i++)
		b.file_offset[i] = add_client_list(&b, &config->client_files[i]);
	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++) {
		const struct hf_config_service *s = &config->services[i];

		/* List 0 is the inline one, and list 1 comes from a file. */
		for (int k = 0; k < 2; k++) {
			cells[service_ids[i]].allow[k] =
				build_run(&b, s->allow.list[k], s->vips.address.family);
			cells[service_ids[i]].deny[k] =
				build_run(&b, s->deny.list[k], s->vips.address.family);
		}
	}
}

/* The data plane reads has_filter[] concurrently, so the flags are built in a copy. Clearing and
 * then setting them in place would let packets pass unfiltered for a moment. */
void hf_filters_set_flags(bool has_filter[HF_MAX_SERVICES], const struct hf_config *config,
			  const uint16_t *service_ids)
{
	bool next[HF_MAX_SERVICES] = { false };

	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++)
		next[service_ids[i]] = hf_config_service_has_lists(&config->services[i]);
	memcpy(has_filter, next, sizeof(next));
}
