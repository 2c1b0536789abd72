// SPDX-License-Identifier: BSD-2-Clause
/* Any JSON as the lists of Services, EndpointSlices, Nodes and Leases: the controller's file is
 * JSON. */
#include "feed/core/obstacles.h"
#include "feed/core/services_file.h"
#include "feed/core/unserved.h"
#include "tests/unit/feed_controller.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must_be_json(const char *text)
{
	json_t *json = json_loads(text, 0, NULL);

	if (!json)
		abort();
	json_decref(json);
}

/* The server accepts each write. */
static void let_write(struct controller *c, struct hf_ms now)
{
	static const char body[] = "{\"metadata\": {\"resourceVersion\": \"9\"}}";
	struct hf_feed_source *s = &c->writer.source;
	struct hf_feed_request question;

	s->ops->next_request(s, &question, now);
	if (!question.path)
		return;
	s->ops->on_data(s, 200, body, strlen(body));
	s->ops->on_end(s, &(struct hf_feed_response){ .status = 200 }, now, 0);
}

/* The same bytes as the files that the feed and its node write for each other. */
static void read_reports(struct controller *c, const uint8_t *bytes, size_t length)
{
	char *text = strndup((const char *)bytes, length), written[HF_FEED_STATUS_TEXT];
	struct hf_feed_status status = { .unserved = 0 };

	hf_unserved_list(&c->view, &status);
	hf_feed_status_read(&status, hf_feed_status_write(&status, written));
	hf_feed_status_read(&status, text);
	hf_obstacles_update(&c->view, text, HF_MS(1));
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	json_t *lists = hf_feed_parse((const char *)bytes, length);
	struct controller *c;
	char *text;

	c = controller_new("host_1", "192.0.2.0/30,2001:db8::/126");
	for (int round = 0; round < 12; round++) {
		for (int i = 0; i < HF_TABLES; i++)
			if (json_array_get(lists, i) && !c->view.table[i].is_synced)
				controller_list(c, i, json_incref(json_array_get(lists, i)));
		let_write(c, HF_MS(round * 900LL));
	}
	text = hf_services_file_text(&c->view);
	if (text)
		must_be_json(text);
	free(text);
	read_reports(c, bytes, length);
	controller_delete(c);
	json_decref(lists);
	return 0;
}
