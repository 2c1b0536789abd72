// SPDX-License-Identifier: BSD-2-Clause
/* lbctl import: writes holdfast.yaml to standard output, and notes to standard error. */
#include <string.h>

#include "lbctl/command.h"
#include "lbctl/import/import.h"
#include "lbctl/import/files.h"
#include "lbctl/message.h"

static void print_json_notes(const struct hf_import *import)
{
	json_auto_t *list = json_array();

	HF_EACH_IN (n, import->notes, import->note_count)
		HF_JSON_APPEND(list, "{s:o, s:i, s:s, s:o}", "file", hf_json_clean(n->place.file),
			       "line", (int)n->place.line, "verdict",
			       hf_import_verdict_name(n->verdict), "text", hf_json_clean(n->text));
	json_dumpf(list, stderr, JSON_INDENT(2));
	fputc('\n', stderr);
}

static void report(const struct hf_context *context, struct hf_import *import, uint32_t services)
{
	hf_import_sort(import);
	if (context->json) {
		print_json_notes(import);
		return;
	}
	hf_import_show(import, stderr);
	if (import->count_of[HF_IMPORT_REFUSED])
		fprintf(stderr, "nothing is written; correct what is refused\n");
	else if (import->count_of[HF_IMPORT_LOST] && context->strict)
		fprintf(stderr, "nothing is written, because settings are lost: %u\n",
			import->count_of[HF_IMPORT_LOST]);
	else
		fprintf(stderr, "services taken: %u; settings changed: %u, lost: %u\n", services,
			import->count_of[HF_IMPORT_CHANGED], import->count_of[HF_IMPORT_LOST]);
}

static int run_import(const struct hf_context *context, struct hf_import *import,
		      const struct hf_import_file *file)
{
	uint32_t services = 0;
	bool is_lossy;

	if (strcmp(context->words[0], "ipvsadm") == 0)
		hf_import_ipvsadm(import, file->name, file->text);
	else
		hf_import_keepalived(import, file->name, file->text,
				     context->word_count > 2 ? context->words[2] : NULL);
	if (!import->count_of[HF_IMPORT_REFUSED])
		services = hf_import_fit(import);
	is_lossy = import->count_of[HF_IMPORT_LOST] || !services;
	if (services && !(is_lossy && context->strict))
		hf_import_write(import, file->name, stdout);
	report(context, import, services);
	if (import->count_of[HF_IMPORT_REFUSED])
		return HF_EXIT_WRONG;
	return is_lossy ? HF_EXIT_FAILED : HF_EXIT_FINE;
}

int hf_command_import(const struct hf_context *context)
{
	struct hf_import import = { 0 };
	const struct hf_import_file *file;
	int status = HF_EXIT_WRONG;

	if (strcmp(context->words[0], "keepalived") != 0 &&
	    strcmp(context->words[0], "ipvsadm") != 0) {
		fprintf(stderr, "lbctl: import takes keepalived or ipvsadm, not \"%s\"\n",
			context->words[0]);
		return status;
	}
	file = hf_import_find_files(&import, context->words[1], NULL);
	if (file)
		status = run_import(context, &import, file);
	else
		fprintf(stderr, "lbctl: can't read %s\n", context->words[1]);
	hf_import_free(&import);
	return status;
}
