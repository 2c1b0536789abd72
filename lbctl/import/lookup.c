// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/lookup.h"

#include <stdlib.h>
#include <string.h>

const char *hf_import_value(const struct hf_statement *s)
{
	return s->word_count > 1 ? s->words[1] : "";
}

/* Compares the statement's keyword and, unless `value` is NULL, its value. */
static int compare_words(const struct hf_statement *s, const char *keyword, const char *value)
{
	const int order = strcmp(s->words[0], keyword);

	return order || !value ? order : strcmp(hf_import_value(s), value);
}

static int compare_by_keyword(const void *left, const void *right)
{
	const struct hf_statement *l = *(void *const *)left, *r = *(void *const *)right;

	return compare_words(l, r->words[0], NULL) ?: (int)l->position - (int)r->position;
}

static int compare_by_value(const void *left, const void *right)
{
	const struct hf_statement *l = *(void *const *)left, *r = *(void *const *)right;

	return compare_words(l, r->words[0], hf_import_value(r))
		       ?: (int)l->position - (int)r->position;
}

static size_t count_statements(const struct hf_statement *block)
{
	return block->last ? block->last->position + 1 : 0;
}

void hf_import_index_block(struct hf_import *import, struct hf_statement *block)
{
	const size_t count = count_statements(block), size = sizeof(struct hf_statement *);

	if (!count)
		return;
	block->by_keyword = hf_import_allocate(import, 2 * count * size);
	block->by_value = block->by_keyword + count;
	for (struct hf_statement *s = block->first; s; s = s->next)
		block->by_keyword[s->position] = block->by_value[s->position] = s;
	qsort(block->by_keyword, count, size, compare_by_keyword);
	qsort(block->by_value, count, size, compare_by_value);
	for (size_t i = 1; i < count; i++)
		if (compare_words(block->by_keyword[i - 1], block->by_keyword[i]->words[0], NULL) ==
		    0)
			block->by_keyword[i - 1]->next_same = block->by_keyword[i];
}

const struct hf_statement *hf_import_find(const struct hf_statement *block, const char *keyword,
					  const char *value)
{
	struct hf_statement *const *sorted = value ? block->by_value : block->by_keyword;
	const size_t count = count_statements(block);
	size_t low = 0, high = count;

	while (low < high) {
		const size_t middle = (low + high) / 2;

		if (compare_words(sorted[middle], keyword, value) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low < count && compare_words(sorted[low], keyword, value) == 0 ? sorted[low] : NULL;
}
