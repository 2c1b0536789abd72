// SPDX-License-Identifier: BSD-2-Clause
/*
 * Words, numbers, times and texts are printed from their members, which hold derived defaults too.
 * All other keys are printed as written. So a new key needs a row in `printers` only if it is
 * PARSED and has a default, or if its default is filled in after loading.
 */
#include "lib/config/value_text.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

/* Defaults of BIRD, and of the template that `lbbgp --print-bird-conf` prints. */
#define BGP_PORT	179
#define BGP_HOLD_TIME_S 9

static const void *member_of(const struct hf_config_key_value *v)
{
	return (const char *)v->section + v->key->offset;
}

static int64_t number_of(const struct hf_config_key_value *v)
{
	return hf_config_get_number(v->key, v->section);
}

void hf_address_range_print(FILE *out, const struct hf_address_range *range)
{
	struct hf_address_range rest = *range;
	struct hf_prefix prefix;
	char text[HF_ADDRESS_TEXT];

	if (hf_address_range_pop_prefix(&rest, &prefix) &&
	    hf_prefix_contains(&prefix, &range->last))
		fputs(hf_vips_format(&prefix, text), out);
	else
		fprintf(out, "%s-%s", HF_ADDRESS_STR(&range->first), HF_ADDRESS_STR(&range->last));
}

/* Prints a value as the file has it. Addresses and prefixes have several spellings, so they are
 * printed in canonical form. */
static void print_written(FILE *out, const char *text)
{
	struct hf_address_range range;

	if (hf_address_range_parse(text, &range))
		hf_address_range_print(out, &range);
	else
		fputs(text, out);
}

static void print_word(FILE *out, const struct hf_config_key_value *v)
{
	const int64_t value = v->key->size ? number_of(v)
			      : v->w	   ? v->w->word
					   : v->key->default_value;
	const struct hf_config_word *word = v->key->words;

	while (word->word && word->value != value)
		word++;
	if (word->word)
		fputs(word->word, out);
}

static void print_number(FILE *out, const struct hf_config_key_value *v)
{
	fprintf(out, "%lld", (long long)number_of(v));
}

static void print_time(FILE *out, const struct hf_config_key_value *v)
{
	fprintf(out, "%.10g", (double)number_of(v) / 1000);
}

static void print_bytes(FILE *out, const struct hf_yaml_node *w)
{
	for (uint32_t i = 0; w && i < w->length; i++) {
		const unsigned char c = w->text[i];

		fprintf(out, isprint(c) && c != '\\' ? "%c" : "\\x%02x", c);
	}
}

static void print_list(FILE *out, const struct hf_yaml_node *w)
{
	for (uint32_t i = 0; w && i < w->count; i++)
		fprintf(out, "%s%s", i ? ", " : "", w->entries[i]->text);
}

static void print_by_kind(FILE *out, const struct hf_config_key_value *v)
{
	const enum hf_key_kind kind = v->key->kind;

	if (kind == HF_KEY_WORD)
		print_word(out, v);
	else if (kind == HF_KEY_BYTES)
		print_bytes(out, v->w);
	else if (kind == HF_KEY_TEXTS)
		print_list(out, v->w);
	else if (kind == HF_KEY_PARSED || !v->key->size)
		print_written(out, v->w ? v->w->text : "");
	else if (kind == HF_KEY_TEXT || kind == HF_KEY_NAME)
		fputs(*(const char *const *)member_of(v) ?: "", out);
	/* A number below the key's minimum means "not set". */
	else if (number_of(v) >= v->key->lowest)
		(kind == HF_KEY_NUMBER ? print_number : print_time)(out, v);
}

static void print_node_name(FILE *out, const struct hf_config_key_value *v)
{
	fputs(v->config->node.name, out);
}

static void print_address(FILE *out, const struct hf_config_key_value *v)
{
	fputs(HF_ADDRESS_STR(member_of(v)), out);
}

static void print_ports(FILE *out, const struct hf_config_key_value *v)
{
	const struct hf_config_service *service = v->section;
	char text[HF_PORTS_TEXT];

	fputs(hf_ports_format(service->port, service->last_port, text), out);
}

static void print_protocol(FILE *out, const struct hf_config_key_value *v)
{
	char text[HF_PROTOCOL_TEXT];

	fputs(hf_protocol_format(number_of(v), text), out);
}

static void print_vip_nodes(FILE *out, const struct hf_config_key_value *v)
{
	if (number_of(v))
		print_number(out, v);
	else
		fputs("all", out);
}

static void print_passive(FILE *out, const struct hf_config_key_value *v)
{
	if (v->pool->passive == HF_CONFIG_PASSIVE_HALF)
		fputs("down (up to half of the pool)", out);
	else
		print_word(out, v);
}

static void print_check_path(FILE *out, const struct hf_config_key_value *v)
{
	fputs(v->pool->check.path ?: "/", out);
}

static void print_check_key_file(FILE *out, const struct hf_config_key_value *v)
{
	fputs(v->pool->check.key_file ?: v->pool->check.cert_file ?: "", out);
}

