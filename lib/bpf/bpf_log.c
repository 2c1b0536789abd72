// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/bpf_log.h"

#include <bpf/libbpf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/log.h"

__attribute__((format(printf, 2, 0))) static int
log_libbpf_message(enum libbpf_print_level level, const char *format, va_list arguments)
{
	char *text, *rest;

	if (vasprintf(&text, format, arguments) < 0)
		return 0;
	/* Log each line separately. The verifier's log arrives as one long message, and truncating
	 * it would lose the reason, which is in the last lines. */
	for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		hf_debug("libbpf: %s%s", level == LIBBPF_WARN && line == text ? "warning: " : "",
			 line);
	free(text);
	return 0;
}

void hf_bpf_log_open(void)
{
	libbpf_set_print(log_libbpf_message);
}
