// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/text.h"
#include "lib/config/internal.h"
#include "lib/config/secret.h"

/* Memory for a configuration's texts and lists: a list of blocks. */
struct config_block {
	struct config_block *next;
	max_align_t bytes[];
};

/* A configuration with all that it points to. Callers see only the first member. */
struct loaded_config {
	struct hf_config config;
	struct config_block *blocks;
};

/* Returns zeroed memory that lasts as long as the configuration, or NULL. */
static void *allocate_block(struct loaded_config *loaded, size_t size)
{
	struct config_block *block = calloc(1, sizeof(*block) + size);

	if (!block)
		return NULL;
	block->next = loaded->blocks;
	loaded->blocks = block;
	return block->bytes;
}

static void free_loaded(struct loaded_config *loaded)
{
	while (loaded->blocks) {
		struct config_block *block = loaded->blocks;

		loaded->blocks = block->next;
		free(block);
	}
	for (uint32_t i = 0; i < HF_CONFIG_WATCHED_FILES_MAX; i++)
		free(loaded->config.learned.texts[i]);
	free(loaded->config.text);
	free(loaded);
}

static int store_text(struct loaded_config *loaded, const struct hf_yaml_node *w, const char **to)
{
	char *copy = allocate_block(loaded, w->length + 1);

	if (!copy)
		return -ENOMEM;
	*to = memcpy(copy, w->text, w->length);
	return 0;
}

static int fill_text(struct loaded_config *loaded, const struct hf_config_key *key,
		     const struct hf_yaml_node *w, char *section)
{
	const char **to = (const char **)(section + key->offset);

	if (w && key->kind == HF_KEY_NAME && !hf_config_name_is_valid(w->text))
		return hf_config_fault(
			w, "",
			"\"%.80s\" is not a name; use 1 to %d letters, digits, '.', '_' or '-'",
			w->text, HF_CONFIG_NAME_MAX);
	if (!key->size)
		return 0;
	if (w && key->kind == HF_KEY_BYTES)
		*(uint32_t *)(section + key->count_offset) = w->length;
	*to = key->default_text;
	return w ? store_text(loaded, w, to) : 0;
}

static int fill_number(const struct hf_config_key *key, const struct hf_yaml_node *w, char *section)
{
	uint32_t value = 0;
	int err = hf_config_read_number(w, key->kind, key->lowest, key->highest, &value);

	hf_config_set_number(key, section, w ? value : key->default_value);
	return err;
}

static int fill_section(struct loaded_config *loaded, const struct hf_config_key *keys,
			const struct hf_yaml_node *w, char *section);

/* A missing list of sections is empty, and a missing list of texts is NULL. */
static int fill_list(struct loaded_config *loaded, const struct hf_config_key *key,
		     const struct hf_yaml_node *w, char *section)
{
	const size_t size = key->keys ? key->entry_size : sizeof(char *);
	const uint32_t count = w ? w->count : 0;
	char *entries = section + key->offset;
	int err = 0;

	if (!key->size || (!w && !key->keys))
		return 0;
	if (!key->is_array) {
		entries = allocate_block(loaded, (count + 1) * size);
		memcpy(section + key->offset, &entries, sizeof(entries));
	}
	if (!entries)
		return -ENOMEM;
	*(uint32_t *)(section + key->count_offset) = count;
	for (uint32_t i = 0; i < count && !err; i++)
		err = key->keys ? fill_section(loaded, key->keys, w->entries[i], entries + i * size)
				: store_text(loaded, w->entries[i], (const char **)entries + i);
	return err;
}

/* Sets a key's member to what was written, or to its default if `w` is NULL. */
static int fill_key(struct loaded_config *loaded, const struct hf_config_key *key,
		    const struct hf_yaml_node *w, char *section)
{
	switch (key->kind) {
	case HF_KEY_TEXT:
	case HF_KEY_NAME:
	case HF_KEY_BYTES:
		return fill_text(loaded, key, w, section);
	case HF_KEY_WORD:
		hf_config_set_number(key, section, w ? w->word : key->default_value);
		break;
	case HF_KEY_NUMBER:
	case HF_KEY_TIME:
	case HF_KEY_SECONDS:
		return fill_number(key, w, section);
	case HF_KEY_TEXTS:
	case HF_KEY_LIST:
		return fill_list(loaded, key, w, section);
	case HF_KEY_SECTION:
		return fill_section(loaded, key->keys, w, section + key->offset);
	case HF_KEY_PARSED:
		break;
	}
	return 0;
}

static int fill_section(struct loaded_config *loaded, const struct hf_config_key *keys,
			const struct hf_yaml_node *w, char *section)
{
	int err = 0;

	if (!w && keys->is_required)
		return 0;
	for (const struct hf_config_key *key = keys; key->name && !err; key++)
		err = fill_key(loaded, key, hf_yaml_get(w, key->name), section);
	return err;
}

int hf_config_fill_section(struct hf_config *config, const struct hf_config_key *keys,
			   const struct hf_yaml_node *w, void *section)
{
	return fill_section((struct loaded_config *)config, keys, w, section);
}

void *hf_config_allocate(struct hf_config *config, size_t size)
{
	return allocate_block((struct loaded_config *)config, size);
}

int hf_config_grow(struct hf_config *c, uint32_t services, uint32_t pools)
{
	struct loaded_config *loaded = (struct loaded_config *)c;
	const uint32_t count = hf_config_count_with_removed(c);
	void *s = allocate_block(loaded, (count + services) * sizeof(*c->services));
	void *p = allocate_block(loaded, (c->pool_count + pools) * sizeof(*c->pools));

	if (!s || !p)
		return -ENOMEM;
	c->services = memcpy(s, c->services, count * sizeof(*c->services));
	c->pools = memcpy(p, c->pools, c->pool_count * sizeof(*c->pools));
	return 0;
}

