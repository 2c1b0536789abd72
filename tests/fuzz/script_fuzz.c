// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a track script, and as each script that it calls. They cause one loss at most. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/import.h"
#include "lbctl/import/scripts.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static char *input;

static const char *read_input(struct hf_import *import, const char *path)
{
	(void)import;
	(void)path;
	return input;
}

static bool has_capital_x(const char *name)
{
	return strchr(name, 'X');
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static const struct hf_script_host host = { read_input, has_capital_x, has_capital_x,
						    has_capital_x };
	static const char file[] =
		"vrrp_script a {\nscript \"sh /check nginx\"\n}\n"
		"vrrp_instance web {\nunicast_peer {\n192.0.2.21\n192.0.2.22\n}\n"
		"virtual_ipaddress {\n192.0.2.100\n}\ntrack_script {\na\n}\n}\n";
	struct hf_import import = { .script_host = &host };

	input = strndup((const char *)bytes, length);
	hf_import_keepalived(&import, "fuzz", file, NULL);
	if (import.count_of[HF_IMPORT_LOST] > 1)
		abort();
	hf_import_free(&import);
	free(input);
	return 0;
}
