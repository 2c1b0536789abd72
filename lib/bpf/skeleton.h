/* SPDX-License-Identifier: BSD-2-Clause */
/* One source is built into two objects, for XDP and for tc. They have the same maps and variables,
 * so the skeleton of the first serves both. These functions adapt it before it is opened. */
#ifndef HF_SKELETON_H
#define HF_SKELETON_H

#include <bpf/libbpf.h>

/* Leaves out a map that the object lacks. */
void hf_skeleton_omit_map(struct bpf_object_skeleton *skeleton, struct bpf_map **map);

/* Makes `program`, which the object lacks, an alias of the program called `name`. */
void hf_skeleton_alias_program(struct bpf_object_skeleton *skeleton, struct bpf_program **program,
			       const char *name);

#endif
