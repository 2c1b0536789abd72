// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* Builds the programs of host.bpf.c for a host whose XDP hook is not available: the tc program
 * holdfast_ports also does the work of holdfast_in. */
#define HF_IN_TC
#include "lbhost/bpf/host.bpf.c"
