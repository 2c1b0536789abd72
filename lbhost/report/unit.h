/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_LBHOST_REPORT_UNIT_H
#define HF_LBHOST_REPORT_UNIT_H

#include <stddef.h>
#include <stdint.h>

/* Writes the name of systemd's service whose control group has this id, or "". */
void hf_unit_find(uint64_t cgroup, char *name, size_t size);

#endif
