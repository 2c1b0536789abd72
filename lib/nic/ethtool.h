/* SPDX-License-Identifier: BSD-2-Clause */
/* Settings and counters of network drivers, as ethtool(8) and ip(8) show them. */
#ifndef HF_NIC_ETHTOOL_H
#define HF_NIC_ETHTOOL_H

#include <stdbool.h>
#include <stdint.h>

/* Runs a command of linux/ethtool.h. Returns false if the driver can't, or if there is no such
 * interface. */
bool hf_ethtool_ioctl(const char *interface, void *command);

/* Returns the MTU of an interface, or 0 if there is none of this name. */
uint32_t hf_interface_mtu(const char *interface);

/* Whether a flag of `ethtool --show-priv-flags` is on. */
bool hf_ethtool_has_private_flag(const char *interface, const char *flag);

/* Adds up the driver's counters for whose names is_wanted() returns true. Returns -1 if it has no
 * counters, or if their number changed while they were read. */
int64_t hf_ethtool_sum_counters(const char *interface, bool (*is_wanted)(const char *name));

/* Like hf_ethtool_sum_counters(), for the packets of XDP programs that the driver has failed to
 * send since it was loaded. */
int64_t hf_ethtool_xdp_errors(const char *interface);

/* Returns how many packets the interface has dropped because its receive buffers were full
 * (rx_missed_errors), modulo 2^32. No program saw them. Returns -1 if there is no such
 * interface. */
int64_t hf_ethtool_rx_missed(const char *interface);

/* Whether a driver's counter of this name counts packets that XDP programs could not send. Each
 * driver has its own names. */
bool hf_ethtool_is_xdp_error(const char *name);

#endif
