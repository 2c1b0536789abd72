/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_LBHOST_METRICS_H
#define HF_LBHOST_METRICS_H

#include <stdbool.h>
#include <stdio.h>

/* Writes lbhost's metrics; `host` is a struct hf_host. */
void hf_host_metrics(void *host, FILE *out);

/* Prints the counters: a text, or one JSON object {"instance", "counters": {name: n}}. */
int hf_host_show_statistics(FILE *out, const char *instance, bool json);

#endif
