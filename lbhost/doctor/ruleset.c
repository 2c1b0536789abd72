// SPDX-License-Identifier: BSD-2-Clause
/* The format is that of libnftables-json(5). */
#include "lbhost/doctor/ruleset.h"

#include <jansson.h>
#include <string.h>
#include <sys/wait.h>

#include "lib/base/cleanup.h"
#include "lib/base/text.h"

#define NOT_FOUND 127 /* the shell's exit status for a command that is not installed */

static const char *text_at(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key)) ?: "";
}

/* Whether a rule's statement is the nftables statement `name`, or the iptables-nft target
 * `target`. */
static bool is_statement(const json_t *statement, const char *name, const char *target)
{
	return json_object_get(statement, name) ||
	       strcmp(text_at(json_object_get(statement, "xt"), "name"), target) == 0;
}

static bool drops_packets(const json_t *statement)
{
	const json_t *map = json_object_get(json_object_get(statement, "vmap"), "data"), *entry;
	size_t i;

	json_array_foreach (json_object_get(map, "set"), i, entry)
		if (json_object_get(json_array_get(entry, 1), "drop"))
			return true;
	return json_object_get(statement, "drop") || is_statement(statement, "reject", "REJECT");
}

static void add_dropping_chain(struct hf_ruleset *r, const json_t *object, const char *chain)
{
	char text[HF_CHAIN_TEXT];

	snprintf(text, sizeof(text), "%s %s %s", text_at(object, "family"),
		 text_at(object, "table"), chain);
	hf_text_sanitize(text);
	for (uint32_t i = 0; i < r->dropping_count; i++)
		if (strcmp(r->dropping_chains[i], text) == 0)
			return;
	if (r->dropping_count < HF_DROPPING_CHAINS_MAX)
		memcpy(r->dropping_chains[r->dropping_count++], text, sizeof(text));
}

/* Returns the value that a field of the packet must have for the rule to match, or NULL. */
static const json_t *find_match(const json_t *statements, const char *field)
{
	const json_t *statement;
	size_t i;

	json_array_foreach (statements, i, statement) {
		const json_t *match = json_object_get(statement, "match");
		const json_t *payload = json_object_get(json_object_get(match, "left"), "payload");

		if (strcmp(text_at(match, "op"), "==") == 0 &&
		    strcmp(text_at(payload, "field"), field) == 0)
			return json_object_get(match, "right");
	}
	return NULL;
}

static bool is_loopback(const json_t *address)
{
	const char *text =
		json_string_value(address) ?: text_at(json_object_get(address, "prefix"), "addr");

	return strncmp(text, "127.", 4) == 0 || strcmp(text, "::1") == 0;
}

static void add_published_port(struct hf_published *published, const json_t *number)
{
	const json_int_t port = json_integer_value(number);

	if (port > 0 && port <= UINT16_MAX && published->count < HF_PUBLISHED_MAX &&
	    !hf_published_has(published, (uint16_t)port))
		published->port[published->count++] = (uint16_t)port;
}

static void add_dnat_ports(struct hf_published *published, const json_t *statements)
{
	const json_t *ports = find_match(statements, "dport"), *port;
	size_t i;

	if (is_loopback(find_match(statements, "daddr")))
		return;
	add_published_port(published, ports);
	json_array_foreach (json_object_get(ports, "set"), i, port)
		add_published_port(published, port);
}

static void read_rule(struct hf_ruleset *r, const json_t *rule)
{
	json_t *statements = json_object_get(rule, "expr"), *statement;
	size_t i;

	json_array_foreach (statements, i, statement) {
		if (drops_packets(statement))
			add_dropping_chain(r, rule, text_at(rule, "chain"));
		else if (is_statement(statement, "dnat", "DNAT"))
			add_dnat_ports(&r->published, statements);
	}
}

bool hf_ruleset_read(struct hf_ruleset *r, FILE *json)
{
	json_auto_t *root = json_loadf(json, JSON_ALLOW_NUL, NULL);
	const json_t *objects = json_object_get(root, "nftables"), *object;
	size_t i;

	r->published.count = r->dropping_count = 0;
	json_array_foreach (objects, i, object) {
		const json_t *chain = json_object_get(object, "chain");

		if (strcmp(text_at(chain, "policy"), "drop") == 0)
			add_dropping_chain(r, chain, text_at(chain, "name"));
		read_rule(r, json_object_get(object, "rule"));
	}
	return json_is_array(objects);
}

/* Whether there are tables of iptables-legacy, which nft does not see. */
static bool has_legacy_tables(const char *path)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");

	return file && fgetc(file) != EOF;
}

const char *hf_ruleset_find(struct hf_ruleset *r)
{
	/* --terse omits the elements of named sets, of which there may be millions. */
	FILE *json = popen("nft --json --terse list ruleset 2>/dev/null", "re");
	const bool is_read = json && hf_ruleset_read(r, json);
	const int status = json ? pclose(json) : -1;

	if (WIFEXITED(status) && WEXITSTATUS(status) == NOT_FOUND)
		return "apt-get install nftables";
	if (status || !is_read)
		return "nft list ruleset";
	if (has_legacy_tables("/proc/net/ip_tables_names"))
		return "iptables-legacy-save";
	return has_legacy_tables("/proc/net/ip6_tables_names") ? "ip6tables-legacy-save" : NULL;
}

bool hf_published_has(const struct hf_published *published, uint16_t port)
{
	for (uint32_t i = 0; i < published->count; i++)
		if (published->port[i] == port)
			return true;
	return false;
}

void hf_published_format(const struct hf_published *published, char *text, size_t size)
{
	size_t used = 0;

	text[0] = '\0';
	for (uint32_t i = 0; i < published->count && used + 8 < size; i++)
		used += snprintf(text + used, size - used, "%s%u", i ? ", " : "",
				 published->port[i]);
}
