// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a line of `ipvsadm -Lnc`: an open connection has all that nodes need to learn it. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/changes/ipvs_connections.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *line = strndup((const char *)bytes, length);
	struct hf_ipvs_connection c = { .protocol = 0 };

	must(line != NULL);
	if (hf_ipvs_parse_line(line, &c) == HF_IPVS_OPEN) {
		must(c.protocol == IPPROTO_TCP || c.protocol == IPPROTO_UDP);
		must(c.client_port && c.vip_port);
		must(c.client.family == c.vip.family && c.backend.family);
	}
	free(line);
	return 0;
}
