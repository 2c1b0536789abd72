// SPDX-License-Identifier: BSD-2-Clause
/* lbctl events: prints what the daemons of all nodes have logged, sorted by time. */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/merged_events.h"
#include "lbctl/client/since.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"
#include "lib/socket/program.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define POLL_MS	       500
#define COUNT_DEFAULT  30
#define REFRESH_ROUNDS 10 /* polls after which the list of nodes is updated */
/* Polls for which --follow waits for other nodes to report the same event. */
#define WAIT_ROUNDS 3
#define NAMES_MAX   4	/* most node names on one line */
#define CHANGES_MAX 256 /* remembered, to find their repeats by other nodes */

static void print_line(int64_t at_ms, const char *nodes, Holdfast__Program program, uint32_t level,
		       const char *text)
{
	printf("%s%s.%03d%s %s %s: %s%s%s\n", hf_colour(HF_COLOUR_FAINT), HF_CLOCK(at_ms),
	       (int)(at_ms % 1000), hf_colour(HF_COLOUR_PLAIN), nodes,
	       hf_program_find(program)->name,
	       hf_colour(level <= HF_LOG_ERROR	   ? HF_COLOUR_BAD
			 : level <= HF_LOG_WARNING ? HF_COLOUR_WARN
						   : HF_COLOUR_PLAIN),
	       text, hf_colour(HF_COLOUR_PLAIN));
}

static void print_event(const struct hf_event *e)
{
	print_line((int64_t)e->entry->at_ms, e->node, e->program, e->entry->level, e->entry->text);
}

static int compare_names(const void *a, const void *b)
{
	return strverscmp(a, b);
}

static void print_merged_event(struct hf_merged_event *e)
{
	HF_SCOPED char *nodes = NULL;

	qsort(e->nodes, e->node_count, sizeof(*e->nodes), compare_names);
	for (uint32_t i = 0; i < e->node_count && i < NAMES_MAX; i++)
		hf_append_text(&nodes, "%s%s", i ? "," : "", e->nodes[i]);
	if (e->node_count > NAMES_MAX)
		hf_append_text(&nodes, " and %u more", e->node_count - NAMES_MAX);
	print_line(e->at_ms, nodes, e->program, e->level, e->text);
}

/* Moves the messages to `merged`. */
static void merge_events(struct hf_merged_events *merged, struct hf_events *events)
{
	HF_EACH_IN (e, events->list, events->count)
		hf_merged_events_add(merged, e);
	hf_events_free(events);
}

/* Prints and removes events, oldest first. Stops at one that fewer than `nodes` nodes have
 * reported, unless it has waited WAIT_ROUNDS polls for the others. */
static void flush_merged_events(struct hf_merged_events *merged, uint32_t nodes)
{
	uint32_t printed = 0;

	HF_EACH_IN (e, merged->list, merged->count) {
		if (e->node_count < nodes && e->waited < WAIT_ROUNDS)
			break;
		print_merged_event(e);
		printed++;
	}
	fflush(stdout);
	hf_merged_events_trim(merged, merged->count - printed);
	HF_EACH_IN (e, merged->list, merged->count)
		e->waited++;
}

/* Prints the last `max_count` events, and frees all of them. */
static void show_events(const struct hf_context *c, struct hf_events *events, uint32_t max_count)
{
	for (uint32_t i = events->count > max_count ? events->count - max_count : 0;
	     i < events->count; i++) {
		if (c->json)
			hf_print_json_line(c, hf_json_of_event(&events->list[i]));
		else
			print_event(&events->list[i]);
	}
	fflush(c->out);
	hf_events_free(events);
}

/* Adds the daemons of nodes that have joined or returned. */
static void find_sources(const struct hf_context *c, struct hf_event_feed *feed)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, 0, c->node);

	HF_EACH_NODE (n, cluster)
		hf_logs_add_node(&feed->sources, n);
}

/* Whether each line names all nodes that report its event. */
static bool is_merged(const struct hf_context *c)
{
	return !c->json && hf_screen_width();
}

/* Whether another node has reported the same change. */
static bool is_repeated_change(struct hf_event_feed *feed, const struct hf_event *e)
{
	const uint32_t known = feed->changes.count;
	bool is_repeated;

	if (!e->entry->is_change)
		return false;
	hf_merged_events_add(&feed->changes, e);
	is_repeated = feed->changes.count == known;
	hf_merged_events_trim(&feed->changes, CHANGES_MAX);
	return is_repeated;
}