static void print_check_status(FILE *out, const struct hf_config_key_value *v)
{
	const struct hf_config_check *check = v->section;

	fprintf(out, check->status_min == check->status_max ? "%u" : "%u-%u", check->status_min,
		check->status_max);
}

static void print_backend_encapsulation(FILE *out, const struct hf_config_key_value *v)
{
	fputs(hf_config_encapsulation_name(hf_config_backend_encapsulation(v->pool, v->section)),
	      out);
}

static void print_server_id(FILE *out, const struct hf_config_key_value *v)
{
	const uint8_t *id = member_of(v);
	uint32_t length = 0;

	for (uint32_t i = 0; i < v->pool->quic_count; i++)
		if (v->pool->quic[i].server_id_length > length)
			length = v->pool->quic[i].server_id_length;
	for (uint32_t i = 0; i < length; i++)
		fprintf(out, "%02x", id[i]);
}

static void print_cookie_id(FILE *out, const struct hf_config_key_value *v)
{
	if (v->pool->cookie_bits)
		print_number(out, v);
}

static void print_bgp_port(FILE *out, const struct hf_config_key_value *v)
{
	fprintf(out, "%u", (uint32_t)number_of(v) ?: BGP_PORT);
}

static void print_hold_time(FILE *out, const struct hf_config_key_value *v)
{
	fprintf(out, "%u", (uint32_t)number_of(v) / 1000 ?: BGP_HOLD_TIME_S);
}

static void print_session_as(FILE *out, const struct hf_config_key_value *v)
{
	fprintf(out, "%u", (uint32_t)number_of(v) ?: v->config->bgp.local_as);
}

static const struct {
	const char *schema_path;
	void (*print)(FILE *out, const struct hf_config_key_value *value);
} printers[] = {
	{ "node.name", print_node_name },
	{ "metrics.address", print_address },
	{ "bgp.vip_nodes", print_vip_nodes },
	{ "bgp.listen_port", print_bgp_port },
	{ "bgp.sessions.port", print_bgp_port },
	{ "bgp.sessions.local_as", print_session_as },
	{ "bgp.sessions.hold_time", print_hold_time },
	{ "services.port", print_ports },
	{ "services.protocol", print_protocol },
	{ "services.vip_nodes", print_vip_nodes },
	{ "pools.passive", print_passive },
	{ "pools.check.timeout", print_time },
	{ "pools.check.path", print_check_path },
	{ "pools.check.key_file", print_check_key_file },
	{ "pools.check.status", print_check_status },
	{ "pools.quic_lb.nonce_length", print_number },
	{ "pools.backends.encapsulation", print_backend_encapsulation },
	{ "pools.backends.server_id", print_server_id },
	{ "pools.backends.cookie_id", print_cookie_id },
};

/* Lists of texts whose order has no effect. */
static const char *const sets[] = {
	"cluster.seeds", "cluster.tunnel_sources", "node.addresses",
	"bgp.peers",	 "bgp.aggregates",	   "services.allow",
	"services.deny", "vip_ranges.communities", "service_file_limits.addresses",
};

static int compare_entries(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Returns the entry's canonical text, which the caller frees, or NULL if there is no memory. */
static char *copy_entry(const struct hf_config_key_value *v, uint32_t i)
{
	const struct hf_config_seed *seeds = v->config->cluster.seeds;
	char *text = NULL;
	FILE *out = open_memstream(&text, &(size_t){ 0 });

	if (!out)
		return NULL;
	if (strcmp(v->schema_path, "cluster.seeds") == 0 &&
	    seeds[i].port == v->config->cluster.port)
		print_written(out, seeds[i].host);
	else
		print_written(out, v->w->entries[i]->text);
	fclose(out);
	return text;
}

static int print_set(FILE *out, const struct hf_config_key_value *v)
{
	char **texts = calloc(v->w->count + 1, sizeof(*texts));
	uint32_t count = 0;

	if (!texts)
		return -ENOMEM;
	while (count < v->w->count && (texts[count] = copy_entry(v, count)))
		count++;
	qsort(texts, count, sizeof(*texts), compare_entries);
	for (uint32_t i = 0; i < count; i++)
		if (!i || strcmp(texts[i - 1], texts[i]) != 0)
			fprintf(out, "%s%s", i ? ", " : "", texts[i]);
	for (uint32_t i = 0; i < count; i++)
		free(texts[i]);
	free(texts);
	return count == v->w->count ? 0 : -ENOMEM;
}

int hf_config_print_key_value(FILE *out, const struct hf_config_key_value *v)
{
	for (size_t i = 0; v->w && i < sizeof(sets) / sizeof(*sets); i++)
		if (strcmp(sets[i], v->schema_path) == 0)
			return print_set(out, v);
	for (size_t i = 0; i < sizeof(printers) / sizeof(*printers); i++) {
		if (strcmp(printers[i].schema_path, v->schema_path) != 0)
			continue;
		printers[i].print(out, v);
		return 0;
	}
	print_by_kind(out, v);
	return 0;
}
