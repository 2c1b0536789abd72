/* SPDX-License-Identifier: BSD-2-Clause */
/* Opens the backend's BPF programs, as they are built for XDP or for tc alone. */
#ifndef HF_LBHOST_PROGRAMS_H
#define HF_LBHOST_PROGRAMS_H

#include <stdbool.h>

#include "lbhost/bpf/types.h"
#include "host.skel.h"

/* Opens the XDP or the tc object file. In both, progs.holdfast_in is the program that decapsulates.
 * Returns NULL on failure. */
struct host_bpf *hf_programs_open(bool is_in_tc);

#endif