/* If the text is valid, the configuration takes over its bytes. */
static int load_text(struct hf_config_text *text, const struct hf_config **config)
{
	struct loaded_config *loaded = calloc(1, sizeof(*loaded));
	struct hf_yaml_node *root;
	int err;

	if (!loaded)
		return -ENOMEM;
	err = hf_yaml_parse_by_schema(text, &root);
	if (!err)
		err = fill_section(loaded, hf_config_keys, root, (char *)&loaded->config);
	if (!err)
		err = hf_config_validate(root, &loaded->config);
	hf_yaml_free(root);
	if (err) {
		free_loaded(loaded);
		return err;
	}
	loaded->config.text = text->bytes;
	loaded->config.text_length = text->length;
	*config = &loaded->config;
	return 0;
}

int hf_config_copy_text(struct hf_config_text *text, const char *bytes)
{
	text->bytes = malloc(text->length + 1);
	if (text->bytes)
		memcpy(text->bytes, bytes, text->length);
	return text->bytes ? 0 : -ENOMEM;
}

/* Reads the whole file. A service file is opened without blocking, so that a named pipe at its path
 * can't stall lbnode. */
int hf_config_read_file(struct hf_config_text *text)
{
	const int fd =
		open(text->path, O_RDONLY | O_CLOEXEC | (text->is_service_file ? O_NONBLOCK : 0));
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
	int err = file ? hf_config_read_bytes(file, text) : -errno;

	if (file)
		fclose(file);
	else if (fd >= 0)
		close(fd);
	if (err) {
		free(text->bytes);
		text->bytes = NULL;
		snprintf(text->error->text, sizeof(text->error->text), "%s: can't read it: %s",
			 text->path, strerror(-err));
	}
	return err;
}

/* A mask that was copied from lbctl's output would replace the password, and fail all checks. */
static int refuse_masks(const char *path, const struct hf_config *c, struct hf_config_error *error)
{
	for (const struct hf_config_pool *p = c->pools; p < c->pools + c->pool_count; p++) {
		if (!hf_check_is_masked(&p->check))
			continue;
		snprintf(error->text, sizeof(error->text),
			 "%.300s: pools[%s].check: has the mask " HF_SECRET_MASK
			 "; write the real value, which root finds in a node's file",
			 path, p->name);
		return -EINVAL;
	}
	return 0;
}

int hf_config_load(const char *path, const struct hf_config **config, struct hf_config_error *error)
{
	struct hf_config_text text = { .path = path, .error = error };
	const struct hf_config *loaded = NULL;
	int err = hf_config_read_file(&text);

	if (err)
		return err;
	err = load_text(&text, &loaded);
	if (!err && refuse_masks(path, loaded, error) < 0) {
		hf_config_free(loaded);
		return -EINVAL;
	}
	if (!err) {
		*config = loaded;
		return 0;
	}
	if (err == -ENOMEM)
		snprintf(error->text, sizeof(error->text), "%s: out of memory", path);
	else
		hf_config_explain_invisible(&text, error);
	hf_text_sanitize(error->text);
	free(text.bytes);
	return err;
}

int hf_config_reparse(const struct hf_config *from, const struct hf_config **config)
{
	struct hf_config_error error;
	struct hf_config_text text = { .path = "", .length = from->text_length, .error = &error };
	int err = hf_config_copy_text(&text, from->text);

	err = err ? err : load_text(&text, config);
	if (err)
		free(text.bytes);
	else /* Keep the node's name. It defaults to the host name, which may have changed since. */
		memcpy((char *)(*config)->node.name, from->node.name, sizeof(from->node.name));
	return err;
}

void hf_config_free(const struct hf_config *config)
{
	if (config)
		free_loaded((struct loaded_config *)config);
}

bool hf_config_is_same_service(const struct hf_config_service *a, const struct hf_config_service *b)
{
	return a->protocol == b->protocol && a->port == b->port && a->last_port == b->last_port &&
	       hf_prefix_equal(&a->vips, &b->vips);
}

bool hf_config_is_same_discovery(const struct hf_config_discover *a,
				 const struct hf_config_discover *b)
{
	if (a->file && b->file)
		return strcmp(a->file, b->file) == 0;
	return a->dns && b->dns && strcasecmp(a->dns, b->dns) == 0 && a->type == b->type;
}

bool hf_config_is_vip(const struct hf_config *config, const struct hf_address *address)
{
	for (uint32_t i = 0; i < config->service_count; i++)
		if (hf_prefix_contains(&config->services[i].vips, address))
			return true;
	return false;
}

const struct hf_config_vip_range *hf_config_vip_range_of(const struct hf_config *config,
							 const struct hf_address *vip)
{
	static const struct hf_config_vip_range defaults = { .by_arp = true };

	for (uint32_t i = 0; i < config->vip_range_count; i++)
		if (hf_address_range_has(&config->vip_ranges[i].addresses, vip))
			return &config->vip_ranges[i];
	return &defaults;
}

uint64_t hf_config_pin_capacity(uint32_t flows)
{
	uint64_t pages = (3ULL * flows / 2 + HF_CONFIG_PINS_PER_PAGE - 1) / HF_CONFIG_PINS_PER_PAGE;
	uint64_t pins = pages * HF_CONFIG_PINS_PER_PAGE;

	return pins < HF_CONFIG_PINS_MIN ? HF_CONFIG_PINS_MIN : pins;
}
