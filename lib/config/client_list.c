// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/client_list.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"
#include "lib/config/internal.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Orders entries by family, address and length, so a prefix comes before those that it contains. */
static int compare_client_entries(const void *left, const void *right)
{
	const struct hf_client_entry *l = left, *r = right;
	const struct hf_address *a = &l->prefix.address, *b = &r->prefix.address;

	if (a->family != b->family)
		return (int)a->family - (int)b->family;
	return memcmp(a->word, b->word, sizeof(a->word))
		       ?: ((int)l->prefix.length - (int)r->prefix.length
				   ?: (int)(l->line - r->line));
}

/* Sorts the entries, and removes those that another one contains. */
static void normalize_client_list(struct hf_client_list *list)
{
	const uint32_t count = list->count;

	qsort(list->entry, count, sizeof(*list->entry), compare_client_entries);
	list->count = list->ipv4_count = 0;
	list->hash = 0;
	for (const struct hf_client_entry *e = list->entry; e < list->entry + count; e++) {
		if (list->count &&
		    hf_prefix_contains(&list->entry[list->count - 1].prefix, &e->prefix.address))
			continue;
		list->entry[list->count++] = *e;
		list->ipv4_count += e->prefix.address.family == 4;
		for (int i = 0; i < 4; i++)
			list->hash = hf_hash_mix64(list->hash ^ e->prefix.address.word[i]);
		list->hash = hf_hash_mix64(list->hash +
					   (e->prefix.length << 8 | e->prefix.address.family));
	}
	list->is_loaded = true;
}

static int read_inline_list(const struct hf_yaml_node *w, struct hf_config *config,
			    struct hf_client_rule *rule)
{
	struct hf_client_list *list;

	if (config->inline_client_count + w->count > HF_CLIENT_INLINE_MAX)
		return hf_config_fault(w, "", "more than %d prefixes in all services",
				       HF_CLIENT_INLINE_MAX);
	list = hf_config_allocate(config, sizeof(*list) + w->count * sizeof(*list->entry));
	if (!list)
		return hf_config_fault(w, "", "out of memory");
	list->entry = (struct hf_client_entry *)(list + 1);
	for (; list->count < w->count; list->count++) {
		const struct hf_yaml_node *text = w->entries[list->count];

		list->entry[list->count].line = text->line;
		if (hf_prefix_parse(text->text, &list->entry[list->count].prefix) < 0)
			return hf_config_fault(text, "", "\"%.80s\" is not an address or a prefix",
					       text->text);
	}
	config->inline_client_count += w->count;
	normalize_client_list(list);
	rule->list[0] = list;
	return 0;
}

/* Services that name the same file share its list. */
static int register_client_file(const struct hf_yaml_node *w, struct hf_config *config,
				struct hf_client_rule *rule, bool allows)
{
	uint32_t i = 0;

	if (rule->file[0] != '/')
		return hf_config_fault(w, "", "\"%.80s\" is not a full path", rule->file);
	while (i < config->client_file_count &&
	       strcmp(config->client_files[i].file, rule->file) != 0)
		i++;
	if (i == HF_CLIENT_FILES_MAX)
		return hf_config_fault(w, "", "more than %d files of clients; merge some", i);
	config->client_file_count = MAX(config->client_file_count, i + 1);
	config->client_files[i].file = rule->file;
	config->client_files[i].allows |= allows;
	rule->list[1] = &config->client_files[i];
	return 0;
}

static int validate_client_rule(const struct hf_yaml_node *texts, const struct hf_yaml_node *file,
				struct hf_config *config, struct hf_client_rule *rule, bool allows)
{
	if (texts && read_inline_list(texts, config, rule) < 0)
		return -EINVAL;
	return file ? register_client_file(file, config, rule, allows) : 0;
}

int hf_config_validate_clients(const struct hf_yaml_node *w, struct hf_config *config,
			       struct hf_config_service *s)
{
	const struct hf_client_list *allowed;

