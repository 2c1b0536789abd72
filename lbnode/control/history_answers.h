/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers lbctl's requests for the history of configuration changes, and for the stored
 * configuration texts. answer.h describes the return values. */
#ifndef HF_LBNODE_HISTORY_ANSWERS_H
#define HF_LBNODE_HISTORY_ANSWERS_H

#include "lbnode/config/changes.h"

bool hf_answer_history(const struct hf_changes *changes, struct hf_connection *to);
/* Replies with a chunk of the stored text with the requested digest, or of the active text if no
 * digest is given. The chunk is empty if the node has no such text. */
bool hf_answer_config_text(const struct hf_changes *changes, const char *instance,
			   const Holdfast__WrittenAsk *request, struct hf_connection *to);

#endif
