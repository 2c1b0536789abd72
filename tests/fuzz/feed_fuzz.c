// SPDX-License-Identifier: BSD-2-Clause
/* Any JSON as a slice in a list, as events of a watch, and as a service of Consul: whatever becomes
 * a member file, lbnode takes as a whole. */
#include <stdlib.h>
#include <string.h>

#include "feed/core/consul.h"
#include "feed/core/slices.h"
#include "lib/discovery/endpoint_list.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

static void answer(struct hf_feed_source *source, const char *before, const uint8_t *bytes,
		   size_t length, const char *after)
{
	const struct hf_feed_response whole = { .status = 200, .index = "7" };
	const struct hf_feed_response broken = { .status = 200, .error = "not wanted" };
	struct hf_feed_request question;
	bool good;

	source->ops->next_request(source, &question, HF_MS(1));
	good = source->ops->on_data(source, 200, before, strlen(before));
	/* The parts end somewhere. */
	for (size_t at = 0, part; good && at < length; at += part) {
		part = 1 + bytes[at] % 200;
		if (part > length - at)
			part = length - at;
		good = source->ops->on_data(source, 200, (const char *)bytes + at, part);
	}
	good = good && source->ops->on_data(source, 200, after, strlen(after));
	source->ops->on_end(source, good ? &whole : &broken, HF_MS(2), 0);
}

static void check_file(const struct hf_feed_source *source)
{
	struct hf_endpoint_list list = { NULL, 0 };
	char why[128];

	must(source->text || source->error[0]);
	if (source->text) {
		must(hf_endpoint_list_parse(source->text, &list, why, sizeof(why)) == 0);
		/* Fewer, if a pod is called like another one's address. */
		must(list.count && list.count <= source->members);
	}
	hf_endpoint_list_clear(&list);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static const char list[] = "{\"metadata\": {\"resourceVersion\": \"7\"}, \"items\": [";
	struct hf_feed_source *kubernetes = hf_slices_watch("default", "web", NULL);
	struct hf_feed_source *consul = hf_consul_new("web", NULL);

	answer(kubernetes, list, bytes, length, "]}");
	check_file(kubernetes);
	answer(kubernetes, list, NULL, 0, "]}");
	answer(kubernetes, "", bytes, length, "\n");
	check_file(kubernetes);
	answer(consul, "[", bytes, length, "]");
	check_file(consul);
	kubernetes->ops->free(kubernetes);
	consul->ops->free(consul);
	return 0;
}
