// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/members_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"
#include "lib/base/text.h"
#include "lib/discovery/endpoint_list.h"
#include "lib/discovery/feed_status.h"

#define LINE_LENGTH_MAX (HF_CONFIG_NAME_MAX + HF_ADDRESS_TEXT + 24)

static const char head[] = HF_FEED_FILE_HEAD;

int hf_feed_list_add(struct hf_feed_list *list, const char *name, const char *address,
		     uint32_t weight, bool is_drained)
{
	struct hf_feed_member m = { .weight = weight, .is_drained = is_drained };

	if (hf_address_parse(address, &m.address) < 0 || !hf_address_is_routable(&m.address)) {
		list->left_out++;
		return 0;
	}
	if (name && strlen(name) <= HF_CONFIG_NAME_MAX && hf_text_is_name(name, strlen(name)))
		snprintf(m.name, sizeof(m.name), "%s", name);
	else
		hf_endpoint_default_name(&m.address, m.name);
	if (!HF_ARRAY_RESERVE(list->member, list->count + 1))
		return -ENOMEM;
	list->member[list->count++] = m;
	return 0;
}

int hf_feed_list_append(struct hf_feed_list *list, const struct hf_feed_list *other)
{
	list->left_out += other->left_out;
	if (!other->count)
		return 0;
	if (!HF_ARRAY_RESERVE(list->member, list->count + other->count))
		return -ENOMEM;
	memcpy(&list->member[list->count], other->member, other->count * sizeof(*other->member));
	list->count += other->count;
	return 0;
}

void hf_feed_list_clear(struct hf_feed_list *list)
{
	free(list->member);
	*list = (struct hf_feed_list){ .member = NULL };
}

/* Orders by address, with the serving member first. The name decides last, so that the order in
 * which members were found makes no difference. */
static int compare_by_address(const void *a, const void *b)
{
	const struct hf_feed_member *left = a, *right = b;
	int order = memcmp(&left->address, &right->address, sizeof(left->address));

	if (!order)
		order = left->is_drained - right->is_drained;
	return order ? order : strcmp(left->name, right->name);
}

static int compare_by_name(const void *a, const void *b)
{
	const struct hf_feed_member *left = a, *right = b;
	int order = strcmp(left->name, right->name);

	if (!order)
		order = left->is_drained - right->is_drained;
	return order ? order : compare_by_address(a, b);
}

static void drop_same_addresses(struct hf_feed_list *list)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < list->count; i++)
		if (!kept ||
		    !hf_address_equal(&list->member[kept - 1].address, &list->member[i].address))
			list->member[kept++] = list->member[i];
	list->count = kept;
}

static void rename_same_names(struct hf_feed_list *list)
{
	const char *last = "";

	for (uint32_t i = 0; i < list->count; i++) {
		struct hf_feed_member *m = &list->member[i];

		if (strcmp(m->name, last) == 0)
			hf_endpoint_default_name(&m->address, m->name);
		else
			last = m->name;
	}
}

void hf_feed_list_normalize(struct hf_feed_list *list)
{
	if (!list->count)
		return;
	qsort(list->member, list->count, sizeof(*list->member), compare_by_address);
	drop_same_addresses(list);
	qsort(list->member, list->count, sizeof(*list->member), compare_by_name);
	rename_same_names(list);
	qsort(list->member, list->count, sizeof(*list->member), compare_by_address);
}

uint32_t hf_feed_list_count_drained(const struct hf_feed_list *list)
{
	uint32_t drained = 0;

	for (uint32_t i = 0; i < list->count; i++)
		drained += list->member[i].is_drained;
	return drained;
}

char *hf_feed_list_text(const struct hf_feed_list *list)
{
	char *text = malloc(sizeof(head) + (size_t)list->count * LINE_LENGTH_MAX);
	char address[HF_ADDRESS_TEXT];
	size_t used = sizeof(head) - 1;

	if (!text)
		return NULL;
	memcpy(text, head, sizeof(head));
	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_feed_member *m = &list->member[i];

		used += snprintf(text + used, LINE_LENGTH_MAX, "%s %s %u%s\n", m->name,
				 hf_address_format(&m->address, address), m->weight,
				 m->is_drained ? " drained" : "");
	}
	return text;
}
