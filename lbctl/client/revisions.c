// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/revisions.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/cluster/revision_kinds.h"

#define TEXT_MAX (64 << 20)

static bool is_complete(const Holdfast__History *history)
{
	HF_EACH (e, history, entries)
		if (!e->revision)
			return false;
	return history && history->n_entries;
}

/* Returns the query whose answer has the most recent history (the greatest `head` revision ID), or
 * NULL. Of equal ones, it prefers that of the local node. */
static struct hf_daemon_query *find_latest(struct hf_daemon_query *queries, uint32_t count)
{
	struct hf_daemon_query *latest = NULL;
	uint64_t head = 0;

	HF_EACH_IN (q, queries, count) {
		const Holdfast__History *history = hf_answer_body(q, "history");

		if (is_complete(history) && (!latest || history->head > head ||
					     (history->head == head && q->node->local))) {
			latest = q;
			head = history->head;
		}
	}
	return latest;
}

static void merge_stored_flags(Holdfast__History *to, const Holdfast__History *other)
{
	for (size_t i = 0; is_complete(other) && i < to->n_entries; i++)
		HF_EACH (e, other, entries)
			to->entries[i]->is_stored |=
				e->is_stored && e->revision->id == to->entries[i]->revision->id;
}

Holdfast__History *hf_revisions_fetch(const char *instance, const struct hf_cluster *cluster)
{
	HF_SCOPED struct hf_daemon_query *queries =
		hf_allocate(cluster->count + 1, sizeof(*queries));
	const Holdfast__HistoryAsk request = HOLDFAST__HISTORY_ASK__INIT;
	Holdfast__History *history = NULL;
	struct hf_daemon_query *latest;
	uint32_t count = 0;

	HF_EACH_NODE (n, cluster) {
		if (!n->lbnode)
			continue;
		hf_query_set_node(n, &queries[count]);
		hf_query_set_lbnode_request(&queries[count++], "history", &request.base);
	}
	hf_query_run(instance, queries, count, cluster->timeout_ms);
	latest = find_latest(queries, count);
	if (latest) {
		history = hf_answer_body(latest, "history");
		hf_message_set_body(latest->answer, "history", NULL);
		HF_EACH_IN (q, queries, count)
			merge_stored_flags(history, hf_answer_body(q, "history"));
	}
	hf_query_free_answers(queries, count);
	return history;
}

static const char *write_long_name(const Holdfast__Revision *r, char name[HF_REVISION_NAME])
{
	snprintf(name, HF_REVISION_NAME, "%u-%04x", r->number, (uint16_t)r->id);
	return name;
}

const char *hf_revision_name(const Holdfast__History *history, const Holdfast__HistoryEntry *entry,
			     char name[HF_REVISION_NAME])
{
	HF_EACH (other, history, entries)
		if (other != entry && other->revision->number == entry->revision->number)
			return write_long_name(entry->revision, name);
	snprintf(name, HF_REVISION_NAME, "%u", entry->revision->number);
	return name;
}

const Holdfast__HistoryEntry *hf_revision_by_name(const Holdfast__History *history,
						  const char *name)
{
	char buffer[HF_REVISION_NAME];

	HF_EACH (e, history, entries)
		if (strcmp(name, hf_revision_name(history, e, buffer)) == 0 ||
		    strcmp(name, write_long_name(e->revision, buffer)) == 0)
			return e;
	return NULL;
}

const Holdfast__HistoryEntry *hf_revision_for_rollback(const Holdfast__History *history,
						       uint64_t target)
{
	HF_EACH (e, history, entries)
		if (e->revision->id == target || (e->revision->id < target && !e->has_failed))
			return e;
	return NULL;
}

const Holdfast__HistoryEntry *hf_revision_in_force_at(const Holdfast__History *history,
						      uint64_t target)
{
	const Holdfast__HistoryEntry *e = hf_revision_for_rollback(history, target);

	while (e && e->revision->kind == HF_REVISION_ROLLBACK && e->target < target)
		e = hf_revision_for_rollback(history, target = e->target);
	return e;
}

bool hf_revision_is_rejected(const Holdfast__Revision *r)
{
	return r->state == HF_REVISION_OVERRULED ? !r->isolation
						 : r->state == HF_REVISION_EXPIRED && r->is_canary;
}

/* Fetches one page of a configuration text, and appends it to *text. Returns the offset of the next
 * page, or 0 if there is none. */
static uint32_t fetch_page(const char *instance, const struct hf_node *n,
			   const Holdfast__WrittenAsk *request, char **text)
{
	static struct hf_daemon_query q;
	const Holdfast__Written *page;
	uint32_t next = 0;

	hf_query_set_node(n, &q);
	hf_query_set_lbnode_request(&q, "written", &request->base);
	hf_query_run(instance, &q, 1, HF_CHANGE_TIMEOUT_MS);
	page = hf_answer_body(&q, "written");
	if (page && page->text.len) {
		*text = hf_resize_array(*text, request->from + page->text.len + 1, 1);
		memcpy(*text + request->from, page->text.data, page->text.len);
		(*text)[request->from + page->text.len] = '\0';
		next = page->next == request->from + page->text.len ? page->next : 0;
	}
	hf_query_free_answers(&q, 1);
	return next;
}

char *hf_revision_fetch_text(const char *instance, const struct hf_node *n,
			     struct hf_shared_digest digest)
{
	Holdfast__WrittenAsk request = HOLDFAST__WRITTEN_ASK__INIT;
	Holdfast__SharedDigest wanted = HOLDFAST__SHARED_DIGEST__INIT;
	char *text = NULL;

	wanted.unordered = digest.unordered;
	wanted.ordered = digest.ordered;
	request.digest = &wanted;
	do
		request.from = fetch_page(instance, n, &request, &text);
	while (request.from && request.from < TEXT_MAX);
	if (text && hf_shared_digest_equal(hf_text_digest_make(text, strlen(text)).shared, digest))
		return text;
	free(text);
	return NULL;
}
