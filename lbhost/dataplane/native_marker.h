/* SPDX-License-Identifier: BSD-2-Clause */
/* A backend that runs in native XDP despite a drawback of its NIC stays in native XDP after a
 * reboot, since GUE costs it more in tc. An empty marker file stores that decision, and this
 * function creates or removes it. */
#ifndef HF_LBHOST_DATAPLANE_NATIVE_MARKER_H
#define HF_LBHOST_DATAPLANE_NATIVE_MARKER_H

#include <stdbool.h>

void hf_native_marker_set(const char *instance, bool stays_native);

/* Whether the marker file exists that keeps this instance in native XDP despite a drawback of its
 * NIC. This is the callback for hf_xdp_request.tolerates. */
bool hf_native_marker_exists(const char *instance, const char *interface);

/* Removes the marker file and its directory, which systemd makes for the service. */
void hf_native_marker_remove(const char *instance);

#endif
