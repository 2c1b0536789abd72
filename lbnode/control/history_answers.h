/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers questions for the history of the configuration, and for its texts (answer.h). */
#ifndef HF_LBNODE_HISTORY_ANSWERS_H
#define HF_LBNODE_HISTORY_ANSWERS_H

#include "lbnode/config/changes.h"

bool hf_answer_history(const struct hf_changes *changes, struct hf_connection *to);
/* The text is empty if the node has none with the digest that is asked for. */
bool hf_answer_config_text(const struct hf_changes *changes, const char *instance,
			   const Holdfast__WrittenAsk *request, struct hf_connection *to);

#endif
