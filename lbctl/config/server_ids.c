// SPDX-License-Identifier: BSD-2-Clause
/* Prints each backend's server ID, which connections carry so that any node can route them
 * (docs/setup/named-connections.md).
 * lbctl cookie: lbhost's options for IDs in TCP timestamps.
 * lbctl quic: what QUIC servers need to put their ID into connection IDs. */
#include <sodium.h>
#include <stdio.h>

#include "lbctl/config/check.h"
#include "lbctl/views/view.h"

/* Adds the rows of a pool to both the table and the list for --json. */
typedef void (*add_rows_f)(struct hf_table *t, json_t *list, const struct hf_config_pool *pool);

static const struct hf_column cookie_columns[] = {
	{ "pool", 0 },
	{ "backend", 0 },
	{ "options of lbhost", 0 },
};

static void add_cookies(struct hf_table *t, json_t *list, const struct hf_config_pool *pool)
{
	for (uint32_t i = 0; pool->cookie_bits && i < pool->backend_count; i++) {
		const struct hf_config_backend *b = &pool->backends[i];

		hf_table_add(t, hf_cell_plain(pool->name));
		hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", b->name));
		hf_table_add(t,
			     hf_cell_text(HF_COLOUR_PLAIN, "--cookie %u/%u --cookie-key %s",
					  b->cookie_id, pool->cookie_bits, pool->cookie_key_file));
		json_array_append_new(
			list, json_pack("{s:s, s:s, s:i, s:i, s:s}", "pool", pool->name, "backend",
					b->name, "id", (int)b->cookie_id, "bits",
					(int)pool->cookie_bits, "key_file", pool->cookie_key_file));
	}
}

static const struct hf_column quic_columns[] = {
	{ "pool", 0 },
	{ "backend", 0 },
	{ "rotation", HF_COL_RIGHT },
	{ "server ID", 0 },
	{ "nonce bytes", HF_COL_RIGHT },
	{ "key", 0 },
};

static void add_server_id(struct hf_table *t, json_t *list, const char *pool,
			  const struct hf_config_backend *b, const struct hf_config_quic *format)
{
	const char *key = format->key_file;
	char id[2 * HF_CONFIG_SERVER_ID_MAX + 1];

	sodium_bin2hex(id, sizeof(id), b->server_id, format->server_id_length);
	hf_table_add(t, hf_cell_plain(pool));
	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", b->name));
	hf_table_add(t, hf_cell_count(format->rotation));
	hf_table_add(t, hf_cell_plain(id));
	hf_table_add(t, hf_cell_count(format->nonce_length));
	hf_table_add(t, key ? hf_cell_plain(key)
			    : hf_cell_text(HF_COLOUR_FAINT, "none (not encrypted)"));
	json_array_append_new(list, json_pack("{s:s, s:s, s:i, s:s, s:i, s:s?}", "pool", pool,
					      "backend", b->name, "rotation", (int)format->rotation,
					      "server_id", id, "nonce_length",
					      (int)format->nonce_length, "key_file", key));
}

static void add_server_ids(struct hf_table *t, json_t *list, const struct hf_config_pool *pool)
{
	for (uint32_t q = 0; q < pool->quic_count; q++)
		for (uint32_t b = 0; b < pool->backend_count; b++)
			add_server_id(t, list, pool->name, &pool->backends[b], &pool->quic[q]);
}

/* Prints the rows for the configuration that hf_load_selected_config() finds, or `empty_message` if
 * there are none. Frees the table. Returns the exit status. */
static int print_ids(const struct hf_context *context, struct hf_table *t, add_rows_f add,
		     const char *empty_message)
{
	struct hf_config_error error = { 0 };
	char path[4096];
	const struct hf_config *config =
		hf_load_selected_config(context, true, path, sizeof(path), &error);
	json_t *list;

	if (!config) {
		fprintf(stderr, "%s\n", error.text);
		hf_table_free(t);
		return HF_EXIT_FAILED;
	}
	list = json_array();
	for (uint32_t i = 0; i < config->pool_count; i++)
		add(t, list, &config->pools[i]);
	if (!context->json && json_array_size(list)) {
		hf_table_print(t, stdout);
	} else {
		hf_table_free(t);
		if (context->json)
			hf_print_json(context, json_incref(list));
		else
			printf("%s: %s\n", path, empty_message);
	}
	json_decref(list);
	hf_config_free(config);
	return HF_EXIT_OK;
}

int hf_command_cookie(const struct hf_context *context)
{
	return print_ids(context, HF_TABLE(cookie_columns), add_cookies,
			 "no pool has cookie: timestamps");
}

int hf_command_quic(const struct hf_context *context)
{
	return print_ids(context, HF_TABLE(quic_columns), add_server_ids,
			 "no pool has quic_lb, so connection IDs are not read");
}
