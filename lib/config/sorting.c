// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/sorting.h"

#include <stdlib.h>
#include <string.h>

#include "lib/net/address.h"

static int compare_sortables(const void *a, const void *b, void *compare_keys)
{
	const struct hf_sortable *left = a, *right = b;
	hf_compare_f compare = *(hf_compare_f *)compare_keys;
	int result = compare(left->entry, right->entry);

	return result ? result : (left->index > right->index) - (left->index < right->index);
}

struct hf_sortable *hf_config_sort(const void *array, uint32_t count, size_t size,
				   hf_compare_f compare)
{
	struct hf_sortable *s = calloc(count + 1, sizeof(*s));

	if (!s)
		return NULL;
	for (uint32_t i = 0; i < count; i++)
		s[i] = (struct hf_sortable){ (const char *)array + i * size, i };
	qsort_r(s, count, sizeof(*s), compare_sortables, &compare);
	return s;
}

long hf_config_find_duplicate(const void *array, uint32_t count, size_t size, hf_compare_f compare)
{
	struct hf_sortable *s = hf_config_sort(array, count, size, compare);
	long found = -1;

	for (uint32_t i = 1; s && i < count; i++)
		if (compare(s[i - 1].entry, s[i].entry) == 0 && (found < 0 || s[i].index < found))
			found = s[i].index;
	free(s);
	return found;
}

int hf_config_compare_addresses(const void *left, const void *right)
{
	return memcmp(left, right, sizeof(struct hf_address));
}
