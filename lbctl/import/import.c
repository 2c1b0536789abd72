// SPDX-License-Identifier: BSD-2-Clause
/* lbctl import: writes holdfast.yaml, or the chart's values, to standard output, and diagnostics to
 * standard error. */
#include <string.h>

#include "lbctl/command.h"
#include "lbctl/import/import.h"
#include "lbctl/import/files.h"
#include "lbctl/import/metallb.h"
#include "lbctl/import/this_host.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"

static void print_json_diagnostics(const struct hf_import *import)
{
	json_auto_t *list = json_array();
	HF_SCOPED char *text = NULL;

	HF_EACH_IN (n, import->diagnostics, import->diagnostic_count)
		HF_JSON_APPEND(list, "{s:o, s:i, s:s, s:o}", "file",
			       hf_json_sanitized(n->place.file), "line", (int)n->place.line,
			       "verdict", hf_import_verdict_name(n->verdict), "text",
			       hf_json_sanitized(n->text));
	/* Standard error is unbuffered, so json_dumpf() would make a system call for each token. */
	text = hf_exit_if_null(json_dumps(list, JSON_INDENT(2)));
	fprintf(stderr, "%s\n", text);
}

static void report(const struct hf_context *context, struct hf_import *import, const char *objects,
		   uint32_t imported)
{
	hf_import_sort_diagnostics(import);
	if (context->json) {
		print_json_diagnostics(import);
		return;
	}
	hf_import_print_diagnostics(import, stderr);
	if (import->count_of[HF_IMPORT_REFUSED])
		fprintf(stderr, "nothing is written; correct what is refused\n");
	else if (import->count_of[HF_IMPORT_LOST] && context->strict)
		fprintf(stderr, "nothing is written, because settings are lost: %u\n",
			import->count_of[HF_IMPORT_LOST]);
	else
		fprintf(stderr, "%s taken: %u; settings changed: %u, lost: %u\n", objects, imported,
			import->count_of[HF_IMPORT_CHANGED], import->count_of[HF_IMPORT_LOST]);
}

static int run_import(const struct hf_context *context, struct hf_import *import,
		      const struct hf_import_file *file)
{
	uint32_t services = 0;
	bool is_lossy;

	if (strcmp(context->args[0], "ipvsadm") == 0)
		hf_import_ipvsadm(import, file->name, file->text);
	else
		hf_import_keepalived(import, file->name, file->text,
				     context->arg_count > 2 ? context->args[2] : NULL);
	if (!import->count_of[HF_IMPORT_REFUSED])
		services = hf_import_convert(import);
	is_lossy = import->count_of[HF_IMPORT_LOST] || !services;
	if (services && !(is_lossy && context->strict))
		hf_import_write(import, file->name, stdout);
	report(context, import, "services", services);
	if (import->count_of[HF_IMPORT_REFUSED])
		return HF_EXIT_USAGE;
	return is_lossy ? HF_EXIT_FAILED : HF_EXIT_OK;
}

static int run_metallb_import(const struct hf_context *context, struct hf_import *import,
			      const struct hf_import_file *file)
{
	json_auto_t *values = hf_import_metallb(import, file->name, file->text);
	const bool is_lossy = import->count_of[HF_IMPORT_LOST];

	report(context, import, "pools", json_object_size(json_object_get(values, "pools")));
	if (import->count_of[HF_IMPORT_REFUSED])
		return HF_EXIT_USAGE;
	if (!is_lossy || !context->strict) {
		json_dumpf(values, stdout, JSON_INDENT(2));
		putchar('\n');
	}
	return is_lossy ? HF_EXIT_FAILED : HF_EXIT_OK;
}

int hf_command_import(const struct hf_context *context)
{
	const bool is_metallb = strcmp(context->args[0], "metallb") == 0;
	struct hf_import import = { .diagnostics = NULL };
	const struct hf_import_file *file;
	int status = HF_EXIT_USAGE;

	if (!is_metallb && strcmp(context->args[0], "keepalived") != 0 &&
	    strcmp(context->args[0], "ipvsadm") != 0) {
		fprintf(stderr, "lbctl: import takes keepalived, ipvsadm or metallb, not \"%s\"\n",
			context->args[0]);
		return status;
	}
	file = hf_import_find_files(&import, context->args[1], NULL);
	if (!file)
		fprintf(stderr, "lbctl: can't read %s\n", context->args[1]);
	else if (hf_import_init_from_host(&import, &context->backends))
		status = (is_metallb ? run_metallb_import : run_import)(context, &import, file);
	hf_import_free(&import);
	return status;
}
