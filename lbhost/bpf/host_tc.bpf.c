// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* The same programs for a host whose XDP hook is taken: holdfast_ports does holdfast_in's work,
 * too. */
#define HF_IN_TC
#include "lbhost/bpf/host.bpf.c"
