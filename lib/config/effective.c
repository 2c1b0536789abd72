// SPDX-License-Identifier: BSD-2-Clause
/* Walks the schema, the loaded configuration and its parsed text side by side. */
#include "lib/config/effective.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/config/value_text.h"

struct schema_walk {
	const struct hf_config *config;
	const struct hf_config_edit *edit; /* NULL: there is no edit */
	bool is_old;			   /* `config` is the edit's old configuration */
	const struct hf_config_pool *pool; /* the pool that is being walked, or NULL */
	struct hf_config_values *values;
	FILE *out; /* collects one text at a time */
	char *buffer;
	size_t length;
	int err;
};

/* A section or an entry of a list. */
struct walk_position {
	const char *path, *schema_path;
	const void *section;
	const struct hf_yaml_node *w; /* NULL: the file does not have it */
};

/* Returns what was printed to walk->out since the last call. The next print overwrites it. */
static const char *finish_text(struct schema_walk *walk)
{
	if (fputc('\0', walk->out) == EOF || fflush(walk->out) != 0) {
		walk->err = -ENOMEM;
		return "";
	}
	rewind(walk->out);
	return walk->buffer;
}

/* Adds what was printed to walk->out as a value, unless that is nothing. */
static void add_printed(struct schema_walk *walk, const char *path, bool is_default)
{
	const char *text = finish_text(walk);

	if (text[0] && !walk->err)
		walk->err = hf_config_values_add(walk->values, path, text, is_default);
}

/* Returns the pool's successor after the edit. Returns `pool` itself if there is no edit, or if the
 * edit removes it. */
static const struct hf_config_pool *pool_after_edit(const struct schema_walk *walk,
						    const struct hf_config_pool *pool)
{
	return (walk->is_old ? hf_config_edit_successor(walk->edit, pool) : NULL) ?: pool;
}

static void print_service_name(FILE *out, const struct hf_config_service *s)
{
	char vips[HF_ADDRESS_TEXT], ports[HF_PORTS_TEXT], protocol[HF_PROTOCOL_TEXT];

	fprintf(out, "%s %s %s", hf_vips_format(&s->vips, vips),
		hf_ports_format(s->port, s->last_port, ports),
		hf_protocol_format(s->protocol, protocol));
}

static void print_backend_name(struct schema_walk *walk, const struct hf_config_backend *backend)
{
	const struct hf_config_pool *next = pool_after_edit(walk, walk->pool);

	if (next != walk->pool)
		backend = hf_config_matching_backend(walk->pool, backend, next);
	if (backend)
		fputs(backend->name, walk->out);
}

/* Returns the name of a list's entry, which by default is the value of its first key. An empty
 * name means that the edit removes the entry. */
static const char *name_entry(struct schema_walk *walk, const struct hf_config_key *keys,
			      const struct walk_position *entry)
{
	const struct hf_config_key_value first = {
		walk->config, walk->pool,     keys,
		"",	      entry->section, hf_yaml_get(entry->w, keys->name)
	};

	if (keys == hf_config_service_keys)
		print_service_name(walk->out, entry->section);
	else if (keys == hf_config_pool_keys)
		fputs(pool_after_edit(walk, entry->section)->name, walk->out);
	else if (keys == hf_config_backend_keys)
		print_backend_name(walk, entry->section);
	else
		walk->err = walk->err ?: hf_config_print_key_value(walk->out, &first);
	return finish_text(walk);
}

/* Adds two values that depend on the order of lists: the VIP that checks use, which follows from
 * the order of services, and the order in which backends become active. */
static void add_pool_orders(struct schema_walk *walk, const char *path)
{
	const struct hf_config_pool *pool = walk->pool;

	if (pool->check.vip.family)
		fputs(HF_ADDRESS_STR(&pool->check.vip), walk->out);
	add_printed(walk, HF_FORMAT("%s.check (VIP)", path), true);
	for (uint32_t i = 0; pool->has_one_active && i < pool->backend_count; i++)
		fprintf(walk->out, "%s%s", i ? ", " : "", pool->backends[i].name);
	add_printed(walk, HF_FORMAT("%s.backends (order)", path), true);
}

/* Adds a value that lists the earlier VIP ranges which overlap this one. Their order matters, since
 * the first matching range applies. */
static void add_range_order(struct schema_walk *walk, const char *path,
			    const struct hf_config_vip_range *range)
{
	const char *separator = "";

	for (const struct hf_config_vip_range *r = walk->config->vip_ranges; r < range; r++) {
		if (!hf_address_range_has(&r->addresses, &range->addresses.first) &&
		    !hf_address_range_has(&range->addresses, &r->addresses.first))
			continue;
		fputs(separator, walk->out);
		hf_address_range_print(walk->out, &r->addresses);
		separator = ", ";
	}
	add_printed(walk, HF_FORMAT("%s (preceded by)", path), false);
}