/* Frees and removes the messages that are too old and, without --all, those that are routine. */
static void filter_events(struct hf_event_feed *feed, const struct hf_context *c,
			  struct hf_events *events)
{
	uint32_t kept = 0;

	HF_EACH_IN (e, events->list, events->count) {
		if ((int64_t)e->entry->at_ms >= feed->since_ms &&
		    (c->all || (e->entry->level < HF_LOG_INFO &&
				(is_merged(c) || !is_repeated_change(feed, e)))))
			events->list[kept++] = *e;
		else
			holdfast__log_entry__free_unpacked(e->entry, NULL);
	}
	events->count = kept;
}

/* Returns the messages since the last call. */
static struct hf_events read_feed(struct hf_event_feed *feed, const struct hf_context *c)
{
	struct hf_events events;

	if (feed->polls++ % REFRESH_ROUNDS == 0)
		find_sources(c, feed);
	events = hf_logs_read(c->instance, &feed->sources);
	filter_events(feed, c, &events);
	return events;
}

void hf_event_feed_print(struct hf_event_feed *feed, const struct hf_context *c, uint32_t max_count)
{
	struct hf_events events = read_feed(feed, c);

	show_events(c, &events, max_count);
}

void hf_event_feed_free(struct hf_event_feed *feed)
{
	hf_merged_events_free(&feed->changes);
	free(feed->sources.list);
}

static bool is_any_silent(const struct hf_event_feed *feed)
{
	for (uint32_t i = 0; i < feed->sources.count; i++)
		if (feed->sources.list[i].is_error_logged &&
		    feed->sources.list[i].program != HOLDFAST__PROGRAM__PROGRAM_LBBGP)
			return true;
	return false;
}

static uint32_t count_nodes(const struct hf_event_feed *feed)
{
	uint32_t count = 0;

	HF_EACH_IN (s, feed->sources.list, feed->sources.count)
		count += s->program == HOLDFAST__PROGRAM__PROGRAM_LBNODE && !s->is_error_logged;
	return count;
}

/* Prints each log message separately, for --json and pipes. Starts with the messages in `first`,
 * which it frees. */
static void show_each(const struct hf_context *c, struct hf_event_feed *feed,
		      struct hf_events *first, uint32_t max)
{
	show_events(c, first, max);
	while (c->streaming) {
		usleep(POLL_MS * 1000);
		hf_event_feed_print(feed, c, UINT32_MAX);
	}
}

/* Prints one line for each event, however many nodes report it, for a terminal. Starts with the
 * messages in `first`, which it frees. */
static void show_merged(const struct hf_context *c, struct hf_event_feed *feed,
			struct hf_events *first, uint32_t max)
{
	struct hf_merged_events merged = { .count = 0 };

	merge_events(&merged, first);
	hf_merged_events_trim(&merged, max);
	flush_merged_events(&merged, 0);
	while (c->streaming) {
		struct hf_events events;

		usleep(POLL_MS * 1000);
		events = read_feed(feed, c);
		merge_events(&merged, &events);
		flush_merged_events(&merged, count_nodes(feed));
	}
	hf_merged_events_free(&merged);
}

int hf_command_events(const struct hf_context *c)
{
	const uint32_t max = c->count ?: c->since ? UINT32_MAX : COUNT_DEFAULT;
	struct hf_event_feed feed = { .polls = 1 };
	struct hf_events events;
	int status = HF_EXIT_UNKNOWN;

	if (c->since && !hf_since_parse(c->since, hf_wall_clock(), &feed.since_ms)) {
		hf_error("--since needs a duration such as 10m, or a time such as 14:05 or "
			 "\"2026-03-01 14:05\", not \"%.60s\"; see `lbctl events --help`",
			 c->since);
		return HF_EXIT_USAGE;
	}
	find_sources(c, &feed);
	events = hf_logs_read(c->instance, &feed.sources);
	if (c->node && !feed.sources.count)
		hf_error("node %s is unknown or can't be asked", c->node);
	else if (!events.count)
		hf_error("no daemon has answered; do they run, and are you root or in the group "
			 "holdfast?");
	else
		status = is_any_silent(&feed) ? HF_EXIT_DEGRADED : HF_EXIT_OK;
	filter_events(&feed, c, &events);
	if (status == HF_EXIT_UNKNOWN)
		hf_events_free(&events);
	else if (!is_merged(c))
		show_each(c, &feed, &events, max);
	else
		show_merged(c, &feed, &events, max);
	hf_event_feed_free(&feed);
	return status;
}
