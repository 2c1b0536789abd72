// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/sync/asking.h"

#include <stddef.h>

#define ANSWER_MS 2000 /* syncd answers sooner, or never */

bool hf_asking_add(struct hf_asking *a, const struct hf_flow_query *question)
{
	if (a->next.count == HF_ASKED_FLOWS)
		return false;
	a->next.question[a->next.count++] = *question;
	return true;
}

static struct hf_asked *find_sent(struct hf_asking *a, uint32_t ticket, struct hf_ms now)
{
	for (int i = 0; i < HF_ASKED_PACKETS; i++) {
		if (a->sent[i].ticket && now.ms - a->sent[i].at.ms > ANSWER_MS)
			a->sent[i].ticket = 0;
		if (a->sent[i].ticket == ticket)
			return &a->sent[i];
	}
	return NULL;
}

struct hf_asked *hf_asking_send(struct hf_asking *a, struct hf_ms now)
{
	struct hf_asked *asked = a->next.count ? find_sent(a, 0, now) : NULL;

	if (asked) {
		*asked = a->next;
		asked->ticket = ++a->last_ticket ? a->last_ticket : ++a->last_ticket;
		asked->at = now;
	}
	a->next.count = 0;
	return asked;
}

struct hf_asked *hf_asking_find(struct hf_asking *a, uint32_t ticket, struct hf_ms now)
{
	return ticket ? find_sent(a, ticket, now) : NULL;
}

void hf_asking_end(struct hf_asked *asked)
{
	asked->ticket = 0;
}

void hf_asking_clear(struct hf_asking *a)
{
	a->next.count = 0;
	for (int i = 0; i < HF_ASKED_PACKETS; i++)
		a->sent[i].ticket = 0;
}
