// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/names.h"

#include <stdio.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/net/protocol.h"

#define TEXT_SIZE 256
#define WORDS_MAX 4
#define SPACES	  " \t\r\n\xc2\xa0" /* and the bytes of a no-break space */

/* Whether a slash lacks a word on one side, as from a script's empty variable. To pass over that
 * would widen the name. */
static bool has_stray_slash(const char *text)
{
	for (const char *at = text; (at = strchr(at, '/')); at++)
		if (at == text || strchr(SPACES "/", at[-1]) || strchr(SPACES "/", at[1]))
			return true;
	return false;
}

/* Returns how much of the text is an address or prefix without brackets. */
static size_t measure_vips(const char *text)
{
	const size_t word = strcspn(text, SPACES "/");
	const char *colon = memchr(text, ':', word);
	size_t with_length;
	struct hf_prefix vips;

	if (colon && !memchr(colon + 1, ':', word - (size_t)(colon + 1 - text)))
		return (size_t)(colon - text);
	if (text[word] != '/')
		return word;
	/* A number after the slash is a protocol unless it makes a prefix, as in 192.0.2.1/47. */
	with_length = word + 1 + strspn(text + word + 1, "0123456789");
	return hf_prefix_parse(HF_FORMAT("%.*s", (int)with_length, text), &vips) == 0 &&
			       hf_prefix_is_exact(text, &vips)
		       ? with_length
		       : word;
}

/* `separator` is the character before the word. */
static bool parse_word(const char *word, char separator, struct hf_service_name *name)
{
	if (strcmp(word, "port") == 0)
		return true;
	if (separator != '/' && !name->has_ports &&
	    hf_ports_parse(strcmp(word, "*") ? word : "all", &name->first_port, &name->last_port) ==
		    0) {
		name->has_ports = true;
		return true;
	}
	if (separator == ':' || name->has_protocol || hf_protocol_parse(word, &name->protocol) < 0)
		return false;
	name->has_protocol = true;
	return true;
}

bool hf_service_name_parse(const char *text, struct hf_service_name *name)
{
	bool has_brackets;
	size_t length;

	*name = (struct hf_service_name){ .has_ports = false };
	if (strlen(text) >= TEXT_SIZE || has_stray_slash(text))
		return false;
	text += strspn(text, SPACES);
	has_brackets = text[0] == '[' && strchr(text, ']');
	text += has_brackets;
	length = has_brackets ? strcspn(text, "]") : measure_vips(text);
	if (hf_prefix_parse(HF_FORMAT("%.*s", (int)length, text), &name->vips) < 0)
		return false;
	for (text += length + has_brackets; *text; text += length) {
		const char separator = *text++;

		length = strcspn(text, SPACES ":/");
		if (!strchr(SPACES ":/", separator) ||
		    ((length || separator == ':') &&
		     !parse_word(HF_FORMAT("%.*s", (int)length, text), separator, name)))
			return false;
	}
	return true;
}

bool hf_service_name_matches(const struct hf_service_name *name, const Holdfast__ServiceState *s)
{
	const uint32_t last_port = s->last_port ?: s->port ?: UINT16_MAX;
	struct hf_prefix vips;
	uint8_t protocol;

	if (name->has_ports && (name->first_port < s->port || name->last_port > last_port))
		return false;
	if (name->has_protocol &&
	    (hf_protocol_parse(s->protocol, &protocol) < 0 || protocol != name->protocol))
		return false;
	return hf_prefix_parse(s->address, &vips) == 0 && vips.length <= name->vips.length &&
	       hf_prefix_contains(&vips, &name->vips.address);
}

struct hf_backend_name hf_backend_name_parse(const char *text)
{
	struct hf_backend_name name = { .pool = "" };
	const char *words[WORDS_MAX + 1], *pool = "", *backend = text;
	char copy[TEXT_SIZE], *rest = copy;
	size_t count = 0;

	snprintf(copy, sizeof(copy), "%s", text);
	while (!has_stray_slash(text) && count <= WORDS_MAX &&
	       (words[count] = strtok_r(rest, SPACES "/", &rest)))
		count++;
	if (count > 1 && words[count - 1][0] == '(')
		count--;
	if (count == 1) {
		backend = words[0];
	} else if (count == 2) {
		pool = strcmp(words[0], "+") == 0 ? "" : words[0];
		backend = words[1];
	} else if (count == 4 && strcmp(words[1], "of") == 0 && strcmp(words[2], "pool") == 0) {
		pool = words[3];
		backend = words[0];
	}
	snprintf(name.pool, sizeof(name.pool), "%s", pool);
	snprintf(name.backend, sizeof(name.backend), "%s", backend);
	if (hf_address_parse(backend, &name.address) < 0)
		name.address.family = 0;
	return name;
}

bool hf_backend_name_matches(const struct hf_backend_name *name, const Holdfast__BackendState *b)
{
	struct hf_address own;

	if (name->pool[0] && strcmp(name->pool, b->pool) != 0)
		return false;
	return strcmp(name->backend, b->name) == 0 ||
	       (name->address.family && hf_address_parse(b->address, &own) == 0 &&
		hf_address_equal(&name->address, &own));
}
