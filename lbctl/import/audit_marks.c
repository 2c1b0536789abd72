// SPDX-License-Identifier: BSD-2-Clause
/* Marks the statements of keepalived.conf whose settings the result has. */
#include "lbctl/import/audit_marks.h"

#include "lbctl/import/keywords.h"

void hf_audit_mark_carried(struct hf_import *import, const struct hf_statement *s, uint32_t values)
{
	if (s->word_count - 1 > values)
		HF_REPORT_CHANGED(import, s->place,
				  "%s: the words from \"%s\" on are not carried over", s->words[0],
				  s->words[values + 1]);
	for (struct hf_statement *at = s->place.statement; at; at = at->parent)
		at->is_carried = true;
}

void hf_audit_block(const struct hf_audit_context *result, const struct hf_comparison *table,
		    const struct hf_statement *block)
{
	hf_audit_mark_carried(result->import, block, HF_ANY_VALUES);
	for (const struct hf_statement *s = block->first; s; s = s->next)
		for (const struct hf_comparison *c = table; c->keywords; c++)
			if (hf_import_is_keyword(s, c->keywords) && c->matches(result, s))
				hf_audit_mark_carried(result->import, s, c->values);
}

bool hf_audit_is_last(const struct hf_audit_context *result, const struct hf_statement *s)
{
	(void)result;
	return !s->next_same;
}

static void report_difference(struct hf_import *import, const struct hf_statement *s,
			      const char *key, double value)
{
	if (!s->is_reported)
		HF_REPORT_CHANGED(import, s->place,
				  "%s %s: the pool has one check, with `%s: %.7g`", s->words[0],
				  hf_import_value(s), key, value);
}

bool hf_audit_time(struct hf_import *import, const struct hf_statement *s, const char *key,
		   uint32_t ms)
{
	uint32_t written;

	if (hf_import_time(hf_import_value(s), 0, &written) && written == ms)
		return true;
	report_difference(import, s, key, ms / 1000.0);
	return false;
}

bool hf_audit_count(struct hf_import *import, const struct hf_statement *s, const char *key,
		    uint32_t count, uint32_t offset)
{
	uint32_t written;

	if (hf_import_number(hf_import_value(s), 0, 0, &written) && written + offset == count)
		return true;
	report_difference(import, s, key, count);
	return false;
}
