/* SPDX-License-Identifier: BSD-2-Clause */
/* Adapts the commands that error messages suggest ("remedies") to the Helm chart's pods, which have
 * no systemd: systemctl and journalctl become kubectl. */
#ifndef HF_POD_H
#define HF_POD_H

#include "lib/base/format.h"

/* The script holdfast-pod writes the pod's namespace and Kubernetes node to this file. Environment
 * variables would not do: an operator who enters the container by nsenter does not get them. */
#define HF_POD_FILE "/etc/default/holdfast-pod"

/* Reads the pod's namespace and Kubernetes node from the file at `path`; call it once. Without that
 * file, hf_pod_remedy() changes no command. */
void hf_pod_detect(const char *path);

/* Returns the kubectl command that does the same as `remedy`, a command to suggest to the operator;
 * it is written to `out`. Returns `remedy` itself outside a pod, or if it needs no change. */
const char *hf_pod_remedy(const char *remedy, char out[HF_FORMAT_SIZE]);
#define HF_POD_REMEDY(remedy) hf_pod_remedy(remedy, (char[HF_FORMAT_SIZE]){ "" })

#endif
