/* SPDX-License-Identifier: BSD-2-Clause */
/* The native XDP features that a device's driver reports. */
#ifndef HF_NIC_XDP_FEATURES_H
#define HF_NIC_XDP_FEATURES_H

#include <stdbool.h>
#include <stdint.h>

/* NETDEV_XDP_ACT_* of linux/netdev.h. */
enum hf_xdp_feature {
	HF_XDP_BASIC = 1,
	HF_XDP_SENDS_REDIRECTS = 4, /* the device sends frames that are redirected to it */
	HF_XDP_RECEIVES_JUMBO = 32,
	HF_XDP_SENDS_JUMBO = 64,
};

/* Returns false if the kernel does not report XDP features, as before Linux 6.3. */
bool hf_xdp_read_features(uint32_t ifindex, uint64_t *features);

#endif
