/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The dead man's switch: a TUN device that the VIPs' routes in BIRD lead to. The kernel removes it
 * when nobody holds its descriptor any more. So if lbbgp dies, and nobody keeps the descriptor for
 * the next one, BIRD withdraws the routes within milliseconds, without any code of ours. No packet
 * ever leaves by the device: the VIPs are the node's own addresses, or XDP takes their packets.
 *
 * The device begins without a carrier, and BIRD announces no route to it then (`check link`). So an
 * old include is not announced again just because the device is back.
 */
#ifndef HF_BGP_DEVICE_H
#define HF_BGP_DEVICE_H

#include <stdbool.h>

/* Makes the device, without a carrier. Needs CAP_NET_ADMIN. Returns its descriptor or a negative
 * errno, logged. */
int hf_device_open(const char *name);

/* Returns whether the descriptor belongs to the device of this name. */
bool hf_device_has_name(int fd, const char *name);

/* Returns whether the device is there, and nobody has set it down. */
bool hf_device_is_up(int fd, const char *name);

/* Switches the carrier on or off. BIRD detects a new carrier at once, and a lost one within a
 * second. */
void hf_device_set_carrier(int fd, bool carrier);

/* Returns the descriptor that a previous lbbgp has left with systemd (FileDescriptorStoreMax=1), or
 * -1. */
int hf_device_from_fd_store(const char *name);
/* Leaves the descriptor in systemd's descriptor store for the next lbbgp. Does nothing without
 * systemd. */
void hf_device_to_fd_store(int fd);

/* Replaces a running lbbgp without a withdrawal: asks it for the descriptor, after which it ends.
 * *device becomes -1 if no lbbgp runs. Returns 0 or a negative errno, logged. */
int hf_device_request_hand_over(const char *instance, int *device);

#endif
