/* SPDX-License-Identifier: BSD-2-Clause */
/* Stores a node's last change in INSTANCE.change, a ChangeRecord of proto/change.proto. Release
 * 0.3.0 has only the version of the order that was reached, as text in INSTANCE.applied. */
#ifndef HF_LBNODE_RECORD_FILE_H
#define HF_LBNODE_RECORD_FILE_H

#include "lbnode/config/core/rollout.h"

void hf_record_file_save(const char *instance, const struct hf_change_record *record);
/* The note is INSTANCE.going-back or INSTANCE.applying. It is empty, so a full disk has room. */
void hf_record_file_note(const char *instance, enum hf_unrecorded what);
/* What is missing or invalid is 0. */
struct hf_change_record hf_record_file_load(const char *instance);

#endif
