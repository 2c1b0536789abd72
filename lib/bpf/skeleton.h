/* SPDX-License-Identifier: BSD-2-Clause */
/* One BPF source is compiled into two objects, for XDP and for tc. They have almost the same maps
 * and variables, so the libbpf skeleton that is generated for the XDP object also loads the tc
 * object. These functions adapt that skeleton before it is opened. */
#ifndef HF_SKELETON_H
#define HF_SKELETON_H

#include <bpf/libbpf.h>

/* Removes a map from the skeleton, because the BPF object to be opened does not have it. */
void hf_skeleton_omit_map(struct bpf_object_skeleton *skeleton, struct bpf_map **map);

/* Points the skeleton's `program`, which the BPF object does not have, at the object's program
 * called `name`. */
void hf_skeleton_alias_program(struct bpf_object_skeleton *skeleton, struct bpf_program **program,
			       const char *name);

#endif
