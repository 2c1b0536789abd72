// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/slices.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "feed/core/watch.h"
#include "lib/base/format.h"

struct hf_feed_slice {
	struct hf_feed_slice *next;
	char *name;
	struct hf_feed_list members;
};

/* Reads a condition. `unknown` is what the API defines for one that is missing or null. */
static bool read_condition(const json_t *endpoint, const char *name, bool unknown)
{
	const json_t *value = json_object_get(json_object_get(endpoint, "conditions"), name);

	return json_is_boolean(value) ? json_is_true(value) : unknown;
}

enum hf_condition hf_condition_of(const json_t *endpoint)
{
	if (read_condition(endpoint, "ready", true))
		return HF_READY;
	if (read_condition(endpoint, "serving", true) &&
	    read_condition(endpoint, "terminating", false))
		return HF_TERMINATING;
	return HF_NOT_READY;
}

/* A dual-stack pod is in slices of both families, so "-v6" is added to its name for IPv6. An
 * endpoint that is not a pod may have no name. */
static const char *write_member_name(const json_t *endpoint, const char *address,
				     char name[HF_CONFIG_NAME_MAX + 8])
{
	const json_t *target = json_object_get(endpoint, "targetRef");
	const char *pod = json_string_value(json_object_get(target, "name"));

	if (!pod)
		return NULL;
	/* If the name is truncated, it is also too long for the file, and the address is used
	 * instead. */
	snprintf(name, HF_CONFIG_NAME_MAX + 8, "%s%s", pod, strchr(address, ':') ? "-v6" : "");
	return name;
}

/* An endpoint's addresses all lead to the same pod, and clients are to use the first one. */
static int add_endpoint(struct hf_feed_list *list, const json_t *endpoint)
{
	const json_t *addresses = json_object_get(endpoint, "addresses");
	const char *address = json_string_value(json_array_get(addresses, 0));
	enum hf_condition condition = hf_condition_of(endpoint);
	char name[HF_CONFIG_NAME_MAX + 8];

	if (!address || condition == HF_NOT_READY)
		return 0;
	return hf_feed_list_add(list, write_member_name(endpoint, address, name), address,
				HF_CONFIG_WEIGHT_DEFAULT, condition == HF_TERMINATING);
}

static bool has_port(const json_t *object, const char *wanted)
{
	size_t i;
	const json_t *port;

	json_array_foreach (json_object_get(object, "ports"), i, port) {
		const char *name = json_string_value(json_object_get(port, "name"));

		if (strcmp(name ? name : "", wanted) == 0)
			return true;
	}
	return false;
}

static const char *name_of_slice(const json_t *object)
{
	return json_string_value(json_object_get(json_object_get(object, "metadata"), "name"));
}

static struct hf_feed_slice **find_slice(struct hf_feed_slices *slices, const char *name)
{
	struct hf_feed_slice **at = &slices->first;

	while (*at && strcmp((*at)->name, name) != 0)
		at = &(*at)->next;
	return at;
}

static void free_slice(struct hf_feed_slice *slice)
{
	hf_feed_list_clear(&slice->members);
	free(slice->name);
	free(slice);
}

static struct hf_feed_slice *new_slice(const json_t *object, const char *name, const char *port)
{
	struct hf_feed_slice *slice = calloc(1, sizeof(*slice));
	const json_t *endpoint;
	size_t i;
	int err = 0;

	if (!slice)
		return NULL;
	slice->name = strdup(name);
	if (!port || has_port(object, port))
		json_array_foreach (json_object_get(object, "endpoints"), i, endpoint)
			if (!err)
				err = add_endpoint(&slice->members, endpoint);
	if (slice->name && !err)
		return slice;
	free_slice(slice);
	return NULL;
}

/* Whether there is room for a slice, which may replace another one. */
static bool has_capacity(struct hf_feed_slices *slices, const struct hf_feed_slice *slice)
{
	const struct hf_feed_slice *old = *find_slice(slices, slice->name);
	uint64_t members = (uint64_t)slices->members + slice->members.count;

	return slices->count + !old <= HF_SLICES_MAX &&
	       members - (old ? old->members.count : 0) <= HF_CONFIG_BACKENDS_MAX;
}

