// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/logs.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/base/log.h"
#include "lib/socket/program.h"

static void set_log_request(struct hf_daemon_query *q, const struct hf_log_source *s)
{
	Holdfast__LogAsk body = HOLDFAST__LOG_ASK__INIT;

	body.after = s->last_read;
	hf_query_set_node(&s->node, q);
	hf_query_set_request(q, s->program, "log", &body.base);
}

static void warn_unanswered_once(struct hf_log_source *s, const char *error)
{
	/* A node may have no lbbgp. */
	if (error[0] && !s->is_error_logged && s->program != HOLDFAST__PROGRAM__PROGRAM_LBBGP)
		hf_warning("%s: %s: %s", s->node.name, hf_program_find(s->program)->name, error);
	s->is_error_logged = error[0];
}

/* Moves the entries of the log to `events`. */
static void move_entries(struct hf_log_source *s, Holdfast__Log *log, struct hf_events *events)
{
	events->list = hf_resize_array(events->list, events->count + log->n_entries,
				       sizeof(*events->list));
	for (size_t i = 0; i < log->n_entries; i++) {
		struct hf_event *e = &events->list[events->count++];

		*e = (struct hf_event){ .entry = log->entries[i], .program = s->program };
		memcpy(e->node, s->node.name, sizeof(e->node));
		s->last_read = log->entries[i]->number;
	}
	s->has_more = log->n_entries && s->last_read < log->last;
	log->n_entries = 0;
	/* The daemon was restarted: read its new log from the beginning. */
	if (s->started_ms && log->started_ms != s->started_ms) {
		s->last_read = 0;
		s->has_more = true;
	}
	s->started_ms = log->started_ms;
}

/* Entries of a daemon with the same time are sorted by number. */
static int compare_by_time(const void *a, const void *b)
{
	const struct hf_event *x = a, *y = b;
	int order;

	if (x->entry->at_ms != y->entry->at_ms)
		return x->entry->at_ms < y->entry->at_ms ? -1 : 1;
	order = strcmp(x->node, y->node);
	if (!order)
		order = (int)x->program - (int)y->program;
	return order ? order : x->entry->number < y->entry->number ? -1 : 1;
}

static void add_source(struct hf_log_sources *sources, const struct hf_node *n, int program,
		       bool is_quiet)
{
	struct hf_log_source *s;

	sources->list = hf_resize_array(sources->list, sources->count + 1, sizeof(*sources->list));
	s = &sources->list[sources->count++];
	*s = (struct hf_log_source){ .program = (Holdfast__Program)program,
				     .is_error_logged = is_quiet };
	memcpy(s->node.name, n->name, sizeof(s->node.name));
	s->node.id = n->id;
	s->node.local = n->local;
}

void hf_logs_add_node(struct hf_log_sources *sources, const struct hf_node *n)
{
	for (uint32_t i = 0; i < sources->count; i++)
		if (sources->list[i].node.id == n->id)
			return;
	for (int p = HOLDFAST__PROGRAM__PROGRAM_SYNCD; p < HF_PROGRAM_COUNT && hf_node_can_query(n);
	     p++)
		add_source(sources, n, p, false);
}

struct hf_events hf_logs_read(const char *instance, struct hf_log_sources *sources)
{
	struct hf_daemon_query *queries = hf_allocate(sources->count, sizeof(*queries));
	struct hf_log_source **queried =
		hf_allocate(sources->count, sizeof(struct hf_log_source *));
	struct hf_events events = { .count = 0 };

	for (uint32_t i = 0; i < sources->count; i++)
		sources->list[i].has_more = true;
	for (uint32_t active_count = 1; active_count;) {
		active_count = 0;
		for (uint32_t i = 0; i < sources->count; i++) {
			if (!sources->list[i].has_more)
				continue;
			set_log_request(&queries[active_count], &sources->list[i]);
			queried[active_count++] = &sources->list[i];
		}
		hf_query_run(instance, queries, active_count, HF_QUERY_TIMEOUT_MS);
		for (uint32_t i = 0; i < active_count; i++) {
			Holdfast__Log *log = hf_answer_body(&queries[i], "log");

			queried[i]->has_more = false;
			events.is_partial |= !log;
			warn_unanswered_once(queried[i], queries[i].error);
			if (log)
				move_entries(queried[i], log, &events);
		}
		hf_query_free_answers(queries, active_count);
	}
	free(queried);
	free(queries);
	if (events.count)
		qsort(events.list, events.count, sizeof(*events.list), compare_by_time);
	return events;
}

struct hf_events hf_logs_of_cluster(const char *instance, const struct hf_cluster *c)
{
	struct hf_log_sources sources = { .count = 0 };
	struct hf_events events;

	HF_EACH_NODE (n, c)
		for (int p = HOLDFAST__PROGRAM__PROGRAM_SYNCD; p < HF_PROGRAM_COUNT; p++)
			if (hf_node_can_query(n) && !n->error[p][0])
				add_source(&sources, n, p, true);
	events = hf_logs_read(instance, &sources);
	free(sources.list);
	return events;
}

void hf_events_free(struct hf_events *events)
{
	for (uint32_t i = 0; i < events->count; i++)
		holdfast__log_entry__free_unpacked(events->list[i].entry, NULL);
	free(events->list);
	*events = (struct hf_events){ .count = 0 };
}

json_t *hf_json_of_event(const struct hf_event *event)
{
	json_t *object = hf_json_of_message(&event->entry->base);

	json_object_set_new(object, "node", json_string(event->node));
	json_object_set_new(object, "program", json_string(hf_program_find(event->program)->name));
	return object;
}
