// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as lines of ip, nft and ss, and as the other server's summary. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/import/import.h"
#include "lbctl/setup/dependents.h"
#include "lbctl/setup/pair.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

#define PAIR	  "vrrp_instance web {\nvirtual_ipaddress {\n192.0.2.100\n}\n}\n"
#define DIRECTORS PAIR "virtual_server 192.0.2.100 80 {\nprotocol TCP\n}\n"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *text = strndup((const char *)bytes, length), *rest = text, *line;
	json_auto_t *summary = json_loads(text, JSON_DISABLE_EOF_CHECK, NULL);
	struct hf_import import = { .diagnostics = NULL };

	hf_import_keepalived(&import, "fuzz", length % 2 ? PAIR : DIRECTORS, NULL);
	hf_pair_compare(&import, "fuzz", summary);
	while ((line = strsep(&rest, "\n"))) {
		hf_dependents_route(&import, line);
		hf_dependents_nat(&import, line);
		hf_dependents_socket(&import, line);
	}
	hf_import_free(&import);
	free(text);
	return 0;
}
