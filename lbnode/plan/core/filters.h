/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes the data plane's table of lists of clients (bpf/maps/filter_types.h). No I/O. `ids` has the
 * id of each of the configuration's services. */
#ifndef HF_LBNODE_PLAN_FILTERS_H
#define HF_LBNODE_PLAN_FILTERS_H

#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/config/config.h"

/* Changes when the table does. 0: no service has a list, and no table is needed. */
uint64_t hf_filters_key(const struct hf_config *config, const uint16_t *ids);

uint32_t hf_filters_count_cells(const struct hf_config *config);
/* Fills so many cells, which must be all 0. */
void hf_filters_build(union hf_filter_cell *cells, const struct hf_config *config,
		      const uint16_t *ids);

/* Sets for each id whether its service has lists. */
void hf_filters_set_flags(bool has_filter[HF_MAX_SERVICES], const struct hf_config *config,
			  const uint16_t *ids);

#endif
