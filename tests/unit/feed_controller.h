/* SPDX-License-Identifier: BSD-2-Clause */
/* A controller without I/O, to which tests give lists and events. */
#ifndef HF_TESTS_FEED_CONTROLLER_H
#define HF_TESTS_FEED_CONTROLLER_H

#include <stdlib.h>
#include <string.h>

#include "feed/core/writer.h"

struct controller {
	struct hf_controller_settings settings;
	struct hf_view view;
	struct hf_writer writer;
};

static inline int64_t fixed_wall_clock(void)
{
	return 1700000000123;
}

static inline struct controller *controller_new(const char *identity, const char *addresses)
{
	struct controller *c = calloc(1, sizeof(*c));

	if (!c)
		abort();
	c->settings = (struct hf_controller_settings){ .class_name = "holdfast",
						       .accepts_classless = true,
						       .name_space = "system",
						       .lease = "holdfast",
						       .wall_clock = fixed_wall_clock };
	snprintf(c->settings.identity, sizeof(c->settings.identity), "%s", identity);
	if (!hf_ranges_add(&c->settings.ranges, addresses, false) ||
	    hf_view_init(&c->view, &c->settings) < 0)
		abort();
	hf_writer_init(&c->writer, &c->view);
	return c;
}

static inline void controller_delete(struct controller *c)
{
	for (int i = 0; i < HF_TABLES; i++)
		c->view.table[i].watch.source.ops->free(&c->view.table[i].watch.source);
	c->writer.source.ops->free(&c->writer.source);
	free(c);
}

/* Gives a table a whole list, and takes over `items`. */
static inline void controller_list(struct controller *c, int table, json_t *items)
{
	struct hf_feed_source *s = &c->view.table[table].watch.source;
	json_t *list = json_pack("{s{ss} so}", "metadata", "resourceVersion", "1", "items", items);
	char *text = json_dumps(list, 0);
	struct hf_feed_request question;

	hf_watch_relist(&c->view.table[table].watch);
	s->ops->next_request(s, &question, HF_MS(0));
	s->ops->on_data(s, 200, text, strlen(text));
	s->ops->on_end(s, &(struct hf_feed_response){ .status = 200 }, HF_MS(0), 0);
	s->ops->next_request(s, &question, HF_MS(0));
	free(text);
	json_decref(list);
}

static inline void controller_hear(struct controller *c, int table, const char *type,
				   json_t *object)
{
	struct hf_feed_source *s = &c->view.table[table].watch.source;
	json_t *event = json_pack("{ss sO}", "type", type, "object", object);
	char *text = json_dumps(event, 0);

	s->ops->on_data(s, 200, text, strlen(text));
	s->ops->on_data(s, 200, "\n", 1);
	free(text);
	json_decref(event);
}

#endif
