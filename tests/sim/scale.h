/* SPDX-License-Identifier: BSD-2-Clause */
/* What a node costs in clusters of 3 to 1,000, as a table for docs/internals/syncd.md. */
#ifndef HF_TESTS_SCALE_H
#define HF_TESTS_SCALE_H

#include <stdbool.h>
#include <stdint.h>

/* Measures clusters of up to `most` nodes, and prints the table. False: a figure misses its aim. */
bool sim_print_scale(uint32_t most);

#endif
