/* SPDX-License-Identifier: BSD-2-Clause */
/* Records which settings of interfaces an instance has changed, so that --detach can undo just
 * those. Each change has an empty marker file in /run, which disappears with the settings at a
 * reboot. */
#ifndef HF_INTERFACE_CHANGES_H
#define HF_INTERFACE_CHANGES_H

#include <stdbool.h>
#include <stdint.h>

void hf_interface_change_record(const char *instance, const char *setting, uint32_t ifindex);

bool hf_interface_change_is_recorded(const char *instance, const char *setting, uint32_t ifindex);

/* Removes the marker of a change. Returns whether there was one. */
bool hf_interface_change_forget(const char *instance, const char *setting, uint32_t ifindex);

/* Calls undo() for each interface on which this setting was changed, and removes the markers. */
void hf_interface_changes_undo(const char *instance, const char *setting,
			       void (*undo)(const char *interface));

#endif
