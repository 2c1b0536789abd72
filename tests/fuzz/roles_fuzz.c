// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a host's roles: they are refused, or are read the same after they were written. */
#include <stdlib.h>
#include <string.h>

#include "lib/backend/service_roles.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct hf_service_roles *roles, *again;
	uint32_t count = 0;
	uint8_t *written;

	while (HF_ROLES_SIZE(count + 1) <= length)
		count++;
	if (length < HF_ROLES_SIZE(0) || !(roles = hf_service_roles_read(bytes, count)))
		return 0;
	written = malloc(HF_ROLES_SIZE(count));
	hf_service_roles_write(written, roles);
	again = hf_service_roles_read(written, count);
	if (!again || memcmp(again, roles, sizeof(*roles) + count * sizeof(roles->entry[0])) != 0)
		abort();
	free(again);
	free(written);
	free(roles);
	return 0;
}
