// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/keywords.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

/* Obsolete keywords, and those that published files have in blocks where they mean nothing. */
#define OFTEN_MISPLACED "nat_mask nb_get_retry connect_port persistence_timeout protocol router_id"

void hf_import_refuse(struct hf_import *import, const struct hf_statement *s, const char *expected)
{
	hf_import_report(import, s->place, HF_IMPORT_REFUSED, "%s%s%s: expected %s", s->words[0],
			 s->word_count > 1 ? " " : "", hf_import_value(s), expected);
}

void hf_import_skip(struct hf_import *import, const struct hf_statement *s, const char *reason)
{
	hf_import_report(import, s->place, HF_IMPORT_SKIPPED, "%s%s%s: %s, so keepalived skips it",
			 s->words[0], s->word_count > 1 ? " " : "", hf_import_value(s), reason);
}

void hf_import_skip_value(struct hf_import *import, const struct hf_statement *s,
			  const char *expected)
{
	if (s->word_count < 2)
		hf_import_refuse(import, s, expected);
	else
		hf_import_skip(import, s, HF_FORMAT("this is not %s", expected));
}

bool hf_import_number(const char *text, uint32_t min, uint32_t max, uint32_t *number)
{
	unsigned long value;

	text += text[0] == '+';
	if (!text[0] || text[strspn(text, "0123456789")] || strlen(text) > 10)
		return false;
	value = strtoul(text, NULL, 10);
	if (value < min || value > (max ? max : UINT32_MAX))
		return false;
	*number = (uint32_t)value;
	return true;
}

bool hf_import_mask(const char *text, bool is_ipv4, struct hf_persistence *persistence)
{
	struct in_addr mask;

	if (!is_ipv4)
		return hf_import_number(text, 1, 128, &persistence->ipv6_bits);
	if (!inet_aton(text, &mask))
		return false;
	persistence->ipv4_mask = ntohl(mask.s_addr);
	return true;
}

/* Times above 4,000,000 seconds are capped, so that the milliseconds fit into 32 bits. */
bool hf_import_time(const char *text, uint32_t min, uint32_t *ms)
{
	double seconds;

	text += text[0] == '+';
	if (strspn(text, "0123456789.") != strlen(text) || !strpbrk(text, "0123456789") ||
	    (strchr(text, '.') && strchr(strchr(text, '.') + 1, '.')))
		return false;
	seconds = strtod(text, NULL);
	*ms = seconds > 4e6 ? 4000000000U : (uint32_t)(seconds * 1000 + 0.5);
	if (seconds > 0 && !*ms)
		*ms = 1;
	return !min || seconds > 0;
}

bool hf_import_is_choice(const char *choices, const char *text)
{
	size_t length = strlen(text);

	for (const char *c = choices; length && (c = strstr(c, text)); c++)
		if ((c == choices || c[-1] == ' ') && (c[length] == ' ' || !c[length]))
			return true;
	return false;
}

bool hf_import_is_keyword(const struct hf_statement *s, const char *keywords)
{
	return !strchr(s->words[0], ' ') && hf_import_is_choice(keywords, s->words[0]);
}

bool hf_import_has_word(const struct hf_statement *s, const char *word)
{
	for (uint32_t i = 1; s && i < s->word_count; i++)
		if (strcmp(s->words[i], word) == 0)
			return true;
	return false;
}

const char *hf_import_find_address(const char *text, const char *address)
{
	const char *digits = strchr(address, ':') ? "0123456789abcdefABCDEF:" : "0123456789.";
	size_t length = strlen(address);

	for (const char *at = text; (at = strstr(at, address)); at++)
		if ((at == text || !strchr(digits, at[-1])) &&
		    (!at[length] || !strchr(digits, at[length])))
			return at;
	return NULL;
}

const struct hf_statement *hf_import_find_global(const struct hf_import *import,
						 const char *keyword)
{
	for (const struct hf_statement *s = hf_import_find(import->root, "global_defs", NULL); s;
	     s = s->next_same)
		if (hf_import_find(s, keyword, NULL))
			return hf_import_find(s, keyword, NULL);
	return NULL;
}

struct hf_location hf_import_locate(struct hf_location block, const char *keywords,
				    const char *value)
{
	for (const struct hf_statement *s = block.statement ? block.statement->first : NULL; s;
	     s = s->next)
		if (hf_import_is_keyword(s, keywords) && strcmp(hf_import_value(s), value) == 0)
			return s->place;
	return block;
}

