// SPDX-License-Identifier: BSD-2-Clause
#include "lib/discovery/endpoint_list.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/text.h"
#include "lib/cluster/maglev.h"

#define LINE_MAX_LENGTH 256
#define DRAINED		"drained"

void hf_endpoint_default_name(const struct hf_address *address, char name[HF_CONFIG_NAME_MAX + 1])
{
	char text[HF_ADDRESS_TEXT];

	snprintf(name, HF_CONFIG_NAME_MAX + 1, "%s", hf_address_format(address, text));
	for (char *c = name; *c; c++)
		if (*c == ':')
			*c = '-';
}

bool hf_endpoint_parse_default_name(const char *name, struct hf_address *address)
{
	char text[HF_CONFIG_NAME_MAX + 1];

	snprintf(text, sizeof(text), "%s", name);
	for (char *c = text; *c; c++)
		if (*c == '-')
			*c = ':';
	return hf_address_parse(text, address) == 0;
}

/* Returns what is wrong with the line; NULL: nothing. */
static const char *parse_line(char *line, struct hf_endpoint *m)
{
	char *save = NULL, *words[5], *end;
	int count = 0;

	if (strstr(line, "\xc2\xa0"))
		return "a no-break space, which only looks like a space; replace it";
	while (count < 5 && (words[count] = strtok_r(count ? NULL : line, " \t\r", &save)))
		count++;
	m->is_drained = count > 1 && strcmp(words[count - 1], DRAINED) == 0;
	count -= m->is_drained;
	if (count > 3)
		return "has more than a name, an address, a weight and \"" DRAINED "\"";
	if (hf_address_parse(words[count > 1], &m->address) < 0 ||
	    !hf_address_is_routable(&m->address))
		return "no IPv4 or IPv6 address that a backend can have";
	m->weight = HF_CONFIG_WEIGHT_DEFAULT;
	if (count < 2) {
		hf_endpoint_default_name(&m->address, m->name);
		return NULL;
	}
	if (strlen(words[0]) > HF_CONFIG_NAME_MAX || !hf_text_is_name(words[0], strlen(words[0])))
		return "the name is not 1 to 63 letters, digits, '.', '_' or '-'";
	snprintf(m->name, sizeof(m->name), "%s", words[0]);
	if (count < 3)
		return NULL;
	m->weight = strtoul(words[2], &end, 10);
	if (*end || !isdigit((unsigned char)words[2][0]) || m->weight < 1 ||
	    m->weight > HF_MAGLEV_WEIGHT_MAX)
		return "the weight is not a number from 1 to 65535";
	return NULL;
}

static int compare_addresses(const struct hf_endpoint *a, const struct hf_endpoint *b)
{
	return memcmp(&a->address, &b->address, sizeof(a->address));
}

static int compare_names(const struct hf_endpoint *a, const struct hf_endpoint *b)
{
	return strcmp(a->name, b->name);
}

/* Orders endpoints that are not drained before drained ones, and then by weight. */
static int compare_weights(const struct hf_endpoint *a, const struct hf_endpoint *b)
{
	if (a->is_drained != b->is_drained)
		return a->is_drained - b->is_drained;
	return (a->weight > b->weight) - (a->weight < b->weight);
}

/* order_by_address() and order_by_name() break ties by all other fields. So the sorted list does
 * not depend on the order in which backends were found. */
static int order_by_address(const void *a, const void *b)
{
	int order = compare_addresses(a, b);

	if (!order)
		order = compare_names(a, b);
	return order ? order : compare_weights(a, b);
}

static int order_by_name(const void *a, const void *b)
{
	int order = compare_names(a, b);

	return order ? order : order_by_address(a, b);
}

/* Removes duplicates by `compare`, which must stand next to each other, and keeps the first of
 * each. Returns how many are left. */
static uint32_t drop_duplicates(struct hf_endpoint *m, uint32_t count,
				int (*compare)(const struct hf_endpoint *,
					       const struct hf_endpoint *))
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < count; i++)
		if (!kept || compare(&m[kept - 1], &m[i]) != 0)
			m[kept++] = m[i];
	return kept;
}

int hf_endpoint_list_set(struct hf_endpoint_list *list, const struct hf_endpoint *endpoints,
			 uint32_t count)
{
	struct hf_endpoint *copy;

	if (!count)
		return -ENODATA;
	copy = malloc(count * sizeof(*copy));
	if (!copy)
		return -ENOMEM;
	memcpy(copy, endpoints, count * sizeof(*copy));
	qsort(copy, count, sizeof(*copy), order_by_name);
	count = drop_duplicates(copy, count, compare_names);
	qsort(copy, count, sizeof(*copy), order_by_address);
	count = drop_duplicates(copy, count, compare_addresses);
	hf_endpoint_list_clear(list);
	list->member = copy;
	list->count = count;
	return 0;
}

static int parse_lines(char *text, struct hf_endpoint *members, uint32_t *count, char *error,
		       size_t size)
{
	uint32_t number = 0;

	while (text) {
		char *line = strsep(&text, "\n");
		const char *fault;

		number++;
		line[strcspn(line, "#")] = '\0';
		if (!line[strspn(line, " \t\r")])
			continue;
		fault = strlen(line) > LINE_MAX_LENGTH ? "too long"
						       : parse_line(line, &members[*count]);
		if (fault) {
			snprintf(error, size, "line %u: %s", number, fault);
			return -EINVAL;
		}
		++*count;
	}
	return 0;
}

int hf_endpoint_list_parse(const char *text, struct hf_endpoint_list *list, char *error,
			   size_t size)
{
	bool has_mark = strncmp(text, "\xef\xbb\xbf", 3) == 0; /* a byte order mark */
	uint32_t lines = 1, count = 0;
	struct hf_endpoint *members;
	char *copy = strdup(text + (has_mark ? 3 : 0));
	int err = -ENOMEM;

	for (const char *c = text; *c; c++)
		lines += *c == '\n';
	members = calloc(lines, sizeof(*members));
	if (copy && members)
		err = parse_lines(copy, members, &count, error, size);
	if (!err)
		err = hf_endpoint_list_set(list, members, count);
	free(members);
	free(copy);
	return err;
}

char *hf_endpoint_list_format(const struct hf_endpoint_list *list)
{
	const size_t line_size = HF_CONFIG_NAME_MAX + HF_ADDRESS_TEXT + 24;
	char *text = malloc(list->count * line_size + 1), address[HF_ADDRESS_TEXT];
	size_t used = 0;

	if (!text)
		return NULL;
	text[0] = '\0';
	for (uint32_t i = 0; i < list->count; i++)
		used += snprintf(text + used, line_size, "%s %s %u%s\n", list->member[i].name,
				 hf_address_format(&list->member[i].address, address),
				 list->member[i].weight,
				 list->member[i].is_drained ? " " DRAINED : "");
	return text;
}

bool hf_endpoint_list_equal(const struct hf_endpoint_list *a, const struct hf_endpoint_list *b)
{
	if (a->count != b->count)
		return false;
	for (uint32_t i = 0; i < a->count; i++)
		if (order_by_address(&a->member[i], &b->member[i]) != 0)
			return false;
	return true;
}

void hf_endpoint_list_clear(struct hf_endpoint_list *list)
{
	free(list->member);
	*list = (struct hf_endpoint_list){ NULL, 0 };
}
