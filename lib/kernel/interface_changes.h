/* SPDX-License-Identifier: BSD-2-Clause */
/* Notes which settings of interfaces an instance has changed, so that --detach can undo just those.
 * Each note is an empty file in /run, which ends with the settings at a reboot. */
#ifndef HF_INTERFACE_CHANGES_H
#define HF_INTERFACE_CHANGES_H

#include <stdbool.h>
#include <stdint.h>

void hf_interface_change_record(const char *instance, const char *setting, uint32_t ifindex);

bool hf_interface_change_is_recorded(const char *instance, const char *setting, uint32_t ifindex);

/* Returns whether there was such a note. */
bool hf_interface_change_forget(const char *instance, const char *setting, uint32_t ifindex);

/* Calls undo() for each interface that has such a note, and removes the notes. */
void hf_interface_changes_undo(const char *instance, const char *setting,
			       void (*undo)(const char *interface));

#endif