	if (validate_client_rule(hf_yaml_get(w, "allow"), hf_yaml_get(w, "allow_file"), config,
				 &s->allow, true) < 0 ||
	    validate_client_rule(hf_yaml_get(w, "deny"), hf_yaml_get(w, "deny_file"), config,
				 &s->deny, false) < 0)
		return -EINVAL;
	allowed = s->allow.list[0];
	if (!allowed || s->allow.file ||
	    allowed->ipv4_count != (s->vips.address.family == 4 ? 0 : allowed->count))
		return 0;
	return hf_config_fault(w, "allow",
			       "it has no IPv%u prefix, so no client could reach this service; "
			       "add one",
			       s->vips.address.family);
}

/* Copies a line without its comment and the blanks around it. An overlong line is truncated, and
 * then fails to parse as a prefix. */
static void copy_trimmed(char out[2 * HF_ADDRESS_TEXT], const char *line, const char *end)
{
	const char *stop;

	while (line < end && (*line == ' ' || *line == '\t'))
		line++;
	for (stop = line; stop < end && *stop != '#' && *stop != ';';)
		stop++;
	while (stop > line && (stop[-1] == ' ' || stop[-1] == '\t'))
		stop--;
	for (const char *last = out + 2 * HF_ADDRESS_TEXT - 1; line < stop && out < last; line++)
		*out++ = *line ?: '?';
	*out = '\0';
}

static int refuse_client_file(const struct hf_config_text *text, uint32_t line, const char *reason,
			      const char *word)
{
	snprintf(text->error->text, sizeof(text->error->text), "%.250s:%u: %s%s", text->path, line,
		 reason, word);
	return -EINVAL;
}

/* Parses a prefix from each line into `list`. Lines end with LF, CR LF or CR. `list` must have
 * space for all prefixes of the text, or for HF_CLIENT_LIST_MAX. */
static int read_client_lines(const struct hf_config_text *text, struct hf_client_list *list)
{
	const char *at = text->bytes, *const end = at + text->length;
	char word[2 * HF_ADDRESS_TEXT];

	if (text->length >= 3 && memcmp(at, BYTE_ORDER_MARK, 3) == 0)
		at += 3;
	for (uint32_t line = 1; at < end; line++) {
		const char *stop = at;
		struct hf_prefix prefix;

		while (stop < end && *stop != '\n' && *stop != '\r')
			stop++;
		copy_trimmed(word, at, stop);
		at = stop + (end - stop > 1 && stop[0] == '\r' && stop[1] == '\n' ? 2 : stop < end);
		if (!word[0])
			continue;
		if (hf_prefix_parse(word, &prefix) < 0)
			return refuse_client_file(text, line, "not an address or a prefix: ", word);
		if (list->count == HF_CLIENT_LIST_MAX)
			return refuse_client_file(text, line, "more than 100,000 prefixes", "");
		list->entry[list->count++] = (struct hf_client_entry){ prefix, line };
	}
	return 0;
}

int hf_config_load_client_file(struct hf_config *config, struct hf_client_list *list,
			       const struct hf_config_text *text)
{
	const size_t capacity = MIN(text->length / 2 + 1, HF_CLIENT_LIST_MAX);
	struct hf_client_list read = { list->file, .allows = list->allows };
	int err;

	read.entry = hf_config_allocate(config, capacity * sizeof(*read.entry));
	err = read.entry ? read_client_lines(text, &read) : -ENOMEM;
	if (!err && read.allows && !read.count)
		err = refuse_client_file(text, 1, "no prefixes, so it would allow no client", "");
	if (err)
		return err;
	normalize_client_list(&read);
	*list = read;
	return 0;
}

const struct hf_client_entry *hf_client_rule_find(const struct hf_client_rule *rule,
						  const struct hf_address *client,
						  const struct hf_client_list **list)
{
	for (int i = 0; i < 2; i++)
		for (uint32_t k = 0; (*list = rule->list[i]) && k < (*list)->count; k++)
			if (hf_prefix_contains(&(*list)->entry[k].prefix, client))
				return &(*list)->entry[k];
	return NULL;
}
