/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers requests for a reload when it has ended, with its result. */
#ifndef HF_LBNODE_RELOAD_ANSWERS_H
#define HF_LBNODE_RELOAD_ANSWERS_H

#include "lbnode/agent/reload.h"
#include "lbnode/control/staging.h"
#include "lib/socket/server.h"

#define HF_RELOADS_ASKED 16 /* further requests are refused */

/* Its fields are reload_answers.c's own. */
struct hf_reload_answers {
	struct hf_reload *reload;
	struct hf_rollout *rollout;
	struct {
		struct hf_later answer;
		uint64_t number;    /* of the reload */
		uint32_t confirm_s; /* time to confirm the new configuration; 0: it need not be */
	} waiting[HF_RELOADS_ASKED];
	uint32_t count;
	struct hf_staging staging;
	uint64_t staged;   /* the reload that takes the staged file; 0: none */
	uint64_t replaced; /* the digest before it, if this node is the last to take it; or 0 */
};

/* Begins a reload, and answers now or later. False: no answer can be sent. */
bool hf_reload_answers_ask(struct hf_reload_answers *answers, const Holdfast__Reload *request,
			   struct hf_connection *to);

/* Answers with the error, or, if it is "", that all went well. */
bool hf_reload_answers_send(struct hf_connection *to, const char *error);

/* For a reload's ended(): answers all requests for this reload, or for an earlier one. `error`: why
 * it was refused, or "". */
void hf_reload_answers_give(void *answers, uint64_t number, const char *error);

/* Answers whether the configuration file, as it stands now or as staged, could be taken. Nothing
 * changes. It answers later, since a thread reads the file. False: no answer can be sent. */
bool hf_trial_answer(struct hf_reload_answers *answers, const Holdfast__Reload *request,
		     struct hf_connection *to);

#endif
