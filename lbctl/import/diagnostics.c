// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/diagnostics.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/each.h"
#include "lbctl/memory.h"

void *hf_import_allocate(struct hf_import *import, size_t size)
{
	void *memory = hf_allocate(1, size);

	import->memory =
		hf_resize_array(import->memory, import->memory_count + 1, sizeof(*import->memory));
	import->memory[import->memory_count++] = memory;
	return memory;
}

char *hf_import_copy(struct hf_import *import, const char *text, size_t length)
{
	return memcpy(hf_import_allocate(import, length + 1), text, length);
}

void hf_import_report(struct hf_import *import, struct hf_location place,
		      enum hf_import_verdict verdict, const char *format, ...)
{
	struct hf_diagnostic *diagnostic;
	va_list arguments;

	import->diagnostics = hf_resize_array(import->diagnostics, import->diagnostic_count + 1,
					      sizeof(*import->diagnostics));
	diagnostic = &import->diagnostics[import->diagnostic_count++];
	import->count_of[verdict]++;
	if (place.statement)
		place.statement->is_reported = true;
	va_start(arguments, format);
	*diagnostic = (struct hf_diagnostic){ place, verdict, hf_vformat_text(format, arguments) };
	va_end(arguments);
}

void hf_import_clear_diagnostics(struct hf_import *import)
{
	HF_EACH_IN (n, import->diagnostics, import->diagnostic_count)
		free(n->text);
	import->diagnostic_count = 0;
	memset(import->count_of, 0, sizeof(import->count_of));
}

const char *hf_import_verdict_name(enum hf_import_verdict verdict)
{
	static const char *const names[] = {
		[HF_IMPORT_SKIPPED] = "skipped", [HF_IMPORT_KEPT] = "kept",
		[HF_IMPORT_CHANGED] = "changed", [HF_IMPORT_LOST] = "lost",
		[HF_IMPORT_REFUSED] = "refused",
	};

	return names[verdict];
}

static int compare_diagnostics(const void *left, const void *right)
{
	const struct hf_diagnostic *l = left, *r = right;
	int order = strcmp(l->place.file, r->place.file);

	if (!order)
		order = (l->place.line > r->place.line) - (l->place.line < r->place.line);
	return order ? order : strcmp(l->text, r->text);
}

void hf_import_sort_diagnostics(struct hf_import *import)
{
	uint32_t kept = 0;

	if (import->diagnostic_count)
		qsort(import->diagnostics, import->diagnostic_count, sizeof(*import->diagnostics),
		      compare_diagnostics);
	for (uint32_t i = 0; i < import->diagnostic_count; i++) {
		struct hf_diagnostic *n = &import->diagnostics[i];

		if (kept && compare_diagnostics(n, &import->diagnostics[kept - 1]) == 0) {
			import->count_of[n->verdict]--;
			free(n->text);
		} else {
			import->diagnostics[kept++] = *n;
		}
	}
	import->diagnostic_count = kept;
}

void hf_diagnostic_print(const struct hf_diagnostic *n, FILE *out)
{
	fprintf(out, "%s:%u: %s: %s\n", n->place.file, n->place.line,
		hf_import_verdict_name(n->verdict), n->text);
}

void hf_import_print_diagnostics(const struct hf_import *import, FILE *out)
{
	HF_EACH_IN (n, import->diagnostics, import->diagnostic_count)
		hf_diagnostic_print(n, out);
}
