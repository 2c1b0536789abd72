/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the devices that get an interface's packets, such as its VLANs, its bond or its bridge. */
#ifndef HF_UPPERS_H
#define HF_UPPERS_H

#include <net/if.h>
#include <stdint.h>

#define HF_UPPER_DEVICES_MAX 128

struct hf_upper_devices {
	char name[HF_UPPER_DEVICES_MAX][IF_NAMESIZE]; /* the interface itself is the first */
	int index[HF_UPPER_DEVICES_MAX];
	uint32_t count;
};

void hf_upper_devices_find(struct hf_upper_devices *uppers, const char *interface);

#endif
