// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a QUIC connection ID, by any format: the server ID has its length, and depends on
 * what the format covers alone. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/quic_lb.h"

#define NONCE_LEAST 4
#define BOTH_MOST   19

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

static void read_id(const struct hf_quic_format *format, const uint8_t *bytes, size_t length,
		    uint8_t beyond, struct hf_quic_id *id)
{
	memset(id, 0, sizeof(*id));
	memset(id->byte, beyond, sizeof(id->byte));
	memcpy(id->byte, bytes, length);
	hf_quic_lb_decode(format, id);
}

/* The bytes are lengths, whether there is a key, the key, and the ID. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	uint8_t server_id, nonce, server[16];
	struct hf_quic_format format;
	struct hf_quic_id id, again;

	if (length < 19 + HF_QUIC_ID_MAX)
		return 0;
	server_id = 1 + bytes[0] % HF_QUIC_SERVER_ID_MAX;
	nonce = NONCE_LEAST + bytes[1] % (BOTH_MOST - server_id - NONCE_LEAST + 1);
	format = hf_quic_format(server_id, nonce, bytes[2] & 1 ? bytes + 3 : NULL);
	read_id(&format, bytes + 19, 1 + server_id + nonce, 0, &id);
	read_id(&format, bytes + 19, 1 + server_id + nonce, 0xff, &again);
	memcpy(server, id.server_id, sizeof(server));
	must(memcmp(server, again.server_id, sizeof(server)) == 0);
	for (size_t i = server_id; i < sizeof(server); i++)
		must(!server[i]);
	must(bytes[2] & 1 || memcmp(server, bytes + 20, server_id) == 0);
	return 0;
}
