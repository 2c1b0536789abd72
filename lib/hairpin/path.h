/* SPDX-License-Identifier: BSD-2-Clause */
/* Asks the kernel which VIPs are local, and how this host would reach them if they were not. */
#ifndef HF_HAIRPIN_PATH_H
#define HF_HAIRPIN_PATH_H

#include "lib/hairpin/types.h"
#include "lib/net/address.h"

struct hf_path_finder;

/* Reads the host's local routes. Returns NULL on failure. */
struct hf_path_finder *hf_path_finder_new(void);
void hf_path_finder_delete(struct hf_path_finder *finder);

/* Whether any of these addresses is local. */
bool hf_path_finder_is_local(const struct hf_path_finder *finder, const struct hf_prefix *vips);

/* Sets the fields of *vip that describe the path. Returns false if there is no route, or if the
 * VIPs include the host's own address. */
bool hf_path_find(struct hf_path_finder *finder, const struct hf_prefix *vips,
		  struct hf_hairpin_vip *vip);

#endif
