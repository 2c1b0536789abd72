// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/cluster.h"
#include "lib/base/text.h"

#define SETS(kind, field) offsetof(struct hf_context, field), HF_SETTING_##kind

const struct hf_setting hf_settings[] = {
	{ "node", "NAME", "Ask only this node", SETS(TEXT, node), 'n' },
	{ "here", NULL, "Ask only the local node, even if some of its daemons do not run",
	  SETS(HERE, node), 0 },
	{ "json", NULL, "Print JSON, with every detail", SETS(FLAG, json), 0 },
	{ "by", "NAME", "Author recorded with the change (default: you)", SETS(ANNOTATION, by), 0 },
	{ "reason", "TEXT", "Reason recorded with the change", SETS(ANNOTATION, reason), 0 },
	{ "pool", "NAME", "Show only this pool", SETS(TEXT, pool), 0 },
	{ "backend", "NAME", "Show only this backend", SETS(TEXT, backend), 0 },
	{ "confirm", "SECONDS", "Roll back after SECONDS, unless you run `lbctl confirm`",
	  SETS(NUMBER, confirm_s), 0 },
	{ "canary", "NAME", "Change node NAME first, and the others only if that causes no problem",
	  SETS(TEXT, canary), 0 },

	/* The options below get their help text from each command that accepts them. */
	{ "all", NULL, NULL, SETS(FLAG, all), 0 },
	{ "allow-outage", NULL, NULL, SETS(FLAG, allows_outage), 0 },
	{ "config", "FILE", NULL, SETS(TEXT, config), 'C' },
	{ "count", "NUMBER", NULL, SETS(NUMBER, count), 'c' },
	{ "drops", NULL, NULL, SETS(FLAG, drops), 0 },
	{ "echo", "NUMBER", NULL, SETS(TEXT, echo), 0 },
	{ "follow", NULL, NULL, SETS(FLAG, streaming), 'f' },
	{ "for", "SECONDS", NULL, SETS(NUMBER, for_s), 0 },
	{ "force", NULL, NULL, SETS(FLAG, force), 0 },
	{ "hold", "NAME", NULL, SETS(TEXT, hold), 0 },
	{ "id", "HEX", NULL, SETS(TEXT, id), 0 },
	{ "listen", "ADDRESS:PORT|PATH", NULL, SETS(TEXT, listen), 0 },
	{ "offline", NULL, NULL, SETS(FLAG, offline), 0 },
	{ "service", "NAME", NULL, SETS(TEXT, service), 0 },
	{ "since", "TIME", NULL, SETS(TEXT, since), 0 },
	{ "sort", "MEASURE", NULL, SETS(TEXT, sort), 0 },
	{ "state", "NAME", NULL, SETS(TEXT, state), 0 },
	{ "strict", NULL, NULL, SETS(FLAG, strict), 0 },
	{ "syn", NULL, NULL, SETS(FLAG, syn), 0 },
	{ "timeout", "SECONDS", NULL, SETS(NUMBER, timeout_s), 0 },
	{ "tls-cert", "FILE", NULL, SETS(TEXT, tls_cert), 0 },
	{ "tls-key", "FILE", NULL, SETS(TEXT, tls_key), 0 },
	{ "to", "REVISION", NULL, SETS(TEXT, revision), 0 },
	{ "token-file", "FILE", NULL, SETS(TEXT, token_file), 0 },
	{ "vip", "ADDRESS:PORT", NULL, SETS(WORDS, vips), 0 },
	{ "write", "FILE", NULL, SETS(TEXT, file), 'w' },
};

_Static_assert(sizeof(hf_settings) / sizeof(hf_settings[0]) == HF_SETTING_COUNT,
	       "HF_SETTING_COUNT");

const struct hf_setting *hf_setting_find(const char *name)
{
	HF_EACH_IN (s, hf_settings, HF_SETTING_COUNT)
		if (strcmp(s->name, name) == 0)
			return s;
	return NULL;
}

static bool parse_number(const char *text, uint32_t *number)
{
	char *end;
	unsigned long value = strtoul(text, &end, 10);

	*number = (uint32_t)value;
	return text[0] >= '0' && text[0] <= '9' && !*end && value <= 1000000000;
}

static bool add_value(struct hf_option_values *values, const char *text, const char *option,
		      char error[HF_SETTING_ERROR_SIZE])
{
	if (values->count < HF_OPTION_VALUES_MAX)
		values->list[values->count++] = text;
	else
		snprintf(error, HF_SETTING_ERROR_SIZE, "%s may be given %d times", option,
			 HF_OPTION_VALUES_MAX);
	return !error[0];
}

static void validate_annotation(const struct hf_setting *s, const char *text,
				char error[HF_SETTING_ERROR_SIZE])
{
	const char *fault = hf_text_unprintable_reason(text);

	if (fault)
		snprintf(error, HF_SETTING_ERROR_SIZE, "%s %s; write one line of text in UTF-8",
			 s->name, fault);
	else if (strlen(text) > HF_ANNOTATION_MAX)
		snprintf(error, HF_SETTING_ERROR_SIZE,
			 "%s is too long: it has %zu bytes in UTF-8, and may have %d", s->name,
			 strlen(text), HF_ANNOTATION_MAX);
}

bool hf_setting_parse(struct hf_context *context, const struct hf_setting *s, const char *text,
		      char error[HF_SETTING_ERROR_SIZE])
{
	void *field = (char *)context + s->offset;

	error[0] = '\0';
	if (field == &context->backend && !add_value(&context->backends, text, s->name, error))
		return false;
	switch (s->kind) {
	case HF_SETTING_WORDS:
		return add_value(field, text, s->name, error);
	case HF_SETTING_FLAG:
		*(bool *)field = true;
		return true;
	case HF_SETTING_NUMBER:
		if (!parse_number(text, field))
			snprintf(error, HF_SETTING_ERROR_SIZE, "%s must be a number, not \"%.60s\"",
				 s->name, text);
		return !error[0];
	case HF_SETTING_ANNOTATION:
		validate_annotation(s, text, error);
		break;
	case HF_SETTING_TEXT:
		if (!text[0])
			snprintf(error, HF_SETTING_ERROR_SIZE, "%s needs a value", s->name);
		break;
	case HF_SETTING_HERE:
		text = HF_HERE;
		break;
	}
	*(const char **)field = text;
	return !error[0];
}
