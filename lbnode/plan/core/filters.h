/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the data plane's table for the services' allow and deny lists of clients
 * (bpf/maps/filter_types.h). The table is one array, whose elements are called cells: first one for
 * each service id, which locates the service's lists, and then one for each address range.
 * service_ids[i] is the id of the configuration's i-th service. No I/O. */
#ifndef HF_LBNODE_PLAN_FILTERS_H
#define HF_LBNODE_PLAN_FILTERS_H

#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/config/config.h"

/* Returns a hash that changes when the table does; 0 if no service has a list, so that no table is
 * needed. */
uint64_t hf_filters_hash(const struct hf_config *config, const uint16_t *service_ids);
/* Returns a hash of one service's lists. */
uint64_t hf_filters_hash_service(const struct hf_config_service *service);

/* Returns the length of the table. */
uint32_t hf_filters_count_cells(const struct hf_config *config);
/* Fills the table. `cells` must have hf_filters_count_cells() elements, all 0. */
void hf_filters_build(union hf_filter_cell *cells, const struct hf_config *config,
		      const uint16_t *service_ids);

/* Sets, for each service id, whether the service has an allow or deny list. */
void hf_filters_set_flags(bool has_filter[HF_MAX_SERVICES], const struct hf_config *config,
			  const uint16_t *service_ids);

#endif
