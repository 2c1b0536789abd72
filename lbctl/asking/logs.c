// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/logs.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/asking/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/base/log.h"
#include "lib/socket/program.h"

static void ask_log(struct hf_question_to *q, const struct hf_log_source *s)
{
	Holdfast__LogAsk body = HOLDFAST__LOG_ASK__INIT;

	body.after = s->after;
	hf_address_question(&s->node, q);
	hf_ask_program(q, s->program, "log", &body.base);
}

static void say_silent(struct hf_log_source *s, const char *why)
{
	/* A node may have no lbbgp. */
	if (why[0] && !s->silent && s->program != HOLDFAST__PROGRAM__PROGRAM_LBBGP)
		hf_warning("%s: %s: %s", s->node.name, hf_program_find(s->program)->name, why);
	s->silent = why[0];
}

/* Moves the entries of the log to `lines`. */
static void take_log(struct hf_log_source *s, Holdfast__Log *log, struct hf_events *lines)
{
	lines->list =
		hf_resize_array(lines->list, lines->count + log->n_entries, sizeof(*lines->list));
	for (size_t i = 0; i < log->n_entries; i++) {
		struct hf_event *e = &lines->list[lines->count++];

		*e = (struct hf_event){ .entry = log->entries[i], .program = s->program };
		memcpy(e->node, s->node.name, sizeof(e->node));
		s->after = log->entries[i]->number;
	}
	s->more = log->n_entries && s->after < log->last;
	log->n_entries = 0;
	/* The daemon was restarted: read its new log from the beginning. */
	if (s->started && log->started_ms != s->started) {
		s->after = 0;
		s->more = true;
	}
	s->started = log->started_ms;
}

/* Entries of a daemon with the same time are sorted by number. */
static int by_time(const void *a, const void *b)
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
	*s = (struct hf_log_source){ .program = (Holdfast__Program)program, .silent = is_quiet };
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
	struct hf_question_to *questions = hf_allocate(sources->count, sizeof(*questions));
	struct hf_log_source **asked = hf_allocate(sources->count, sizeof(struct hf_log_source *));
	struct hf_events lines = { .count = 0 };

	for (uint32_t i = 0; i < sources->count; i++)
		sources->list[i].more = true;
	for (uint32_t open = 1; open;) {
		open = 0;
		for (uint32_t i = 0; i < sources->count; i++) {
			if (!sources->list[i].more)
				continue;
			ask_log(&questions[open], &sources->list[i]);
			asked[open++] = &sources->list[i];
		}
		hf_ask(instance, questions, open, HF_PATIENCE_MS);
		for (uint32_t i = 0; i < open; i++) {
			Holdfast__Log *log = hf_answer_body(&questions[i], "log");

			asked[i]->more = false;
			lines.is_partial |= !log;
			say_silent(asked[i], questions[i].why);
			if (log)
				take_log(asked[i], log, &lines);
		}
		hf_ask_free(questions, open);
	}
	free(asked);
	free(questions);
	if (lines.count)
		qsort(lines.list, lines.count, sizeof(*lines.list), by_time);
	return lines;
}

struct hf_events hf_logs_of_cluster(const char *instance, const struct hf_cluster *c)
{
	struct hf_log_sources sources = { .count = 0 };
	struct hf_events lines;

	HF_EACH_NODE (n, c)
		for (int p = HOLDFAST__PROGRAM__PROGRAM_SYNCD; p < HF_PROGRAM_COUNT; p++)
			if (hf_node_can_query(n) && !n->error[p][0])
				add_source(&sources, n, p, true);
	lines = hf_logs_read(instance, &sources);
	free(sources.list);
	return lines;
}

void hf_events_drop_before(struct hf_events *lines, int64_t since_ms)
{
	uint32_t kept = 0;

	HF_EACH_IN (line, lines->list, lines->count) {
		if ((int64_t)line->entry->at_ms >= since_ms)
			lines->list[kept++] = *line;
		else
			holdfast__log_entry__free_unpacked(line->entry, NULL);
	}
	lines->count = kept;
}

void hf_events_free(struct hf_events *lines)
{
	for (uint32_t i = 0; i < lines->count; i++)
		holdfast__log_entry__free_unpacked(lines->list[i].entry, NULL);
	free(lines->list);
	*lines = (struct hf_events){ .count = 0 };
}

json_t *hf_json_of_event(const struct hf_event *line)
{
	json_t *object = hf_json_of_message(&line->entry->base);

	json_object_set_new(object, "node", json_string(line->node));
	json_object_set_new(object, "program", json_string(hf_program_find(line->program)->name));
	return object;
}
