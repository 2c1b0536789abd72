/* SPDX-License-Identifier: BSD-2-Clause */
/* Converts the fields of an entry in the BPF map `backends` to lbnode's types. */
#ifndef HF_LBNODE_BPF_MAPS_BACKEND_ENTRY_H
#define HF_LBNODE_BPF_MAPS_BACKEND_ENTRY_H

#include <string.h>

#include "lbnode/bpf/hot/outer.h"
#include "lib/config/config.h"

static inline enum hf_config_encapsulation
hf_backend_entry_encapsulation(const struct hf_backend *entry)
{
	if (hf_is_direct(entry->encapsulation))
		return HF_CONFIG_DIRECT;
	return entry->encapsulation >= HF_ENCAP_GUE_OVER_IPV4 ? HF_CONFIG_GUE : HF_CONFIG_IPIP;
}

static inline struct hf_address hf_backend_entry_address(const struct hf_backend *entry)
{
	struct hf_address address = { .family = hf_is_over_ipv4(entry->encapsulation) ? 4 : 6 };

	memcpy(address.word, entry->address, sizeof(address.word));
	return address;
}

#endif
