/* SPDX-License-Identifier: BSD-2-Clause */
/* Attaches the program on the loopback device by which lbhost has the kernel split GRO packets
 * (bpf/gro.h). */
#ifndef HF_LBHOST_DATAPLANE_GRO_SPLITTER_H
#define HF_LBHOST_DATAPLANE_GRO_SPLITTER_H

struct host_bpf;

/* Attaches the program that splits GRO packets, if it is needed from the start: with --translated,
 * or if a previous lbhost had attached it. Call this before the other programs are attached in
 * tc. */
void hf_gro_splitter_start(const char *instance, struct host_bpf *bpf);

/* Attaches the program that splits GRO packets once the data plane has asked for it
 * (`wants_split`), and again if it was removed. Call this about once a second. */
void hf_gro_splitter_update(const char *instance, struct host_bpf *bpf);

void hf_gro_splitter_detach(const char *instance);

#endif
