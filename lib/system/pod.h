/* SPDX-License-Identifier: BSD-2-Clause */
/* Rewrites remedies for the Helm chart's pods, which have no systemd. */
#ifndef HF_POD_H
#define HF_POD_H

#include "lib/base/format.h"

/* holdfast-pod writes NAMESPACE WORKER there. Unlike the environment, a file also reaches an
 * operator who enters the container by nsenter. */
#define HF_POD_FILE "/etc/default/holdfast-pod"

/* Reads the pod's namespace and worker from the file at `path`; call it once. Without that file,
 * remedies stay as they are. */
void hf_pod_detect(const char *path);

/* Returns `remedy` itself, or the kubectl command that does the same, in `out`. */
const char *hf_pod_remedy(const char *remedy, char out[HF_FORMAT_SIZE]);
#define HF_POD_REMEDY(remedy) hf_pod_remedy(remedy, (char[HF_FORMAT_SIZE]){ "" })

#endif
