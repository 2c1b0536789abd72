// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/consul.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/cluster/maglev.h"

/* WAIT is how long Consul may hold a blocking query, plus up to a sixteenth of jitter. TIMEOUT is
 * our limit for the request. Both are short, because a frozen or reset Consul is noticed only when
 * the query ends. */
#define WAIT	"20s"
#define TIMEOUT HF_MS(30000)
#define PERIOD	1000 /* ms between queries */
#define BURST	2    /* queries that may follow each other at once */

_Static_assert(HF_CONSUL_TAGS_MAX + 3 <= HF_FEED_PARAMETERS_MAX,
	       "a query must have room for all tags, and for index, wait and near");

struct consul {
	struct hf_feed_source source;
	char *path;
	struct hf_consul_tags tags;
	uint64_t index; /* index of the last answer; 0: the server answers the next query at once */
	char index_text[24];
	struct hf_ms rate_limit_at; /* earliest time of the next query; each query adds PERIOD */
};

static void build_consul_request(struct hf_feed_source *source, struct hf_feed_request *q,
				 struct hf_ms now)
{
	struct consul *c = (struct consul *)source;

	source->length = 0;
	source->abort_reason[0] = '\0';
	if (c->rate_limit_at.ms < now.ms - (BURST - 1) * PERIOD)
		c->rate_limit_at.ms = now.ms - (BURST - 1) * PERIOD;
	c->rate_limit_at.ms += PERIOD;
	*q = (struct hf_feed_request){ .path = c->path, .timeout = TIMEOUT };
	for (uint32_t i = 0; i < c->tags.count; i++)
		hf_feed_add_parameter(q, "tag", c->tags.tag[i]);
	if (!c->index)
		return;
	snprintf(c->index_text, sizeof(c->index_text), "%llu", (unsigned long long)c->index);
	hf_feed_add_parameter(q, "index", c->index_text);
	hf_feed_add_parameter(q, "wait", WAIT);
	/* With the streaming backend, an agent answers blocking queries from its own copy, even if
	 * the servers are frozen. A query with `near` always goes to a server. */
	hf_feed_add_parameter(q, "near", "_agent");
}

static bool on_consul_data(struct hf_feed_source *source, long status, const char *bytes,
			   size_t length)
{
	(void)status;
	return hf_feed_append_body(source, bytes, length);
}

struct health {
	bool warns, is_critical, is_in_maintenance;
};

static struct health read_checks(const json_t *checks)
{
	struct health health = { false, false, false };
	const json_t *check;
	size_t i;

	json_array_foreach (checks, i, check) {
		const char *id = json_string_value(json_object_get(check, "CheckID"));
		const char *status = json_string_value(json_object_get(check, "Status"));

		if (!status || strcmp(status, "passing") == 0)
			continue;
		if (strcmp(status, "warning") == 0)
			health.warns = true;
		else if (id && (strcmp(id, "_node_maintenance") == 0 ||
				strncmp(id, "_service_maintenance", 20) == 0))
			health.is_in_maintenance = true;
		else
			health.is_critical = true;
	}
	return health;
}

/* Returns 0 if the instance must get no new clients. */
static uint32_t read_weight(const json_t *service, bool warns)
{
	const json_t *weights = json_object_get(service, "Weights");
	const json_t *weight = json_object_get(weights, warns ? "Warning" : "Passing");
	json_int_t value = json_is_integer(weight) ? json_integer_value(weight) : 1;

	return MIN(MAX(value, 0), HF_MAGLEV_WEIGHT_MAX);
}

/* Returns the factor from Consul's weights, whose default is 1, to Holdfast's, whose default is
 * 100. It is less if the greatest weight would not fit, so that the ratios stay. */
static uint32_t find_weight_factor(const json_t *entries)
{
	uint32_t greatest = 0;
	const json_t *entry;
	size_t i;

	json_array_foreach (entries, i, entry)
		for (int warns = 0; warns < 2; warns++)
			greatest = MAX(greatest,
				       read_weight(json_object_get(entry, "Service"), warns));
	return MIN(HF_CONFIG_WEIGHT_DEFAULT, HF_MAGLEV_WEIGHT_MAX / (greatest ?: 1));
}

/* Members are named NODE.ID: an ID is unique on its node only, and is often the service's name. */
static int add_entry(struct hf_feed_list *list, const json_t *entry, uint32_t weight_factor)
{
	const json_t *node = json_object_get(entry, "Node");
	const json_t *service = json_object_get(entry, "Service");
	const char *address = json_string_value(json_object_get(service, "Address"));
	const char *id = json_string_value(json_object_get(service, "ID"));
	const char *host = json_string_value(json_object_get(node, "Node"));
	struct health health = read_checks(json_object_get(entry, "Checks"));
	uint32_t weight = read_weight(service, health.warns) * weight_factor;
	char name[HF_CONFIG_NAME_MAX + 2];

	if (!address || !*address)
		address = json_string_value(json_object_get(node, "Address"));
	if (!address || health.is_critical)
		return 0;
	/* If the name is truncated, it is also too long for the file, and the address is used
	 * instead. */
	snprintf(name, sizeof(name), "%s.%s", host ? host : "", id ? id : "");
	return hf_feed_list_add(list, name, address, weight ? weight : HF_CONFIG_WEIGHT_DEFAULT,
				health.is_in_maintenance || !weight);
}

static bool parse_health(struct consul *c)
{
	json_t *entries = hf_feed_parse(c->source.body, c->source.length);
	struct hf_feed_list list = { .member = NULL };
	const uint32_t weight_factor = find_weight_factor(entries);
	bool good = json_is_array(entries);
	const json_t *entry;
	size_t i;

	json_array_foreach (entries, i, entry)
		if (good)
			good = add_entry(&list, entry, weight_factor) == 0;
	if (good)
		hf_feed_set_members(&c->source, &list);
	else
		hf_feed_fail(&c->source, "its answer is not a service's health");
	hf_feed_list_clear(&list);
	json_decref(entries);
	return good;
}

static void update_index(struct consul *c, const char *text)
{
	uint64_t index = text ? strtoull(text, NULL, 10) : 0;

	if (!index)
		index = 1;
	c->index = index < c->index ? 0 : index;
}

static struct hf_ms on_consul_end(struct hf_feed_source *source,
				  const struct hf_feed_response *response, struct hf_ms now,
				  uint32_t random)
{
	struct consul *c = (struct consul *)source;
	bool good = hf_feed_response_is_ok(response);

	if (!good) {
		hf_feed_fail_response(source, response);
	} else if (response->is_filtered) {
		hf_feed_fail(source, "its access rules hide members; give the token "
				     "service:read and node:read");
		good = false;
	} else {
		good = parse_health(c);
	}
	if (!good) {
		c->index = 0; /* makes the retry non-blocking, so that the error clears promptly */
		return hf_feed_back_off(source, now, random);
	}
	source->failures = 0;
	update_index(c, response->index);
	return c->rate_limit_at.ms > now.ms ? c->rate_limit_at : now;
}

static void free_consul(struct hf_feed_source *source)
{
	struct consul *c = (struct consul *)source;

	hf_feed_source_clear(source);
	free(c->path);
	free(c);
}

static const struct hf_feed_ops consul_ops = { build_consul_request, on_consul_data, on_consul_end,
					       free_consul };

struct hf_feed_source *hf_consul_new(const char *service, const struct hf_consul_tags *tags)
{
	struct consul *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->source.ops = &consul_ops;
	if (tags)
		c->tags = *tags;
	if (asprintf(&c->path, "/v1/health/service/%s", service) >= 0)
		return &c->source;
	free(c);
	return NULL;
}