/* Returns NULL, or what was expected if the value is invalid. */
static const char *parse_value(const struct hf_keyword *k, void *field,
			       const struct hf_statement *s)
{
	const char *value = hf_import_value(s);
	struct hf_address address;
	uint32_t number = 0;
	const char *expected = NULL;

	switch (k->kind) {
	case HF_ARG_NOTHING:
		if (field)
			*(bool *)field = true;
		return NULL;
	case HF_ARG_TEXT:
		expected = s->word_count > 1 ? NULL : "a value";
		break;
	case HF_ARG_CHOICE:
		expected = hf_import_is_choice(k->choices, value) ? NULL : k->choices;
		break;
	case HF_ARG_ADDRESS:
		expected = hf_address_parse(value, &address) == 0 ? NULL : "an address";
		break;
	case HF_ARG_BOOLEAN:
		return s->word_count < 2 || hf_import_is_choice("true on yes false off no", value)
			       ? NULL
			       : "true or false";
	case HF_ARG_NUMBER:
		if (!hf_import_number(value, k->min, k->max, &number))
			return "a number in range";
		break;
	case HF_ARG_TIME:
		if (!hf_import_time(value, k->min, &number))
			return k->min ? "a time above 0 seconds" : "a time in seconds";
		break;
	case HF_ARG_ANY:
	case HF_ARG_BLOCK:
		return NULL;
	}
	if (expected || !field)
		return expected;
	if (k->kind == HF_ARG_NUMBER || k->kind == HF_ARG_TIME)
		*(uint32_t *)field = number;
	else
		*(const char **)field = value;
	return NULL;
}

static void parse_keyword(struct hf_import *import, const struct hf_keyword *k, void *target,
			  const struct hf_statement *s)
{
	void *field = k->offset ? (char *)target + k->offset - 1 : NULL;
	bool needs_block = k->kind == HF_ARG_BLOCK;
	const char *expected;

	if (s->has_block != needs_block) {
		hf_import_refuse(import, s, needs_block ? "a block in { }" : "no block");
		return;
	}
	expected = parse_value(k, field, s);
	if (expected) {
		hf_import_skip_value(import, s, expected);
		return;
	}
	if (k->lost || k->changed)
		hf_import_report(import, s->place, k->lost ? HF_IMPORT_LOST : HF_IMPORT_CHANGED,
				 "%s%s%s: %s", s->words[0], s->word_count > 1 ? " " : "",
				 hf_import_value(s), k->lost ? k->lost : k->changed);
	if (k->parse)
		k->parse(import, k->kind == HF_ARG_ANY && field ? field : target, s);
}

void hf_import_unknown(struct hf_import *import, const struct hf_statement *s)
{
	if (s->has_block)
		hf_import_report(import, s->place, HF_IMPORT_REFUSED,
				 "keepalived has no keyword %s here", s->words[0]);
	else if (hf_import_is_keyword(s, OFTEN_MISPLACED))
		hf_import_skip(import, s, "there is no such keyword here");
	else
		HF_REPORT_LOST(import, s->place, "%s: " HF_UNKNOWN, s->words[0]);
}

/* Finds a keyword by its name, in the table `k` or the shared tables that it continues in. For a
 * shared table, advances *target to the member struct that has its fields. */
static const struct hf_keyword *find_keyword(const struct hf_keyword *k, const char *name,
					     void **target)
{
	while (k->name && (strchr(name, ' ') || !hf_import_is_choice(k->name, name)))
		k++;
	if (k->name)
		return k;
	*target = (char *)*target + (k->offset ? k->offset - 1 : 0);
	return k->shared ? find_keyword(k->shared, name, target) : NULL;
}

void hf_import_parse_block(struct hf_import *import, const struct hf_keyword *keywords,
			   void *target, const struct hf_statement *block)
{
	for (const struct hf_statement *s = block->first; s; s = s->next) {
		void *part = target;
		const struct hf_keyword *k = find_keyword(keywords, s->words[0], &part);

		if (k)
			parse_keyword(import, k, part, s);
		else
			hf_import_unknown(import, s);
	}
}

const struct hf_keyword hf_import_time_keywords[] = {
	{ HF_KEYWORD("delay_loop", TIME), HF_FIELD(hf_check_times, delay_loop), .min = 1 },
	{ HF_KEYWORD("connect_timeout", TIME), HF_FIELD(hf_check_times, connect_timeout),
	  .min = 1 },
	{ HF_KEYWORD("delay_before_retry warmup", TIME) },
	{ 0 },
};
