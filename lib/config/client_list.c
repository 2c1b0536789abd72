// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/client_list.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"
#include "lib/config/internal.h"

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

void hf_client_list_normalize(struct hf_client_list *list)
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
	hf_client_list_normalize(list);
	rule->list[0] = list;
	return 0;
}

/* Returns the list of this file, which all services that name the file share, or NULL if there are
 * too many files. */
static struct hf_client_list *find_or_add_file(struct hf_config *config, const char *path)
{
	uint32_t i = 0;

	while (i < config->client_file_count && strcmp(config->client_files[i].file, path) != 0)
		i++;
	if (i == HF_CLIENT_FILES_MAX)
		return NULL;
	config->client_file_count = MAX(config->client_file_count, i + 1);
	config->client_files[i].file = path;
	return &config->client_files[i];
}

static int register_client_file(const struct hf_yaml_node *w, struct hf_config *config,
				struct hf_client_rule *rule, bool allows)
{
	struct hf_client_list *list;

	if (rule->file[0] != '/')
		return hf_config_fault(w, "", "\"%.80s\" is not a full path", rule->file);
	list = find_or_add_file(config, rule->file);
	if (!list)
		return hf_config_fault(w, "", "more than %d files of clients; merge some",
				       HF_CLIENT_FILES_MAX);
	list->allows |= allows;
	rule->list[1] = list;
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

static const struct hf_client_list *copy_list(struct hf_config *config,
					      const struct hf_client_list *from)
{
	const size_t size = from->count * sizeof(*from->entry);
	struct hf_client_list *list = hf_config_allocate(config, sizeof(*list) + size);

	if (!list)
		return NULL;
	*list = *from;
	list->file = NULL;
	list->entry = memcpy(list + 1, from->entry, size);
	config->inline_client_count += list->count;
	return list;
}

/* Returns the list in `config` that continues a list of another configuration, or NULL if out of
 * memory. A file is still followed, unless there are too many. */
static const struct hf_client_list *inherit_list(struct hf_config *config,
						 const struct hf_client_list *from)
{
	const uint32_t count = config->client_file_count;
	char *path = from->file ? hf_config_allocate(config, strlen(from->file) + 1) : NULL;
	struct hf_client_list *list;

	list = path ? find_or_add_file(config, memcpy(path, from->file, strlen(from->file))) : NULL;
	if (!list)
		return copy_list(config, from);
	list->allows |= from->allows;
	list->is_for_removed |= config->client_file_count > count;
	return list;
}

static int inherit_rule(struct hf_config *config, struct hf_client_rule *rule)
{
	const struct hf_client_rule from = *rule;

	*rule = (struct hf_client_rule){ .file = NULL };
	for (int i = 0; i < 2; i++)
		if (from.list[i] && !(rule->list[i] = inherit_list(config, from.list[i])))
			return -ENOMEM;
	return 0;
}

static bool lacks_service(const struct hf_config *config, const struct hf_config_service *s)
{
	for (uint32_t i = 0; i < hf_config_count_with_removed(config); i++)
		if (hf_config_is_same_service(&config->services[i], s))
			return false;
	return true;
}

int hf_config_inherit_lists(const struct hf_config *config, const struct hf_config *old_config,
			    const bool *has_drained)
{
	struct hf_config *c = (struct hf_config *)config;
	const uint32_t count = hf_config_count_with_removed(old_config);
	int err = hf_config_grow(c, count, 0);

	for (uint32_t i = 0; i < count && !err; i++) {
		struct hf_config_service s = old_config->services[i];

		if (!hf_config_service_has_lists(&s) || (has_drained && has_drained[i]) ||
		    hf_config_count_with_removed(c) == HF_CONFIG_SERVICES_MAX ||
		    !lacks_service(c, &s))
			continue;
		err = inherit_rule(c, &s.allow) ?: inherit_rule(c, &s.deny);
		c->services[c->service_count + c->learned.removed_count++] = s;
	}
	return err;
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
