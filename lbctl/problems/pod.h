/* SPDX-License-Identifier: BSD-2-Clause */
/* Rewrites remedies for the Helm chart's pods, which have no systemd. No I/O. */
#ifndef HF_LBCTL_PROBLEMS_POD_H
#define HF_LBCTL_PROBLEMS_POD_H

#include "lib/format.h"

/* Call it once if lbctl runs in such a pod. The texts must stay valid. */
void hf_pod_set(const char *name_space, const char *worker);

/* Returns `remedy` itself, or the kubectl command that does the same, in `out`. */
const char *hf_pod_remedy(const char *remedy, char out[HF_FORMAT_SIZE]);
#define HF_POD_REMEDY(remedy) hf_pod_remedy(remedy, (char[HF_FORMAT_SIZE]){ "" })

#endif
