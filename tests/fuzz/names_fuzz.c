// SPDX-License-Identifier: BSD-2-Clause
/* Any text as the name of a service or backend: what is accepted has an address and ordered ports.
 */
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/names.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

/* Each line is one text. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *lines = strndup((const char *)bytes, length), *rest = lines;
	struct hf_service_name name;
	const char *line;

	while ((line = strsep(&rest, "\n"))) {
		if (hf_service_name_parse(line, &name) &&
		    (!name.vips.address.family ||
		     (name.has_ports && name.first_port > name.last_port)))
			abort();
		if (strchr(hf_backend_name_parse(line).pool, '/'))
			abort();
	}
	free(lines);
	return 0;
}
