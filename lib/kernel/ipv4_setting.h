/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef HF_IPV4_SETTING_H
#define HF_IPV4_SETTING_H

/* Returns the number in a file of /proc/sys, or `fallback` if it can't be read. */
int hf_sysctl_read(const char *path, int fallback);
/* Sets the sysctl with this path below /proc/sys. Returns its previous value, or a negative
 * errno. */
int hf_sysctl_set(const char *name, int value);

/* Returns the value of net.ipv4.conf.INTERFACE.NAME that the kernel uses: the larger of the
 * interface's own and that of `all`. Returns 0 if there is no such sysctl. */
int hf_ipv4_sysctl_read(const char *interface, const char *name);

#endif
