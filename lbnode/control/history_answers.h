/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers lbctl's requests for the history of configuration changes, and for the configuration
 * texts that this node has stored. The functions return false if their reply can't be sent. */
#ifndef HF_LBNODE_HISTORY_ANSWERS_H
#define HF_LBNODE_HISTORY_ANSWERS_H

#include "lbnode/config/changes.h"

bool hf_answer_history(const struct hf_changes *changes, struct hf_connection *to);
/* Replies with one chunk of a configuration text: of the stored text with the requested digest, or
 * of the active text if no digest is given. The chunk is empty if the node has no such text. */
bool hf_answer_config_text(const struct hf_changes *changes, const struct hf_lbnode *lbnode,
			   const Holdfast__WrittenAsk *request, struct hf_connection *to);

#endif
