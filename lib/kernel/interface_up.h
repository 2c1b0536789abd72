/* SPDX-License-Identifier: BSD-2-Clause */
/* Whether an interface is up, as by `ip link set NAME up`. It may still have no carrier. */
#ifndef HF_INTERFACE_UP_H
#define HF_INTERFACE_UP_H

/* Returns 1 if the interface is up, 0 if it is down, or a negative errno if there is no such
 * interface. */
int hf_interface_is_up(const char *name);

/* Brings the interface up. Needs CAP_NET_ADMIN. Returns 0 or a negative errno. */
int hf_interface_set_up(const char *name);

struct ifreq;

/* Runs an ioctl of sockios.h for the interface. Returns 0 or a negative errno. */
int hf_interface_ioctl(const char *name, unsigned long call, struct ifreq *request);

#endif
