/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend that runs in native XDP despite a drawback stays there after a reboot, since GUE costs
 * it more in tc. An empty file says so. */
#ifndef HF_LBHOST_DATAPLANE_NATIVE_MARKER_H
#define HF_LBHOST_DATAPLANE_NATIVE_MARKER_H

#include <stdbool.h>

void hf_native_marker_set(const char *instance, bool stays_native);

/* For hf_xdp_request.tolerates. */
bool hf_native_marker_exists(const char *instance, const char *interface);

/* Also removes the directory, which systemd makes for the service. */
void hf_native_marker_remove(const char *instance);

#endif