int hf_slices_put(struct hf_feed_slices *slices, const json_t *object)
{
	const char *name = name_of_slice(object);
	struct hf_feed_slice *slice;

	if (!name)
		return -EINVAL;
	slice = new_slice(object, name, slices->port);
	if (!slice)
		return -ENOMEM;
	if (!has_capacity(slices, slice)) {
		free_slice(slice);
		return -E2BIG;
	}
	hf_slices_remove(slices, object);
	slice->next = slices->first;
	slices->first = slice;
	slices->count++;
	slices->members += slice->members.count;
	return 0;
}

void hf_slices_remove(struct hf_feed_slices *slices, const json_t *object)
{
	const char *name = name_of_slice(object);
	struct hf_feed_slice **at = name ? find_slice(slices, name) : NULL, *slice;

	if (!at || !*at)
		return;
	slice = *at;
	*at = slice->next;
	slices->count--;
	slices->members -= slice->members.count;
	free_slice(slice);
}

void hf_slices_clear(struct hf_feed_slices *slices)
{
	while (slices->first) {
		struct hf_feed_slice *slice = slices->first;

		slices->first = slice->next;
		free_slice(slice);
	}
	slices->count = slices->members = 0;
}

int hf_slices_members(const struct hf_feed_slices *slices, struct hf_feed_list *list)
{
	int err = 0;

	for (const struct hf_feed_slice *s = slices->first; s && !err; s = s->next)
		err = hf_feed_list_append(list, &s->members);
	if (!err && hf_feed_list_count_drained(list) == list->count)
		for (uint32_t i = 0; i < list->count; i++)
			list->member[i].is_drained = false;
	return err;
}

struct slice_watch {
	struct hf_watch watch;
	struct hf_feed_slices slices; /* the slices while WATCHING */
	struct hf_feed_slices listed; /* from the pages of LISTING so far */
};

static int put_slice(struct hf_watch *watch, const json_t *object)
{
	struct slice_watch *f = (struct slice_watch *)watch;

	return hf_slices_put(watch->version ? &f->slices : &f->listed, object);
}

static void remove_slice(struct hf_watch *watch, const json_t *object)
{
	hf_slices_remove(&((struct slice_watch *)watch)->slices, object);
}

static void end_slices(struct hf_watch *watch, bool is_complete)
{
	struct slice_watch *f = (struct slice_watch *)watch;

	hf_slices_clear(is_complete ? &f->slices : &f->listed);
	if (is_complete)
		f->slices = f->listed;
	f->listed = (struct hf_feed_slices){ .port = f->slices.port };
}

static void report_slices(struct hf_watch *watch)
{
	struct hf_feed_list list = { .member = NULL };

	if (hf_slices_members(&((struct slice_watch *)watch)->slices, &list) < 0)
		hf_feed_fail(&watch->source, "out of memory");
	else
		hf_feed_set_members(&watch->source, &list);
	hf_feed_list_clear(&list);
}

static void free_slice_watch(struct hf_watch *watch)
{
	hf_slices_clear(&((struct slice_watch *)watch)->slices);
	free(watch);
}

struct hf_feed_source *hf_slices_watch(const char *name_space, const char *service,
				       const char *port)
{
	/* Lists use kubectl's page size of 500. Nine pages hold HF_SLICES_MAX slices, but 100 are
	 * allowed, because the server may send shorter pages. */
	static const struct hf_watch_kind kind = {
		"EndpointSlices", "labelSelector", "500",	    100, put_slice, remove_slice,
		end_slices,	  report_slices,   free_slice_watch
	};
	struct slice_watch *f = calloc(1, sizeof(*f));

	if (!f)
		return NULL;
	f->slices.port = f->listed.port = port;
	if (hf_watch_init(
		    &f->watch, &kind,
		    HF_FORMAT("/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices", name_space),
		    HF_FORMAT("kubernetes.io/service-name=%s", service)) == 0)
		return &f->watch.source;
	f->watch.source.ops->free(&f->watch.source);
	return NULL;
}
