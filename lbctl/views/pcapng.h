/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes packets with comments to a file for Wireshark (draft-ietf-opsawg-pcapng). */
#ifndef HF_LBCTL_PCAPNG_H
#define HF_LBCTL_PCAPNG_H

#include <stdint.h>
#include <stdio.h>

#include "proto/control.pb-c.h"

/* Writes the file's header. */
void hf_pcapng_begin(FILE *out);
/* Adds an interface. The first one is number 0. */
void hf_pcapng_add_interface(FILE *out, const char *name);
/* Adds the packet's Ethernet frame, as far as the node has kept it. */
void hf_pcapng_add_packet(FILE *out, uint32_t interface, const Holdfast__TracedPacket *packet,
			  const char *comment);

#endif
