// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/metrics.h"

#include <inttypes.h>
#include <stdarg.h>

void hf_metric_write_header(FILE *out, const char *name, enum hf_metric_type type, const char *help)
{
	fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name,
		type == HF_METRIC_COUNTER ? "counter" : "gauge");
}

static void put_label(FILE *out, const char *name, const char *text)
{
	fprintf(out, "%s=\"", name);
	for (; *text; text++) {
		if (*text == '\n')
			fputs("\\n", out);
		else if (*text == '"' || *text == '\\')
			fprintf(out, "\\%c", *text);
		else
			fputc(*text, out);
	}
	fputc('"', out);
}

static void put_labels(FILE *out, const char *name, va_list labels)
{
	const char *label;
	char separator = '{';

	fputs(name, out);
	while ((label = va_arg(labels, const char *))) {
		fputc(separator, out);
		put_label(out, label, va_arg(labels, const char *));
		separator = ',';
	}
	fputs(separator == ',' ? "} " : " ", out);
}

void hf_metric_write_value(FILE *out, const char *name, uint64_t value, ...)
{
	va_list labels;

	va_start(labels, value);
	put_labels(out, name, labels);
	va_end(labels);
	fprintf(out, "%" PRIu64 "\n", value);
}

void hf_metric_write_real(FILE *out, const char *name, double value, ...)
{
	va_list labels;

	va_start(labels, value);
	put_labels(out, name, labels);
	va_end(labels);
	fprintf(out, "%.3f\n", value);
}

void hf_metric_write(FILE *out, const char *name, enum hf_metric_type type, const char *help,
		     uint64_t value)
{
	hf_metric_write_header(out, name, type, help);
	hf_metric_write_value(out, name, value, (char *)NULL);
}

void hf_metric_write_reload_refused(FILE *out, bool is_refused)
{
	hf_metric_write(out, "holdfast_reload_refused", HF_METRIC_GAUGE,
			"1 (bad) if the last reload was refused, and the previous configuration is "
			"in force",
			is_refused);
}
