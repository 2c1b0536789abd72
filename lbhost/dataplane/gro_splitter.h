/* SPDX-License-Identifier: BSD-2-Clause */
/* The program on the loopback device by which lbhost has joined packets split (bpf/gro.h). */
#ifndef HF_LBHOST_DATAPLANE_GRO_SPLITTER_H
#define HF_LBHOST_DATAPLANE_GRO_SPLITTER_H

struct host_bpf;

/* Call this before the other programs are attached in tc. The splitter is wanted at once if VIPs
 * are translated, or if a former agent had it. */
void hf_gro_splitter_start(const char *instance, struct host_bpf *bpf);

/* Attaches it if it is wanted, or was removed. Call this about once a second. */
void hf_gro_splitter_update(const char *instance, struct host_bpf *bpf);

void hf_gro_splitter_detach(const char *instance);

#endif
