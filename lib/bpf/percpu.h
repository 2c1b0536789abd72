/* SPDX-License-Identifier: BSD-2-Clause */
/* Sums over CPUs of a per-CPU BPF map's values. */
#ifndef HF_PERCPU_H
#define HF_PERCPU_H

#include <stddef.h>
#include <stdint.h>

/*
 * Adds up entry `key` of a per-CPU map whose values are `words` 64-bit numbers, into
 * sums[0..words-1]. Returns 0, or a negative errno, and then the sums are 0.
 */
int hf_percpu_sum(int map, uint32_t key, uint64_t *sums, size_t words);

/* The same for the `count` entries of a per-CPU array from `first` on, in one system call. `sums`
 * has `words` numbers for each. Returns 0, or a negative errno if not all could be read. */
int hf_percpu_sum_range(int map, uint32_t first, uint32_t count, uint64_t *sums, size_t words);

#endif
