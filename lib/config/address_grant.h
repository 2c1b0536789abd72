/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A grant lists the addresses that a service file may use if service_file_limits names none. It is
 * a file in HF_STATE_DIRECTORY/grants, which only root can write, with one range on each line.
 * holdfast-feed writes it from its options, before it runs as its own user.
 */
#ifndef HF_CONFIG_ADDRESS_GRANT_H
#define HF_CONFIG_ADDRESS_GRANT_H

#include <stddef.h>

#include "lib/net/address_range.h"

struct hf_address_grant {
	struct hf_address_range *ranges;
	uint32_t count;
};

/* Returns whether the service file has a grant. The caller frees grant->ranges. */
bool hf_address_grant_read(const char *service_file, struct hf_address_grant *grant);
/* Returns 0 or a negative errno. */
int hf_address_grant_write(const char *service_file, const struct hf_address_grant *grant);

#endif
