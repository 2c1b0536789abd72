/* SPDX-License-Identifier: BSD-2-Clause */
/* Summarizes in one line how two configuration files differ, for `lbctl history`. */
#ifndef HF_CONFIG_SUMMARY_H
#define HF_CONFIG_SUMMARY_H

#include <stddef.h>

#define HF_SUMMARY_SIZE 200

/* Writes, for example, "pools[web].backends[be2] removed; timeouts.udp: 30 -> 60; 4 more". It
 * writes "" if no value differs, or if a file is too large to compare quickly. */
void hf_config_summarize(const char *from, size_t from_length, const char *to, size_t to_length,
			 char summary[HF_SUMMARY_SIZE]);

#endif