static void walk_section(struct schema_walk *walk, const struct hf_config_key *keys,
			 const struct walk_position *at);

static void walk_entry(struct schema_walk *walk, const struct hf_config_key *keys,
		       struct walk_position entry)
{
	const char *name = name_entry(walk, keys, &entry);
	char path[HF_FORMAT_SIZE];

	if (!name[0])
		return;
	entry.path = hf_format(path, "%s[%s]", entry.path, name);
	if (keys == hf_config_pool_keys) {
		walk->pool = entry.section;
		add_pool_orders(walk, path);
	} else if (strcmp(entry.schema_path, "vip_ranges") == 0) {
		add_range_order(walk, path, entry.section);
	}
	walk_section(walk, keys, &entry);
	if (keys == hf_config_pool_keys)
		walk->pool = NULL;
}

static bool has_same_backends(const struct hf_config_pool *a, const struct hf_config_pool *b)
{
	const size_t start = offsetof(struct hf_config_backend, address);

	if (a->backend_count != b->backend_count)
		return false;
	for (uint32_t i = 0; i < a->backend_count; i++)
		if (strcmp(a->backends[i].name, b->backends[i].name) != 0 ||
		    memcmp((const char *)&a->backends[i] + start,
			   (const char *)&b->backends[i] + start,
			   sizeof(*a->backends) - start) != 0)
			return false;
	return true;
}

/* Whether the edit leaves the name and the backends of the pool that is being walked as they are.
 */
static bool is_pool_unchanged(const struct schema_walk *walk)
{
	const struct hf_config_edit *edit = walk->edit;
	const struct hf_config_pool *next =
		walk->is_old ? hf_config_edit_successor(edit, walk->pool) : walk->pool;
	const struct hf_config_pool *old =
		edit && next ? edit->old_pool[next - edit->next->pools] : NULL;

	return old && has_same_backends(old, next) && strcmp(old->name, next->name) == 0 &&
	       (!walk->is_old || old == walk->pool);
}

/* Walks the entries of a list that the file itself has. Entries from service files come after them,
 * and are skipped. */
static void walk_list(struct schema_walk *walk, const struct hf_config_key *key,
		      const struct walk_position *list)
{
	const char *entries = key->is_array ? list->section : *(const char *const *)list->section;

	if (key->keys == hf_config_backend_keys && is_pool_unchanged(walk))
		return;
	for (uint32_t i = 0; list->w && i < list->w->count; i++)
		walk_entry(walk, key->keys,
			   (struct walk_position){ list->path, list->schema_path,
						   entries + i * key->entry_size,
						   list->w->entries[i] });
}

static void walk_key(struct schema_walk *walk, const struct hf_config_key *key,
		     const struct walk_position *at)
{
	const char *dot = at->path[0] ? "." : "";
	const struct walk_position inner = {
		HF_FORMAT("%s%s%s", at->path, dot, key->name),
		HF_FORMAT("%s%s%s", at->schema_path, dot, key->name),
		(const char *)at->section + key->offset,
		hf_yaml_get(at->w, key->name),
	};
	const struct hf_config_key_value value = { walk->config,      walk->pool,  key,
						   inner.schema_path, at->section, inner.w };

	if (key->kind == HF_KEY_SECTION) {
		walk_section(walk, key->keys, &inner);
	} else if (key->kind == HF_KEY_LIST) {
		walk_list(walk, key, &inner);
	} else {
		walk->err = hf_config_print_key_value(walk->out, &value);
		add_printed(walk, inner.path, !inner.w);
	}
}

static void walk_section(struct schema_walk *walk, const struct hf_config_key *keys,
			 const struct walk_position *at)
{
	if (!at->w && keys->is_required)
		return;
	for (const struct hf_config_key *key = keys; key->name && !walk->err; key++)
		walk_key(walk, key, at);
}

int hf_config_effective_values(const struct hf_config *config, const struct hf_config_edit *edit,
			       struct hf_config_values *values)
{
	struct hf_config_error error;
	const struct hf_config_text text = { "", config->text, config->text_length, &error, false };
	struct schema_walk walk = { .config = config,
				    .edit = edit,
				    .is_old = edit && config == edit->old,
				    .values = values };
	struct hf_yaml_node *root = NULL;

	*values = (struct hf_config_values){ NULL, 0 };
	walk.out = open_memstream(&walk.buffer, &walk.length);
	if (!walk.out)
		return -ENOMEM;
	walk.err = hf_yaml_parse_by_schema(&text, &root);
	walk_section(&walk, hf_config_keys, &(struct walk_position){ "", "", config, root });
	hf_yaml_free(root);
	fclose(walk.out);
	free(walk.buffer);
	if (!walk.err)
		hf_config_values_sort(values);
	return walk.err;
}
