// SPDX-License-Identifier: BSD-2-Clause
/* Installs the services' allow and deny lists of client addresses in the data plane. The table is
 * rebuilt only if a hash of the lists has changed. */
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/plan/core/filters.h"
#include "lib/base/cleanup.h"

/* Creates and fills a BPF map with all lists. Returns its file descriptor, or a negative errno. */
static int build_filter_table(const struct hf_config *config, const uint16_t *service_ids)
{
	const uint32_t count = hf_filters_count_cells(config);
	union hf_filter_cell *cells;
	const int table_fd = hf_kernel_table_create_filters(count, &cells);

	if (table_fd < 0)
		return table_fd;
	hf_filters_build(cells, config, service_ids);
	hf_kernel_table_unmap(cells, count * sizeof(*cells));
	return table_fd;
}

int hf_pools_apply_filters(struct hf_pools *p, const struct hf_config *config,
			   const uint16_t *service_ids)
{
	const uint64_t lists_hash = hf_filters_hash(config, service_ids);
	HF_AUTO_CLOSE int table_fd = -1;
	int err;

	if (lists_hash == p->filters_hash)
		return 0;
	/* A hash of 0 means that no service has a list. table_fd then stays -1, which removes the
	 * installed table. */
	if (lists_hash && (table_fd = build_filter_table(config, service_ids)) < 0)
		return table_fd;
	err = hf_dataplane_set_filters(p->dataplane, table_fd);
	if (err)
		return err;
	hf_filters_set_flags(p->dataplane->has_filter, config, service_ids);
	p->filters_hash = lists_hash;
	return 0;
}
